// kafka-acls against Ottla, and Apache Kafka on the directory that Ottla wrote. The cases build on each other.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  ANY,
  acl,
  aclFilter,
  askAt,
  CLUSTER,
  creationOf,
  MATCH,
  STANDARD_AUTHORIZER,
} from '../../support/clients/acls.ts';
import { type RunningBroker, startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { jaasOf, passwordOf, propertiesText } from '../../support/clusters/secured.ts';
import { freePort, temporaryFolder } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { ToolHost } from '../java/tool-host.ts';

const java = await prepareJava();
const TIMEOUT_MS = 240_000;
const MECHANISM = 'SCRAM-SHA-256';
const DENIED = 'TOPIC_AUTHORIZATION_FAILED';
const TOPICS = ['orders', 'team-a', 'team-secret', 'public'];
/** What happens when each user writes to each of `TOPICS`. */
const WRITES = { alice: ['NONE', DENIED, DENIED, 'NONE'], bob: [DENIED, 'NONE', DENIED, 'NONE'] };

describe.skipIf(java.kind === 'missing')(suiteTitle('ACLs', java), { timeout: TIMEOUT_MS }, () => {
  let folder: ReturnType<typeof temporaryFolder>;
  let tools: ToolHost;
  let ottla: RunningBroker;
  let apache: RunningBroker | undefined;
  let properties: Record<string, string>;
  let saslAddress: string;

  beforeAll(async () => {
    folder = temporaryFolder('acls');
    tools = new ToolHost(toolsOf(java));
    saslAddress = `127.0.0.1:${await freePort()}`;
    const controller = `127.0.0.1:${await freePort()}`;
    properties = {
      listeners: `PLAINTEXT://127.0.0.1:<port>,CONTROLLER://${controller},SASL://${saslAddress}`,
      'controller.quorum.bootstrap.servers': controller,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': MECHANISM,
      'listener.name.sasl.scram-sha-256.sasl.jaas.config': jaasOf(MECHANISM, 'unused'),
      'authorizer.class.name': STANDARD_AUTHORIZER,
      'super.users': 'User:ANONYMOUS',
      // Some ACLs end up in a snapshot, and the last ones only in the log.
      'metadata.log.max.record.bytes.between.snapshots': '1000',
    };
    ottla = await startOttla({ properties });
  }, TIMEOUT_MS);

  afterAll(async () => {
    await Promise.all([tools?.stop(), apache?.remove()]);
    await ottla?.remove();
    folder?.remove();
  });

  const runAcls = (args: readonly string[]) => tools.runMain('org.apache.kafka.tools.AclCommand', args);

  async function kafkaAcls(broker: RunningBroker, words: string): Promise<string> {
    const { exitCode, stdout, stderr } = await runAcls(['--bootstrap-server', broker.bootstrap, ...words.split(' ')]);
    expect(exitCode, stdout + stderr).toBe(0);
    return stdout;
  }

  /** One line per ACL, with its resource, in a fixed order. */
  async function listed(broker: RunningBroker, filter = ''): Promise<string[]> {
    const sections = (await kafkaAcls(broker, `--list ${filter}`.trim())).split('Current ACLs for resource').slice(1);
    const linesOf = (section: string): string[] => {
      const [resource, ...entries] = section.trim().split('\n');
      return entries.map((entry) => `${resource} ${entry.trim()}`);
    };
    return sections.flatMap(linesOf).sort();
  }

  async function writes(): Promise<object> {
    const results: Record<string, unknown[]> = {};
    for (const username of Object.keys(WRITES)) {
      const sasl = { mechanism: 'scram-sha-256', username, password: passwordOf(username) } as const;
      results[username] = [];
      for (const topic of TOPICS) {
        const kafka = new Kafka({ brokers: [saslAddress], sasl, logLevel: logLevel.NOTHING });
        const producer = kafka.producer({ createPartitioner: () => () => 0 });
        await producer.connect();
        const sent = producer.send({ topic, messages: [{ value: 'v' }] });
        results[username].push(
          await sent.then(() => 'NONE').catch((error) => error.type ?? error.cause?.type ?? error),
        );
        await producer.disconnect();
      }
    }
    return results;
  }

  /** The error codes of requests that the Java client cannot send or rarely does. None of them changes an ACL. */
  async function unusualRequests(broker: RunningBroker): Promise<string[]> {
    // Apache Kafka handles CreateAcls in quadratic time, so `many` can take over a minute on a busy machine.
    using ask = await askAt(broker.bootstrap, TIMEOUT_MS);
    const many = Array.from({ length: 10_001 }, (_, index) => acl({ resourceName: `t${index}` }));
    const invalid = [
      ...[{ resourceName: '' }, { resourceType: CLUSTER }, { principal: 'alice' }],
      ...[{ resourceType: 9 }, { patternType: 9 }, { operation: 16 }, { permissionType: 9 }],
    ];
    const creations = [invalid.map(acl), [acl({ operation: ANY })], [acl({ patternType: MATCH })], [], many];
    const filters = [{ operation: 99 }, { resourceTypeFilter: 99 }, { resourceNameFilter: '' }].map(aclFilter);
    const responses: object[] = [];
    for (const acls of creations) responses.push(await ask('CreateAcls', 3, { creations: acls.map(creationOf) }));
    for (const filter of filters) responses.push(await ask('DescribeAcls', 3, filter));
    responses.push(await ask('DeleteAcls', 3, { filters }));
    const withoutTexts = (key: string, value: unknown) => (key === 'errorMessage' ? Boolean(value) : value);
    const texts = responses.map((response) => JSON.stringify(response, withoutTexts).slice(0, 600));
    // Ottla explains UNKNOWN_SERVER_ERROR, while Apache Kafka sends it without a message.
    return texts.map((text) => text.replace(/("errorCode":-1),"errorMessage":\w+/g, '$1'));
  }

  test('kafka-acls adds, lists and removes ACLs, which take effect', async () => {
    const admin = new Kafka({ brokers: [ottla.bootstrap], logLevel: logLevel.NOTHING }).admin();
    await admin.createTopics({ topics: TOPICS.map((topic) => ({ topic })) }).finally(() => admin.disconnect());
    for (const user of Object.keys(WRITES)) {
      const words = `--alter --user ${user} --add-config ${MECHANISM}=[password=${passwordOf(user)}]`;
      const result = await tools.run('kafka-configs', ['--bootstrap-server', ottla.bootstrap, ...words.split(' ')]);
      expect(result.exitCode, result.stderr).toBe(0);
    }
    await kafkaAcls(ottla, '--add --allow-principal User:alice --producer --topic orders --topic team-a');
    await kafkaAcls(ottla, '--add --allow-principal User:alice --consumer --topic orders --group billing');
    await kafkaAcls(ottla, '--add --allow-principal User:bob --topic team- --resource-pattern-type prefixed');
    await kafkaAcls(
      ottla,
      '--add --deny-principal User:bob --deny-host 127.0.0.1 --operation Write --topic team-secret',
    );
    await kafkaAcls(ottla, '--remove --force --allow-principal User:alice --producer --topic team-a');
    await kafkaAcls(ottla, '--add --allow-principal User:* --operation Write --topic public');
    expect(await listed(ottla, '--topic team-secret --resource-pattern-type match')).toEqual([
      expect.stringMatching(/name=team-, patternType=PREFIXED.*User:bob, host=\*, operation=ALL, permissionType=ALLOW/),
      expect.stringMatching(
        /name=team-secret, patternType=LITERAL.*host=127.0.0.1, operation=WRITE, permissionType=DENY/,
      ),
    ]);
    expect(await writes()).toEqual(WRITES);
  });

  test('the command in the log line of a denial grants the access', async () => {
    const path = join(folder.path, 'alice.properties');
    const login = { 'sasl.mechanism': MECHANISM, 'sasl.jaas.config': jaasOf(MECHANISM, 'alice') };
    writeFileSync(path, propertiesText({ 'security.protocol': 'SASL_PLAINTEXT', ...login }));
    const listAsAlice = () => runAcls(['--bootstrap-server', saslAddress, '--command-config', path, '--list']);
    const denied = await listAsAlice();
    expect(denied.stdout + denied.stderr).toContain('ClusterAuthorizationException');
    const fix = '--add --allow-principal User:alice --operation Describe --cluster';
    expect(ottla.output()).toContain(`kafka-acls.sh ${fix}`);
    await kafkaAcls(ottla, fix);
    expect((await listAsAlice()).exitCode).toBe(0);
  });

  test("they survive kill -9, and Apache Kafka enforces them and Ottla's SCRAM users from the same directory", async () => {
    const acls = await listed(ottla);
    expect(acls).toHaveLength(9);
    await ottla.kill();
    await ottla.restart();
    expect(await writes()).toEqual(WRITES);
    const responses = await unusualRequests(ottla);
    await ottla.stop();

    apache = await startApacheKafka(toolsOf(java), { properties, dataPath: ottla.dataPath });
    expect(await listed(apache)).toEqual(acls);
    expect(await writes()).toEqual(WRITES);
    expect(responses).toEqual(await unusualRequests(apache));
  });
});
