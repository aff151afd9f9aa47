/**
 * Checks the schema ids of a produced batch, for a topic that has `confluent.value.schema.validation` or the same for
 * keys. No verdict is cached, so a registration or a deletion applies to the very next batch.
 */
import { PackageLoadError } from '../../../base/packages.ts';
import { runTimeSliced, type Steps } from '../../../base/steps.ts';
import type { SubjectStrategy } from '../../../config/definitions/schema-validation-configs.ts';
import type { SchemaValidation } from '../../../config/topic-config.ts';
import { mayBeLarge, validateProduceRecords } from '../../../log/log-validator.ts';
import type { AppendEntry } from '../../../replication/append-records.ts';
import { runLargeBatch } from '../../../wire/records/large-batch-queue.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { recordsOf } from '../../../wire/records/record-stream.ts';
import { ensureValidBatch } from '../../../wire/records/records.ts';
import { contextOf, encodedSubject, RegistryRefusal } from '../../client/schemas/registry-api.ts';
import { framedPayload, ID_HEADERS, type RecordField } from '../../client/schemas/schema-ids.ts';
import { TestkitError } from '../../public/errors.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { registryTransport } from './call-registry.ts';

type Rejection = AppendEntry['rejection'];
type CheckingNode = Pick<TestkitNode, 'cluster' | 'timeBudget' | 'stopped'>;

/** The first record of a batch whose key or value names a schema. */
interface SchemaUse {
  readonly field: RecordField;
  /** An id, or a GUID. */
  readonly schema: number | string;
  readonly index: number;
}

/** Each schema costs a call of the registry. */
const SCHEMAS_PER_BATCH_MAX = 1000;
const TEMPORARY_ERRORS = ['OTTLA_UNREACHABLE', 'OTTLA_NOT_RUNNING', 'OTTLA_LIMIT_EXCEEDED'];
const FIELDS = ['key', 'value'] as const;

/** Resolves with undefined if the batch passes, or if it is so malformed that the log will reject it. */
export async function schemaRejection(
  node: CheckingNode,
  { topic, records }: AppendEntry,
  validation: SchemaValidation,
): Promise<Rejection> {
  if (records === null || !isIntact(records)) return undefined;
  try {
    const steps = schemasIn(records, validation);
    const uses = await (mayBeLarge(records)
      ? runLargeBatch(steps, node.timeBudget, () => !node.stopped.aborted)
      : runTimeSliced(steps, node.timeBudget));
    node.stopped.throwIfAborted();
    if (typeof uses === 'string') return invalid(uses);
    for (const use of uses!) {
      if (node.timeBudget.isSpent()) await node.timeBudget.nextIteration();
      const problem = problemOf(use, await subjectsOf(node, topic, use), { topic, strategy: validation[use.field]! });
      if (problem !== null) return invalid(sentence(use, problem));
    }
    return undefined;
  } catch (error) {
    if (error instanceof PackageLoadError) return { error: 'UNKNOWN_SERVER_ERROR', message: error.message };
    if (!(error instanceof RecordError || error instanceof TestkitError)) throw error;
    const message = `The schema ids of the batch could not be checked: ${error.message}`;
    // Every producer retries NOT_ENOUGH_REPLICAS, which suits a registry that is changing its leader.
    const isTemporary = error instanceof TestkitError && TEMPORARY_ERRORS.includes(error.code);
    return isTemporary ? { error: 'NOT_ENOUGH_REPLICAS', message } : invalid(message);
  }
}

function isIntact(records: Buffer): boolean {
  if (validateProduceRecords(records, Number.POSITIVE_INFINITY) !== null) return false;
  try {
    ensureValidBatch(records, 0);
    return true;
  } catch (error) {
    if (error instanceof RecordError) return false;
    throw error;
  }
}

/** Returns the distinct schemas, or the sentence with which the batch is rejected. Throws a RecordError. */
function* schemasIn(batch: Buffer, validation: SchemaValidation): Steps<SchemaUse[] | string> {
  const uses = new Map<string, SchemaUse>();
  let index = 0;
  // The offsets of a produced batch are the client's, and may be negative.
  for (const record of recordsOf(batch, { startOffset: Number.NEGATIVE_INFINITY })) {
    if (record === undefined) {
      yield;
      continue;
    }
    const headers = record.headers.map(({ key, value }) => [key, value] as const);
    for (const field of FIELDS) {
      const bytes = record[field];
      if (validation[field] === null || bytes === null) continue;
      const framed = framedPayload(field, bytes, headers);
      if (framed === null) return sentence({ field, index }, "has no schema id. Use a schema registry's serializer");
      if (framed === 'malformed header') {
        return sentence({ field, index }, `has a malformed ${ID_HEADERS[field]} header. Correct the header`);
      }
      const name = `${field} ${framed.schema}`;
      if (!uses.has(name)) uses.set(name, { field, schema: framed.schema, index });
    }
    if (uses.size > SCHEMAS_PER_BATCH_MAX) return `The batch exceeds the limit of ${SCHEMAS_PER_BATCH_MAX} schemas.`;
    index++;
  }
  return [...uses.values()];
}

/** Returns the subjects without their contexts. A soft-deleted version counts, because consumers can still read it. */
async function subjectsOf(node: CheckingNode, topic: string, { field, schema }: SchemaUse): Promise<string[]> {
  const list = async <Item>(url: string): Promise<Item[]> => (await read<Item[]>(node, url)) ?? [];
  const ids =
    typeof schema === 'number'
      ? [{ context: null, id: schema }]
      : await list<{ context: string; id: number }>(`/schemas/guids/${schema}/ids`);
  let subjects: string[] = [];
  for (const { context, id } of ids) {
    const scope = encodedSubject(context === null ? `${topic}-${field}` : `:${context}:`);
    subjects = subjects.concat(await list<string>(`/schemas/ids/${id}/subjects?deleted=true&subject=${scope}`));
  }
  const own = `${topic}-${field}`;
  if (subjects.length > 0 && !subjects.includes(own)) {
    // A schema that is registered under an alias belongs to the alias's target.
    const config = await read<{ alias?: string }>(node, `/config/${encodedSubject(own)}`);
    if (subjects.some((subject) => subject === config?.alias)) subjects.push(own);
  }
  return subjects.map((subject) => subject.slice(contextOf(subject).length));
}

/** Resolves with null for status 404. */
async function read<Body>({ cluster }: CheckingNode, url: string): Promise<Body | null> {
  const response = await registryTransport(cluster, 'owner')({ method: 'GET', url });
  if (response.status === 200) return JSON.parse(response.body);
  if (response.status === 404) return null;
  throw new RegistryRefusal('look up a schema', response);
}

/** The result names no other subject, because it also appears in the topic's events. */
function problemOf(
  { field, schema }: SchemaUse,
  subjects: readonly string[],
  { topic, strategy }: { readonly topic: string; readonly strategy: SubjectStrategy },
): string | null {
  const named = `has the schema ${typeof schema === 'number' ? 'id' : 'GUID'} ${schema}`;
  if (subjects.length === 0) return `${named}, which the registry does not know. Check the producer's registry URL`;
  switch (strategy) {
    case 'RecordNameStrategy':
      return null;
    case 'TopicRecordNameStrategy':
      if (subjects.some((subject) => subject.startsWith(`${topic}-`))) return null;
      return `${named}, which belongs to no subject that begins with "${topic}-". Register the schema under one`;
    case 'TopicNameStrategy':
      if (subjects.includes(`${topic}-${field}`)) return null;
      return `${named}, which does not belong to the subject "${topic}-${field}". Register the schema there`;
  }
}

function sentence({ field, index }: Pick<SchemaUse, 'field' | 'index'>, problem: string): string {
  return `The ${field} of record ${index} in the batch ${problem}, or turn off confluent.${field}.schema.validation.`;
}

function invalid(message: string): Rejection {
  return { error: 'INVALID_RECORD', message };
}
