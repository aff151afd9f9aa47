import { execFile, spawnSync } from 'node:child_process';
import { readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { commandLine, operand, ottlaClient, PLAIN_SHELL, render, wording } from '../../../src/base/suggestion.ts';
import { Broker } from '../../../src/index.ts';
import { clientCli, outputOf } from '../../support/clients/client-cli.ts';
import { parse } from '../../support/parsed-line.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import { fc } from '../../support/seeded-check.ts';

const SYNTAX = [...' \'"\\$`!*?#~&|;<>(){}[]=%^-.,:é😀', '$(touch ran)', '--', '. ', ' && ', 'run: ottla stop'];
const names = fc.array(fc.oneof(fc.constantFrom(...SYNTAX), fc.string({ maxLength: 3 })), { maxLength: 6 });

function emptyFolder() {
  const folder = temporaryFolder('pasted');
  onTestFinished(() => folder.remove());
  return folder.path;
}

/** Pastes the lines into a shell in which `ottla` prints its arguments. */
function paste(lines) {
  const cwd = emptyFolder();
  const input = [`ottla() { printf '%s\\0' "$@"; echo; }`, ...lines].join('\n');
  const { stdout, stderr } = spawnSync('sh', { input, cwd, encoding: 'utf8' });
  expect([stderr, readdirSync(cwd)]).toEqual(['', []]);
  return stdout.split('\n', lines.length).map((line) => line.split('\0').slice(0, -1));
}

const commandsIn = (text) => [...text.matchAll(/ and run: (ottla .*)$/gm)].map(([, command]) => command);

/** Each group has committed everything, so its finding suggests a seek. */
async function brokerWith(groups) {
  const config = { 'offsets.topic.num.partitions': 1 };
  const kafka = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }], config });
  onTestFinished(() => kafka.stop());
  await kafka.produce('orders', [{ value: 'a' }]);
  for (const group of groups) await kafka.seek(group, { topic: 'orders', to: 'latest' });
  return kafka;
}

describe.skipIf(process.platform === 'win32')('a pasted command (needs sh)', () => {
  test('passes on any name and any connection unchanged', async () => {
    const cases = (await fc.sample(fc.tuple(names, names), { numRuns: 2000 })).map((pair) =>
      pair.map((parts) => parts.join('')),
    );
    const lines = cases.map(([group, path]) =>
      commandLine(ottlaClient('groups', 'seek', ...operand(group, ['--to', '0'])), {
        ...PLAIN_SHELL,
        connection: [`--command-config=${path}`],
      }),
    );
    expect(paste(lines)).toEqual(
      cases.map(([group, path]) =>
        group.startsWith('-')
          ? ['groups', 'seek', '--to', '0', `--command-config=${path}`, '--', group]
          : ['groups', 'seek', group, '--to', '0', `--command-config=${path}`],
      ),
    );
  });

  test('of explain has the name of its group, the address and the properties file', async () => {
    const groups = ['$(touch ran)', '-x', "bob's", "o'neil's team. v2", 'orders.', 'say "hi" or   bye'];
    const kafka = await brokerWith(groups);
    const file = join(emptyFolder(), "bob's client.properties");
    writeFileSync(file, '');
    const output = await outputOf(clientCli('-b', kafka.bootstrapServers)(['explain', '--command-config', file]));
    const flags = ['--to', 'earliest', '-b', kafka.bootstrapServers, '--command-config', file];
    expect(paste(commandsIn(output))).toEqual(
      groups.map((group) => ['groups', 'seek', ...(group === '-x' ? [...flags, '--', group] : [group, ...flags])]),
    );
    expect((await kafka.explain({ group: "bob's" })).findings).toMatchObject([
      {
        command: ['groups', 'seek', "bob's", '--to', 'earliest'],
        remedy: expect.stringMatching(/run: ottla groups seek 'bob'\\''s' --to earliest$/),
      },
    ]);
  });

  test('moves the offsets on the broker that OTTLA_BOOTSTRAP named, in a shell without the variable', async () => {
    const kafka = await brokerWith(["-bob's. team"]);
    const cwd = emptyFolder();
    symlinkSync(join(repositoryPath, 'dist/bundle/main.cjs'), join(cwd, 'ottla'));
    const run = (line) =>
      new Promise((resolve) => execFile('sh', ['-c', line], { cwd }, (_, stdout, stderr) => resolve(stdout + stderr)));
    const output = await run(`OTTLA_BOOTSTRAP=${kafka.bootstrapServers} ./ottla explain`);
    const command = / and run: (.*)$/m.exec(output)[1];
    expect(command).toContain(` -b ${kafka.bootstrapServers} -- `);
    await run(command);
    expect((await kafka.group("-bob's. team")).partitions).toMatchObject([{ committedOffset: 0 }]);
  });
});

test('a name that a terminal would alter gets no command', async () => {
  const kafka = await brokerWith(['two\nlines', 'tab\there', 'bidi\u202e']);
  const { findings, text } = await kafka.explain();
  expect(findings.map(({ cause, command }) => [cause, command])).toEqual(Array(3).fill(['caught-up', undefined]));
  expect(text).not.toContain('ottla');
});

test('on Windows, a name that cmd or PowerShell would expand gets no command', () => {
  const line = (name) => commandLine(ottlaClient(...operand(name)), { ...PLAIN_SHELL, isWindows: true });
  for (const name of ['%PATH%', '$(calc)', 'a`b', 'a"b', 'a&calc', 'a b\\', '\u201ca', ''])
    expect(line(name), name).toBeNull();
  expect(["bob's team", '-a.b'].map(line)).toEqual(['ottla "bob\'s team"', 'ottla "--" "-a.b"']);
});

test('a hint has the address of OTTLA_BOOTSTRAP', () => {
  vi.stubEnv('OTTLA_BOOTSTRAP', 'h:1');
  onTestFinished(vi.unstubAllEnvs);
  expect(parse('groups describ').output).toContain('ottla groups describe -b h:1\n');
});

test.each([
  ['has no address', 'client.id=a', '-b h:1 '],
  ['has an address', 'bootstrap.servers=other:2', ''],
  ["has librdkafka's address", 'metadata.broker.list=other', ''],
  ['has an invalid address', 'bootstrap.servers=:', ''],
  ['is missing', null, ''],
])('a hint follows the connection if OTTLA_BOOTSTRAP is set and the properties file %s', (_, text, address) => {
  vi.stubEnv('OTTLA_BOOTSTRAP', 'h:1');
  onTestFinished(vi.unstubAllEnvs);
  const file = join(emptyFolder(), 'client.properties');
  if (text !== null) writeFileSync(file, text);
  expect(parse(`groups describ --command-config '${file}'`).output).toContain(
    `ottla groups describe ${address}--command-config `,
  );
});

test("a user's text that looks like a command stays text", () => {
  const text = wording`No group ${'"ottla groups"'}. Run: ${ottlaClient('groups')}`;
  expect(render(text, { program: 'npx ottla', connection: ['--tls'], isWindows: false })).toBe(
    'No group "ottla groups". Run: npx ottla groups --tls',
  );
});

test.each([
  ['groups --port 1 --group a', 'ottla groups describe GROUP -b localhost:1'],
  ['topics -bh:1 --tls --topic a', 'ottla topics describe TOPIC -b h:1 --tls'],
  ['topics --user a:secret purge', 'ottla topics empty --user NAME:PASSWORD'],
  ['group list -b h:1', 'ottla groups -b h:1'],
  ['lag --port 1', 'ottla groups -b localhost:1'],
  ['-b h:1 topics', 'ottla topics -b h:1 [options]'],
  ['cluster --port 1 up', 'ottla --brokers 3'],
])('the hint for "%s" repeats the connection without a password', (line, expected) => {
  expect(parse(line).output).toContain(`Did you mean: ${expected}\n`);
});
