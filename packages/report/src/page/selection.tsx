import { nameOf, type TimelineEntry, textOf } from "@raft-stress/timeline";
import { scrollable } from "./layout.tsx";
import { hasNamedPeer, packetOf } from "./messages.ts";

/** A cell in the table of fields, as it was when the reader chose it. */
export interface FieldChoice {
  readonly name: string;
  readonly text: string;
  /** It is shown while the entry at this index is selected. */
  readonly position: number;
}

interface SelectionProps {
  readonly entries: readonly TimelineEntry[];
  readonly position: number;
  readonly field: FieldChoice | undefined;
  /** The text of the selected key event. */
  readonly about: string | undefined;
}

/** The selected entry, its event's message and the chosen value, which their rows may cut. */
export function Selection({ entries, position, field, about }: SelectionProps) {
  const entry = entries[position];
  if (entry === undefined) return null;
  const isMessage = (it: TimelineEntry) => it.event === entry.event && packetOf(it) !== undefined;
  const message = isMessage(entry)
    ? entry
    : (entries.find((it) => isMessage(it) && hasNamedPeer(it, about)) ?? entries.find(isMessage));
  const shown = entries.filter((it) => it === entry || it === message);
  return (
    <section class="selection" aria-label="Selection" {...scrollable}>
      {field?.position === position && (
        <p>
          <b>{field.name}:</b> {field.text}
        </p>
      )}
      {shown.map((it, i) => (
        <p key={i}>
          #{it.event} {nameOf({ hasGroups: false }, it)} <b>{it.topic}</b> {textOf(it)}
        </p>
      ))}
    </section>
  );
}
