// Sends single requests, so that a test controls their order and sees every response.

import { onTestFinished } from 'vitest';
import type { Testkit } from '../../../../src/toolkit/public/testkit.ts';
import { errorName } from '../../../../src/wire/errors.ts';
import { type Body, RawConnection } from '../../../support/clients/raw-client.ts';
import { batchOf } from '../../../support/disks/logs.ts';

export const PATIENT = { timeoutMs: 60_000 };

export async function wireClient(address: string, clientId = 'app') {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(address.split(':').at(-1)) });
  onTestFinished(() => connection.close());
  const send = async (api: string, version: number, body: Body = {}) => {
    const answer = await connection.send({ api, version, body, clientId });
    return answer.kind === 'answer' ? answer.body : answer.kind;
  };
  /** Resolves with the error of each partition, or with 'closed'. */
  const produce = async (topic: string, value: string, { partitions = [0], acks = -1, batch = {} } = {}) => {
    const partitionData = partitions.map((index) => ({ index, records: batchOf([value], batch) }));
    const body = await send('Produce', 12, { acks, timeoutMs: 60_000, topicData: [{ name: topic, partitionData }] });
    return typeof body === 'string' ? body : errorsOf(body.responses[0].partitionResponses).join();
  };
  return { send, produce, close: () => connection.close() };
}

export function errorsOf(items: readonly { errorCode: number }[]): string[] {
  return items.map(({ errorCode }) => errorName(errorCode));
}

export async function valuesOf(kafka: Testkit, topic: string): Promise<(string | null)[]> {
  return (await kafka.records(topic, { ...PATIENT, atLeast: 0 })).map((record) => record.text());
}

let topicCount = 0;

export async function newTopic(kafka: Testkit, partitions = 1): Promise<string> {
  return (await kafka.createTopic(`topic${++topicCount}`, { partitions })).name;
}

export async function removeFaults(kafka: Testkit, faults: { remove(): Promise<void> }[]): Promise<void> {
  await Promise.all(faults.splice(0).map((fault) => fault.remove()));
  if ((await kafka.faults()).length > 0) throw new Error('a fault was not removed');
  // A later test must not have to verify the faults that this one removed without a hit.
  await kafka.verifyFaults().catch(() => undefined);
}
