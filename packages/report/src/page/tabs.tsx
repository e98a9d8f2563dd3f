// Several panes in the room of one, with the keys of the ARIA pattern for tabs.
import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";

interface Tab {
  readonly title: string;
  /** If this is `false`, there is no such tab. */
  readonly content: ComponentChildren;
}

interface TabsProps {
  readonly label: string;
  readonly tabs: readonly Tab[];
  /** The title of the open tab. If no tab has it, the first is open. */
  readonly chosen: string;
  choose(title: string): void;
  /** Controls beside the titles. */
  readonly tools: ComponentChildren;
}

export function Tabs({ label, tabs: all, chosen, choose, tools }: TabsProps) {
  const list = useRef<HTMLDivElement>(null);
  const tabs = all.filter(({ content }) => content);
  const open = tabs.find(({ title }) => title === chosen) ?? tabs[0]!;
  const position = tabs.indexOf(open);
  const targets: Readonly<Record<string, number>> = {
    ArrowLeft: (position + tabs.length - 1) % tabs.length,
    ArrowRight: (position + 1) % tabs.length,
    Home: 0,
    End: tabs.length - 1,
  };
  const onKey = (event: KeyboardEvent) => {
    const target = targets[event.key];
    if (target === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    choose(tabs[target]!.title);
    list.current!.querySelectorAll("button")[target]!.focus();
  };
  return (
    <section class="pane open" aria-label={label}>
      <div class="bar">
        <div role="tablist" aria-label={label} ref={list} onKeyDown={onKey}>
          {tabs.map(({ title }) => (
            <button
              type="button"
              role="tab"
              key={title}
              aria-controls={`panel-${title}`}
              aria-selected={title === open.title}
              tabIndex={title === open.title ? 0 : -1}
              onClick={() => choose(title)}
            >
              {title}
            </button>
          ))}
        </div>
        {tools}
      </div>
      <div class="panels">
        {tabs.map(({ title, content }) => (
          <div
            role="tabpanel"
            key={title}
            id={`panel-${title}`}
            aria-label={title}
            class={title === open.title ? "" : "covered"}
          >
            {content}
          </div>
        ))}
      </div>
    </section>
  );
}
