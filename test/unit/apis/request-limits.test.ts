import { expect, test } from 'vitest';
import type { Handler } from '../../../src/apis/handler.ts';
import { apiOf, apiTableOf, createDispatch } from '../../../src/apis/pipeline/dispatch.ts';
import {
  ELEMENTS_PER_PARTITION,
  elementLimitOf,
  REQUEST_ELEMENTS_MAX,
} from '../../../src/apis/pipeline/request-limits.ts';
import { silentLogger } from '../../../src/base/logger.ts';
import { NO_AUTHORIZER } from '../../../src/security/authorization/permissions.ts';
import { errorName } from '../../../src/wire/errors.ts';
import type { MessageSchema } from '../../../src/wire/schema.ts';
import { type Body, decodeResponse, encodeRequest, schemaOf } from '../../support/clients/raw-client.ts';
import { connection, noQuotas } from './api-fakes.ts';

function dispatchOf(api: string, handle: () => Body | Promise<Body>, partitionCount = 0) {
  const handler: Handler<MessageSchema, MessageSchema> = {
    request: schemaOf(`${api}Request`),
    response: schemaOf(`${api}Response`),
    access: [],
    handle,
    failed: () => null,
  };
  return createDispatch({
    table: apiTableOf([apiOf(handler)]),
    authorizer: NO_AUTHORIZER,
    clock: { nowMs: () => 0, monotonicMs: () => 0 },
    quotas: noQuotas,
    logger: silentLogger,
    partitionCount: () => partitionCount,
  });
}

/** Sends a request to a handler that returns `response`. Returns the response, or the reason for closing. */
async function send(api: string, version: number, body: Body, { partitionCount = 0, response = {} } = {}) {
  const dispatch = dispatchOf(api, () => response, partitionCount);
  const request = { api, version, body };
  const reply = await dispatch(encodeRequest(request, 1).subarray(4), { ...connection });
  return Array.isArray(reply) ? decodeResponse(request, Buffer.concat(reply).subarray(4)) : (reply as Body);
}

const producers = (count: number) => ({ topics: [{ name: 't', partitionIndexes: new Array(count - 1).fill(0) }] });

test('the limit counts the elements of all arrays, and grows with the cluster', async () => {
  expect(await send('DescribeProducers', 0, producers(REQUEST_ELEMENTS_MAX))).toHaveProperty('topics');
  const large = producers(REQUEST_ELEMENTS_MAX + ELEMENTS_PER_PARTITION);
  expect((await send('DescribeProducers', 0, large))['close']).toContain('limit of 50000 elements in total');
  expect(await send('DescribeProducers', 0, large, { partitionCount: 1 })).toHaveProperty('topics');
});

// MirrorMaker sends every config of every mirrored topic in one request, with a DELETE for each default value.
test.each(['IncrementalAlterConfigs', 'AlterConfigs'])('%s can list every config of every topic', async (api) => {
  const configs = new Array(40).fill({ name: 'retention.ms' });
  const body = { resources: new Array(2000).fill({ resourceType: 2, resourceName: 'mirrored', configs }) };
  expect(await send(api, 1, body, { partitionCount: 2000 })).toHaveProperty('responses');
  expect((await send(api, 1, body))['close']).toContain('limit of 50000 elements in total');
});

test('the error message names the limit, and acknowledgement types count less than other elements', async () => {
  const acknowledging = (count: number) => {
    const acknowledgementBatches = [{ acknowledgeTypes: new Array(count).fill(1) }];
    return send('ShareAcknowledge', 2, { topics: [{ partitions: [{ acknowledgementBatches }] }] });
  };
  expect(await acknowledging(4 * REQUEST_ELEMENTS_MAX)).toMatchObject({ errorCode: 0 });
  const { errorCode, errorMessage } = await acknowledging(8 * REQUEST_ELEMENTS_MAX);
  expect([errorName(errorCode as number), errorMessage]).toEqual(['INVALID_REQUEST', expect.stringContaining('50000')]);
});

test('a very long name makes only the elements below it weigh more', async () => {
  const partitionIndexes = new Array(1000).fill(0);
  const long = { name: 'x'.repeat(30_000), partitionIndexes: [0] };
  expect(await send('DescribeProducers', 0, { topics: [long, { name: 't', partitionIndexes }] })).toHaveProperty(
    'topics',
  );
  const refused = await send('DescribeProducers', 0, { topics: [{ ...long, partitionIndexes }] });
  expect(refused['close']).toContain('each counts 118 times');
});

test('requests with long lists are served one at a time, and short ones overtake them', async () => {
  const pending: ((response: Body) => void)[] = [];
  const dispatch = dispatchOf('DescribeGroups', () => new Promise((resolve) => pending.push(resolve)));
  const describe = async (count: number) => {
    const body = { groups: new Array(count).fill('x'.repeat(100)) };
    await dispatch(encodeRequest({ api: 'DescribeGroups', version: 6, body }, 1).subarray(4), { ...connection });
  };
  const replies = [describe(3000), describe(3000), describe(1)];
  await new Promise(setImmediate);
  expect(pending).toHaveLength(2);
  for (const respond of pending) respond({});
  await new Promise(setImmediate);
  pending[2]!({});
  await Promise.all(replies);
});

test('only a broker may send a large batch of transaction markers', () => {
  const limit = (isBroker: boolean) =>
    elementLimitOf({ apiName: 'WriteTxnMarkers', isBroker: () => isBroker, partitionCount: 0 });
  expect([limit(false), limit(true)]).toEqual([REQUEST_ELEMENTS_MAX, 1_000_000]);
});

test('an error message that quotes a very long name keeps its beginning and its end', async () => {
  const response = { errorCode: 42, errorMessage: `The group ${'ü'.repeat(30_000)} does not exist.` };
  const { errorMessage } = await send('ShareAcknowledge', 2, {}, { response });
  expect(errorMessage).toMatch(/^The group ü+…ü+ does not exist\.$/);
});
