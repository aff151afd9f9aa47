import type { ProduceOptions } from '../../public/schemas.ts';

/** A plain start asks this too, so it is not in the encoder's file. */
export function hasSchema({ keySchema, valueSchema }: ProduceOptions): boolean {
  return keySchema !== undefined || valueSchema !== undefined;
}
