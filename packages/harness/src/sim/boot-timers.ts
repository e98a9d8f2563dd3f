import type { LocalClock } from "./local-clock.ts";
import type { SimEvent } from "./sim-event.ts";
import type { Simulation } from "./simulation.ts";

/**
 * The timers that a server sets while it boots. A boot is one event, so that tests never see a
 * half-started server. If MakeRaft waits, these timers fire within that event, and only the
 * server's own clock advances, as if its process had been started earlier.
 *
 * For example, MakeRaft sets a timer of 300 ms and then sleeps for 100 ms. It returns at once, with
 * its clock 100 ms ahead, and the timer fires 200 ms later.
 */
export class BootTimers {
  private readonly simulation: Simulation;
  private readonly clock: LocalClock;
  /** When each pending timer is due, counted from the beginning of the boot. */
  private readonly dueUs = new Map<SimEvent, number>();

  constructor(simulation: Simulation) {
    this.simulation = simulation;
    this.clock = simulation.clockOf(simulation.currentServer);
    this.clock.bootUs = 0;
  }

  /** Notes a timer. The caller also schedules it as usual. */
  add(timer: SimEvent, delayUs: number): void {
    this.dueUs.set(timer, this.clock.bootUs + delayUs);
  }

  delete(timer: SimEvent): void {
    this.dueUs.delete(timer);
  }

  /** Fires the earliest timer. Returns false if none is due within `limitUs` of the beginning. */
  fireNext(limitUs: number): boolean {
    const [timer, dueUs] = this.inOrder()[0] ?? [];
    if (timer === undefined || dueUs! > limitUs) return false;
    this.dueUs.delete(timer);
    this.simulation.queue.cancel(timer);
    this.clock.bootUs = dueUs!;
    timer.action.run(timer);
    return true;
  }

  /** Moves the pending timers forward by the time that the boot has waited. */
  reschedule(): void {
    const { simulation, clock } = this;
    if (clock.bootUs === 0) return;
    const scheduled = this.inOrder().filter(([timer]) => simulation.queue.cancel(timer));
    for (const [timer, dueUs] of scheduled)
      simulation.schedule(timer, clock.toRunUs(dueUs - clock.bootUs));
  }

  private inOrder(): (readonly [SimEvent, number])[] {
    return [...this.dueUs].sort(([, first], [, second]) => first - second);
  }
}
