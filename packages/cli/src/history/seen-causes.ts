import {
  differences,
  type Fingerprint,
  fingerprintOf,
  type Occurrence,
} from "../fingerprint/fingerprint.ts";
import { messageOf, placesIn } from "../fingerprint/message.ts";
import type { TestNight } from "./file.ts";

/** The fingerprints of all failures in some nights. */
export class SeenCauses {
  /** By their message, and then by their JSON text. */
  readonly #byMessage = new Map<string, Map<string, Fingerprint>>();
  /** The causes of 1.2.0 and before that may match a failure with another message. */
  readonly #former = new Set<string>();
  /** Commands whose latest failures are known only by a runner's summary, as 1.2.0 stored it. */
  readonly #summarised = new Set<string>();

  add(night: TestNight): void {
    const { test, command, causes, details } = night;
    for (const found of occurrencesIn(night)) {
      const message = messageOf(found.cause);
      const stored = { ...fingerprintOf(found), cause: message };
      const known = this.#byMessage.get(message) ?? new Map<string, Fingerprint>();
      this.#byMessage.set(message, known.set(JSON.stringify(stored), stored));
      if (!details && /\/|characters\)/.test(message)) this.#former.add(message);
    }
    if (command !== undefined) this.#summarised.delete(command);
    if (!details && causes.some((cause) => placesIn(cause).length === 0))
      this.#summarised.add(test);
  }

  /** Returns the causes of a night that were not seen before. */
  newIn(night: TestNight): readonly string[] {
    if (this.#summarised.has(night.command ?? "")) return [];
    return occurrencesIn(night)
      .filter((found) => !this.#has(found))
      .map(({ cause }) => cause);
  }

  #has(found: Occurrence): boolean {
    const alike = [found.cause, found.formerCause ?? found.cause].flatMap((cause) => [
      ...(this.#byMessage.get(messageOf(cause))?.values() ?? []),
    ]);
    const isMatch = (stored: Fingerprint) => differences(stored, found).length === 0;
    return alike.some(isMatch) || [...this.#former].some((cause) => isMatch({ cause }));
  }
}

function occurrencesIn({ causes, details }: TestNight): readonly Occurrence[] {
  return causes.map((cause, i) => ({ ...details?.[i], cause }));
}
