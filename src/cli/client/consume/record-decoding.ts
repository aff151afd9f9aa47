/** Decodes the records that `ottla consume` prints. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import { decodedLength } from '../../../toolkit/client/schemas/record-decoder.ts';
import type { RegistryTransport } from '../../../toolkit/client/schemas/registry-transport.ts';
import type { RecordData } from '../../../toolkit/public/records.ts';
import type { PlainSchemas } from '../../../toolkit/public/schemas.ts';
import type { Context } from '../context.ts';
import type { FormatFlags } from '../flags/record-formats.ts';
import { FormatDecoder } from './shown-records.ts';

export interface DecodeFlags extends FormatFlags, PlainSchemas {
  decode?: boolean;
  registry?: string;
}

/** Yields the records in groups of limited size, because a few bytes can decode to megabytes of text. */
export type Decode = (records: readonly RecordData[], signal: AbortSignal) => AsyncGenerator<RecordData[]>;

const GROUP_LENGTH = 1024 * 1024;

/**
 * Returns null if the records are to be printed as they are stored. A user who has asked for decoding gets an error if
 * the registry has never responded, because its settings are then wrong. Any other failure is a record's reason.
 */
export function recordDecoding({ session, output }: Context, flags: DecodeFlags): Decode | null {
  const { decode, registry: url } = flags;
  const isRequested = decode ?? (url ?? flags.schemaIdIn) !== undefined;
  if (!isRequested && !(decode === undefined && output.isTerminal)) return null;
  let hasResponded = false;
  let failure: unknown = null;
  const registry: RegistryTransport = async (request) => {
    try {
      const response = await session.registry(request);
      hasResponded = true;
      return response;
    } catch (error) {
      if (isRequested && !hasResponded) failure = error;
      throw error;
    }
  };
  const decoder = new FormatDecoder({ ...session, registry }, flags);
  return async function* (records, signal) {
    let group: RecordData[] = [];
    let length = 0;
    for (const record of records) {
      signal.throwIfAborted();
      const pending = decoder.decode(record);
      const fields = pending instanceof Promise ? await unlessAborted(pending, signal) : pending;
      if (failure !== null) throw failure;
      group.push(Object.assign(record, fields));
      length += decodedLength(fields);
      if (length < GROUP_LENGTH) continue;
      yield group;
      [group, length] = [[], 0];
    }
    yield group;
  };
}
