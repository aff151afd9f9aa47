import { PassThrough } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { Broker, type Cluster } from '../../../../src/index.ts';
import { type Cli, clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { runOrThrow } from '../../../support/processes.ts';
import { securityScenarios } from './security-scenarios.ts';

const users = ['admin', 'bob'].map((username) => ({ username, password: `${username}-secret` }));
const SECURED = { port: 0, ephemeral: true, users, acl: true };

describe('three brokers without the HTTP API', { timeout: 60_000 }, () => {
  let cluster: Cluster;
  let calls = 0;
  beforeAll(async () => {
    cluster = await Broker.start({ ...SECURED, brokers: 3, config: { 'ottla.http.enable': false } });
  }, 60_000);
  afterAll(() => cluster.stop());
  // Each command goes to another broker than the one before it.
  securityScenarios(
    (login) =>
      (...args) =>
        clientCli('-b', cluster.bootstrapServers.split(',')[calls++ % 3], '--user', login)(...args),
  );
});

describe('one broker', { timeout: 60_000 }, () => {
  let broker: Broker;
  const as = (login: string) => clientCli('-b', broker.bootstrapServers, '--user', login);
  const admin: Cli = (...args) => as('admin:admin-secret')(...args);
  const bob: Cli = (...args) => as('bob:bob-secret')(...args);
  const typing = (keys: string) => {
    const input = Object.assign(new PassThrough(), { isTTY: true, setRawMode: vi.fn() });
    input.write(keys);
    return { input, isTerminal: true };
  };
  beforeAll(async () => {
    broker = await Broker.start(SECURED);
  });
  afterAll(() => broker.stop());

  securityScenarios(as);

  test('check knows the super users', async () => {
    expect(await outputOf(admin('acls check --principal admin --operation alter --cluster'))).toContain('super user');
  });

  test('a terminal is asked for the password twice, and does not show it', async () => {
    const terminal = typing('hunter3\x7f2\rhunter2\r');
    const { exitCode, stdout, stderr } = await admin('users set hal', terminal);
    expect([exitCode, terminal.input.setRawMode.mock.calls]).toEqual([0, [[true], [false]]]);
    expect(stdout + stderr).not.toContain('hunter');
    expect((await admin('users set hal', typing('a\rb\r'))).stderr).toContain('differ');
    expect((await admin('users set hal', typing('a\x03'))).stderr).toContain('Cancelled');
    await outputOf(as('hal:hunter2')('topics'));
  });

  test('a password file from PowerShell is decoded', async () => {
    await outputOf(admin('users set ida', { input: Buffer.from('\ufeffsécret\r\n', 'utf16le') }));
    await outputOf(as('ida:sécret')('topics'));
    expect((await admin('users set ida', { input: Buffer.from('secret', 'utf16le') })).stderr).toContain('as UTF-8');
  });

  test('a removal on a terminal needs confirmation', async () => {
    await broker.setUser('jo', { password: 'x' });
    await broker.addAcls({ principal: 'jo', operation: 'READ', topic: 't' });
    for (const line of ['users delete jo', 'acls remove --principal jo --operation read --topic t']) {
      expect((await admin(line, typing('n\n'))).exitCode).toBe(1);
      expect(await outputOf(admin(line, typing('y\n')))).toMatch(/^(Deleted user|Removed 1 ACL)/);
    }
  });

  test.each([
    ['acls add --producer --topic t', '--user is your own login'],
    ['acls add --principal x --topic t', 'Add --producer, --consumer or --operation'],
    ['acls add --principal x --consumer --topic t', 'needs --topic and --group'],
    ['acls add --principal x --producer --topic t --group g', 'No operation applies to group "g"'],
    ['acls add --principal x --producer --topic t --host localhost', 'would match no client'],
    ['acls add --file - --deny', 'cannot be combined'],
    ['acls add --file missing.json', 'does not exist'],
    ['acls check --principal x --operation read --topic a --topic b', 'only one resource'],
    ['acls check --principal x --operation all --topic a', 'one operation'],
    ['users set x', 'has no password'],
    ['users set x hunter2', 'Give only the name'],
    ['users set x:hunter2', 'Give only the name'],
    ['users set bob --new-password hunter2', 'would stay valid'],
    ['users delete bob', 'can log in until'],
    ['quotas set producer_byte_rate=1', 'Add --principal'],
    ['quotas set producer_byte_rate=1MB --principal x', 'without a unit'],
    ['quotas set producer_byte_rate=0 --principal x', 'above 0'],
    ['quotas remove producer_byte_rat --principal x', 'Did you mean "producer_byte_rate"'],
    ['quotas set producer_byte_rate=1 --ip 127.0.0.9', 'connection_creation_rate'],
  ])('%s is refused', async (line, advice) => {
    const { exitCode, stderr } = await admin(line);
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(advice)]);
    expect(stderr).not.toContain('hunter2');
  });

  test('a name that looks like a pattern is refused', async () => {
    const refusal = { exitCode: 2, stderr: expect.stringMatching(/No ACL was added.*--prefixed/) };
    expect(await admin('acls add --principal x --producer --topic shop*')).toMatchObject(refusal);
  });

  describe('the command in an access-denied event', () => {
    const denialOf = async (group: string) => {
      expect((await bob(['groups', 'delete', group])).exitCode).toBe(6);
      return (await broker.events({ kind: 'access-denied', group })).at(-1)!;
    };

    const shellTest = test.skipIf(process.platform === 'win32');

    /** A real shell splits the command into its arguments. */
    async function runShown({ message, details }) {
      expect(message.endsWith(`run: ${details.command}`), message).toBe(true);
      const words = await runOrThrow('sh', ['-c', `ottla() { printf '%s\\n' "$@"; }; ${details.command}`]);
      await outputOf(admin(words.split('\n').slice(0, -1)));
    }

    shellTest('lets a producer write, also to a topic whose name looks like a flag (needs sh)', async () => {
      await broker.createTopic('--json');
      const write = () =>
        clientCli()(['produce', '-b', broker.bootstrapServers, '--user', 'bob:bob-secret', '--', '--json', 'x']);
      expect((await write()).exitCode).toBe(6);
      await runShown((await broker.events({ kind: 'access-denied', topic: '--json' })).at(-1)!);
      await outputOf(write());
    });

    shellTest('quotes a name for the shell (needs sh)', async () => {
      const group = 'it\'s "$(echo x)"; `echo y` \\ #ü';
      await runShown(await denialOf(group));
      expect(await broker.acls({ principal: 'bob', group })).toMatchObject([{ resourceName: group }]);
    });

    shellTest('removes the Deny ACL that decides (needs sh)', async () => {
      const rule = { operation: 'ALL', group: 'hr', patternType: 'PREFIXED' } as const;
      await broker.addAcls([
        { ...rule, principal: 'bob' },
        { ...rule, principal: '*', permission: 'DENY', host: '127.0.0.0/8' },
      ]);
      await runShown(await denialOf('hr-1'));
      expect((await bob('groups delete hr-1')).exitCode).toBe(3);
    });

    test.each([
      ['the wildcard', '*'],
      ['a control character', 'a\x1bb'],
      ['a long name', 'g'.repeat(490)],
    ])('is left out for %s', async (_, group) => {
      const { message, details } = await denialOf(group);
      expect(JSON.stringify([message, details])).not.toMatch(/ottla acls|kafka-acls/);
    });

    test('is shown only to those who may describe its resource', async () => {
      await broker.setUser('viewer', { password: 'x' });
      await broker.addAcls({ principal: 'viewer', operation: 'DESCRIBE', cluster: true, group: 'open' });
      const { details } = await denialOf('open');
      await denialOf('undisclosed');
      const seen = await outputOf(as('viewer:x')('events --json'));
      expect(seen).toContain(`"command":"${details['command']}"`);
      expect(seen).not.toContain('undisclosed');
    });
  });
});
