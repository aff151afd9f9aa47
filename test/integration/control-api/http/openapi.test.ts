import { Ajv2020 } from 'ajv/dist/2020.js';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { OPERATIONS } from '../../../../src/toolkit/control-api/operations.ts';
import type { OperationName } from '../../../../src/toolkit/public/operations.ts';
import { RawConnection } from '../../../support/clients/raw-client.ts';
import { ACL_SETTINGS } from '../../../support/clusters/secured.ts';
import { transactionalProducer } from '../../client/browse/browser.ts';
import { call } from './http-client.ts';

type Content = Record<string, { schema: object }>;
interface Described {
  readonly operationId: string;
  readonly method: string;
  readonly path: string;
  readonly parameters?: { name: string; in: string; required: boolean; schema: object }[];
  readonly requestBody?: { content: Content };
  readonly responses: Record<string, { description: string; content?: Content }>;
}

let broker: Broker;
let operations: Described[];
let components: { schemas: object };
beforeAll(async () => {
  broker = await Broker.start({
    port: 0,
    ephemeral: true,
    config: { ...ACL_SETTINGS, 'super.users': 'User:ANONYMOUS' },
  });
  const { text } = await call(broker.bootstrapServers, 'GET /api/v1/openapi.json');
  const document = JSON.parse(text.replaceAll('#/components/schemas/', 'components#/$defs/'), (_name, value) =>
    // The published schemas allow more fields, so that later releases can add some. The test allows none.
    value?.type === 'object' && value.properties ? { additionalProperties: false, ...value } : value,
  );
  expect(document.openapi).toBe('3.1.0');
  components = document.components;
  operations = Object.entries<object>(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ ...operation, path, method: method.toUpperCase() })),
  );
});
afterAll(() => broker.stop());

let ajv: Ajv2020 | undefined;
function compile(schema: object) {
  ajv ??= new Ajv2020({ strictTypes: false, code: { optimize: false } }).addSchema(
    { $defs: components.schemas },
    'components',
  );
  return ajv.compile(schema);
}

function expectMatch(content: Content | undefined, value: unknown, subject: string): void {
  if (content === undefined) {
    expect(value, subject).toBeNull();
    return;
  }
  const validate = compile(content['application/json']!.schema);
  validate(value);
  expect(validate.errors, subject).toBeNull();
}

/** The description of a new record leaves out the fields that are only ignored. */
const withoutOrigin = (records: Record<string, unknown>[]) =>
  records.map(({ topic, offset, transaction, ...content }) => content);

describe('the OpenAPI description', () => {
  it('has every operation once, with valid schemas and a parameter for each part of its path', () => {
    expect(operations.map(({ operationId }) => operationId).sort()).toEqual(
      ['index', ...Object.keys(OPERATIONS)].sort(),
    );
    for (const { path, parameters = [], requestBody, responses } of operations) {
      const inPath = parameters.filter((parameter) => parameter.in === 'path' && parameter.required);
      expect(inPath.map(({ name }) => `{${name}}`)).toEqual(path.match(/\{\w+\}/g) ?? []);
      const contents = [requestBody, ...Object.values(responses)].flatMap((part) => Object.values(part?.content ?? {}));
      for (const { schema } of [...parameters, ...contents]) compile(schema);
    }
  });

  it('matches the requests and responses of every operation', async () => {
    const called = new Set<string>();
    let address = broker.bootstrapServers;
    const headers: Record<string, string> = {};
    async function use(name: OperationName | 'index', fields: Record<string, string> = {}, body?: object, query = '') {
      const { method, path, requestBody, responses } = operations.find(({ operationId }) => operationId === name)!;
      if (body !== undefined) expectMatch(requestBody?.content, body, `the body of ${name}`);
      const line = `${method} ${path.replace(/\{(\w+)\}/g, (_, field) => encodeURIComponent(fields[field]!))}`;
      const { status, json } = await call(address, `${line}${query}`, { body, headers });
      expectMatch((responses[status] ?? responses['default']!).content, json, `${name}: ${status}`);
      if (status in responses) called.add(name);
      return json;
    }
    const names = { topic: 'orders', group: 'billing' };
    const timeoutMs = 120_000;

    await use('index');
    await use('describeTopic', names);
    await use('createTopic', {}, { name: 'orders', partitions: 2, configs: { 'retention.ms': 1e9 } });
    await use('produce', names, [
      { key: 'a', value: { total: 12 }, headers: { source: 'test' } },
      { keyBase64: '/w==', value: null, headers: [['a', '1'], { name: 'a', valueBase64: '/w==' }] },
    ]);
    for (const name of ['records', 'listTopics', 'describeTopic'] as const) await use(name, names);
    await use('produce', names, await use('records', names, undefined, '?encoding=base64').then(withoutOrigin));
    const { position, records } = await use('browseRecords', names, { limit: 1 });
    await use('tailRecords', names, { position, open: [{ partition: 0, offset: 0 }] });
    await use('exportRecords', names, { search: 'total' });
    await use('readRecord', names, undefined, `?partition=${records[0].partition}&offset=0`);
    await use('topicStatistics');
    await use('browseRecords', names, {
      search: 'a',
      filter: 'value.total > 1',
      columns: ['key', 'value.x'],
      order: 'oldest',
    });
    await use('copyRecords', names, { to: 'copies', filter: 'value.total > 1' });
    await use('addPartitions', { topic: 'copies' }, { count: 1 });
    await use('trimTopic', { topic: 'copies' }, { to: { offset: 1 }, partition: 0 });
    await use('setGroupConfigs', names, { configs: { 'share.auto.offset.reset': 'earliest' } });
    await use('groupConfigs', names);

    const transaction = await (await transactionalProducer(address, 'stuck')).transaction();
    await transaction.send({ topic: 'copies', messages: [{ value: 'open' }] });
    expect(await use('listTransactions')).toHaveLength(1);
    await use('abortTransaction', {}, { transactionalId: 'stuck' });

    const acls = [{ principal: 'bob', producer: true, topic: 'orders' }];
    await use('addAcls', {}, { acls });
    await use('checkAcl', {}, undefined, '?principal=bob&operation=WRITE&topic=orders');
    await use('setUser', { user: 'bob' }, { password: 'secret' });
    await use('setQuotas', {}, { user: 'bob', quotas: { producer_byte_rate: 1024 } });
    for (const name of ['listAcls', 'listUsers', 'isStartupUser', 'listQuotas', 'deleteUser'] as const)
      await use(name, { user: 'bob' });
    await use('removeAcls', {}, { acls });

    const encoded = { topic: 'encoded', subject: 'encoded-value' };
    await use('registerSchema', encoded, { type: 'PROTOBUF', schema: 'syntax = "proto3"; message Order {}' });
    await use('checkSchema', encoded, { schema: { type: 'int' }, references: [], normalize: true });
    await use('setCompatibility', encoded, { level: null });
    for (const name of ['listSchemas', 'describeSchema', 'schemaExample', 'topicSchemas'] as const)
      await use(name, encoded);
    await use('produce', encoded, [{ keyBase64: 'AAAAAGM=', value: {} }], '?valueSchema=1&schemaIdIn=header');
    for (const query of ['?decode=true', '?decode=true&encoding=base64'])
      await use('records', encoded, undefined, query);
    await use('browseRecords', encoded, { decode: true });
    await use('deleteSubject', encoded, undefined, '?permanent=true');

    await use('setTopicConfigs', names, { configs: { 'retention.ms': null, 'segment.ms': 1e9 } });
    await use('setBrokerConfigs', { broker: 'all' }, { configs: { 'message.max.bytes': '2000000' } });
    await use('brokerConfigs', { broker: '1' });
    for (const name of ['describeCluster', 'listPartitions', 'topicConfigs', 'faultChoices'] as const)
      await use(name, names);

    const fault = await use('addFault', {}, { api: 'JoinGroup', times: 'always' });
    const consumer = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING }).consumer({
      groupId: names.group,
      maxWaitTimeInMs: 20,
    });
    onTestFinished(() => consumer.disconnect());
    await consumer.subscribe({ topic: names.topic });
    await consumer.run({ eachMessage: async () => undefined });
    await use('wait', {}, { group: names.group, members: 1, timeoutMs });
    await use('listGroups');
    await use('groupOverviews');
    const { members } = await use('describeGroup', names);
    await use('expireMember', { ...names, memberId: members[0].memberId });
    await consumer.disconnect();
    await use('seekGroup', { group: 'idle' }, { topic: names.topic, to: { offset: 0 } });
    await use('deleteGroup', { group: 'idle' });

    await use('waitForFault', fault, { timeoutMs });
    for (const name of ['listFaults', 'describeFault', 'verifyFaults', 'removeFault', 'clearFaults'] as const) {
      await use(name, fault);
    }
    await use('releaseFault', await use('addFault', {}, { api: 'Produce', hold: true }));
    const run = await use('startChaos', {}, { kinds: ['crash'], crash: true });
    const client = await RawConnection.open({ host: '127.0.0.1', port: Number(broker.bootstrapServers.split(':')[1]) });
    const topics = [{ name: names.topic, partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
    const committing = client.send({ api: 'OffsetCommit', version: 5, body: { groupId: 'crashing', topics } });
    const { moment } = await use('waitForCrash', run, { timeoutMs });
    client.close();
    await use('finishCrash', run, { number: moment.number });
    await committing;
    for (const name of ['chaosStatus', 'describeChaos', 'stopChaos', 'advice'] as const) await use(name, run);
    await use('explain', {});
    await use('overview', {});
    await use('report', { after: (await use('mark', {})).cursor });
    await broker.produce('input', [{ key: 'a', value: '1' }]);
    await use('verifyDelivery', {}, { from: 'input', ids: ['a'] });
    await use('advance', {}, { duration: '1s' });
    await use('events');
    await use('listClients');
    const snapshot = await use('snapshot');
    await use('reset', {}, { snapshot: snapshot.id });
    await use('listSnapshots');
    await use('exportSnapshot', snapshot);
    await use('deleteSnapshot', snapshot);
    await use('deleteTopic', names);

    await using cluster = await Broker.start({ brokers: 1, port: 0, ephemeral: true });
    address = cluster.bootstrapServers;
    await use('recover');
    for (const name of ['describeCluster', 'restartBroker', 'healBroker'] as const) await use(name, { broker: '1' });
    for (const name of ['pauseBroker', 'isolateBroker', 'killBroker'] as const) {
      await cluster.heal(1);
      await use(name, { broker: '1' }, {});
    }

    const users = [{ username: 'alice', password: 'secret' }];
    await using kerberized = await Broker.start({ port: 0, ephemeral: true, kerberos: true, users });
    address = kerberized.bootstrapServers;
    headers['authorization'] = `Basic ${btoa('alice:secret')}`;
    await use('changeKdc', {}, { running: false, clockOffsetMs: -1000 });
    await use('kdc');
    await use('changeLogins', {}, { sessionLifetimeMs: 5000 });
    await use('logins');
    expect(operations.map(({ operationId }) => operationId).filter((name) => !called.has(name))).toEqual([]);
  });
});
