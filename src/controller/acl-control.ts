/** Stores ACLs in the metadata log (KIP-801). Each node's authorizer reads them from its metadata image. */
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../base/steps.ts';
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import type { Uuid } from '../base/uuid.ts';
import {
  type AclBinding,
  type AclFilter,
  ANY,
  bindingKey,
  CLUSTER_RESOURCE_NAME,
  CLUSTER_RESOURCE_TYPE,
  codesOf,
  matchesFilter,
  PATTERN_TYPES,
  unknownCodeOf,
} from '../metadata/acl-binding.ts';
import { isHostRange, parseHostRange } from '../metadata/acl-host-range.ts';
import { allows, CIDR_ACLS_METADATA_VERSION, METADATA_VERSION, needsFeatureLevel } from '../metadata/features.ts';
import { KafkaError } from '../wire/errors.ts';
import { type AccessControlEntryRecord, accessControlEntryRecord } from '../wire/schema/access-control-entry-record.ts';
import { removeAccessControlEntryRecord } from '../wire/schema/remove-access-control-entry-record.ts';
import { aclCandidates } from './acl-candidates.ts';
import {
  addRecords,
  type ControlFailure,
  type ControlRecord,
  type ControlResult,
  failure,
  newControlRecord,
  RECORDS_PER_USER_OPERATION_MAX,
  succeeded,
} from './control-record.ts';

export interface CreateAclsCommand {
  readonly acls: readonly AclBinding[];
  readonly newId: () => Uuid;
}

export interface DeleteAclsResult extends ControlFailure {
  readonly deleted: readonly AclBinding[];
}

/**
 * The limit on the total number of matches in one DeleteAcls request. An ACL is reported once for each filter that
 * matches it, so overlapping filters could otherwise make the response very large.
 */
const MATCHES_MAX = 10 * RECORDS_PER_USER_OPERATION_MAX;

export class AclControl {
  readonly #acls: TimelineMap<Uuid, AccessControlEntryRecord>;
  /**
   * The number of ACLs with each `bindingKey`. A count can exceed 1, because a log that another controller wrote may
   * hold duplicate ACLs.
   */
  readonly #counts: TimelineMap<string, number>;

  constructor(registry: SnapshotRegistry) {
    this.#acls = new TimelineMap(registry);
    this.#counts = new TimelineMap(registry);
  }

  /** Returns one result per ACL, in order. Creating an ACL that already exists succeeds and changes nothing. */
  *create(
    { acls, newId }: CreateAclsCommand,
    metadataVersion: number,
  ): Steps<ControlResult<readonly ControlFailure[]>> {
    const records: ControlRecord[] = [];
    const response: ControlFailure[] = [];
    const created = new Set<string>();
    for (const acl of acls) {
      if (response.length % CHEAP_ITEMS_PER_STEP === CHEAP_ITEMS_PER_STEP - 1) yield;
      const problem = creationProblem(acl);
      const refusal = problem === null ? hostRefusal(acl.host, metadataVersion) : failure('INVALID_REQUEST', problem);
      response.push(refusal ?? succeeded);
      const key = bindingKey(acl);
      if (refusal !== null || this.#counts.has(key) || created.has(key)) continue;
      created.add(key);
      addRecords(records, [newControlRecord(accessControlEntryRecord, 0, { ...acl, id: newId() })]);
    }
    return { records, response, append: 'atomic' };
  }

  /** Returns one result per filter, in order. Throws and deletes nothing if the filters match too many ACLs. */
  *delete(filters: readonly AclFilter[]): Steps<ControlResult<readonly DeleteAclsResult[]>> {
    const candidatesOf = yield* aclCandidates([...this.#acls.values()], filters.length);
    const records = new Map<Uuid, ControlRecord>();
    const response: DeleteAclsResult[] = [];
    let matchCount = 0;
    let work = 0;
    for (const filter of filters) {
      if (++work % CHEAP_ITEMS_PER_STEP === 0) yield;
      const problem = unknownCodeOf(codesOf(filter));
      const deleted: AclBinding[] = [];
      response.push({ ...(problem === null ? succeeded : failure('INVALID_REQUEST', problem)), deleted });
      if (problem !== null) continue;
      for (const acl of candidatesOf(filter)) {
        if (++work % CHEAP_ITEMS_PER_STEP === 0) yield;
        if (!matchesFilter(filter, acl)) continue;
        deleted.push(acl);
        const { id } = acl;
        if (!records.has(id)) records.set(id, newControlRecord(removeAccessControlEntryRecord, 0, { id }));
        if (records.size > RECORDS_PER_USER_OPERATION_MAX || ++matchCount > MATCHES_MAX) throw tooManyMatches();
      }
    }
    return { records: [...records.values()], response, append: 'atomic' };
  }

  replay(record: AccessControlEntryRecord): void {
    this.replayRemoval(record.id);
    this.#acls.set(record.id, record);
    const key = bindingKey(record);
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }

  replayRemoval(id: Uuid): void {
    const acl = this.#acls.delete(id);
    if (acl === undefined) return;
    const key = bindingKey(acl);
    const count = this.#counts.get(key) ?? 0;
    if (count > 1) this.#counts.set(key, count - 1);
    else this.#counts.delete(key);
  }
}

/** Whether the ACL uses a code, such as ANY, that is valid only in a filter. */
export function hasFilterCode({ resourceType, patternType, operation, permissionType }: AclBinding): boolean {
  return patternType === PATTERN_TYPES.MATCH || [resourceType, patternType, operation, permissionType].includes(ANY);
}

export const FILTER_CODE_PROBLEM = 'An ACL cannot use ANY or MATCH, which are valid only in filters.';

/**
 * Returns the reason why the ACL cannot be created, or null. Like Kafka, it does not check that the operation
 * applies to the resource type.
 */
function creationProblem(acl: AclBinding): string | null {
  if (acl.resourceType === CLUSTER_RESOURCE_TYPE && acl.resourceName !== CLUSTER_RESOURCE_NAME) {
    return `An ACL on the CLUSTER resource must use the name ${CLUSTER_RESOURCE_NAME}.`;
  }
  if (acl.resourceName === '') return 'The resource name is empty. Use * to match every name.';
  if (hasFilterCode(acl)) return FILTER_CODE_PROBLEM;
  const unknownCode = unknownCodeOf(acl);
  if (unknownCode !== null || acl.principal.includes(':')) return unknownCode;
  return `The principal \`${acl.principal.slice(0, 200)}\` has no type. Write it as User:name.`;
}

/** Like Kafka, this validates only CIDR ranges. Any other text is stored, although it may match no client. */
function hostRefusal(host: string, metadataVersion: number): ControlFailure | null {
  if (host === '') return failure('INVALID_REQUEST', 'The host is empty. Use * to match every host.');
  if (!isHostRange(host)) return null;
  if (!allows.cidrAcls(metadataVersion)) {
    const subject = 'A CIDR range as the host of an ACL';
    return failure('UNSUPPORTED_VERSION', needsFeatureLevel(subject, METADATA_VERSION, CIDR_ACLS_METADATA_VERSION));
  }
  const range = parseHostRange(host);
  if (typeof range !== 'string') return null;
  return failure('INVALID_REQUEST', `The host \`${host.slice(0, 200)}\` is not a valid CIDR range. ${range}`);
}

function tooManyMatches(): KafkaError {
  const limit = `One request can delete at most ${RECORDS_PER_USER_OPERATION_MAX} ACLs`;
  return new KafkaError('INVALID_REQUEST', `${limit}, so none was deleted. Use narrower filters.`);
}
