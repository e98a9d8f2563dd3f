import { splitPlace } from "@raft-stress/harness/timeline";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

interface SourceProps {
  /** The line of the selected entry, and its callers. */
  readonly places: readonly string[];
  readonly sources: Readonly<Record<string, string>>;
  /** Lists everything that happened at a line. */
  search(place: string): void;
}

const linesAround = 60;

export function SourceView({ places, sources, search }: SourceProps) {
  const [chosen, choose] = useState(0);
  const box = useRef<HTMLDivElement>(null);
  const { file, line } = splitPlace(places[chosen] ?? "");
  useLayoutEffect(() => {
    const current = box.current?.querySelector<HTMLElement>(".current");
    if (current) box.current!.scrollTop = current.offsetTop - box.current!.clientHeight * 0.6;
  }, [file, line]);
  const first = Math.max(1, line - linesAround);
  const lines = sources[file]?.split("\n").slice(first - 1, line + linesAround) ?? [];
  return (
    <section class="source" aria-label="Source">
      <div class="bar">
        {places.length === 0 && <span class="faint">This event has no line in your code.</span>}
        {places.map((place, i) => (
          <button
            type="button"
            key={place}
            title={place}
            aria-current={i === chosen}
            onClick={() => choose(i)}
          >
            {i > 0 && "from "}
            {place.replace(/.*[\\/]/, "")}
          </button>
        ))}
      </div>
      <div class="code" ref={box}>
        {lines.map((text, i) => (
          <div key={first + i} class={first + i === line ? "current" : ""}>
            <button
              type="button"
              title="List what happened at this line"
              tabIndex={first + i === line ? 0 : -1}
              onClick={() => search(`${file}:${first + i}`)}
            >
              {first + i}
            </button>
            {text}
          </div>
        ))}
      </div>
    </section>
  );
}
