/** A `Buffer`. In a project without the types of Node.js, it is declared as a `Uint8Array`, so that the project compiles. */
export type Bytes = typeof globalThis extends { Buffer: { isBuffer(value: unknown): value is infer NodeBuffer } }
  ? NodeBuffer
  : Uint8Array;
