/** Finds out whether a piped record was read from this cluster, in which case its schema ids are those of this registry. */
import * as v from 'valibot';
import { RecordError } from '../../../wire/records/record-error.ts';
import { TestkitError } from '../../public/errors.ts';
import { integer } from '../checked-input.ts';
import type { ClientSession } from '../client-session.ts';
import type { EncodedRecord } from '../records/encoded-record.ts';
import { mayRead } from '../records/key-sample.ts';
import { Reader } from '../records/reader.ts';
import { withPackageFailure } from '../request-errors.ts';
import type { RecordField } from './schema-ids.ts';

/**
 * Looks for the field's bytes at the place that the record's JSON names. The subjects of an id would prove less, because
 * two registries often have the same subjects and the same small ids, for different schemas.
 */
export async function isFromThisCluster(
  session: ClientSession,
  { record, field, json }: { record: EncodedRecord; field: RecordField; json: Buffer },
): Promise<boolean> {
  const schema = v.object({ topic: v.string(), partition: integer(0), offset: integer(0) });
  const place = v.safeParse(v.pipe(v.string(), v.trim(), v.parseJson(), schema), json.toString());
  if (!place.success) return false;

  const { topic, partition, offset } = place.output;
  const lookup = { ...session, client: session.client.forLookups() };
  try {
    const [metadata] = (await lookup.client.metadata([topic], { withOperations: true })).topics;
    if (metadata?.errorCode !== 0 || !mayRead(metadata)) return false;
    const reader = await Reader.open(lookup, {
      topic,
      partitions: [partition],
      from: { offset },
      isolation: 'read_uncommitted',
    });
    const [stored] = await reader.poll({ waitMs: 0 });
    return stored?.offset === offset && stored[field]?.equals(record[field]!) === true;
  } catch (error) {
    // The result only decides a warning.
    if (error instanceof RecordError || withPackageFailure(error) instanceof TestkitError) return false;
    throw error;
  }
}
