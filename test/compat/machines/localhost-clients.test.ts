// Each client writes and reads at localhost:9092 on a contributor's machine, which has a network of its own.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { cached, javaArguments, prepareNamespaces, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { go, java, needed } from '../kerberos/clients.ts';
import { outputOf } from '../platforms/smoke.ts';
import { nodeWithIpv6Bug } from './affected-node.ts';
import { type Machine, startContributorMachine } from './machine.ts';

const BOOTSTRAP = 'localhost:9092';
const KERBEROS = '--kerberos --user alice:secret';
const WITH_GSSAPI = ['java', 'kcat', 'franz-go', 'sarama', 'kafka-python', 'aiokafka'];
/** The wheels of confluent-kafka are built without GSSAPI. */
const CLIENTS = [...WITH_GSSAPI, 'confluent-kafka', 'kafka-go', 'kafkajs', 'platformatic', 'ottla'];
const toolchain = needed.kind === 'missing' ? needed : await prepareNamespaces();

/** PyPI has no wheel of gssapi for Linux, so this Python comes from conda-forge. */
async function pythonWithGssapi(): Promise<string> {
  const packages = ['python=3.12', 'python-gssapi', 'pip'];
  const libraries = ['aiokafka==0.15.0', 'confluent-kafka==2.17.0', 'kafka-python==3.0.13'];
  const folder = await cached('python-gssapi', [...packages, ...libraries], async (cwd) => {
    const options = { cwd, timeoutMs: 600_000 };
    await runOrThrow(
      'micromamba',
      ['create', '-qy', '-p', join(cwd, 'env'), '-c', 'conda-forge', ...packages],
      options,
    );
    await runOrThrow('env/bin/python', ['-m', 'pip', 'install', '-q', ...libraries], options);
  });
  return join(folder, 'env/bin/python');
}

/** Returns each client's commands. They write the topic's name to it, and the last one prints what it reads back. */
function commandsOf(flags: string, topic: string, { node, python }): Record<string, string[][]> {
  const [hasTls, hasKerberos] = [flags.includes('--tls'), flags.includes(KERBEROS)];
  const protocol = `${hasKerberos ? 'SASL_' : ''}${hasTls ? 'SSL' : 'PLAINTEXT'}`;
  const ca = hasTls ? ['data/ottla-ca.pem'] : [];
  const piped = ['sh', '-c', 'echo "$0" | exec "$@"', topic];

  const tool = (name: string) => [
    ...['java', '-Djava.security.krb5.conf=data/krb5.conf'],
    ...javaArguments(toolsOf(java), '128m', `org.apache.kafka.tools.${name}`, ['--bootstrap-server', BOOTSTRAP]),
    ...['--topic', topic, ...(protocol === 'PLAINTEXT' ? [] : ['--command-config', 'data/client.properties'])],
  ];
  const kcat = [
    ...['kcat', '-b', BOOTSTRAP, '-t', topic, ...(hasKerberos ? ['-F', 'data/librdkafka.properties'] : [])],
    ...[`security.protocol=${protocol}`, ...ca.map((path) => `ssl.ca.location=${path}`)].flatMap((each) => [
      '-X',
      each,
    ]),
  ];
  const login = ['data/krb5.conf', 'alice@OTTLA.TEST', hasKerberos ? 'data/ottla-alice.keytab' : ''];
  const inGo = (library: string) => [[toolsOf(go).program, library, BOOTSTRAP, topic, ...login, ...ca]];
  const program = (runtime: string, file: string, ...args: string[]) => [
    [runtime, join(import.meta.dirname, file), ...args, BOOTSTRAP, topic, ...ca],
  ];
  const ottla = (...args: string[]) => [node, ottlaMainPath(), ...args, '-b', BOOTSTRAP, ...(hasTls ? ['--tls'] : [])];
  return {
    java: [
      [...piped, ...tool('ConsoleProducer')],
      [...tool('consumer.ConsoleConsumer'), '--from-beginning', '--max-messages', '1'],
    ],
    // librdkafka picks one of the host's addresses at random, so a single run could miss ::1.
    kcat: [...Array(10).fill([...piped, ...kcat, '-P']), [...kcat, '-C', '-c', '1']],
    'franz-go': inGo('franz-go'),
    sarama: inGo('sarama-v1'),
    'kafka-go': inGo('kafka-go'),
    'kafka-python': program(python, 'round_trip.py', 'kafka', protocol),
    aiokafka: program(python, 'round_trip.py', 'aiokafka', protocol),
    'confluent-kafka': program(python, 'round_trip.py', 'confluent_kafka', protocol),
    kafkajs: program(node, 'round-trip.mjs', repositoryPath, 'kafkajs'),
    platformatic: program(node, 'round-trip.mjs', repositoryPath, '@platformatic/kafka'),
    ottla: [ottla('produce', topic, topic), ottla('consume', topic, '--until-end')],
  };
}

describe
  .skipIf(toolchain.kind === 'missing')
  .each(['start', '--tls', '--brokers 3', '--brokers 3 --tls', KERBEROS, `--brokers 3 --tls ${KERBEROS}`])(
  suiteTitle('ottla %s', toolchain),
  (flags) => {
    const clients = flags.includes(KERBEROS) ? WITH_GSSAPI : CLIENTS;
    const folder = temporaryFolder('localhost');
    let machine: Machine;
    let broker: ReturnType<Machine['start']>;
    let runtimes: { node: string; python: string };

    beforeAll(async () => {
      runtimes = { node: await nodeWithIpv6Bug(), python: await pythonWithGssapi() };
      machine = await startContributorMachine({ hasOwnNetwork: true });
      const topics = clients.flatMap((client) => ['--topic', client]);
      broker = machine.start([runtimes.node, ottlaMainPath(), ...flags.split(' '), ...topics], folder.path);
      await until(broker.output, (output) => /^ +stop /m.test(output));
    }, 900_000);
    afterAll(async () => {
      await broker?.stop();
      await machine?.stop();
      folder.remove();
    });

    test.each(clients)('%s writes and reads', async (client) => {
      let output = '';
      for (const command of commandsOf(flags, client, runtimes)[client]) {
        const running = machine.start(command, folder.path, { KRB5_CONFIG: 'data/krb5.conf', KRB5CCNAME: 'MEMORY:' });
        onTestFinished(() => running.stop());
        output = await outputOf(running);
      }
      expect(output.split('\n')).toContain(client);
      expect(broker.output()).not.toContain('address-unreachable');
    });
  },
);
