// What `ottla acls`, `users` and `quotas` do on both Ottla and Apache Kafka. The login `admin` is a super user.
import { expect, test } from 'vitest';
import { type Cli, outputOf } from '../../../support/clients/client-cli.ts';

/** `as` returns a CLI that logs in with `name:password`. */
export function securityScenarios(as: (login: string) => Cli): void {
  const admin: Cli = (...args) => as('admin:admin-secret')(...args);
  const json = async (line: string) => JSON.parse(await outputOf(admin(`${line} --json`)));

  test('a new user works with the ACLs of a producer and a consumer, until they and the user are removed', async () => {
    const carol = as('carol:pä ss:word ');
    await outputOf(admin('topics create orders'));
    await outputOf(admin('users set carol', { input: 'pä ss:word \r\n' }));
    expect(await outputOf(admin('users'))).toContain('carol\tSCRAM-SHA-256,SCRAM-SHA-512\t4096,4096\n');
    expect((await carol('produce orders a')).stderr).toContain('AUTHORIZATION_FAILED');

    const rule = '--principal carol --producer --consumer --topic orders --group billing';
    expect(await outputOf(admin(`acls add ${rule}`))).toBe('');
    const rows = [
      'READ\tGROUP\tbilling',
      ...['CREATE', 'DESCRIBE', 'READ', 'WRITE'].map((name) => `${name}\tTOPIC\torders`),
    ];
    expect(await outputOf(admin('acls --principal carol'))).toBe(
      rows.map((row) => `User:carol\tALLOW\t${row}\tLITERAL\t*\n`).join(''),
    );
    expect(await carol('produce orders a --sasl-mechanism SCRAM-SHA-512')).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('Grant DescribeConfigs'),
    });
    expect(await outputOf(carol('consume orders --from-beginning --max 1'))).toBe('a\n');
    for (const line of [
      'acls',
      `acls add ${rule}`,
      'acls check --principal carol --operation read --cluster',
      'users',
      'users set x --new-password y',
      'users delete carol',
      'quotas',
      'quotas remove producer_byte_rate --principal carol',
    ]) {
      expect((await carol(line)).exitCode, line).toBe(6);
    }

    expect(await json(`acls remove ${rule}`)).toHaveLength(5);
    expect((await carol('produce orders b')).exitCode).toBe(6);
    expect((await admin(`acls remove ${rule}`)).exitCode).toBe(3);
    expect(await json(`acls remove ${rule} --if-exists`)).toEqual([]);

    expect(await admin('users delete carl carol')).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('Did you mean "carol"'),
    });
    expect((await carol('topics')).exitCode).toBe(6);
    expect(await json('users delete carol --if-exists')).toEqual({ user: 'carol', deleted: false });
  });

  test('a password is changed for one mechanism', async () => {
    await outputOf(admin('users set dave --new-password old'));
    await outputOf(admin('users set dave --new-password new --mechanism scram-sha-512 --iterations 8192'));
    expect(await outputOf(admin('users'))).toContain('dave\tSCRAM-SHA-256,SCRAM-SHA-512\t4096,8192\n');
    await outputOf(as('dave:new')('topics --sasl-mechanism SCRAM-SHA-512'));
    expect((await as('dave:old')('topics --sasl-mechanism SCRAM-SHA-512')).exitCode).toBe(6);
  });

  test('check names the deciding ACL, and agrees with what the user can do', async () => {
    await outputOf(admin('acls add --principal bob --operation write --topic team- --prefixed'));
    await outputOf(admin('acls add --principal * --deny --operation all --topic team-secret --host 127.0.0.1'));
    for (const [topic, exitCode, acl] of [
      ['team-a', 0, { resourceName: 'team-', patternType: 'PREFIXED' }],
      ['team-secret', 7, { principal: 'User:*', permission: 'DENY' }],
      ['other', 7, null],
    ] as const) {
      await outputOf(admin(`topics create ${topic}`));
      const result = await admin(`acls check --principal bob --operation Write --topic ${topic} --json`);
      expect(result).toMatchObject({ exitCode, stderr: '' });
      expect(JSON.parse(result.stdout)).toMatchObject({ allowed: exitCode === 0, acl });
      const written = await as('bob:bob-secret')(`produce ${topic} x --sasl-mechanism PLAIN`);
      expect(written.exitCode).toBe(exitCode === 0 ? 0 : 6);
    }
    const elsewhere = 'acls check --principal bob --operation describe --topic team-secret --host 127.0.0.2';
    expect(await outputOf(admin(elsewhere))).toContain('which implies Describe');
    expect(await json('acls --topic team-secret')).toHaveLength(2);
  });

  test('the listing in JSON is an ACL file', async () => {
    const resources =
      '--topic a --topic b --group g --transactional-id t --cluster --delegation-token d --user-principal User:u';
    await outputOf(
      admin(`acls add --principal erin --operation describe,Describe_Configs --host ::1 --prefixed ${resources}`),
    );
    const input = await outputOf(admin('acls --principal erin --json'));
    expect(JSON.parse(input)).toHaveLength(14);
    await outputOf(admin('acls remove --file -', { input }));
    expect(await json('acls --principal erin')).toEqual([]);
    await outputOf(admin('acls add --file -', { input }));
    expect(await outputOf(admin('acls --principal erin --json'))).toBe(input);
  });

  test('removing a listing names the ACLs, and warns of those that cover other topics', async () => {
    await outputOf(admin('acls add --principal gil --operation read --topic payments'));
    await outputOf(admin('acls add --principal gil --operation write --topic *'));
    await outputOf(admin('acls add --principal gil --operation read --topic pay --prefixed --deny'));
    const input = await outputOf(admin('acls --principal gil --topic payments --json'));
    const { stdout, stderr } = await admin('acls remove --file -', { input });
    expect(stdout).toBe('');
    expect(stderr).toContain('Removed 3 ACLs');
    expect(stderr).toMatch(/User:gil +DENY +READ +TOPIC +pay +PREFIXED/);
    expect(stderr).toContain('also covered other resources: topic "*", topic prefix "pay".');

    await outputOf(admin('acls add --file -', { input }));
    const [literal] = JSON.parse(input).filter(({ resourceName }) => resourceName === 'payments');
    expect((await admin('acls remove --file - --json', { input: JSON.stringify([literal]) })).stderr).toBe('');
    expect((await admin('acls remove --file - --json', { input })).stderr).toContain('other resources');
  });

  test('a CIDR range is a host', async () => {
    await outputOf(admin('acls add --principal fay --operation read --group g --host 127.0.0.0/30'));
    const check = async (host: string) =>
      (await admin(`acls check --principal fay --operation read --group g --host ${host}`)).exitCode;
    expect([await check('127.0.0.3'), await check('127.0.0.4')]).toEqual([0, 7]);
  });

  test('quotas are set, listed and removed', async () => {
    await outputOf(
      admin('quotas set producer_byte_rate=1024 request_percentage=12.5 --principal User:gus --client-id <default>'),
    );
    await outputOf(admin('quotas set connection_creation_rate=50 --ip 127.0.0.9'));
    expect(await json('quotas')).toEqual([
      { user: 'gus', clientId: '<default>', quotas: { producer_byte_rate: 1024, request_percentage: 12.5 } },
      { ip: '127.0.0.9', quotas: { connection_creation_rate: 50 } },
    ]);
    await outputOf(admin('quotas remove request_percentage --principal gus --client-id <default>'));
    expect(await outputOf(admin('quotas --principal gus'))).toBe('gus\t<default>\t-\tproducer_byte_rate\t1024\n');
  });
}
