/** The schema of a fault rule, and the checks that refuse a rule that contradicts itself or can never be hit. */
import * as v from 'valibot';
import { closestName, nearestName } from '../../../base/closest-name.ts';
import { quoted } from '../../../base/phrases.ts';
import { errors } from '../../../wire/errors.ts';
import { integer } from '../../client/checked-input.ts';
import { assertTopicName } from '../../client/topic-names.ts';
import { WAIT_MAX_MS } from '../../client/wait-timeouts.ts';
import { TestkitError } from '../../public/errors.ts';
import type { FaultRule } from '../../public/faults.ts';
import { optional } from '../input-fields.ts';
import type { ClusterLinks } from '../link/cluster-links.ts';
import { MATCHER_KEYS, REGISTRY_API } from './matching.ts';
import { SUBJECT_KEYS, subjectKeysOf } from './request-subjects.ts';

const INT32_MAX = 0x7fff_ffff;
const TEXT_LENGTH_MAX = 1000;

export function ruleValidator() {
  const text = () =>
    v.pipe(
      v.string('must be a string'),
      v.maxLength(TEXT_LENGTH_MAX, `must have at most ${TEXT_LENGTH_MAX} characters`),
    );
  const name = () => v.pipe(text(), v.nonEmpty('must be a name'));
  const flag = () => v.boolean('must be true or false');
  return v.strictObject({
    api: optional(name(), 'Matches the requests of a Kafka API, such as Produce, or of SchemaRegistry.'),
    topic: optional(name(), 'Matches requests that name this topic.'),
    partition: optional(integer(0, INT32_MAX), 'Matches requests that name this partition.'),
    group: optional(name(), 'Matches requests that name this group.'),
    transactionalId: optional(name(), 'Matches requests that name this transactional ID.'),
    clientId: optional(text(), 'Matches requests with this client ID.'),
    nodeId: optional(integer(0, INT32_MAX), 'Limits the fault to one broker.'),
    skip: optional(integer(0), 'The number of matching requests to let through first. Defaults to 0.'),
    times: optional(
      v.union(
        [integer(1, undefined, '"always"'), v.literal('always')],
        'must be a whole number of at least 1, or "always"',
      ),
      'The number of requests to affect, or "always". Defaults to 1.',
    ),
    when: optional(v.picklist(['before', 'after']), 'Whether the effect comes before or after the request is applied.'),
    error: optional(
      name(),
      'Responds with this Kafka error, such as NOT_ENOUGH_REPLICAS. SchemaRegistry takes an HTTP status, such as "503".',
    ),
    disconnect: optional(flag(), 'Closes the connection instead of responding.'),
    delayMs: optional(integer(0, WAIT_MAX_MS), 'Delays the request, or each write to a slow disk.'),
    hold: optional(flag(), 'Holds the request until the fault is released or removed.'),
    disk: optional(v.picklist(['full', 'slow']), 'Makes the disk full or slow until the fault is removed.'),
    untilRestart: optional(
      flag(),
      'Ends the fault on a broker when that broker stops or restarts. By default, it outlives a restart.',
    ),
  });
}

/** A rule without an effect only counts requests. */
export function hasEffect({ error, disconnect, hold, delayMs = 0, disk }: FaultRule): boolean {
  return error !== undefined || disconnect === true || hold === true || delayMs > 0 || disk !== undefined;
}

/** Throws a TestkitError with the first problem of a rule that has passed the schema. */
export function checkRule(rule: FaultRule, cluster: ClusterLinks): void {
  if (rule.topic !== undefined) assertTopicName(rule.topic);
  const problem =
    (rule.disk === undefined ? (apiProblem(rule, cluster) ?? effectProblem(rule)) : diskProblem(rule)) ??
    nodeProblem(rule, cluster);
  if (problem !== null) throw new TestkitError('OTTLA_INVALID_ARGUMENT', problem);
}

function apiProblem(rule: FaultRule, { home }: ClusterLinks): string | null {
  if (rule.api === undefined) return null;
  if (rule.api === REGISTRY_API) {
    const key = ([...SUBJECT_KEYS, 'clientId'] as const).find((each) => rule[each] !== undefined);
    if (key === undefined) return null;
    return `Calls of the schema registry name no ${key}, so the fault could never be hit. Remove it.`;
  }
  const apis = [...home.apis.values()];
  const api = apis.find(({ name }) => name === rule.api);
  if (api === undefined) {
    const names = [...apis.map(({ name }) => name), REGISTRY_API];
    return `The broker serves no API ${quoted(rule.api)}. ${nearest(rule.api, names)}`;
  }
  const exemption = apiExemption(api.name);
  if (exemption !== null) return exemption;
  const possible = subjectKeysOf(api.request);
  const impossible = SUBJECT_KEYS.find((key) => rule[key] !== undefined && !possible.includes(key));
  if (impossible === undefined) return null;
  const choices = [...possible, 'clientId'].join(', ');
  return `${api.name} requests name no ${impossible}, so the fault could never be hit. Match on ${choices} or nodeId.`;
}

/** Returns the reason why faults do not affect an API, or null if they do. */
export function apiExemption(name: string): string | null {
  if (name === 'WriteTxnMarkers') {
    return 'WriteTxnMarkers is traffic between brokers, which faults do not affect. Use EndTxn.';
  }
  if (name.includes('ShareGroupState')) {
    return `${name} is traffic between brokers, which faults do not affect. Use ShareFetch or ShareAcknowledge.`;
  }
  if (name !== 'SaslHandshake' && name !== 'SaslAuthenticate') return null;
  return `${name} is part of the login, which faults do not affect. Use ApiVersions to disturb new connections.`;
}

function effectProblem({ api, error, disconnect, hold, delayMs }: FaultRule): string | null {
  if (hold === true && delayMs !== undefined) {
    return 'hold and delayMs cannot be combined, because a held request waits until it is released. Remove one of them.';
  }
  if (error === undefined) return null;
  if (error === 'NONE') return 'NONE is not an error. Leave out the error to only count requests.';
  const isStatus = /^(5\d\d|429)$/.test(error);
  if (api === REGISTRY_API) {
    if (!isStatus)
      return `The schema registry cannot fail with ${quoted(error)}. Use an HTTP status from "500" to "599", or "429".`;
  } else if (isStatus) {
    return `${error} is an HTTP status, which needs the api "${REGISTRY_API}".`;
  } else if (!Object.hasOwn(errors, error)) {
    const names = Object.keys(errors).filter((name) => name !== 'NONE');
    return `There is no Kafka error ${quoted(error)}. ${nearest(error.toUpperCase(), names)}`;
  }
  if (disconnect !== true) return null;
  return 'error and disconnect cannot be combined, because a closed connection carries no response. Remove one of them.';
}

function diskProblem(rule: FaultRule): string | null {
  const matcher = MATCHER_KEYS.find((key) => key !== 'nodeId' && rule[key] !== undefined);
  if (matcher !== undefined) return `A disk fault affects all writes of a broker, so it cannot match on ${matcher}.`;
  if (rule.skip !== undefined || typeof rule.times === 'number') {
    return `A disk fault lasts until it is removed, so it cannot have ${rule.skip === undefined ? 'times' : 'skip'}.`;
  }
  const effect = (['when', 'error', 'disconnect', 'hold'] as const).find((key) => rule[key]);
  if (effect !== undefined) return `A disk fault cannot have ${effect}. Add a second fault for the requests.`;
  if (rule.disk === 'slow') return rule.delayMs === undefined ? 'A slow disk needs delayMs.' : null;
  return rule.delayMs === undefined ? null : 'A full disk cannot have delayMs. Use a slow disk.';
}

function nodeProblem({ nodeId }: FaultRule, cluster: ClusterLinks): string | null {
  const running = cluster.brokerIds();
  if (nodeId === undefined || running.includes(nodeId)) return null;
  const state = cluster.home.image().brokers.has(nodeId)
    ? `Broker ${nodeId} is not running`
    : `There is no broker ${nodeId}`;
  return `${state}. Choose nodeId from ${running.join(', ')}.`;
}

/** There are too many choices to list, so the nearest one is named even if it is not close. */
function nearest(given: string, choices: readonly string[]): string {
  const bare = (name: string): string => name.toLowerCase().replace(/[^a-z]/g, '');
  const typed = bare(given).replace(/(request|exception)$/, '');
  const choice =
    choices.find((name) => bare(name) === typed) ??
    closestName(given, choices) ??
    choices.find((name) => bare(name).includes(typed)) ??
    nearestName(given.slice(0, 100), choices);
  return `Did you mean ${quoted(choice ?? '')}?`;
}
