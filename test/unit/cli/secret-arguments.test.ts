import { expect, onTestFinished, test, vi } from 'vitest';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { maskedArguments } from '../../../src/cli/secret-arguments.ts';

const JAAS = 'listener.name.a.plain.sasl.jaas.config';
const JWKS = 'sasl.oauthbearer.jwks.endpoint.url';

test.each([
  ['--user a:b:c --user=d:e', '--user a:* --user=d:*'],
  ['--override ssl.key.password=a=b', '--override ssl.key.password=*'],
  [`--override=${JAAS}=a`, `--override=${JAAS}=*`],
  ['--override delegation.token.secret.key=a', '--override delegation.token.secret.key=*'],
  ['--override ssl.key.pasword=a', '--override ssl.key.pasword=*'],
  ['--override config.providers.vault.param.token=a', '--override config.providers.vault.param.token=*'],
  [`--override ${JWKS}=https://a:b@idp/keys?key=c`, `--override ${JWKS}=https://*@idp/keys?*`],
  ['format -S SCRAM-SHA-256=[password=a] -SSCRAM-SHA-512=[password=b]', 'format -S SCRAM-SHA-256=* -SSCRAM-SHA-512=*'],
])('%s is shown as %s', (typed, shown) => {
  expect(maskedArguments(typed.split(' ')).join(' ')).toBe(shown);
});

test('arguments without a secret are shown as they are', () => {
  const args = '--topic a:3 --override num.partitions=3 --override=super.users=User:a --port=0 a.properties'.split(' ');
  expect(maskedArguments(args)).toEqual(args);
});

function usageError(args: readonly string[], environment = {}): string {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  expect(parseCommandLine(args, '0.0.0', environment)).toMatchObject({ kind: 'exit' });
  return write.mock.calls.map(([text]) => String(text)).join('');
}

test.each([
  [['--user', 'a:b', 'c:4711x']],
  [['start', '--user', 'a:b', 'carol:4711x']],
  [['--user', 'a:b', '--acl', 'carol:4711']],
  [['--user', 'a:two', '4711.words']],
  [['c:4711x']],
  [['start', 'ssl.key.password=4711x']],
  [['--override', 'ssl.key.password=', '4711x']],
  [['--override', 'num.partitions=1', 'ssl.key.pasword=4711x']],
  [['--user a:4711x']],
  [['--user:a:4711x']],
  [['-ua:4711x']],
  [['--port', '--user=a:4711x']],
  [['--log-level', '--override=ssl.key.password=4711x']],
  [['status', '--password 4711x']],
  [['topics', '--bootstrap', 'a:4711x@localhost']],
  [['format', '-c', 'a', '-t', 'b', '--add-scram SCRAM-SHA-256 [password:4711x]']],
])('the usage error for %j does not repeat the secret', (args) => {
  const message = usageError(args);
  expect(message).toMatch(/^error: /);
  expect(message).not.toContain('4711');
});

test.each([
  [[], 'ssl.key.password=4711x'],
  [['ssl.key.password=4711x'], 'true'],
])('the advice about an --override that npm took does not repeat the secret (%#)', (args, taken) => {
  const npm = { npm_lifecycle_event: 'start', npm_lifecycle_script: 'ottla', npm_config_override: taken };
  const message = usageError(args, npm);
  expect(message).toContain('ssl.key.password=');
  expect(message).not.toContain('4711');
});

test('a missing properties file is still reported by its name', () => {
  for (const propertiesFile of ['no-such.properties', 'C:\\kafka\\no-such.properties']) {
    expect(parseCommandLine(['--user', 'a:b', propertiesFile], '0.0.0')).toMatchObject({ propertiesFile });
  }
});
