/**
 * The commands and flags that release 97fd4e46 added, used as a script would.
 * `surface.txt` lists every new flag and field. Do not change these tests to make them pass.
 */
import { expect, test } from 'vitest';
import { freePort, run } from '../../support/processes.ts';
import { CliProcess, cliOf, testedPackage } from '../cli-process.ts';

const ottla = (line: string, ...rest: string[]) =>
  run(process.execPath, [cliOf(testedPackage), ...line.split(' '), ...rest], { env: {}, input: '', ownSession: true });

test('cub waits for a port, a URL and a broker, with the flags of ub', async () => {
  await using broker = new CliProcess(['--ephemeral', '--host', '127.0.0.1', '--port', '0']);
  const address = await broker.bootstrapServers();
  for (const [line, exitCode] of [
    [`wait ${address.replace(':', ' ')} 60`, 0],
    [`kafka-ready 1 60 --bootstrap-servers ${address}`, 0],
    [`http-ready http://${address}/subjects 60`, 0],
    [`http-ready http://${address}/subjects/none/versions 0`, 1],
  ] as const) {
    expect(await ottla(`cub ${line}`), line).toMatchObject({ exitCode });
  }
});

test.for(['DB_HOST,DB_PORT=127.0.0.1:', 'DB=Database=shop;Server=127.0.0.1,'])(
  'check takes --tombstone, --fail-on-warning and the dependency %s',
  async (dependency) => {
    const flags = `--tombstone --fail-on-warning --json --dependency ${dependency}${await freePort()}`;
    const service = `const { DB, DB_PORT = DB.split(',')[1] } = process.env;
      net.connect(DB_PORT, '127.0.0.1').resume().on('close', () => process.exit(1));`;
    const { stdout } = await ottla(`check orders paid ${flags} --`, process.execPath, '-e', service);
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'INCONCLUSIVE', cause: 'dependency-unreachable' });
  },
);
