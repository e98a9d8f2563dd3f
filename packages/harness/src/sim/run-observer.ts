import type { SimEvent } from "./sim-event.ts";

/** Receives each event of a run and its effects. Ordinary runs have no observer. */
export interface RunObserver {
  /** Called before an event runs. */
  begin(event: SimEvent): void;
  /** Called when code schedules an event: a timer, a request, a reply or a delivery. */
  scheduled?(event: SimEvent, delayUs: number): void;
  /**
   * Called for each word added to the trace hash: the words of an event before `begin`, then those
   * of its effects, such as a save.
   */
  hashed?(word: number): void;
  /** Called after an event and all promises that it resolved. */
  end?(): void;
}

/**
 * Receives an event's number (from 1), its time since the run began, and the number of its server,
 * which is -1 for the tester.
 */
export type BeforeEvent = (event: number, timeUs: number, owner: number) => void;

/** Calls a function before each event. */
export class EventReporter implements RunObserver {
  private readonly beforeEvent: BeforeEvent;
  private events = 0;

  constructor(beforeEvent: BeforeEvent) {
    this.beforeEvent = beforeEvent;
  }

  begin({ timeUs, owner }: SimEvent): void {
    this.beforeEvent(++this.events, timeUs, owner);
  }
}
