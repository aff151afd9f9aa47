/** Loads WebAssembly synchronously, which the packages' own loaders cannot do. */

interface WasmInstance {
  readonly exports: object;
}

// The type definitions for Node.js lack this global. It does not exist in a process that runs with `--jitless`.
declare const WebAssembly: {
  readonly Module: new (wasm: Buffer) => object;
  readonly Instance: new (module: object, imports: object) => WasmInstance;
};

/** Compiles the `.wasm` file that `require` resolves `specifier` to, and returns a function that instantiates it. */
export function compileWasm(require: NodeJS.Require, specifier: string): (imports: object) => WasmInstance {
  const module = new WebAssembly.Module(readFile(require, require.resolve(specifier)));
  return (imports) => new WebAssembly.Instance(module, imports);
}

/** Like `compileWasm`, for a JavaScript file that contains the module as a base64 string. */
export function compileEmbeddedWasm(require: NodeJS.Require, specifier: string): (imports: object) => WasmInstance {
  const text = readFile(require, require.resolve(specifier)).toString();
  // Every module begins with the same magic number and version.
  const base64 = /AGFzbQEAAAA[A-Za-z0-9+/]+/.exec(text)?.[0];
  if (base64 === undefined) throw new Error(`${specifier} contains no WebAssembly module`);
  const module = new WebAssembly.Module(Buffer.from(base64, 'base64'));
  return (imports) => new WebAssembly.Instance(module, imports);
}

/**
 * Whether a module that only saves time should be loaded. V8 reserves 10 GiB of address space for each instance. If the
 * address space is limited, that could leave too little for a module without a fallback, or for a worker thread.
 */
export function hasRoomForOptionalWasm(require: NodeJS.Require): boolean {
  if (typeof WebAssembly === 'undefined') return false;
  try {
    return !/^Max address space +\d/m.test(readFile(require, '/proc/self/limits').toString());
  } catch {
    // Only Linux has this file.
    return true;
  }
}

/** These reads are part of loading a module, so they do not go through the broker's disk interface. */
function readFile(require: NodeJS.Require, path: string): Buffer {
  return (require('node:fs') as { readFileSync(path: string): Buffer }).readFileSync(path);
}
