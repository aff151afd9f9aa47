// Each library's program takes a broker's address, followed by topics that are named WAY.RESET.WHEN.KIND.PARTITIONS. It runs one
// consumer for each until it is killed, with the topic as its group, WHEN as its client ID, and otherwise default settings.
// An assigned consumer that starts afterwards seeks to offset 2 in the even partitions. For each record, and each error that reaches the application,
// the program prints the topic and then the value or "error: ...".

import { join } from 'node:path';
import { repositoryPath } from '../../support/processes.ts';
import { prepareGo, prepareJavaProgram, prepareKcat, preparePython } from '../../support/toolchain.ts';

const compat = join(repositoryPath, 'test', 'compat');
const here = join(compat, 'interventions');

/** The tools are a function that returns the commands for some topics. */
function commands(toolchain, prefixOf) {
  if (toolchain.kind === 'missing') return toolchain;
  return { kind: 'ready', tools: (address, topics) => [[...prefixOf(toolchain.tools), address, ...topics]] };
}

const node = (specifier) => commands({}, () => [process.execPath, join(here, 'consumers.mjs'), specifier]);
const go = async (library) => commands(await prepareGo(join(here, 'go')), ({ program }) => [program, library]);
const java = async () => commands(await prepareJavaProgram(join(here, 'Consumers.java'), '512m'), (command) => command);

async function python(module, suite = 'clients') {
  const toolchain = await preparePython(join(compat, suite, 'python', 'requirements.txt'));
  return commands(toolchain, (tools) => [tools.python, join(here, 'consumers.py'), module]);
}

async function kcat() {
  const toolchain = await prepareKcat();
  const commandOf = (address, topic) => {
    const [way, reset, when] = topic.split('.');
    const start = when === 'afterwards' ? '2' : { earliest: 'beginning', latest: 'end' }[reset];
    const settings = ['-X', `auto.offset.reset=${reset}`, '-X', `client.id=${when}`];
    const source = way === 'group' ? ['-G', topic, topic] : ['-C', '-o', start, '-t', topic];
    return ['kcat', '-b', address, '-qu', '-f', '%t %s\n', ...settings, ...source];
  };
  const tools = (address, topics) => topics.map((topic) => commandOf(address, topic));
  return toolchain.kind === 'missing' ? toolchain : { kind: 'ready', tools };
}

const BOTH = ['group', 'assigned'];

/**
 * The consumers that report an error on Apache Kafka too, as apache-kafka.test.ts shows. Those in `failsWithTopic` do
 * when their topic is deleted. With `failsBelowStart`, a consumer does at a position below the log's start.
 */
export const LIBRARIES = [
  { name: 'kafkajs', prepare: () => node('kafkajs'), ways: ['group'] },
  { name: 'platformatic', prepare: () => node('@platformatic/kafka'), failsWithTopic: BOTH },
  { name: 'librdkafka', prepare: () => python('confluent_kafka'), ways: ['group', 'kip848', 'assigned'] },
  { name: 'kcat', prepare: kcat, failsWithTopic: ['assigned'] },
  { name: 'kafka-python', prepare: () => python('kafka') },
  { name: 'aiokafka', prepare: () => python('aiokafka', 'check-libraries') },
  { name: 'franz-go', prepare: () => go('franz-go'), failsWithTopic: BOTH },
  { name: 'kafka-go', prepare: () => go('kafka-go'), waitsBeyondEnd: true },
  { name: 'sarama', prepare: () => go('sarama'), failsWithTopic: BOTH, failsBelowStart: true },
  { name: 'Java', prepare: java, ways: ['group', 'kip848', 'assigned'] },
  {
    name: 'GlobalKTable',
    prepare: java,
    ways: ['global'],
    resets: ['earliest'],
    failsWithTopic: ['global'],
    failsBelowStart: true,
  },
].map((library) => ({ ways: BOTH, resets: ['earliest', 'latest'], ...library }));
