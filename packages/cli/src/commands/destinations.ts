// Finds out where a command writes, although its options are not all valid.
import type { OptionName, RawOptions } from "@raft-stress/options";
import {
  commandLineSource,
  completeOptions,
  configSources,
  environmentSource,
} from "@raft-stress/options";
import { type Destinations, destinationNames } from "../reporter/early-end.ts";

/** Leaves out each value that is invalid, and a configuration file that cannot be read. */
export async function readDestinations(values: RawOptions): Promise<Destinations> {
  const sources = [commandLineSource(values), environmentSource(process.env)];
  const read = <Name extends OptionName>(name: Name) => {
    const alone = sources.map((it) => ({ ...it, values: { [name]: it.values[name] } }));
    try {
      // `replay` takes all these options, and needs no others.
      return completeOptions(alone, "replay").options[name];
    } catch {
      return undefined;
    }
  };
  const configured = configSources(read("config"), read("profile"), process.cwd());
  sources.push(...(await configured.catch(() => [])));
  return Object.fromEntries(destinationNames.map((name) => [name, read(name)])) as Destinations;
}
