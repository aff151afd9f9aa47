/** The HTTP route of every operation. The server, the OpenAPI description and `connect()` all read this table. */

import { fieldOf } from '../../http/path-segments.ts';
import type { OperationName } from '../../public/operations.ts';

export const API_ROOT = '/api/v1';

export interface Route {
  readonly method: 'GET' | 'POST' | 'DELETE';
  /**
   * The path below API_ROOT. A segment in braces is a field of the input. The other fields are the JSON body of a POST,
   * and otherwise the query parameters.
   */
  readonly path: string;
  readonly summary: string;
  /** The body of this POST is the value of one field, so the other fields are query parameters. */
  readonly bodyField?: string;
  /** The status of a success. Defaults to 200. */
  readonly status?: 201 | 204;
  /** The operation changes nothing and may wait for a long time. Such calls have their own limit, and end at shutdown. */
  readonly waits?: true;
  /** The operation may stop the broker that serves it, so the connection is detached from that broker first. */
  readonly outlivesBroker?: true;
}

function brokerRoute(action: string, summary: string): Route {
  return { method: 'POST', path: `/brokers/{broker}/${action}`, status: 204, outlivesBroker: true, summary };
}

export const ROUTES: { readonly [Name in OperationName]: Route } = {
  listTopics: { method: 'GET', path: '/topics', summary: 'List the topics' },
  createTopic: { method: 'POST', path: '/topics', status: 201, summary: 'Create a topic' },
  describeTopic: { method: 'GET', path: '/topics/{topic}', summary: 'Describe a topic' },
  deleteTopic: { method: 'DELETE', path: '/topics/{topic}', status: 204, summary: 'Delete a topic' },
  addPartitions: { method: 'POST', path: '/topics/{topic}/partitions', summary: 'Add partitions to a topic' },
  trimTopic: { method: 'POST', path: '/topics/{topic}/trim', summary: 'Delete the oldest records, or all of them' },
  records: { method: 'GET', path: '/topics/{topic}/records', waits: true, summary: 'Read or wait for records' },
  produce: { method: 'POST', path: '/topics/{topic}/records', bodyField: 'records', summary: 'Write records' },
  copyRecords: { method: 'POST', path: '/topics/{topic}/copy', summary: 'Copy records to another topic' },

  browseRecords: { method: 'POST', path: '/topics/{topic}/browse', waits: true, summary: 'Read or search a page' },
  tailRecords: { method: 'POST', path: '/topics/{topic}/tail', waits: true, summary: 'Read the newest records' },
  exportRecords: { method: 'POST', path: '/topics/{topic}/export', waits: true, summary: 'Read a page as JSON Lines' },
  readRecord: { method: 'GET', path: '/topics/{topic}/record-at', waits: true, summary: 'Read one record' },
  topicStatistics: { method: 'GET', path: '/topic-statistics', summary: 'List the topics with their sizes' },

  listSchemas: { method: 'GET', path: '/schemas', summary: 'List the subjects with their latest versions' },
  describeSchema: { method: 'GET', path: '/schemas/{subject}', summary: 'Describe a version of a subject' },
  registerSchema: { method: 'POST', path: '/schemas/{subject}', summary: 'Register a schema' },
  deleteSubject: {
    method: 'DELETE',
    path: '/schemas/{subject}',
    status: 204,
    summary: 'Delete a subject or one of its versions',
  },
  checkSchema: { method: 'POST', path: '/schemas/{subject}/check', summary: 'Check a schema without registering it' },
  setCompatibility: {
    method: 'POST',
    path: '/schemas/{subject}/compatibility',
    status: 204,
    summary: "Change a subject's compatibility level",
  },

  listGroups: { method: 'GET', path: '/groups', summary: 'List the groups' },
  groupOverviews: { method: 'GET', path: '/group-overviews', summary: 'List the groups with their topics and lag' },
  describeGroup: { method: 'GET', path: '/groups/{group}', summary: 'Describe a group, with its members and lag' },
  deleteGroup: { method: 'DELETE', path: '/groups/{group}', status: 204, summary: 'Delete a group' },
  seekGroup: { method: 'POST', path: '/groups/{group}/seek', summary: "Change a group's offsets" },
  expireMember: {
    method: 'POST',
    path: '/groups/{group}/members/{memberId}/expire',
    status: 204,
    summary: 'Remove a member as if its session had timed out',
  },
  wait: { method: 'POST', path: '/wait', status: 204, waits: true, summary: 'Wait for a state of a group or topic' },

  describeCluster: { method: 'GET', path: '/cluster', summary: 'Describe the brokers and controllers' },
  listPartitions: { method: 'GET', path: '/partitions', summary: 'List the leaders and ISRs of all partitions' },
  topicConfigs: { method: 'GET', path: '/topics/{topic}/configs', summary: "Read a topic's settings" },
  setTopicConfigs: {
    method: 'POST',
    path: '/topics/{topic}/configs',
    status: 204,
    summary: "Change a topic's settings",
  },
  brokerConfigs: { method: 'GET', path: '/brokers/{broker}/configs', summary: "Read a broker's settings" },
  setBrokerConfigs: {
    method: 'POST',
    path: '/brokers/{broker}/configs',
    status: 204,
    summary: 'Change the settings of one broker or of all brokers',
  },
  groupConfigs: { method: 'GET', path: '/groups/{group}/configs', summary: "Read a group's settings" },
  setGroupConfigs: {
    method: 'POST',
    path: '/groups/{group}/configs',
    status: 204,
    summary: "Change a group's settings",
  },

  listTransactions: { method: 'GET', path: '/transactions', summary: 'List the open transactions' },
  abortTransaction: { method: 'POST', path: '/transactions/abort', status: 204, summary: 'Abort a transaction' },

  listAcls: { method: 'GET', path: '/acls', summary: 'List the ACLs' },
  addAcls: { method: 'POST', path: '/acls', summary: 'Add ACLs' },
  removeAcls: { method: 'POST', path: '/acls/remove', summary: 'Remove ACLs' },
  checkAcl: { method: 'GET', path: '/acls/check', summary: 'Check whether a principal may do something' },
  listUsers: { method: 'GET', path: '/users', summary: 'List the SCRAM users' },
  setUser: { method: 'POST', path: '/users/{user}', status: 204, summary: 'Add a SCRAM user or change its password' },
  deleteUser: { method: 'DELETE', path: '/users/{user}', status: 204, summary: 'Delete a SCRAM user' },
  listQuotas: { method: 'GET', path: '/quotas', summary: 'List the client quotas' },
  setQuotas: { method: 'POST', path: '/quotas', status: 204, summary: 'Change client quotas' },

  killBroker: brokerRoute('kill', 'Crash a broker of a local cluster'),
  restartBroker: brokerRoute('restart', 'Restart a broker with its data'),
  pauseBroker: brokerRoute('pause', 'Freeze a broker, whose connections stay open'),
  isolateBroker: brokerRoute('isolate', 'Disconnect a broker from clients and other brokers'),
  healBroker: brokerRoute('heal', "End a broker's pause or isolation"),

  faultChoices: { method: 'GET', path: '/fault-choices', summary: 'List the APIs and errors that a fault can name' },
  listFaults: { method: 'GET', path: '/faults', summary: 'List the faults' },
  addFault: { method: 'POST', path: '/faults', status: 201, summary: 'Install a fault' },
  verifyFaults: { method: 'POST', path: '/faults/verify', status: 204, summary: 'Check that every fault was hit' },
  describeFault: { method: 'GET', path: '/faults/{id}', summary: 'Describe a fault' },
  removeFault: { method: 'DELETE', path: '/faults/{id}', status: 204, summary: 'Remove a fault' },
  waitForFault: { method: 'POST', path: '/faults/{id}/wait', waits: true, summary: "Wait for a fault's first hit" },
  releaseFault: { method: 'POST', path: '/faults/{id}/release', status: 204, summary: 'Release the held requests' },

  startChaos: { method: 'POST', path: '/chaos', status: 201, summary: 'Start chaos' },
  chaosStatus: { method: 'GET', path: '/chaos', summary: 'Describe the current or the last run of chaos' },
  describeChaos: { method: 'GET', path: '/chaos/{id}', summary: 'List the faults that hit in a run of chaos' },
  stopChaos: { method: 'POST', path: '/chaos/{id}/stop', summary: 'Stop chaos' },
  waitForCrash: {
    method: 'POST',
    path: '/chaos/{id}/wait',
    waits: true,
    summary: 'Wait for a moment to crash the application',
  },
  finishCrash: {
    method: 'POST',
    path: '/chaos/{id}/crashed',
    status: 204,
    summary: 'Report that the application has been crashed',
  },
  verifyDelivery: {
    method: 'POST',
    path: '/delivery/verify',
    summary: 'Check for lost, repeated and reordered records',
  },
  advice: { method: 'GET', path: '/advice', summary: 'List the risks in how the clients behave' },

  advance: { method: 'POST', path: '/advance', status: 204, summary: 'Age the existing data' },
  kdc: { method: 'GET', path: '/kdc', summary: 'Describe the test KDC' },
  changeKdc: { method: 'POST', path: '/kdc', summary: 'Stop, start or configure the test KDC' },
  snapshot: { method: 'POST', path: '/snapshots', status: 201, summary: 'Save the state of the cluster' },
  listSnapshots: { method: 'GET', path: '/snapshots', summary: 'List the snapshots that this broker holds' },
  exportSnapshot: {
    method: 'GET',
    path: '/snapshots/{id}',
    summary: 'Download a snapshot, for Broker.start({ from })',
  },
  deleteSnapshot: { method: 'DELETE', path: '/snapshots/{id}', status: 204, summary: 'Delete a snapshot' },
  reset: { method: 'POST', path: '/reset', status: 204, summary: 'Return to a snapshot or to the state at startup' },

  listClients: { method: 'GET', path: '/clients', summary: 'List the connected Kafka clients' },
  events: { method: 'GET', path: '/events', waits: true, summary: 'Read or follow the events' },
};

export function pathFields({ path }: Route): string[] {
  return path.split('/').flatMap((segment) => fieldOf(segment) ?? []);
}

/** Whether a field that is not part of the path is a query parameter. Otherwise it is in the body. */
export function isInQuery({ method, bodyField }: Route, field: string): boolean {
  return method !== 'POST' || (bodyField !== undefined && field !== bodyField);
}

export function allRoutes(): [OperationName, Route][] {
  return Object.entries(ROUTES) as [OperationName, Route][];
}

/** The response to `GET /api/v1`. */
export interface ApiIndex {
  readonly name: 'Ottla';
  readonly version: string;
  readonly clusterId: string;
  readonly nodeId: number;
  /** Changes when the broker restarts. */
  readonly incarnation: string;
  /** The principal that the authorizer checks for this client. */
  readonly principal: string;
  /** The security protocol of the listener that served the request, such as SASL_SSL. */
  readonly securityProtocol: string;
  /** The SASL mechanisms that this listener enables. */
  readonly saslMechanisms: readonly string[];
  /** The path of the OpenAPI description. */
  readonly openapi: string;
}
