import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Broker, type BrokerOptions, type Testkit } from '../../../../src/index.ts';
import { askAt } from '../../../support/clients/acls.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';
import { avro, call, register } from '../../schema-registry/host/registry-client.ts';
import { CONFIG, read, write } from './clients.ts';

const [A, B, C] = ['A', 'B', 'C'].map((name) => ({ schema: avro(name, 'x') })) as [Schema, Schema, Schema];
type Schema = { schema: string };

/** Returns each subject with its latest version and id, such as `a 1 1`. */
async function subjects(kafka: Testkit): Promise<string[]> {
  return (await kafka.schemas()).map(({ subject, version, id }) => `${subject} ${version} ${id}`);
}

async function start(
  brokers: number,
  options: Pick<BrokerOptions, 'from' | 'schemas' | 'topics' | 'config' | 'schemaRegistry'>,
) {
  const common = { port: 0, ephemeral: true, config: CONFIG, ...options };
  const kafka = brokers === 1 ? await Broker.start(common) : await Broker.start({ ...common, brokers });
  onTestFinished(() => kafka.stop());
  return kafka;
}

describe.each([1, 3])('on %i brokers', (brokers) => {
  it('a reset leaves the subjects alone, unless it is told to restore them', async () => {
    const kafka = await start(brokers, { config: { ...CONFIG, 'ottla.schema.registry.topic': 'registry' } });
    await kafka.registerSchema('a', A);
    await kafka.registerSchema('b', B);
    await kafka.setCompatibility('b', 'FULL');
    const seeded = await kafka.snapshot();
    await kafka.deleteSubject('b', { permanent: true });
    await kafka.setCompatibility('a', 'NONE');
    await kafka.registerSchema('a', C);

    await kafka.reset({ deleteTopics: true });
    await kafka.reset(seeded);
    expect(await subjects(kafka)).toEqual(['a 2 3']);
    const before = await read(kafka, 'registry');
    await kafka.reset(seeded, { schemas: true });
    expect(await subjects(kafka)).toEqual(['a 1 1', 'b 1 2']);
    expect([await kafka.schema('a'), await kafka.schema('b')]).toMatchObject([
      { compatibility: 'BACKWARD' },
      { compatibility: 'FULL' },
    ]);
    const after = await read(kafka, 'registry');
    expect(after.slice(0, before.length)).toEqual(before);
    await kafka.reset(seeded, { schemas: true });
    expect(await read(kafka, 'registry')).toEqual(after);

    await kafka.reset({ schemas: true, deleteTopics: true });
    expect(await subjects(kafka)).toEqual([]);
    expect(await kafka.registerSchema('a', B)).toMatchObject({ version: 1, id: 4 });
  });

  it("a copy has the snapshot's ids, and returns to them and to the schemas of its startup", async () => {
    const original = await start(1, {});
    await original.registerSchema('a', A);
    await original.registerSchema('gone', B);
    await original.deleteSubject('gone', { permanent: true });
    const from = JSON.parse(JSON.stringify(await original.exportSnapshot(await original.snapshot())));
    const topics = [{ name: 'orders', records: [{ value: { x: 7 } }], valueSchema: 'c' }];
    const kafka = await start(brokers, { from, schemas: { c: C }, topics });
    const atStartup = ['a 1 1', 'c 1 3'];
    expect(await subjects(kafka)).toEqual(atStartup);

    for (const subject of ['a', 'c']) await kafka.deleteSubject(subject, { permanent: true });
    await kafka.registerSchema('c', B);
    await kafka.reset({ schemas: true });
    expect(await subjects(kafka)).toEqual(atStartup);
    expect(await kafka.records('orders', { decode: true })).toMatchObject([{ decodedValue: { x: 7 } }]);
    await kafka.deleteTopic('_schemas');
    await kafka.reset({ schemas: true });
    expect(await subjects(kafka)).toEqual(atStartup);
  });
});

it('restores the subjects in separate processes, from the command line', async () => {
  const path = join(temporaryFolder('schemas').path, 'a.avsc');
  writeFileSync(path, A.schema);
  const kafka = await startTestkit('processes', { config: CONFIG, args: ['--schema', `a=${path}`] });
  const { id } = await kafka.snapshot();
  // At least two of the brokers do not lead the registry's topic.
  for (const [index, address] of kafka.bootstrapServers.split(',').entries()) {
    await kafka.deleteSubject('a');
    await kafka.registerSchema('b', B);
    await outputOf(clientCli('-b', address)(index === 0 ? `reset ${id} --schemas` : 'reset --schemas'));
    expect(await subjects(kafka)).toEqual(['a 1 1']);
  }
});

it("creates the registry's topic only for schemas that it has to restore", async () => {
  const empty = await start(1, {});
  await empty.reset(await empty.snapshot(), { schemas: true });
  await expect(empty.topic('_schemas')).rejects.toMatchObject({ code: 'OTTLA_NOT_FOUND' });
  const kafka = await start(1, { schemas: { a: A } });
  await kafka.deleteTopic('_schemas');
  await kafka.reset({ schemas: true, deleteTopics: true });
  expect(await subjects(kafka)).toEqual(['a 1 1']);
});

it('restores the subjects of an exported snapshot that has no field for them', async () => {
  const from = JSON.parse(readFileSync(new URL('../../../release/e388e52/snapshot.json', import.meta.url), 'utf8'));
  const kafka = await start(1, { from });
  await kafka.registerSchema('a', A);
  await kafka.reset({ schemas: true });
  expect(await subjects(kafka)).toEqual([]);
});

it('gives no id twice to registrations that race with resets', async () => {
  const kafka = await start(1, {});
  const ids: number[] = [];
  for (let index = 0; index < 10; index++) {
    const reset = kafka.reset({ deleteTopics: true, schemas: index % 2 === 1 });
    ids.push((await register(kafka.schemaRegistryUrl, `s${index}`, avro(`R${index}`))).json.id);
    await reset;
  }
  expect(ids).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
});

it('restores a registry whose mode is READONLY', async () => {
  const kafka = await start(1, {});
  await kafka.registerSchema('a', A);
  await call(kafka.schemaRegistryUrl, 'PUT /mode', { body: { mode: 'READONLY' } });
  await kafka.reset({ schemas: true });
  expect(await kafka.registerSchema('a', B)).toMatchObject({ version: 1, id: 2 });
});

it('fails before it deletes records if the registry is off, or if another one is running', async () => {
  const topics = [{ name: 'orders' }];
  const off = await start(1, { topics, schemaRegistry: false });
  const kafka = await start(1, { topics });
  await kafka.registerSchema('a', A);
  using ask = await askAt(kafka.bootstrapServers);
  const protocols = [{ name: 'v0', metadata: Buffer.from('{}') }];
  const request = { groupId: 'other', sessionTimeoutMs: 300_000, memberId: '', protocolType: 'sr', protocols };
  const hasSucceeded = ({ errorCode }: { errorCode: number }) => errorCode === 0;
  await until(() => ask<{ errorCode: number }>('FindCoordinator', 0, { key: 'other' }), hasSucceeded);
  await until(() => ask<{ errorCode: number }>('JoinGroup', 0, request), hasSucceeded);

  for (const [broker, reason] of [
    [off, 'The schema registry is off'],
    [kafka, 'Another schema registry is running'],
  ] as const) {
    await write(broker, 'orders', 'kept');
    await expect(broker.reset({ schemas: true })).rejects.toThrow(reason);
    expect(await read(broker, 'orders')).toEqual(['kept']);
  }
});
