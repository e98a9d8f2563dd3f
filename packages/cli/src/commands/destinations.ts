// Finds out where a command writes, although its options are not all valid.
import type { RawOptions } from "../options/complete.ts";
import { commandLineSource, completeOptions, environmentSource } from "../options/complete.ts";
import { configSources } from "../options/config-file.ts";
import type { OptionName } from "../options/table.ts";
import { type Destinations, destinationNames } from "../reports/early-end.ts";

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
