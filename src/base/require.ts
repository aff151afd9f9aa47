/**
 * Returns the `require` function of the module at `from` (a path or file URL), for packages that are loaded on demand.
 * `import()` is not an option, because code that runs from V8's code cache cannot use it. `node:module` is loaded only
 * when this function is called, because loading it takes a millisecond.
 */
export function requireFrom(from: string): NodeJS.Require {
  return process.getBuiltinModule('node:module').createRequire(from);
}
