// Real processes and Confluent's serializers on an export. It needs a current build.
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { clientCli, outputOf } from '../../support/clients/client-cli.ts';
import { startManaged, startWithOptions } from '../../support/clusters/managed.ts';
import { runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { preparePrograms, SCHEMA_FILES } from './clients/programs.ts';

const programs = await preparePrograms();

function serialize(client, action, url) {
  const { commands, descriptors } = toolsOf(programs);
  const [program, ...args] = [...commands[client], url, '', '', SCHEMA_FILES, descriptors];
  const lines = ['AVRO', 'PROTOBUF', 'JSON'].map(
    (type) => `${action}\t${type}\t${type}\t1\t{"id":1,"customer":{"name":"A"}}\n`,
  );
  return runOrThrow(program, args, { input: lines.join('') });
}

async function afterKill(schemaExport, dataDir) {
  const args = ['--port', '0', '--data-dir', dataDir];
  await (await startManaged([...args, '--schema-export', schemaExport])).stop('SIGKILL');
  return startManaged(args);
}

describe.skipIf(programs.kind === 'missing')(suiteTitle('an export', programs), () => {
  test.each([
    ['python', afterKill],
    ['confluent-js', (schemaExport) => startWithOptions({ port: 0, ephemeral: true, schemaExport })],
  ])('gives %s the same bytes with auto.register.schemas=false', async (client, start) => {
    const folder = temporaryFolder('schema-export');
    onTestFinished(folder.remove);
    const staging = await Broker.start({ port: 0, ephemeral: true, schemas: { gap: { schema: '"int"' } } });
    onTestFinished(() => staging.stop());
    await staging.deleteSubject('gap', { permanent: true });
    const written = await serialize(client, 'write', staging.schemaRegistryUrl);
    expect(written).toMatch(/^(00[\da-f]+\s+){3}$/);
    const path = join(folder.path, 'staging.json');
    await outputOf(clientCli('--bootstrap', staging.bootstrapServers)(['schemas', 'export', path]));
    const { line } = await start(path, join(folder.path, 'data'));
    expect(await serialize(client, 'write-known', line.schemaRegistryUrl)).toBe(written);
  });
});
