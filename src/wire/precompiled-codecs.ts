import type { Field } from './schema.ts';

export type CodecFactory = (runtime: object, fields: readonly Field[]) => unknown;

/** In the bundle, scripts/precompile-codecs.js replaces this module with one that has the codecs of every start. */
export function precompiledCodec(_label: string): CodecFactory | undefined {
  return undefined;
}
