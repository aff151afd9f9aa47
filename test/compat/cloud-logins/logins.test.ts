// Real clients log in with IAM and OIDC. Each scenario runs in a network namespace with only loopback, which scenario.js
// asserts, and inherits no credentials.
//
// A client program takes the name of a set-up and optionally `tls`, and reads the rest from the environment. For each
// line of its input it sends a record to that topic, and prints `sent`, or `failed` with the error.
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { prepareClients } from './toolchain.ts';

const SETUPS = [
  ['Java with AWS_MSK_IAM', 'java', 'iam'],
  ['Java with the IAM signer', 'java', 'signer'],
  ['kafkajs with AWS_MSK_IAM 3', 'node', 'mechanism-3'],
  ['kafkajs with AWS_MSK_IAM 4', 'node', 'mechanism-4'],
  ['kafkajs with the IAM signer', 'node', 'signer'],
  ['kafka-python with AWS_MSK_IAM, which requires TLS', 'python', 'iam', 'tls'],
  ['confluent-kafka with the IAM signer', 'python', 'signer'],
  ['aiokafka with the IAM signer', 'python', 'aiokafka'],
  ['franz-go with AWS_MSK_IAM', 'go', 'iam'],
  ['franz-go with the IAM signer', 'go', 'signer'],
  ['Java with OIDC', 'java', 'oidc'],
  ['Strimzi with OIDC', 'java', 'oidc-strimzi'],
  ['confluent-kafka with OIDC', 'python', 'oidc'],
  ['the registry client with OIDC', 'python', 'oidc-registry'],
];

const IN_NAMESPACES = [
  ...['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'],
  ...['sh', '-c', 'ip link set lo up && "$@"', 'sh'],
];

const clients = await prepareClients();
const commandOf = (language: string, ...args: string[]) => [...toolsOf(clients)[language]!, ...args];

async function observe(input: object, launcher: string[] = []) {
  const home = temporaryFolder('cloud-logins');
  const scenario = [process.execPath, join(import.meta.dirname, 'scenario.js'), JSON.stringify(input)];
  const output = await runOrThrow('unshare', [...IN_NAMESPACES, ...launcher, ...scenario], {
    cwd: home.path,
    env: { PATH: process.env['PATH'], HOME: home.path, TMPDIR: home.path, AWS_EC2_METADATA_DISABLED: 'true' },
  }).finally(home.remove);
  return JSON.parse(output);
}

describe.skipIf(clients.kind === 'missing').concurrent(suiteTitle('cloud logins', clients), () => {
  describe.each(SETUPS)('%s', (_, language, setup, ...args) => {
    const isOidc = setup.startsWith('oidc');
    const play = (scenario: string) => observe({ scenario, isOidc, command: commandOf(language, setup, ...args) });

    test('logs in, and outlasts its first session', async ({ expect }) => {
      const seen = await play('renew');
      expect(new Set(seen.answers), seen.denials.join('\n')).toEqual(new Set(['sent']));
      if (isOidc) expect(seen.tokens).toBeGreaterThan(1);
      if (setup === 'oidc-registry') return;
      expect(seen.stored).toBeGreaterThanOrEqual(seen.answers.length);
      // aiokafka cannot renew. It is disconnected, and logs in again.
      if (setup === 'aiokafka') expect(seen.denials).toContainEqual(expect.stringContaining('never renewed'));
      else expect(seen.renewals).toBeGreaterThan(0);
    });

    test.for([
      ['a wrong secret', 'wrong', 'wrong secret'],
      ['an altered signature', 'altered', isOidc ? 'signature is wrong' : 'was altered'],
      ['an expired signature', 'expired', 'has expired'],
    ])('is refused with %s', async ([, scenario, cause], { expect }) => {
      const seen = await play(scenario!);
      expect(seen).toEqual({
        answer: expect.stringMatching(/^failed/),
        denials: expect.arrayContaining([expect.stringContaining(cause!)]),
        stored: 0,
      });
      expect(seen.denials.join()).not.toMatch(/made-up|[\w-]{64}/);
    });
  });

  test.for([
    ['java', 'iam'],
    ['node', 'signer'],
    ['python', 'iam'],
    ['go', 'signer'],
  ])('ottla run gives %s the keys, region and CA of a secured cluster', async ([language, setup], { expect }) => {
    const ottla = [process.execPath, join(repositoryPath, 'dist', 'bundle', 'main.cjs')];
    const flags = ['--aws-iam', '--tls', '--acl', '--brokers', '3', '--user', 'app:s+/='];
    const input = { scenario: 'run', command: commandOf(language!, setup!, 'tls') };
    expect(await observe(input, [...ottla, 'run', ...flags, '--'])).toEqual({ answer: 'sent', stored: 1 });
  });
});
