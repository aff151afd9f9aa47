/** Loads WebAssembly synchronously, which the packages' own loaders cannot do. */

interface WasmInstance {
  readonly exports: object;
}

interface WebAssemblyConstructors {
  readonly Module: new (wasm: Buffer) => object;
  readonly Instance: new (module: object, imports: object) => WasmInstance;
}

/** Compiles the `.wasm` file that `require` resolves `specifier` to, and returns a function that instantiates it. */
export function compileWasm(require: NodeJS.Require, specifier: string): (imports: object) => WasmInstance {
  // `require` cannot load a .wasm file, so the file is read with `node:fs`. This read is part of loading a module, so
  // it does not go through the broker's disk interface.
  const { readFileSync } = require('node:fs') as { readFileSync(path: string): Buffer };
  // The type definitions for Node.js lack the WebAssembly global.
  const { Module, Instance } = (globalThis as unknown as { WebAssembly: WebAssemblyConstructors }).WebAssembly;
  const module = new Module(readFileSync(require.resolve(specifier)));
  return (imports) => new Instance(module, imports);
}
