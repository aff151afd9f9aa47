/** Finds the topics, partitions, groups and transactional IDs that a request names, from its schema's annotations. */
import { ZERO_UUID } from '../../../base/uuid.ts';
import { configResourceType } from '../../../config/config-resource.ts';
import { namedTopicsOf } from '../../../coordinator/group/streams/topology/topology.ts';
import { alterConfigsRequest } from '../../../wire/schema/alter-configs.ts';
import { describeConfigsRequest } from '../../../wire/schema/describe-configs.ts';
import { type FetchRequest, fetchRequest } from '../../../wire/schema/fetch.ts';
import { type FindCoordinatorRequest, findCoordinatorRequest } from '../../../wire/schema/find-coordinator.ts';
import { incrementalAlterConfigsRequest } from '../../../wire/schema/incremental-alter-configs.ts';
import { type ShareFetchRequest, shareFetchRequest } from '../../../wire/schema/share-fetch.ts';
import {
  type StreamsGroupHeartbeatRequest,
  streamsGroupHeartbeatRequest,
} from '../../../wire/schema/streams-group-heartbeat.ts';
import type { Field, Fields, MessageSchema, ValueOf } from '../../../wire/schema.ts';
import type { TestkitNode } from '../link/cluster-links.ts';

/** One thing that a request refers to, together with what encloses it, such as a partition with its topic and group. */
export interface Subject {
  readonly topic?: string;
  readonly partition?: number;
  readonly group?: string;
  readonly transactionalId?: string;
}

export type SubjectKey = keyof Subject;
export const SUBJECT_KEYS = ['topic', 'partition', 'group', 'transactionalId'] as const;

type Lookups = Pick<TestkitNode, 'image' | 'fetchSessions' | 'shares'>;
type Struct = Readonly<Record<string, unknown>>;

const GROUP_KEY_TYPE = 0;
const TRANSACTION_KEY_TYPE = 1;

/** Returns the keys that the subjects of an API's requests can have. */
export function subjectKeysOf(schema: MessageSchema): SubjectKey[] {
  if (schema === findCoordinatorRequest) return ['group', 'transactionalId'];
  if (namesConfigResources(schema) || schema === streamsGroupHeartbeatRequest) return ['topic', 'group'];
  const keysIn = (fields: Fields): (SubjectKey | null)[] =>
    Object.entries(fields).flatMap(([name, field]) => {
      const nested = nestedFields(field);
      return nested === null ? keyOf(name, field) : keysIn(nested);
    });
  const found = keysIn(schema.fields);
  return SUBJECT_KEYS.filter((key) => found.includes(key));
}

/** Returns at least one subject, which is empty if the request names nothing. Topic IDs are resolved to names. */
export function subjectsOf(schema: MessageSchema, request: object, lookups: Lookups): Subject[] {
  let subjects: Subject[] = [];
  if (schema === fetchRequest) subjects = fetchSubjects(request as FetchRequest, lookups);
  else if (schema === shareFetchRequest) subjects = shareFetchSubjects(request as ShareFetchRequest, lookups);
  else if (schema === streamsGroupHeartbeatRequest) subjects = streamsSubjects(request as StreamsGroupHeartbeatRequest);
  else if (schema === findCoordinatorRequest) subjects = coordinatorSubjects(request as FindCoordinatorRequest);
  else if (namesConfigResources(schema)) subjects = configSubjects(request as ValueOf<typeof describeConfigsRequest>);
  else collect(schema.fields, request as Struct, {}, subjects, lookups);
  return subjects.length === 0 ? [{}] : subjects;
}

/** Returns the name of a topic that a message gives by name or by ID, or '' if the ID is unknown. */
export function topicNameOf(name: string | undefined, topicId: string | undefined, { image }: Lookups): string {
  return name || (topicId === undefined ? '' : (image().topicsById.get(topicId)?.name ?? ''));
}

function keyOf(name: string, { type, options }: Field): SubjectKey | null {
  if (options.entityType === 'topicName' || name === 'topicId') return 'topic';
  if (options.entityType === 'groupId') return 'group';
  if (options.entityType === 'transactionalId') return 'transactionalId';
  // The schemas have no entity type for partitions.
  const isNumber = (type.kind === 'array' ? type.element : type).kind === 'int32';
  return isNumber && /^(index|partitions?|partitionIndex(es)?)$/.test(name) ? 'partition' : null;
}

function nestedFields({ type }: Field): Fields | null {
  return type.kind === 'array' && type.element.kind === 'struct' ? type.element.fields : null;
}

/** Adds the innermost subjects of a struct. A field that the request's version lacks is empty, and adds nothing. */
function collect(fields: Fields, struct: Struct, outer: Subject, subjects: Subject[], lookups: Lookups): void {
  let own = outer;
  const entries = Object.entries(fields);
  for (const [name, field] of entries) {
    const key = field.type.kind === 'array' ? null : keyOf(name, field);
    const value = name === 'topicId' ? topicNameOf('', struct[name] as string, lookups) : struct[name];
    if (key !== null && value !== null && value !== '') own = { ...own, [key]: value };
  }
  const countBefore = subjects.length;
  for (const [name, field] of entries) {
    const values = struct[name];
    if (!Array.isArray(values)) continue;
    const [nested, key] = [nestedFields(field), keyOf(name, field)];
    if (nested !== null) for (const value of values) collect(nested, value, own, subjects, lookups);
    else if (key !== null) for (const value of values) subjects.push({ ...own, [key]: value });
  }
  if (subjects.length === countBefore && own !== outer) subjects.push(own);
}

/** An incremental fetch also reads the partitions of its session that it does not list (KIP-227). */
function fetchSubjects(request: FetchRequest, lookups: Lookups): Subject[] {
  const inSession = lookups.fetchSessions.partitionsOf(request);
  if (inSession === null) return [];
  const subjects = new Map<string, Subject>();
  const add = (name: string, topicId: string, partition: number): void => {
    const topic = topicNameOf(name, topicId, lookups);
    if (topic !== '') subjects.set(idOf(name, topicId, partition), { topic, partition });
  };
  const idOf = (name: string, topicId: string, partition: number): string =>
    `${partition} ${topicId === ZERO_UUID ? name : topicId}`;
  for (const { topic, topicId, partition } of inSession) add(topic, topicId, partition);
  for (const { topic, topicId, partitions } of request.topics) {
    for (const { partition } of partitions) add(topic, topicId, partition);
  }
  for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
    for (const partition of partitions) subjects.delete(idOf(topic, topicId, partition));
  }
  return [...subjects.values()];
}

/** Like an incremental fetch, a ShareFetch also reads the partitions of its session that it does not list. */
function shareFetchSubjects(request: ShareFetchRequest, lookups: Lookups): Subject[] {
  const { groupId: group, memberId, shareSessionEpoch } = request;
  if (group === null) return [];
  const subjects = new Map<string, Subject>();
  const add = (topicId: string, partition: number): void => {
    const topic = topicNameOf('', topicId, lookups);
    if (topic !== '') subjects.set(`${partition} ${topicId}`, { topic, partition, group });
  };
  // A request that opens or closes a session, or that renews locks, concerns only the partitions that it lists.
  if (shareSessionEpoch > 0 && !request.isRenewAck) {
    const session = lookups.shares.sessions.find(group, memberId ?? '');
    for (const { topicId, partition } of session?.partitions.values() ?? []) add(topicId, partition);
    for (const { topicId, partitions } of request.forgottenTopicsData) {
      for (const partition of partitions) subjects.delete(`${partition} ${topicId}`);
    }
  }
  for (const { topicId, partitions } of request.topics) {
    for (const { partitionIndex } of partitions) add(topicId, partitionIndex);
  }
  return subjects.size === 0 ? [{ group }] : [...subjects.values()];
}

/** Only a joining member sends its topology. The partition numbers in a heartbeat belong to tasks, not to topics. */
function streamsSubjects({ groupId: group, topology }: StreamsGroupHeartbeatRequest): Subject[] {
  const topics = topology === null ? [] : [...namedTopicsOf(topology)];
  return topics.length === 0 ? [{ group }] : topics.map((topic) => ({ topic, group }));
}

function coordinatorSubjects({ key, keyType, coordinatorKeys }: FindCoordinatorRequest): Subject[] {
  const keys = coordinatorKeys.length > 0 ? coordinatorKeys : [key];
  if (keyType === GROUP_KEY_TYPE) return keys.map((group) => ({ group }));
  return keyType === TRANSACTION_KEY_TYPE ? keys.map((transactionalId) => ({ transactionalId })) : [];
}

function namesConfigResources(schema: MessageSchema): boolean {
  return (
    schema === describeConfigsRequest || schema === alterConfigsRequest || schema === incrementalAlterConfigsRequest
  );
}

function configSubjects({ resources }: ValueOf<typeof describeConfigsRequest>): Subject[] {
  return resources.flatMap(({ resourceType, resourceName }): Subject[] => {
    if (resourceType === configResourceType.TOPIC) return [{ topic: resourceName }];
    return resourceType === configResourceType.GROUP ? [{ group: resourceName }] : [];
  });
}
