/**
 * Logs an event when a request about a group or a config is rejected. The event names the relevant
 * setting. Errors that are part of normal protocol operation, such as MEMBER_ID_REQUIRED or NOT_COORDINATOR, are not
 * logged.
 */
import { mayReportItem } from '../../base/event-allowance.ts';
import { type EventText, groupName, joined, plain, resourceName, text, unchecked } from '../../base/event-text.ts';
import { firstSentence } from '../../base/phrases.ts';
import { configResourceType } from '../../config/config-resource.ts';
import type { GroupCoordinatorService } from '../../coordinator/group/group-coordinator-service.ts';
import { type ErrorName, errorCode, errorName } from '../../wire/errors.ts';
import { alterConfigsRequest, alterConfigsResponse } from '../../wire/schema/alter-configs.ts';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../../wire/schema/consumer-group-heartbeat.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../wire/schema/incremental-alter-configs.ts';
import { joinGroupRequest, joinGroupResponse } from '../../wire/schema/join-group.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../wire/schema/offset-commit.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../wire/schema/sasl-handshake.ts';
import { shareGroupHeartbeatRequest, shareGroupHeartbeatResponse } from '../../wire/schema/share-group-heartbeat.ts';
import {
  streamsGroupHeartbeatRequest,
  streamsGroupHeartbeatResponse,
} from '../../wire/schema/streams-group-heartbeat.ts';
import { txnOffsetCommitRequest, txnOffsetCommitResponse } from '../../wire/schema/txn-offset-commit.ts';
import type { InputOf } from '../../wire/schema.ts';
import { type ProducerEventServices, reportIfRefused } from './producer-events.ts';
import { type Client, failureClause, observerOf, type ResponseObserver, rejectionEvent } from './response-observer.ts';

export interface RejectionServices extends ProducerEventServices {
  readonly groups: Pick<GroupCoordinatorService, 'groupType'>;
  /** False if `group.consumer.migration.policy` is disabled. */
  readonly admitsClassicMembers: boolean;
  /** The value of a numeric broker setting. */
  readonly limitOf: (setting: LimitSetting) => number;
}

type LimitSetting =
  | 'group.min.session.timeout.ms'
  | 'group.max.session.timeout.ms'
  | 'group.max.size'
  | 'group.consumer.max.size'
  | 'group.share.max.size'
  | 'group.streams.max.size'
  | 'offset.metadata.max.bytes';

type Explanation = readonly [why: string, details?: Details];

/** The fields that the heartbeats of consumer, share and streams groups have in common. */
interface HeartbeatRequest {
  readonly groupId: string;
  readonly memberEpoch: number;
  /** Share groups have no static members. */
  readonly instanceId?: string | null;
}

type HeartbeatResponse = Pick<InputOf<typeof consumerGroupHeartbeatResponse>, 'errorCode' | 'errorMessage'>;

interface Details {
  readonly [field: string]: unknown;
  readonly setting?: string;
  readonly limit?: number;
  readonly requested?: number;
  readonly reason?: string | null | undefined;
}

export function rejectionObservers(services: RejectionServices): (readonly [number, ResponseObserver])[] {
  const { events, groups, limitOf } = services;
  const limit = (setting: LimitSetting) => ({ setting, limit: limitOf(setting) });

  const joinRejected = (group: string, error: ErrorName, explanation: Explanation | null, client: Client): void => {
    if (explanation === null) return;
    const [why, details] = explanation;
    const predicate = text`could not join group ${groupName(group)} because ${plain(why)}${factsOf(details)}`;
    events.report(
      rejectionEvent({ message: `member rejected: ${why}`, predicate, error, subject: { group }, details }, client),
    );
  };

  const heartbeatOf =
    (type: 'consumer' | 'share' | 'streams') =>
    (request: HeartbeatRequest, response: HeartbeatResponse, client: Client) => {
      const error = errorName(response.errorCode ?? 0);
      if (error === 'NONE') return;
      const explanation: Explanation | null =
        error === 'GROUP_MAX_SIZE_REACHED'
          ? ['the group is full', limit(`group.${type}.max.size`)]
          : explainHeartbeat(error, response.errorMessage, request);
      joinRejected(request.groupId, error, explanation, client);
    };

  const offsetsCommitted = (
    { groupId: group }: { readonly groupId: string },
    { topics = [] }: InputOf<typeof offsetCommitResponse> | InputOf<typeof txnOffsetCommitResponse>,
    client: Client,
  ): void => {
    const error = 'OFFSET_METADATA_TOO_LARGE';
    const code = errorCode(error);
    if (!topics.some(({ partitions = [] }) => partitions.some((partition) => partition.errorCode === code))) return;
    const message = 'offset commit rejected: its metadata is too large';
    const details = limit('offset.metadata.max.bytes');
    const predicate = text`could not commit an offset of group ${groupName(group)} because its metadata is too large${factsOf(details)}`;
    events.report(rejectionEvent({ message, predicate, error, subject: { group }, details }, client));
  };

  const configsAltered = (
    { validateOnly }: { readonly validateOnly: boolean },
    { responses = [] }: InputOf<typeof alterConfigsResponse>,
    client: Client,
  ): void => {
    if (validateOnly) return;
    for (const { resourceName: resource = '', resourceType: type, errorCode = 0, errorMessage: reason } of responses) {
      const error = errorName(errorCode);
      if (error !== 'INVALID_CONFIG' && error !== 'INVALID_REQUEST' && error !== 'POLICY_VIOLATION') continue;
      if (!mayReportItem(client)) return;

      const message = 'configuration change rejected';
      const resourceType =
        type === configResourceType.TOPIC ? 'TOPIC' : type === configResourceType.GROUP ? 'GROUP' : null;
      const named =
        resourceType === null || resource === ''
          ? plain(resource || 'the cluster')
          : resourceName([resourceType, resource]);
      const predicate = text`could not change the configuration of ${named}${failureClause(error, reason)}`;
      const details = { reason, resourceType };
      events.report(rejectionEvent({ message, predicate, error, subject: { resource }, details }, client));
    }
  };

  return [
    observerOf(joinGroupRequest, joinGroupResponse, (request, { errorCode = 0 }, client) => {
      const error = errorName(errorCode);
      const explain = (): Explanation | null => {
        if (error === 'GROUP_MAX_SIZE_REACHED') {
          // A classic member can also join a KIP-848 group, which has a limit of its own.
          const isClassic = groups.groupType(request.groupId) !== 'consumer';
          return ['the group is full', limit(isClassic ? 'group.max.size' : 'group.consumer.max.size')];
        }
        if (error === 'INCONSISTENT_GROUP_PROTOCOL') {
          const groupType = groups.groupType(request.groupId);
          if (groupType === 'share' || groupType === 'streams') {
            return [`the id belongs to a ${groupType} group`, { setting: 'group.id' }];
          }
          if (groupType === 'consumer' && !services.admitsClassicMembers) {
            return ['the group admits no classic members', { setting: 'group.consumer.migration.policy' }];
          }
          const protocols = request.protocols.slice(0, LOGGED_PROTOCOLS_MAX).map(({ name }) => name);
          const details = { setting: 'partition.assignment.strategy', protocolType: request.protocolType, protocols };
          return ['it has no protocol or assignor in common with the group', details];
        }
        if (error !== 'INVALID_SESSION_TIMEOUT') return explainMembership(error, request.groupInstanceId);
        const requested = request.sessionTimeoutMs;
        return requested < limitOf('group.min.session.timeout.ms')
          ? ['its session timeout is too short', { requested, ...limit('group.min.session.timeout.ms') }]
          : ['its session timeout is too long', { requested, ...limit('group.max.session.timeout.ms') }];
      };
      joinRejected(request.groupId, error, explain(), client);
    }),

    observerOf(consumerGroupHeartbeatRequest, consumerGroupHeartbeatResponse, heartbeatOf('consumer')),
    observerOf(shareGroupHeartbeatRequest, shareGroupHeartbeatResponse, heartbeatOf('share')),
    observerOf(streamsGroupHeartbeatRequest, streamsGroupHeartbeatResponse, heartbeatOf('streams')),

    observerOf(offsetCommitRequest, offsetCommitResponse, offsetsCommitted),
    observerOf(txnOffsetCommitRequest, txnOffsetCommitResponse, (request, response, client) => {
      offsetsCommitted(request, response, client);
      reportIfRefused(services, request, errorName(response.topics?.[0]?.partitions?.[0]?.errorCode ?? 0), client);
    }),

    observerOf(saslHandshakeRequest, saslHandshakeResponse, ({ mechanism }, _response, client) => {
      const protocol = client.connection.securityProtocol;
      const isRepeat = protocol.startsWith('SASL_');
      const predicate = isRepeat
        ? text`repeated the SASL handshake, but its session has no lifetime or was renewed within the last second`
        : text`asked for SASL, but the listener is ${protocol}; set its security.protocol to ${protocol}`;
      const message = `a client ${predicate}`;
      const details = { setting: isRepeat ? 'connections.max.reauth.ms' : 'security.protocol' };
      events.report(
        rejectionEvent({ message, predicate, error: 'ILLEGAL_SASL_STATE', subject: { mechanism }, details }, client),
      );
    }),

    observerOf(alterConfigsRequest, alterConfigsResponse, configsAltered),
    observerOf(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, configsAltered),
  ];
}

const LOGGED_PROTOCOLS_MAX = 10;

/** Returns the numbers and the setting behind a rejection, in parentheses after a space. */
function factsOf({ requested, setting, limit, reason }: Details = {}): EventText {
  const facts = [
    ...(reason ? [unchecked(firstSentence(reason))] : []),
    ...(requested === undefined ? [] : [text`it asked for ${requested} ms`]),
    ...(setting === undefined ? [] : [plain(limit === undefined ? `see ${setting}` : `${setting} is ${limit}`)]),
  ];
  return facts.length === 0 ? text`` : text` (${joined(facts, '; ')})`;
}

function explainHeartbeat(error: ErrorName, reason: Details['reason'], request: HeartbeatRequest): Explanation | null {
  switch (error) {
    case 'UNSUPPORTED_ASSIGNOR':
      return ['its assignor is not available', { reason, setting: 'group.consumer.assignors' }];
    case 'STREAMS_INVALID_TOPOLOGY':
      return ['its topology is invalid', { reason }];
    case 'INVALID_REGULAR_EXPRESSION':
    case 'INVALID_REQUEST':
      return ['its heartbeat is invalid', { reason }];
    case 'UNSUPPORTED_VERSION':
      return ['the cluster does not support its request', { reason }];
    case 'GROUP_ID_NOT_FOUND':
      return request.memberEpoch === 0 ? ['the group uses another protocol', { reason }] : null;
    default:
      return explainMembership(error, request.instanceId ?? null);
  }
}

/** Explains the errors that the group protocols share. */
function explainMembership(error: ErrorName, instanceId: string | null): Explanation | null {
  if (error === 'INVALID_GROUP_ID') return ['its group id is invalid', { setting: 'group.id' }];
  if (error !== 'FENCED_INSTANCE_ID' && error !== 'UNRELEASED_INSTANCE_ID') return null;
  return ['another member has its instance id', { setting: 'group.instance.id', instanceId }];
}
