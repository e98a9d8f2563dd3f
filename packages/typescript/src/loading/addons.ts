/**
 * Packages that load native addons, which are not supported. The script cannot require them, so
 * packages with an optional addon, such as msgpackr, use their JavaScript instead.
 */
export const addonLoaders = [
  "@mapbox/node-pre-gyp",
  "bindings",
  "dtrace-provider",
  "node-gyp-build",
  "node-gyp-build-optional-packages",
  "node-pre-gyp",
];

/** Explains the error of a package that cannot do without its addon. Undefined for other errors. */
export function addonProblem(message: string): string | undefined {
  const missing = /^Cannot find module '(.+)'/.exec(message)?.[1];
  if (missing === undefined || !addonLoaders.includes(missing)) return undefined;
  return (
    "a package needs a native addon, which cannot run in the simulator: remove the import in " +
    'your code that leads to it, or map that import to a stub with "paths" in tsconfig.json, ' +
    "which has no effect on imports within node_modules"
  );
}
