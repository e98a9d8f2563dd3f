import { useLayoutEffect } from "preact/hooks";

/** Runs an action when its key is pressed outside of an input. */
export function useKeys(actions: Readonly<Record<string, () => void>>): void {
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const { key, target, ctrlKey, metaKey, altKey } = event;
      if (target instanceof HTMLInputElement || target instanceof HTMLSelectElement) return;
      const action = actions[key];
      if (action === undefined || ctrlKey || metaKey || altKey) return;
      // Otherwise `/` would be typed into the search, or open the browser's own.
      event.preventDefault();
      action();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  });
}
