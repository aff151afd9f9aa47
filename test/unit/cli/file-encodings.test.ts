// The files that users write mean the same in every encoding that editors and shells save.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { readPemFile } from '../../../src/cli/client/connection/pem-files.ts';
import { readAssignments, readPartitions, readTopics } from '../../../src/cli/kafka-tools/partitions/json-files.ts';
import { givenSchema } from '../../../src/cli/kafka-tools/schemas/schema-choice.ts';
import { ToolOptions } from '../../../src/cli/kafka-tools/tool-options.ts';
import { trustAuthority } from '../../../src/cli/run/added-trust.ts';
import { readMember } from '../../../src/cli/zookeeper/membership.ts';
import { standInSettings } from '../../../src/cli/zookeeper/stand-in-settings.ts';
import { createProvider } from '../../../src/config/providers/provider.ts';
import { NodeFileSystem } from '../../../src/io/node-file-system.ts';
import { readTextIfPresent } from '../../../src/io/private-files.ts';
import { providerAccess } from '../../../src/io/regular-file.ts';
import { readMetaProperties } from '../../../src/log/directory/directory-files.ts';
import { schemaTextOf } from '../../../src/toolkit/client/schemas/subject-changes.ts';
import { temporaryFolder } from '../../support/processes.ts';

const options = new ToolOptions({}, []);
const folder = temporaryFolder('encodings');
afterAll(folder.remove);

function saved(name: string, bytes: Buffer): string {
  writeFileSync(join(folder.path, name), bytes);
  return join(folder.path, name);
}

describe.each<[string, (text: string) => Buffer]>([
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16LE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16BE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('in %s', (_name, encode) => {
  const file = (name: string, text: string) => saved(name, encode(text));
  const schema = '{"type":"string","doc":"Größe"}';

  test("the JSON files of Kafka's tools", () => {
    const partitions = [{ topic: 't', partition: 0, replicas: [1], log_dirs: ['/größe'] }];
    const path = file('plan.json', `${JSON.stringify({ topics: [{ topic: 't' }], partitions })}\r\n`);
    expect(readTopics(options, path)).toEqual(['t']);
    expect(readPartitions(options, path)).toEqual([{ topic: 't', partition: 0 }]);
    expect(readAssignments(options, path)).toEqual(partitions);
  });

  test("a console producer's schema file", async () => {
    const properties = new Map([['value.schema.file', file('a.avsc', schema)]]);
    expect(await givenSchema({ type: 'AVRO', topic: 't', field: 'value', properties })).toMatchObject({ schema });
  });

  test('a schema that a program has read from a file', () => {
    expect(schemaTextOf({ schema: encode(schema) })).toBe(schema);
  });

  test("the stand-in's myid", () => {
    file('myid', '2\r\n');
    const settings = { dataDir: folder.path, 'server.1': 'a:2881:3881', 'server.2': 'b:2882:3882' };
    expect(standInSettings(new Map(Object.entries(settings)), '').quorumPort).toBe(2882);
  });

  test('a secret of the directory provider keeps its spaces', () => {
    file('secret', ' größe \n');
    const settings = new Map([
      ['config.providers.d.class', 'org.apache.kafka.common.config.provider.DirectoryConfigProvider'],
    ]);
    expect(createProvider('d', settings, providerAccess)!.read({ path: folder.path, key: 'secret' })).toBe(' größe \n');
  });

  test('ottla-peers.json', () => {
    const member = { nodeId: 1, clusterId: 'c', controller: { host: 'a', port: 1 }, peers: [] };
    file('ottla-peers.json', JSON.stringify({ format: 1, ...member }));
    expect(readMember(folder.path)).toMatchObject({ nodeId: 1, clusterId: 'c' });
  });

  test('meta.properties', () => {
    file('meta.properties', 'version=1\r\ncluster.id=c\r\nnode.id=3\r\n');
    expect(readMetaProperties(new NodeFileSystem(), folder.path)).toMatchObject({ clusterId: 'c', nodeId: 3 });
  });

  test('PEM files', async () => {
    const pem = '-----BEGIN CERTIFICATE-----';
    const env = { NODE_EXTRA_CA_CERTS: file('ca.pem', pem), SSL_CERT_FILE: file('ca.pem', pem) };
    expect(readPemFile({ name: '--ca', path: env.SSL_CERT_FILE })).toBe(pem);
    expect(readTextIfPresent(env.SSL_CERT_FILE)).toBe(pem);
    await trustAuthority(env, 'ours', silentLogger);
    expect(readFileSync(env.NODE_EXTRA_CA_CERTS, 'utf8')).toBe(`${pem}\nours`);
  });
});

test('a JSON file in a legacy encoding is read if its names are ASCII', () => {
  expect(
    readTopics(options, saved('old.json', Buffer.from('{"note":"Größe","topics":[{"topic":"t"}]}', 'latin1'))),
  ).toEqual(['t']);
});
