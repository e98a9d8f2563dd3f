import { useLayoutEffect, useState } from "preact/hooks";

/** Returns the inner size of an element, and renders again when it changes. */
export function useSize(
  box: { readonly current: HTMLElement | null },
  dimension: "clientWidth" | "clientHeight",
): number {
  const [size, setSize] = useState(0);
  useLayoutEffect(() => {
    const element = box.current!;
    const measure = () => setSize(element[dimension]);
    measure();
    // A change of the layout within the observer's callback would be reported as an error.
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return size;
}
