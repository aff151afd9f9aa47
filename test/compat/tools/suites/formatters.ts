// Runs the console consumer's formatters and kafka-dump-log's decoders over __consumer_offsets and __transaction_state. The same requests
// must leave the same records on both brokers.

import { describe, expect, test } from 'vitest';
import { type Body, RawConnection } from '../../../support/clients/raw-client.ts';
import { until } from '../../../support/until.ts';
import { expectSame, onBoth, type Side, type Sides } from '../../java/comparison.ts';

const TOPIC = 'formatted';
/** The name of every group, transactional id and topic in this suite starts with this text. */
const OURS = /formatted/;

/** A consumer's subscription to the topic, version 0. */
const subscription = Buffer.concat([
  Buffer.from([0, 0, 0, 0, 0, 1, 0, TOPIC.length]),
  Buffer.from(TOPIC),
  Buffer.alloc(4, 0xff),
]);

/** Sends the sequence of requests that both brokers receive. */
async function fill(side: Side): Promise<void> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: side.broker.port });
  const ask = async (api: string, version: number, body: Body): Promise<Body> => {
    const answer = await connection.send({ api, version, body }, 30_000);
    if (answer.kind !== 'answer') throw new Error(`${side.broker.kind}: ${api}: ${answer.kind}`);
    return answer.body;
  };
  const poll = (api: string, version: number, body: Body, holds: (answer: Body) => boolean): Promise<Body> =>
    until(() => ask(api, version, body), holds);
  const succeeds = ({ errorCode }: Body): boolean => errorCode === 0;

  const offset = { partitionIndex: 0, committedOffset: 3, committedLeaderEpoch: 0, committedMetadata: 'three' };
  const commit = (groupId: string, version: number, more: Body = {}): Promise<Body> =>
    ask('OffsetCommit', version, { groupId, topics: [{ name: TOPIC, partitions: [offset] }], ...more });
  try {
    // A classic group with a member, which commits and leaves.
    const groupId = 'formatted-classic';
    await poll('FindCoordinator', 2, { key: groupId, keyType: 0 }, succeeds);
    const joining = {
      groupId,
      sessionTimeoutMs: 30_000,
      rebalanceTimeoutMs: 60_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: subscription }],
    };
    // The coordinator assigns no member id while it is loading.
    const { memberId } = await poll('JoinGroup', 9, { ...joining, memberId: '' }, ({ errorCode }) => errorCode === 79);
    const { generationId } = await ask('JoinGroup', 9, { ...joining, memberId });
    const assignments = [{ memberId, assignment: Buffer.from('all of it') }];
    const names = { protocolType: 'consumer', protocolName: 'range' };
    await ask('SyncGroup', 5, { groupId, generationId, memberId, ...names, assignments });
    await commit(groupId, 9, { generationIdOrMemberEpoch: generationId, memberId });
    await ask('LeaveGroup', 5, { groupId, members: [{ memberId }] });

    // Offsets with an explicit retention time, and offsets that are deleted with their group.
    await poll('FindCoordinator', 2, { key: 'formatted-simple', keyType: 0 }, succeeds);
    await commit('formatted-simple', 4, { retentionTimeMs: 86_400_000 });
    await commit('formatted-gone', 9);
    await ask('DeleteGroups', 2, { groupsNames: ['formatted-gone'] });

    // A KIP-848 group, whose member joins and leaves.
    const member = { groupId: 'formatted-consumer', memberId: 'the-member' };
    await ask('ConsumerGroupHeartbeat', 1, {
      ...member,
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: [TOPIC],
      topicPartitions: [],
    });
    await ask('ConsumerGroupHeartbeat', 1, { ...member, memberEpoch: -1 });

    // One transaction that is committed, with offsets, and one that is aborted.
    const transactionalId = TOPIC;
    await poll('FindCoordinator', 2, { key: transactionalId, keyType: 1 }, succeeds);
    const producer = await poll('InitProducerId', 4, { transactionalId, transactionTimeoutMs: 60_000 }, succeeds);
    const { producerId, producerEpoch } = producer;
    const owner = { transactionalId, producerId, producerEpoch };
    for (const committed of [true, false]) {
      await ask('AddPartitionsToTxn', 3, {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [{ name: TOPIC, partitions: [0] }],
      });
      await ask('AddOffsetsToTxn', 3, { ...owner, groupId: 'formatted-in-transaction' });
      await ask('TxnOffsetCommit', 3, {
        ...owner,
        groupId: 'formatted-in-transaction',
        topics: [{ name: TOPIC, partitions: [offset] }],
      });
      await ask('EndTxn', 3, { ...owner, committed });
      const state = ({ transactionStates }: Body): unknown => (transactionStates as Body[])[0]?.['transactionState'];
      const done = committed ? 'CompleteCommit' : 'CompleteAbort';
      await poll('DescribeTransactions', 0, { transactionalIds: [transactionalId] }, (body) => state(body) === done);
    }
  } finally {
    connection.close();
  }
}

/** Replaces timestamps and broker-generated ids. A member id consists of the client id and a UUID. */
function normaliseRecord(side: Side, line: string): string {
  return side
    .normalise(line)
    .replace(/"(\w*[tT]imestamp\w*)": ?"?\d{10,}"?/g, '"$1":"<time>"')
    .replace(/"((?:previous)?[pP]roducerId)": ?"?\d+"?/g, '"$1":"<id>"')
    .replace(/"metadataHash": ?"?-?\d+"?/g, '"metadataHash":"<hash of what has an id>"');
}

/** The keys are spread over many partitions, which are read in no fixed order. */
function normalised(side: Side, lines: readonly string[]): string[] {
  return lines
    .filter((line) => OURS.test(line))
    .map((line) => normaliseRecord(side, line))
    .sort();
}

/** The formatters print no newline between records. */
function formattedRecords(text: string): string[] {
  return text.replaceAll('}{"key"', '}\n{"key"').split('\n');
}

export function formatterSuite(sides: () => Sides): void {
  describe('the records of groups and transactions, with the official formatters', () => {
    test('are made by the same requests', async () => {
      await onBoth(sides(), async (side) => {
        await side.output('kafka-topics', ['--create', '--topic', TOPIC, '--partitions', '2']);
        await fill(side);
      });
    });

    test.each([
      ['OffsetsMessageFormatter', '__consumer_offsets', 6],
      ['GroupMetadataMessageFormatter', '__consumer_offsets', 4],
      ['TransactionLogMessageFormatter', '__transaction_state', 9],
    ])('%s', async (formatter, topic, count) => {
      const text = await expectSame(sides(), async (side) => {
        let lines: string[] = [];
        // The consumer exits after this long without a record. On a busy machine, it may not have joined its group by then.
        for (const timeoutMs of [2000, 10_000, 30_000]) {
          const { stdout } = await side.run('kafka-console-consumer', [
            ...['--topic', topic, '--from-beginning', '--timeout-ms', String(timeoutMs)],
            ...['--formatter', `org.apache.kafka.tools.consumer.${formatter}`],
          ]);
          lines = normalised(side, formattedRecords(stdout));
          if (lines.length >= count) break;
        }
        return lines.join('\n');
      });
      expect(text.split('\n')).toHaveLength(count);
    });
  });
}

/** Returns the keys and payloads that kafka-dump-log decoded, without the record metadata before them. */
export function decodedLines(side: Side, text: string): string[] {
  return normalised(
    side,
    text.split('\n').map((line) => line.slice(line.indexOf(' key: '))),
  );
}
