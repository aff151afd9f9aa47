/**
 * A `require` for packages that few starts need, as the module at `from` (a path or file URL) would have it. What runs from the code cache
 * cannot `import()`, and `node:module` itself takes a millisecond to load.
 */
export function requireFrom(from: string): NodeJS.Require {
  return process.getBuiltinModule('node:module').createRequire(from);
}
