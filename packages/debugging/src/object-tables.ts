// Arranges the numbered objects of a Go test, such as peer#2, for `logs --state`.
import { addTo } from "@raft-stress/system/groups";
import { keysOf, type Parts, type ServerState, typeOfObject } from "@raft-stress/timeline";

const isNumbered = (name: string) => typeOfObject(name) !== name;

/** More columns would leave no room for values. */
const maxColumns = 6;

export function withoutObjects(state: ServerState): ServerState {
  const own = Object.entries(state.fields).filter(([name]) => !isNumbered(name));
  return { ...state, fields: Object.fromEntries(own) as Parts };
}

export interface ObjectsOfType {
  readonly type: string;
  /** Each object is like a server whose fields are below the name of the type. */
  readonly states: readonly ServerState[];
}

/** If `field` begins with the name of an object, only that one is returned. */
export function objectsByType(holders: readonly ServerState[], field = ""): ObjectsOfType[] {
  const [first = ""] = keysOf(field);
  const byType = new Map<string, ServerState[]>();
  for (const holder of holders)
    for (const [name, fields] of Object.entries(holder.fields)) {
      if (!isNumbered(name) || (isNumbered(first) && name !== first)) continue;
      const type = typeOfObject(name);
      const column = holder.name === "test" ? name : `${holder.name} ${name}`;
      addTo(byType, type, { ...holder, name: column, fields: { [type]: fields } });
    }
  const { compare } = new Intl.Collator("en", { numeric: true });
  return Array.from(byType, ([type, states]) => ({
    type,
    states: states.sort((a, b) => compare(a.name, b.name)),
  }));
}

/** Splits the objects of a type, or the nodes of child processes, into tables. */
export function columnsOf(states: readonly ServerState[]): readonly (readonly ServerState[])[] {
  const tables = Math.ceil(states.length / maxColumns);
  return Array.from({ length: tables }, (_, i) =>
    states.slice(i * maxColumns, (i + 1) * maxColumns),
  );
}
