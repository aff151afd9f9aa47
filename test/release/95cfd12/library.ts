// A program written against release 95cfd12 that uses the exports, options and methods that this release added. It is
// compiled and run as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import type * as ottla from 'ottla';
import { Broker, connect } from 'ottla';

/** Compiles only while each type is exported and has these fields. */
export type Types = [
  ottla.ChaosKind,
  ottla.ChaosIntensity,
  Pick<ottla.ChaosSettings, 'seed' | 'clientId' | 'group' | 'topic' | 'kinds' | 'intensity'>,
  Pick<ottla.ChaosOptions, 'crash'>,
  Pick<ottla.CrashMoment, 'number' | 'description' | 'clientId' | 'group'>,
  Pick<ottla.CrashWait, 'moment' | 'running'>,
  Pick<ottla.ChaosFault, 'number' | 'time' | 'kind' | 'description' | 'rule' | 'call'>,
  Pick<
    ottla.ChaosReport,
    | 'id'
    | 'state'
    | 'seed'
    | 'clientId'
    | 'group'
    | 'topic'
    | 'kinds'
    | 'intensity'
    | 'startTime'
    | 'faultCount'
    | 'faults'
  >,
  Pick<ottla.ChaosStatus, 'run' | 'availableKinds'>,
  Pick<ottla.StopChaosOptions, 'afterFaults' | 'timeoutMs'>,
  Pick<ottla.Chaos, 'id' | 'seed' | 'report' | 'stop'>,
  Pick<ottla.BrokerStatus, 'nodeId' | 'host' | 'port' | 'rack' | 'state' | 'localState' | 'traffic'>,
  Pick<
    ottla.ClusterStatus,
    | 'brokers'
    | 'controllers'
    | 'activeController'
    | 'ephemeral'
    | 'resetEnabled'
    | 'kdcEnabled'
    | 'mayAlter'
    | 'emulatedRelease'
  >,
  ottla.GroupConfigEntry,
  Pick<ottla.RecordIdentity, 'header' | 'expression'>,
  ottla.DeliveryGuarantee,
  Pick<ottla.DeliveryCheck, 'from' | 'to' | 'ids' | 'guarantee' | 'id' | 'outputId' | 'filter' | 'ordered'>,
  Pick<ottla.DeliveryReport, 'inputs' | 'excluded' | 'outputs' | 'repeated' | 'reordered' | 'unmatched' | 'notes'>,
  Pick<ottla.Advice, 'kind' | 'clientId' | 'topic' | 'group' | 'evidence' | 'risk' | 'setting' | 'remedy'>,
  ottla.FaultApi,
  ottla.FaultError,
  Pick<ottla.FilterFailures, 'count' | 'reasons'>,
  Pick<ottla.KerberosUser, 'username' | 'principal' | 'keytabFile'>,
  Pick<
    ottla.KerberosFiles,
    'realm' | 'serviceName' | 'kdcAddress' | 'krb5ConfFile' | 'propertiesFile' | 'librdkafkaFile' | 'users'
  >,
  Pick<ottla.KdcChange, 'running' | 'ticketLifetimeMs' | 'renewLifetimeMs' | 'clockOffsetMs'>,
  Pick<ottla.KdcStatus, 'realm' | 'kdcAddress' | 'running' | 'ticketLifetimeMs' | 'renewLifetimeMs' | 'clockOffsetMs'>,
  Pick<
    ottla.CopyOptions,
    | 'to'
    | 'filter'
    | 'search'
    | 'partition'
    | 'startOffset'
    | 'endOffset'
    | 'since'
    | 'until'
    | 'max'
    | 'keepPartitions'
    | 'keepTimestamps'
    | 'dryRun'
  >,
  Pick<ottla.CopyResult, 'copied' | 'scanned' | 'failures'>,
  ottla.CompatibilityLevel,
  Pick<ottla.DeleteSubjectOptions, 'version' | 'permanent'>,
  Pick<ottla.NewSchema, 'type' | 'schema' | 'references' | 'normalize'>,
  Pick<
    ottla.ProduceOptions,
    'compression' | 'spread' | 'keySchema' | 'valueSchema' | 'keyMessage' | 'valueMessage' | 'schemaIdIn'
  >,
  Pick<ottla.RecordSchema, 'id' | 'type' | 'message' | 'idIn'>,
  Pick<ottla.RegisteredSchema, 'subject' | 'version' | 'id' | 'guid' | 'type' | 'schema' | 'references'>,
  Pick<ottla.SchemaCheck, 'compatible' | 'messages'>,
  Pick<ottla.SchemaDetails, 'versions' | 'compatibility' | 'referencedBy'>,
  Pick<ottla.SchemaReference, 'name' | 'subject' | 'version'>,
  ottla.SchemaType,
  Pick<ottla.SubjectSummary, 'subject' | 'version' | 'id' | 'type'>,
  Pick<ottla.Acl, 'principal' | 'host' | 'permission' | 'operation' | 'resourceType' | 'resourceName' | 'patternType'>,
  Pick<ottla.AclResources, 'topic' | 'group' | 'transactionalId' | 'cluster' | 'resourceType' | 'resourceName'>,
  Pick<
    ottla.AclRule,
    'principal' | 'host' | 'permission' | 'patternType' | 'operation' | 'operations' | 'producer' | 'consumer'
  >,
  Pick<ottla.AclFilter, 'principal'>,
  Pick<ottla.AclQuery, 'principal' | 'operation' | 'host'>,
  Pick<ottla.AclDecision, 'allowed' | 'reason' | 'acl' | 'message'>,
  ottla.ScramMechanism,
  Pick<ottla.ScramUser, 'name' | 'credentials'>,
  Pick<ottla.UserOptions, 'password' | 'mechanism' | 'iterations'>,
  Pick<ottla.QuotaEntity, 'user' | 'clientId' | 'ip'>,
  Pick<ottla.ClientQuota, 'quotas'>,
  ottla.QuotaChanges,
  ottla.NewPartitions,
  Pick<ottla.TrimOptions, 'to' | 'partition' | 'dryRun'>,
  Pick<ottla.TrimmedPartition, 'partition' | 'startOffset' | 'deleted'>,
  Pick<
    ottla.OpenTransaction,
    'transactionalId' | 'producerId' | 'producerEpoch' | 'state' | 'ageMs' | 'timeoutMs' | 'partitions'
  >,
  Pick<ottla.TransactionPartition, 'topic' | 'partition' | 'startOffset'>,
  ottla.TransactionTarget,
  Pick<ottla.Cluster, 'kerberos' | 'schemaRegistryUrl'>,
];

const local = { port: 0, host: '127.0.0.1', ephemeral: true };
const timeoutMs = 60_000;

async function schemas(): Promise<void> {
  const schema = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'int' }] };
  const kafka = await Broker.start({
    ...local,
    schemaRegistry: true,
    registryPort: 0,
    schemas: { order: { schema } },
    topics: [{ name: 'orders', valueSchema: 'order', records: [{ value: { total: 1 } }] }],
  });
  assert.deepEqual(await (await fetch(`${kafka.schemaRegistryUrl}/subjects`)).json(), ['order']);
  assert.match((await connect(kafka.bootstrapServers)).schemaRegistryUrl, /^http:/);
  const proto = 'syntax = "proto3"; message Key { string id = 1; }';
  const { id } = await kafka.registerSchema('key', {
    type: 'PROTOBUF',
    schema: proto,
    references: [],
    normalize: true,
  });
  await kafka.produce('orders', [{ key: { id: 'a' }, value: { total: 2 } }], {
    keySchema: id,
    keyMessage: 'Key',
    valueSchema: 'order',
    schemaIdIn: 'header',
    compression: 'gzip',
    spread: true,
  });
  const [record] = await kafka.records('orders', { decode: true, filter: 'value.total == 2', timeoutMs });
  assert.deepEqual([record.decodedKey, record.decodedValue], [{ id: 'a' }, { total: 2 }]);
  assert.deepEqual([record.keySchema?.id, record.valueSchema?.type], [id, 'AVRO']);
  assert.equal(record.keyError ?? record.valueError, undefined);

  assert.equal((await kafka.checkSchema('order', { schema: '"int"' })).compatible, false);
  await kafka.setCompatibility('order', 'NONE');
  assert.equal((await kafka.schema('order', { version: 1 })).compatibility, 'NONE');
  await kafka.deleteSubject('order', { version: 1, permanent: true });
  await kafka.reset({ schemas: true });
  assert.deepEqual(
    (await kafka.schemas()).map(({ subject }) => subject),
    ['order'],
  );
  await kafka.stop();
}

async function administration(): Promise<void> {
  const kafka = await Broker.start({ ...local, topics: [{ name: 'in' }, { name: 'out' }] });
  await kafka.produce(
    'in',
    [1, 2, 3].map((id) => ({ key: `k${id}`, value: { id } })),
  );
  await kafka.waitFor({ topic: 'in', filter: 'value.id > 1', atLeast: 2, timeoutMs });
  const { signal } = new AbortController();
  assert.equal((await kafka.records('in', { filter: ({ offset }) => offset > 1, signal, timeoutMs })).length, 1);
  const check = { from: 'in', to: ['out'], id: { expression: 'value.id' }, guarantee: 'exactly-once' } as const;
  await assert.rejects(kafka.verifyDelivery(check), { code: 'OTTLA_DELIVERY_VIOLATED' satisfies ottla.OttlaErrorCode });
  assert.equal(
    (await kafka.copyRecords('in', { to: 'out', since: new Date(0), keepPartitions: true, signal })).copied,
    3,
  );
  assert.equal((await kafka.verifyDelivery(check)).outputs, 3);

  await kafka.seek('first', { topic: 'in', to: 'latest' });
  assert.equal((await kafka.seek('first', { to: { shift: -1 }, dryRun: true }))[0].committedOffset, 2);
  assert.equal((await kafka.seek('second', { to: { group: 'first' } }))[0].committedOffset, 3);
  await kafka.setGroupConfigs('first', { 'share.auto.offset.reset': 'earliest' });
  assert.equal((await kafka.groupConfigs('first')).find(({ source }) => source === 'group')?.value, 'earliest');

  assert.equal((await kafka.trimTopic('in', { to: { offset: 1 }, partition: 0 }))[0].deleted, 1);
  assert.equal((await kafka.emptyTopic('in'))[0].startOffset, 3);
  await kafka.addPartitions('in', { total: 2 });
  assert.equal((await kafka.addPartitions('in', { count: 1 })).partitionCount, 3);
  assert.deepEqual(await kafka.transactions(), []);
  await assert.rejects(kafka.abortTransaction({ transactionalId: 'absent' }), { code: 'OTTLA_NOT_FOUND' });
  const snapshot = await kafka.snapshot();
  assert.equal((await kafka.snapshots())[0].id, snapshot.id);

  const crash = ({ number }: ottla.CrashMoment) => number;
  const chaos = await kafka.chaos({ seed: 7, kinds: ['delay', 'crash'], intensity: 'gentle', topic: 'in', crash });
  assert.equal((await kafka.chaosStatus()).run?.id, chaos.id);
  assert.equal((await chaos.report()).seed, 7);
  assert.equal((await chaos.stop({ afterFaults: 0, timeoutMs })).state, 'stopped');
  assert.deepEqual(await kafka.advice(), []);
  await kafka.reset({ keepTopics: ['out'] });
  assert.equal((await kafka.records('out', { timeoutMs })).length, 3);
  await kafka.stop();
}

async function security(): Promise<void> {
  const rule = { principal: 'User:bob', topic: 'orders', operation: 'READ' } as const;
  const users = [{ username: 'admin', password: 'secret' }];
  const kafka = await Broker.start({ ...local, users, kerberos: true, acl: true, acls: [rule] });
  assert.equal(kafka.kerberos?.users[0].principal, 'admin@OTTLA.TEST');
  await kafka.changeKdc({ running: false, ticketLifetimeMs: 10_000 });
  assert.equal((await kafka.kdc()).running, false);
  assert.equal((await kafka.checkAcl(rule)).allowed, true);
  assert.equal((await kafka.removeAcls(rule)).length, 1);
  assert.deepEqual(await kafka.addAcls([rule]), await kafka.acls({ principal: 'User:bob' }));
  await kafka.setUser('bob', { password: 'secret', mechanism: 'SCRAM-SHA-256', iterations: 4096 });
  assert.ok((await kafka.users()).some(({ name }) => name === 'bob'));
  await kafka.deleteUser('bob');
  await kafka.setQuotas({ user: 'bob' }, { producer_byte_rate: 1024 });
  assert.deepEqual((await kafka.quotas())[0].quotas, { producer_byte_rate: 1024 });
  await kafka.stop();
}

async function emulation(): Promise<void> {
  const kafka = await Broker.start({ ...local, emulate: '3.9' });
  assert.equal((await kafka.describeCluster()).emulatedRelease, '3.9');
  await kafka.stop();
}

async function main(): Promise<void> {
  await schemas();
  await administration();
  await security();
  await emulation();
}

// The process has to end by itself: a stopped broker leaves nothing running.
void main().then(() => console.log('done'));
