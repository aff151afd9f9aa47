/** The schema in a request to register, look up or check, and the search for a version that equals it. */
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import type { SchemaReference } from '../../public/schemas.ts';
import { SCHEMA_LENGTH_MAX, SchemaError } from '../../schema-formats/parsed-schema.ts';
import { RegistryError } from '../registry-error.ts';
import { bodyOf, flag, type RegistryCall, readFields } from '../routes/registry-call.ts';
import { asMetadata, asRuleSet, mergedMetadata, mergedRuleSet, unlessEmpty } from '../store/data-contracts.ts';
import { asInteger, optional } from '../store/json-fields.ts';
import {
  asReferences,
  asSchemaType,
  hasSameContract,
  isSameContent,
  type SchemaContent,
  type SchemaVersion,
} from '../store/schema-content.ts';
import {
  type LoadedSchema,
  missingReference,
  REFERENCED_VERSIONS_MAX,
  REQUEST_WEIGHT_MAX,
  referencedVersion,
  tooManyReferences,
} from './schema-loader.ts';

/** The limit on the versions of a subject that are parsed to find a schema whose stored text differs. */
const REPARSED_VERSIONS_MAX = 100;

export interface Candidate extends LoadedSchema {
  readonly subject: string;
  readonly normalizes: boolean;
  readonly id: number | undefined;
  readonly version: number | undefined;
  /** The canonical or normalized text, with the metadata and the rules of the request. */
  readonly asSent: SchemaContent;
  /** Also has the metadata and the rules that the previous version and the config contribute. */
  readonly content: SchemaContent;
  /** Why the schema may be found or imported, but not registered as a new one. */
  readonly flaw: SchemaError | undefined;
}

export function readCandidate(call: RegistryCall, subject: string): Candidate {
  const { state } = call;
  const { id, version, ...sent } = readRequest(call);
  let flaw: SchemaError | undefined;
  const references = sent.references.map((reference) => {
    const target = referencedVersion(state, subject, reference);
    if (target === undefined) throw missingReference(reference);
    if (target.deleted) flaw ??= missingReference(reference);
    return { ...reference, version: target.version };
  });
  const config = state.effectiveConfig(subject);
  const isImported = state.effectiveMode(subject) === 'IMPORT';
  const normalizes = !isImported && (flag(call, 'normalize') || config.normalize === true);
  const source = { ...sent, references: normalizes ? normalizedReferences(references) : references };
  let loaded: LoadedSchema;
  try {
    loaded = call.loader.loadNew(subject, source, { isStored: false });
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    flaw = error;
    loaded = call.loader.loadNew(subject, source, { isStored: true });
  }
  const schema = loaded.parsed.text(normalizes ? 'normalized' : 'canonical');
  const asSent = { ...source, schema, metadata: unlessEmpty(sent.metadata), ruleSet: unlessEmpty(sent.ruleSet) };
  const previous = state.latestOf(subject)?.content;
  const content = {
    ...asSent,
    metadata: mergedMetadata([config.defaultMetadata, sent.metadata ?? previous?.metadata, config.overrideMetadata]),
    ruleSet: mergedRuleSet([config.defaultRuleSet, sent.ruleSet ?? previous?.ruleSet, config.overrideRuleSet]),
  };
  return { ...loaded, subject, normalizes, id, version, asSent, content, flaw };
}

/** Returns the last of `versions` that is the same schema as the candidate. */
export function findEqual(
  call: RegistryCall,
  candidate: Candidate,
  versions: readonly SchemaVersion[],
): SchemaVersion | undefined {
  const { asSent, content } = candidate;
  return (
    findFormer(candidate, versions) ??
    versions.findLast((entry) => isSameContent(entry.content, asSent)) ??
    versions.findLast((entry) => isSameContent(entry.content, content)) ??
    versions.findLast((entry) => isSameContent(withoutVersionProperty(entry.content), asSent)) ??
    versions.slice(-REPARSED_VERSIONS_MAX).findLast((entry) => printsAlike(call, candidate, entry))
  );
}

/** Whether version 1 of `_schemas` may hold this text for a source that version 2 prints differently. */
export function resemblesFormerText({ type, schema }: SchemaContent): boolean {
  return type === 'PROTOBUF' ? /"proto2"|\(/.test(schema) : type === 'AVRO' && /"(float|double)"/.test(schema);
}

/** A version that is stored without `textRevision` is still found by the source that registered it. */
function findFormer(
  { parsed, normalizes, asSent, content }: Candidate,
  versions: readonly SchemaVersion[],
): SchemaVersion | undefined {
  const former = versions.filter((entry) => entry.textRevision === undefined && resemblesFormerText(entry.content));
  if (former.length === 0) return undefined;
  try {
    const schema = parsed.formerText?.(normalizes);
    if (schema === undefined || schema === content.schema) return undefined;
    const find = (wanted: SchemaContent) =>
      former.findLast((entry) => isSameContent(entry.content, { ...wanted, schema }));
    return find(asSent) ?? find(content);
  } catch (error) {
    if (error instanceof SchemaError) return undefined;
    throw error;
  }
}

/** A request need not repeat the property `confluent:version`. */
function withoutVersionProperty(content: SchemaContent): SchemaContent {
  const { 'confluent:version': version, ...properties } = content.metadata?.properties ?? {};
  return version === undefined
    ? content
    : { ...content, metadata: mergedMetadata([{ ...content.metadata, properties }]) };
}

/** Finds text that another registry printed, and Avro with its references written out or its properties in another order. */
function printsAlike(call: RegistryCall, candidate: Candidate, entry: SchemaVersion): boolean {
  const { asSent, content } = candidate;
  const stored = entry.content;
  if (stored.type !== content.type || !(hasSameContract(stored, asSent) || hasSameContract(stored, content))) {
    return false;
  }
  const isWrittenOut = stored.type === 'AVRO' && stored.references.length > 0 && content.references.length === 0;
  if (!isWrittenOut && JSON.stringify(stored.references) !== JSON.stringify(content.references)) return false;
  // The search leaves most of the request's limit to the compatibility check.
  if (call.loader.spent > REQUEST_WEIGHT_MAX / 4) return false;
  try {
    const { parsed } = call.loader.load(entry);
    if (!isWrittenOut && parsed.sortedText !== undefined) {
      return parsed.sortedText() === (candidate.normalizes ? content.schema : candidate.parsed.sortedText?.());
    }
    return parsed.text(isWrittenOut ? 'resolved' : 'canonical') === content.schema;
  } catch (error) {
    if (error instanceof SchemaError) return false;
    throw error;
  }
}

function normalizedReferences(references: readonly SchemaReference[]): SchemaReference[] {
  const order = (one: string, other: string) => Number(one > other) - Number(one < other);
  return [...new Map(references.map((reference) => [JSON.stringify(reference), reference])).values()].sort(
    (one, other) => order(one.subject, other.subject) || one.version - other.version || order(one.name, other.name),
  );
}

function readRequest(call: RegistryCall): SchemaContent & Pick<Candidate, 'id' | 'version'> {
  const body = bodyOf(call);
  const { schema } = body;
  if (typeof schema !== 'string' || schema.trim() === '') {
    throw new SchemaError('The field "schema" must have the text of the schema as a string.');
  }
  if (schema.length > SCHEMA_LENGTH_MAX) {
    throw new RegistryError(
      REGISTRY_ERRORS.tooLarge,
      `The schema is longer than ${SCHEMA_LENGTH_MAX} characters. Split it with references.`,
    );
  }
  const ruleSet = readFields(REGISTRY_ERRORS.invalidRuleSet, () => optional(body, 'ruleSet', asRuleSet));
  return readFields(REGISTRY_ERRORS.invalidSchema, () => {
    const references = optional(body, 'references', asReferences) ?? [];
    if (references.length > REFERENCED_VERSIONS_MAX) throw tooManyReferences();
    const id = optional(body, 'id', asInteger) ?? -1;
    const version = optional(body, 'version', asInteger) ?? 0;
    return {
      type: optional(body, 'schemaType', asSchemaType) ?? 'AVRO',
      schema,
      references,
      metadata: optional(body, 'metadata', asMetadata),
      ruleSet,
      id: id < 0 ? undefined : id,
      version: version < 1 ? undefined : version,
    };
  });
}
