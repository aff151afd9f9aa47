/** Where OpenSSL has no MD5, as in FIPS mode, everything that needs it says so. */
import crypto from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { parseKeytab } from '../../../src/security/kerberos/keytab.ts';
import { clientCli } from '../../support/clients/client-cli.ts';
import { requestTicket } from '../../support/clients/kerberos-client.ts';
import { temporaryFolder } from '../../support/processes.ts';
import { newKdc } from '../../unit/security/kerberos/realm.ts';
import { inlineKey, KEY_PASSWORD, load, pem } from '../../unit/security/stores/fixture.ts';

const CAUSE = /MD5.*FIPS mode/;
const SCHEMA = '"string"';
const EPHEMERAL = { port: 0, ephemeral: true } as const;

function removeMd5(): void {
  const { hash, createPrivateKey } = crypto;
  const unsupported = (): never => {
    throw new Error('error:0308010C:digital envelope routines::unsupported');
  };
  vi.spyOn(crypto, 'hash').mockImplementation((name, ...rest) =>
    name === 'md5' ? unsupported() : hash(name, ...rest),
  );
  vi.spyOn(crypto, 'createPrivateKey').mockImplementation((input) =>
    String(input['key']).includes('DEK-Info') ? unsupported() : createPrivateKey(input),
  );
  onTestFinished(() => void vi.restoreAllMocks());
}

function newFolder(): string {
  const { path, remove } = temporaryFolder('no-md5');
  onTestFinished(remove);
  return path;
}

const register = (broker: Broker) =>
  fetch(`${broker.schemaRegistryUrl}/subjects/a/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: SCHEMA }),
  });

test('a registration fails with the cause', async () => {
  removeMd5();
  await using broker = await Broker.start(EPHEMERAL);
  expect(await (await register(broker)).json()).toEqual({ error_code: 50001, message: expect.stringMatching(CAUSE) });
  await expect(broker.registerSchema('a', { schema: SCHEMA })).rejects.toThrow(CAUSE);
});

test('a schema folder stops the start with the cause', async () => {
  const schemaDir = newFolder();
  writeFileSync(join(schemaDir, 'a.avsc'), JSON.stringify({ type: 'record', name: 'A', fields: [] }));
  removeMd5();
  await expect(Broker.start({ ...EPHEMERAL, schemaDir })).rejects.toThrow(CAUSE);
});

test('stored schemas are refused with the cause, and are intact afterwards', async () => {
  const options = { port: 0, dataDir: newFolder() };
  const subjectsOf = async (broker: Broker) => (await fetch(`${broker.schemaRegistryUrl}/subjects`)).json();
  const first = await Broker.start(options);
  await register(first);
  await first.stop();

  removeMd5();
  await using broker = await Broker.start(options);
  expect(await subjectsOf(broker)).toMatchObject({ message: expect.stringMatching(CAUSE) });
  vi.restoreAllMocks();
  expect(await subjectsOf(broker)).toEqual(['a']);
});

test('an export is written, and neither it nor a snapshot is blamed', async () => {
  const schemaExport = join(newFolder(), 'schemas.json');
  await using broker = await Broker.start(EPHEMERAL);
  await register(broker);
  const snapshot = await broker.snapshot();
  await broker.registerSchema('b', { schema: SCHEMA });

  removeMd5();
  const exported = await clientCli('-b', broker.bootstrapServers)(['schemas', 'export', schemaExport]);
  expect(exported).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(/was not checked.*MD5.*FIPS/) });
  await expect(Broker.start({ ...EPHEMERAL, schemaExport })).rejects.toThrow(/MD5.*without FIPS mode\.$/);
  await expect(broker.reset(snapshot, { schemas: true })).rejects.toMatchObject({
    code: 'OTTLA_REQUEST_FAILED',
    message: expect.stringMatching(CAUSE),
  });
});

test.each(['ec-md5-des.key', 'ec-sec1-3des.key'])('the key %s is refused with the cause', async (name) => {
  const settings = (key: string) => ({ ...inlineKey(pem(key), pem('ec.crt')), 'ssl.key.password': KEY_PASSWORD });
  removeMd5();
  await expect(load(settings(name))).rejects.toThrow(CAUSE);
  expect((await load(settings('ec-pbes2.key'))).keyPem).toBe(pem('ec.key'));
});

test('the KDC refuses an MD5 checksum with the cause', async () => {
  const { kdc, clock, refusals } = await newKdc();
  const request = (proof, service: string) =>
    requestTicket((bytes) => kdc.handle(bytes), proof, service, { timeMs: clock.timeMs, usesMd5: true });
  const granting = await request(parseKeytab(kdc.userKeytab('alice')).entries[0], 'krbtgt/A.TEST');
  await request(granting, 'kafka/localhost');

  removeMd5();
  await expect(request(granting, 'kafka/localhost')).rejects.toThrow('INAPP_CKSUM');
  expect(refusals).toEqual([expect.stringMatching(CAUSE)]);
});
