// ShareFetch and ShareAcknowledge (KIP-932). A leader does not check the membership of a share group, so the scripts initialize
// the state directly, and need no heartbeats.

import { errorCode } from '../../../../src/wire/errors.ts';
import type { Body } from '../../../support/clients/raw-client.ts';
import { type Acknowledge, acknowledgementBatches } from '../../../support/clients/share-client.ts';
import { ask, batch, createTopic, produce, type RequestStep, type Script, UNKNOWN_ID } from '../script.ts';

const unordered = ['responses.*.partitions', 'responses'];
const limits = { maxWaitMs: 20_000, minBytes: 1, maxBytes: 1_000_000, maxRecords: 500, batchSize: 500 };
/** For a fetch that is expected to find nothing. */
const briefly = { maxWaitMs: 50 };
const renewing = { isRenewAck: true, maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0 };

function about(batches: readonly Body[], partitionIndex = 0, topicId = '$tId'): Body {
  return { topics: [{ topicId, partitions: [{ partitionIndex, acknowledgementBatches: batches }] }] };
}

const acknowledging = (...acknowledgements: Acknowledge[]): Body => about(acknowledgementBatches(acknowledgements));

/** Builds the requests of one member, on its own connection. A request that names its epoch does not advance the count. */
function member(memberId: string, version = 2) {
  let epoch = 0;
  const send = (name: string, api: string, body: Body): RequestStep => {
    const shareSessionEpoch = 'shareSessionEpoch' in body ? undefined : epoch++;
    const request = { groupId: '@g', memberId, shareSessionEpoch, ...body };
    return ask(`${memberId}: ${name}`, api, request, { version, connection: memberId, unordered });
  };
  return {
    fetch: (name: string, body: Body = {}) => send(name, 'ShareFetch', { ...limits, ...about([]), ...body }),
    acknowledge: (name: string, body: Body) => send(name, 'ShareAcknowledge', body),
  };
}

function prepared(batchSizes: readonly number[], configs: Readonly<Record<string, string>> = {}): RequestStep[] {
  const partitions = [0, 1].map((partition) => ({ partition, stateEpoch: 1, startOffset: 0 }));
  const entries = Object.entries(configs).map(([name, value]) => ({ name, configOperation: 0, value }));
  const resources = [{ resourceType: 32, resourceName: '@g', configs: entries }];
  return [
    createTopic('@t', { partitions: 2 }),
    ...produce('@t', 0, ...batchSizes.map((count) => batch({ count }))),
    ...(entries.length === 0 ? [] : [ask('', 'IncrementalAlterConfigs', { resources }, { setup: true })]),
    ask(
      '',
      'InitializeShareGroupState',
      { groupId: '@g', topics: [{ topicId: '$tId', partitions }] },
      { setup: true, until: { path: 'results.0.partitions.0.errorCode', is: 0 } },
    ),
  ];
}

const stored = (name: string): RequestStep[] =>
  ['ReadShareGroupState', 'ReadShareGroupStateSummary'].map((api) =>
    ask(name, api, { groupId: '@g', topics: [{ topicId: '$tId', partitions: [{ partition: 0, leaderEpoch: 0 }] }] }),
  );

function delivery(version: number): Script {
  const [a, b] = [member('a', version), member('b', version)];
  return {
    name: `share-fetch-v${version}`,
    steps: [
      ...prepared([3, 3, 3, 3, 3, 3]),
      a.fetch('whole batches', { maxRecords: 4 }),
      b.fetch('in ranges', { maxRecords: 9, batchSize: 4 }),
      a.acknowledge('one type each', acknowledging([0, 5, 'accept', 'release', 'release', 'reject', 'gap', 'accept'])),
      ...stored('after the first acknowledgement'),
      b.fetch('released and new records'),
      b.fetch('with acknowledgements', { ...briefly, ...acknowledging([1, 2, 'accept'], [6, 11, 'accept']) }),
      a.fetch('nothing left', briefly),
      b.fetch('closing', { shareSessionEpoch: -1, ...acknowledging([12, 13, 'accept']) }),
      a.fetch('what the closed session held'),
      a.acknowledge('closing', { shareSessionEpoch: -1, ...acknowledging([14, 17, 'accept']) }),
      ...stored('at the end'),
    ],
  };
}

function sessions(): Script {
  const a = member('a');
  const at = (shareSessionEpoch: number, body: Body = {}): Body => ({ ...body, shareSessionEpoch });
  return {
    name: 'share-fetch-sessions',
    steps: [
      ...prepared([2]),
      ...[1, -1, -2].flatMap((epoch) => [
        a.fetch(`no session, epoch ${epoch}`, at(epoch)),
        a.acknowledge(`no session, epoch ${epoch}`, at(epoch)),
      ]),
      a.acknowledge('opening', at(0)),
      a.fetch('opening with acknowledgements', at(0, acknowledging([0, 0, 'accept']))),
      ...[{ groupId: null }, { memberId: null }, { memberId: '' }, { memberId: 'm'.repeat(37) }].flatMap((ids) => [
        a.fetch(JSON.stringify(ids), at(0, ids)),
        a.acknowledge(JSON.stringify(ids), at(1, ids)),
      ]),
      a.fetch('opening'),
      ...[2, -2].flatMap((epoch) => [a.fetch(`epoch ${epoch}`, at(epoch)), a.acknowledge(`epoch ${epoch}`, at(epoch))]),
      a.fetch('a new partition', { maxWaitMs: 2000, ...about([], 1) }),
      a.fetch('a stale epoch', at(1)),
      a.acknowledge('a stale epoch', at(1)),
      a.fetch('no change', { ...briefly, topics: [] }),
      a.fetch('an unknown partition', { ...briefly, ...about([], 7) }),
      a.fetch('an unknown topic', { ...briefly, ...about([], 0, UNKNOWN_ID) }),
      a.fetch('forgetting', {
        ...briefly,
        topics: [],
        forgottenTopicsData: [
          { topicId: '$tId', partitions: [1, 7, 9] },
          { topicId: UNKNOWN_ID, partitions: [0] },
        ],
      }),
      ...produce('@t', 1, batch()),
      a.fetch('without the forgotten partition', { ...briefly, topics: [] }),
      a.fetch('no records wanted', { maxRecords: 0 }),
      a.fetch('no bytes wanted', { maxBytes: 0 }),
      a.fetch('opening again', at(0, { maxBytes: 1, ...about([], 1) })),
      a.acknowledge('a lock from the replaced session', at(1, acknowledging([0, 1, 'accept']))),
      {
        ...a.fetch('a group without state', at(0, { ...briefly, groupId: '@unknown' })),
        // The response is empty if the wait ends before the share coordinator has reported the missing state.
        until: { path: 'responses.0.partitions.0.errorCode', is: errorCode('UNKNOWN_SERVER_ERROR') },
      },
      a.fetch('an unknown acquire mode', at(0, { shareAcquireMode: 2 })),
    ],
  };
}

function badAcknowledgements(): Script {
  const [a, b, old] = [member('a'), member('b'), member('old', 1)];
  const raw = (firstOffset: number, lastOffset: number, ...acknowledgeTypes: number[]): Body =>
    about([{ firstOffset, lastOffset, acknowledgeTypes }]);
  const wrong: Readonly<Record<string, Body>> = {
    'a reversed range': acknowledging([3, 2, 'accept']),
    'overlapping ranges': acknowledging([2, 4, 'accept'], [3, 5, 'accept']),
    'ranges that share an offset': acknowledging([2, 3, 'accept'], [3, 5, 'accept']),
    'descending ranges': acknowledging([4, 5, 'accept'], [2, 3, 'accept']),
    'a negative offset': acknowledging([-2, 2, 'accept']),
    'no type': raw(2, 3),
    'too few types': raw(2, 4, 1, 1),
    'too many types': raw(2, 2, 1, 1),
    'an unknown type': raw(2, 3, 1, 5),
    'a negative type': raw(2, 3, -1),
    'a renewal without its flag': acknowledging([2, 3, 'renew']),
    'the records of another member': acknowledging([6, 7, 'accept']),
    'partly the records of another member': acknowledging([2, 3, 'accept'], [5, 6, 'accept']),
    'a record that is acknowledged': acknowledging([4, 4, 'accept']),
    'records that are not acquired': acknowledging([12, 13, 'accept']),
    'a range that ends beyond the acquired records': acknowledging([5, 2 ** 50, 'accept']),
    'a partition that was never fetched': about(acknowledgementBatches([[0, 0, 'accept']]), 1),
    'an unknown partition': about(acknowledgementBatches([[0, 0, 'accept']]), 7),
    'an unknown topic': about(acknowledgementBatches([[0, 0, 'accept']]), 0, UNKNOWN_ID),
    'records before the start offset': acknowledging([0, 1, 'reject']),
    nothing: about([]),
  };
  return {
    name: 'share-fetch-bad-acknowledgements',
    steps: [
      ...prepared([6, 3, 3, 3]),
      a.fetch('first', { maxRecords: 6 }),
      b.fetch('second', { maxRecords: 3 }),
      old.fetch('third', { maxRecords: 3 }),
      a.acknowledge('some', acknowledging([0, 1, 'accept'], [4, 4, 'accept'])),
      ...Object.entries(wrong).map(([name, body]) => a.acknowledge(name, body)),
      ...Object.entries(wrong).map(([name, body]) => a.fetch(name, { ...renewing, isRenewAck: false, ...body })),
      old.acknowledge('a renewal in version 1', acknowledging([9, 9, 'renew'])),
      a.acknowledge('what is still held', acknowledging([1, 3, 'accept'], [5, 5, 'accept'])),
      ...stored('at the end'),
    ],
  };
}

function renewal(isEnabled: boolean): Script {
  const a = member('a');
  const configs = { 'share.renew.acknowledge.enable': `${isEnabled}`, 'share.record.lock.duration.ms': '45000' };
  return {
    name: `share-fetch-renewal-${isEnabled}`,
    steps: [
      ...prepared([4], configs),
      a.fetch('first'),
      a.acknowledge('renewing', { isRenewAck: true, ...acknowledging([0, 3, 'renew']) }),
      a.fetch('renewing some', { ...renewing, ...acknowledging([0, 1, 'accept', 'renew']) }),
      ...['maxWaitMs', 'minBytes', 'maxBytes', 'maxRecords'].map((field) =>
        a.fetch(`renewing with ${field}`, { ...renewing, [field]: 1, shareSessionEpoch: 3 }),
      ),
      a.acknowledge('the rest', acknowledging([1, 3, 'accept'])),
    ],
  };
}

function recordLimit(): Script {
  const [a, b] = [member('a'), member('b')];
  const exactly = (maxRecords: number): Body => ({ shareAcquireMode: 1, maxRecords });
  return {
    name: 'share-fetch-record-limit',
    steps: [
      ...prepared([5, 5, 5]),
      a.fetch('part of a batch', exactly(2)),
      a.acknowledge('the rest of that batch', acknowledging([2, 2, 'accept'])),
      b.fetch('the rest of that batch', exactly(3)),
      a.fetch('more than a batch', { ...exactly(7), batchSize: 2 }),
      a.acknowledge('releasing', acknowledging([5, 11, 'release'])),
      b.fetch('some released records', exactly(4)),
    ],
  };
}

function deliveryLimit(): Script {
  const a = member('a');
  const again = (name: string, lastOffset: number, firstOffset = 0): RequestStep[] => [
    a.fetch(name),
    a.acknowledge(name, acknowledging([firstOffset, lastOffset, 'release'])),
  ];
  return {
    name: 'share-fetch-delivery-limit',
    steps: [
      ...prepared([8]),
      ...['first', 'second', 'third'].flatMap((name) => again(name, 7)),
      ...again('half of the records', 3),
      ...[0, 1, 2, 3].flatMap((offset) => again(`the last delivery of ${offset}`, offset, offset)),
      a.fetch('the other half'),
      ...stored('at the end'),
    ],
  };
}

function inFlightLimit(): Script {
  const a = member('a');
  return {
    name: 'share-fetch-in-flight-limit',
    steps: [
      ...prepared([60, 60, 60, 60], { 'share.partition.max.record.locks': '100' }),
      a.fetch('up to the limit'),
      a.fetch('beyond the limit', briefly),
      a.fetch('the window does not move', { ...briefly, ...acknowledging([1, 119, 'accept']) }),
      a.fetch('a redelivery', acknowledging([0, 0, 'release'])),
      a.fetch('the window moves', acknowledging([0, 0, 'accept'])),
    ],
  };
}

function deletedRecords(): Script {
  const a = member('a');
  const topics = [{ name: '@t', partitions: [{ partitionIndex: 0, offset: 8 }] }];
  return {
    name: 'share-fetch-deleted-records',
    steps: [
      ...prepared([4, 4, 4]),
      a.fetch('first', { maxRecords: 4 }),
      ask('', 'DeleteRecords', { topics, timeoutMs: 30_000 }, { setup: true }),
      { ...a.fetch('moving the start offset', { maxWaitMs: 1000 }), setup: true },
      { ...a.fetch('the remaining records', briefly), setup: true },
      a.acknowledge('deleted records', acknowledging([0, 3, 'release'])),
      a.acknowledge('the remaining records', acknowledging([8, 11, 'accept'])),
      ...stored('at the end'),
    ],
  };
}

export const shareFetchScripts: readonly Script[] = [
  sessions(),
  delivery(1),
  delivery(2),
  badAcknowledgements(),
  renewal(true),
  renewal(false),
  recordLimit(),
  deliveryLimit(),
  inFlightLimit(),
  deletedRecords(),
];
