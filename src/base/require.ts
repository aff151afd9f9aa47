/**
 * Returns the `require` of the module at `from` (a path or file URL), for packages that are loaded on demand. Code that
 * runs from V8's code cache cannot use `import()`. `node:module` is loaded lazily too, because that takes a
 * millisecond.
 */
export function requireFrom(from: string): NodeJS.Require {
  return process.getBuiltinModule('node:module').createRequire(from);
}
