// Runs all scripts against one broker, several at a time. Scripts marked `alone` run last, one by one.

import { errorCode } from '../../../src/wire/errors.ts';
import type { RunningBroker } from '../../support/clusters/brokers.ts';
import { until } from '../../support/until.ts';
import { valueAt } from './normalise.ts';
import { connectAs, runScript, type ScriptTarget, type TranscriptEntry } from './run-script.ts';
import { type Script, UNKNOWN_ID } from './script.ts';

const LANES = 4;
const GROUPS_TRIED = 32;

/** Script name -> transcript. */
export type Transcripts = ReadonlyMap<string, readonly TranscriptEntry[]>;

type Target = ScriptTarget & Pick<RunningBroker, 'output'>;

/** With `user`, connections log in with SASL PLAIN. That user prepares the broker, so it must be a super user. */
export async function runAll(scripts: readonly Script[], broker: Target, user?: string): Promise<Transcripts> {
  const clusterId = await prepare(broker, user);
  const transcripts = new Map<string, readonly TranscriptEntry[]>();
  const waiting = scripts.filter(({ alone }) => !alone);
  const lane = async (): Promise<void> => {
    for (let script = waiting.shift(); script !== undefined; script = waiting.shift()) {
      transcripts.set(script.name, await runScript(script, broker, clusterId, user));
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  waiting.push(...scripts.filter(({ alone }) => alone));
  await lane();
  return transcripts;
}

/** Waits until the group and share coordinators are ready and producer ids are available. Returns the cluster id. */
async function prepare(broker: Target, user: string | undefined): Promise<string> {
  const connection = await connectAs(user, broker.port);
  const ask = async (api: string, version: number, body: { [field: string]: unknown }): Promise<unknown> => {
    const answer = await connection.send({ api, version, body });
    if (answer.kind !== 'answer') throw new Error(`${api}: ${answer.kind}`);
    return answer.body;
  };
  const succeeds = async (...request: Parameters<typeof ask>) => valueAt(await ask(...request), 'errorCode') === 0;
  await until(() => succeeds('FindCoordinator', 0, { key: 'any' }));
  for (let i = 0; i < GROUPS_TRIED; i++) {
    await until(() => succeeds('OffsetFetch', 5, { groupId: `any-${i}`, topics: [] }));
  }
  if (!broker.isBefore4) {
    await until(async () => {
      const found = await ask('FindCoordinator', 6, { keyType: 2, coordinatorKeys: [`any:${UNKNOWN_ID}:0`] });
      return valueAt(found, 'coordinators.0.errorCode') === 0;
    });
    await until(async () => {
      const topics = [{ topicId: UNKNOWN_ID, partitions: [{ partition: 0 }] }];
      const read = await ask('ReadShareGroupStateSummary', 0, { groupId: 'any', topics });
      return valueAt(read, 'results.0.partitions.0.errorCode') === errorCode('UNKNOWN_TOPIC_OR_PARTITION');
    });
  }
  await until(() => succeeds('InitProducerId', 0, { transactionalId: null, transactionTimeoutMs: 1000 }));
  const cluster = await ask('DescribeCluster', 0, {});
  connection.close();
  return String(valueAt(cluster, 'clusterId'));
}
