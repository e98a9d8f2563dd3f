import {
  differences,
  type Fingerprint,
  fingerprintOf,
  idKey,
  type Occurrence,
  withoutLines,
} from "../fingerprint/fingerprint.ts";
import { messageOf, placesIn } from "../fingerprint/message.ts";
import type { TestNight } from "./file.ts";

/** The fingerprints of all failures in some nights. */
export class SeenCauses {
  /** By their message and by their id, and then by their JSON text. */
  readonly #byKey = new Map<string, Map<string, Fingerprint>>();
  /** The causes of 1.2.0 and before that may match a failure with another message. */
  readonly #former = new Set<string>();
  /** Commands whose latest failures are known only by a runner's summary, as 1.2.0 stored it. */
  readonly #summarised = new Set<string>();
  /** The messages of each test's failures without ids, until the test has failed with one. */
  readonly #withoutIds = new Map<string, Set<string>>();

  add(night: TestNight): void {
    const { test, command, causes, details } = night;
    for (const found of occurrencesIn(night)) {
      const message = messageOf(found.cause);
      const id = found.id && withoutLines(found.id);
      const stored = { ...fingerprintOf(found), cause: message, id };
      for (const key of id ? [message, idKey(id)] : [message]) {
        const known = this.#byKey.get(key) ?? new Map<string, Fingerprint>();
        this.#byKey.set(key, known.set(JSON.stringify(stored), stored));
      }
      if (id) this.#withoutIds.delete(test);
      else this.#withoutIds.set(test, (this.#withoutIds.get(test) ?? new Set()).add(message));
      if (!details && /\/|characters\)/.test(message)) this.#former.add(message);
    }
    if (command !== undefined) this.#summarised.delete(command);
    if (!details && causes.some((cause) => placesIn(cause).length === 0))
      this.#summarised.add(test);
  }

  /** Returns the causes of a night that were not seen before. */
  newIn(night: TestNight): readonly string[] {
    if (this.#summarised.has(night.command ?? "")) return [];
    // A broad cause hides new ones, so it only bridges the first failures after an upgrade.
    const broad = this.#withoutIds.get(night.test);
    return occurrencesIn(night)
      .filter((found) => !this.#has(found))
      .filter(({ broadCause }) => broadCause === undefined || !broad?.has(messageOf(broadCause)))
      .map(({ cause }) => cause);
  }

  #has(found: Occurrence): boolean {
    const keys = [found.cause, found.formerCause ?? found.cause].map(messageOf);
    const alike = [...keys, ...(found.id ? [idKey(found.id)] : [])].flatMap((key) => [
      ...(this.#byKey.get(key)?.values() ?? []),
    ]);
    const isMatch = (stored: Fingerprint) => differences(stored, found).length === 0;
    return alike.some(isMatch) || [...this.#former].some((cause) => isMatch({ cause }));
  }
}

function occurrencesIn({ causes, details }: TestNight): readonly Occurrence[] {
  return causes.map((cause, i) => ({ ...details?.[i], cause }));
}
