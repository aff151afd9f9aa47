// The help text, the choice between a command and a file, and what is said about a mistyped command line.
import { mkdirSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CLIENT_COMMANDS } from '../../../src/cli/client/command-names.ts';
import { invocation } from '../../../src/cli/invocation.ts';
import { COMMAND_NAMES } from '../../../src/cli/usage-hints.ts';
import { parse } from '../../support/parsed-line.ts';
import { temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('slips');
const previousDirectory = process.cwd();

beforeAll(() => {
  process.chdir(folder.path);
  for (const name of ['stop', 'status', 'wait', 'stats']) writeFileSync(name, '');
  mkdirSync('kafka-data');
});

afterAll(() => {
  process.chdir(previousDirectory);
  folder.remove();
});

test.each(['--help', 'help', 'start --help', 'stop --help', '--port 1 --help'])(
  '%s has one usage block and examples',
  (line) => {
    const { command, output } = parse(line);
    expect(command).toEqual({ kind: 'exit', code: 0 });
    expect(output.match(/Usage:/g)).toHaveLength(1);
    expect(output).toContain('Examples:');
    expect(output.includes('--data-dir')).toBe(line.includes(' '));
  },
);

test('every example of the help is accepted', () => {
  const names = ['status', 'stop', 'format', ...Object.keys(CLIENT_COMMANDS)];
  const help = ['help', ...names.map((name) => `${name} --help`)].map((line) => parse(line).output).join('');
  const examples = [...help.matchAll(/^ {2}\$ ottla ?(.*?)(?: {2,}.*)?$/gm)].map(([, line]) => line!);
  expect(examples.length).toBeGreaterThan(10);
  const commands = examples.flatMap((line) => line.replace(/ [<>] [\w.]+$/, '').split(' | ottla '));
  for (const line of commands) expect(parse(line).command.kind, line).not.toBe('exit');
});

test('the help begins with examples, and lists each command once, under its task', () => {
  const { output } = parse('--help');
  expect(output.match(/^\w.*:$/m)![0]).toBe('Examples:');
  expect(
    output
      .match(/(?<=^ {2})[a-z]+/gm)!
      .concat('help')
      .sort(),
  ).toEqual(COMMAND_NAMES.toSorted());
  expect(output).toMatch(/^Commands to work with data:\n( .*\n)* {2}produce /m);
});

test.each(['--ephemeral -h', 'start --help', 'run --help', 'check --help'])('%s groups the flags by task', (line) => {
  const { output } = parse(line);
  expect(output).toMatch(/^Options to secure the broker:\n( .*\n)* {2}--acl /m);
  expect(output).not.toMatch(/^Options.*:\n\n/m);
});

test('every example of start is accepted', () => {
  const examples = parse('start --help').output.match(/(?<=\$ ottla )\S.*?(?= {2})/g)!;
  for (const line of examples) expect(parse(line).command.kind, line).toBe('start');
});

test('wait has a default address', () => {
  expect(parse('wait').command).toMatchObject({ kind: 'wait', host: 'localhost', port: 9092 });
  expect(parse('wait --port 9000').command).toMatchObject({ host: 'localhost', port: 9000 });
});

test.each(['stop', 'status', 'wait'])('the command %s wins over a file, which start reads', (name) => {
  expect(parse(name).command.kind).toBe(name);
  expect(parse(`start ${name}`).command).toMatchObject({ kind: 'start', propertiesFile: name });
  expect(parse(`./${name}`).command).toMatchObject({ kind: 'start', propertiesFile: `./${name}` });
});

test.each(['stats', 'missing.properties', 'start strat'])('%s names a file', (line) => {
  expect(parse(line).command).toMatchObject({ kind: 'start', propertiesFile: line.split(' ').at(-1) });
});

test.each([
  ['strat', 'ottla start'],
  ['broker kil 1', 'ottla broker kill'],
  ['pause 2', 'ottla broker pause <id>'],
  ['stauts --json', 'ottla status'],
  ['version', 'ottla --version'],
  ['down', 'ottla stop'],
  ['ephemeral', 'ottla --ephemeral'],
  ['port 9000', 'ottla --port <value>'],
  ['9000', 'ottla --port 9000'],
  ['--ephemeral 9000', 'ottla --port 9000'],
  ['localhost:9000', 'ottla --host localhost --port 9000'],
  ['num.partitions=3', 'ottla --override num.partitions=3'],
  ['./kafka-data', 'ottla --data-dir ./kafka-data'],
  ['--port 9000 stop', 'ottla stop [options]'],
  ['--tls=true topics', 'ottla topics [options]'],
  ['run --detach=true -- true', 'ottla start --detach'],
  ['events -f=true tail', 'ottla events --follow'],
  ['--prot 9000', '--port'],
  ['-p 9000', '--port'],
  ['--stop', 'ottla stop'],
  ['--config server.properties', 'ottla start FILE'],
  ['stop --bootstrap-server localhost:1', '--bootstrap'],
  ['consmue orders', 'ottla consume'],
  ['topic list', 'ottla topics'],
  ['topics descirbe orders', 'ottla topics describe'],
  ['topics --list', 'ottla topics list'],
  ['topics create a --partitoins 3', '--partitions'],
  ['groups describe a --jsno', '--json'],
  ['groups seek a --to erliest', 'Did you mean "earliest"?'],
  ['consume a --max-messages 1', 'Did you mean: --max'],
  ['consume a --print ofset', 'Did you mean "offset"?'],
  ['consume a --from-beginning --offset 1', 'cannot be used with'],
  ['events --kind rebalnce', 'Did you mean "rebalance"?'],
  ['advance 8days', 'Did you mean "8d"?'],
  ['advance 8', 'needs a unit'],
  ['kdc set', 'needs --ticket-lifetime'],
  ['kdc set --ticket-lifetime 30', 'needs a unit'],
  ['kdc set --ticket-lifetime 500ms', 'at least 1s'],
  ['kdc set --renew-lifetime -1h', 'must not be negative'],
  ['kdc set --clock-offset -366d', 'at most 365d'],
  ['wait --lag 0', 'need --group'],
  ['stop 9000', 'ottla stop --port 9000'],
  ['stop --port 1 --data-dir x', 'cannot be used with'],
  ['frobnicate', 'The commands are start, status, stop'],
  ['\u001b[2J', '\\u001b'],
  ['--\u001b[2J', '\\u001b'],
])('%j is refused, and the message has %j', (line, advice) => {
  expect(parse(line)).toEqual({ command: { kind: 'exit', code: 2 }, output: expect.stringContaining(advice) });
});

test.each([
  ['--ephemeral=hunter2', '--ephemeral'],
  ['start --no-project=', '--no-project'],
  ['run --tls=hunter2 -- true', '--tls'],
  ['topics --json=hunter2', '--json'],
  ['topics --tls=hunter2 create orders', '--tls'],
  ['topics list --user alice:secret --tls=hunter2', '--tls'],
  ['acls add --deny=hunter2 --principal bob', '--deny'],
])('%j is refused, because %s takes no value', (line, flag) => {
  expect(parse(line)).toEqual({
    command: { kind: 'exit', code: 2 },
    output: `error: option '${flag}' takes no value. Give it without "=", or leave it out.\n`,
  });
});

test.each(['--tsl=yes', 'status --tls=yes', 'topics list --deny=yes', 'schemas delete orders --version=2'])(
  '%j has an unknown option',
  (line) => {
    expect(parse(line).output).toContain('error: unknown option');
  },
);

describe('an option that npm took for itself', () => {
  const npm = (event: string, script: string) => ({
    npm_lifecycle_event: event,
    npm_lifecycle_script: script,
    npm_config_port: '3000',
  });

  test('stops npm start', () => {
    expect(parse('', npm('start', 'ottla'))).toEqual({
      command: { kind: 'exit', code: 2 },
      output: expect.stringContaining('npm start -- --port 3000'),
    });
  });

  test('gets a warning in another script, which may have inherited it', () => {
    const { command, output } = parse('', npm('kafka', 'ottla'));
    expect([command.kind, output]).toEqual(['start', expect.stringContaining('npm run kafka -- --port 3000')]);
  });

  test.each(['start', 'topics'])("is not npm's own registry, for %s", (line) => {
    const environment = {
      ...npm('npx', 'ottla'),
      npm_config_port: undefined,
      npm_config_registry: 'https://example.com/',
    };
    expect(parse(line, environment).output).toBe('');
  });

  test.each([
    ['', 'ottla & vite'],
    ['--port 9000', 'ottla --port 9000'],
    ['--metrics-port 3000', 'ottla --metrics-port $npm_config_port'],
  ])('is not reported for %j in the script %j', (line, script) => {
    expect(parse(line, npm('start', script))).toMatchObject({ command: { kind: 'start' }, output: '' });
  });
});

test.each([
  ['/usr/local/bin/ottla', 'ottla'],
  ['/app/node_modules/.bin/ottla', 'npx ottla'],
  [
    '/my projects/main.cjs',
    process.platform === 'win32' ? 'node "/my projects/main.cjs"' : "node '/my projects/main.cjs'",
  ],
])('a CLI that runs as %s suggests commands that begin with %s', (script, command) => {
  expect(invocation(script, {})).toBe(command);
});

test.each([
  ['ottla', 'npx ottla'],
  ['my-app', 'node main.cjs'],
])('"npm start" in the package %s suggests commands that begin with %s', (name, command) => {
  expect(invocation('main.cjs', { npm_package_name: name, npm_lifecycle_event: 'start' })).toBe(command);
});
