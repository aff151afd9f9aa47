// Each library's program takes a broker's address, followed by readers that are named WAY:TOPIC. It runs them concurrently with
// one client ID until it is killed. A member's group is named after its topic. For each record, and each error that reaches the
// application, the program prints the reader's name and then the value or "error: ...". Every fetch wait is longer than the cap.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryPath, runOrThrow } from '../../../support/processes.ts';
import {
  cached,
  downloadJars,
  firstMissing,
  JAVA_LINT,
  JAVA_REQUIREMENTS,
  javaArguments,
  prepareGo,
  preparePython,
} from '../../../support/toolchain.ts';

const compat = join(repositoryPath, 'test', 'compat');
const here = join(compat, 'shortcuts', 'readers');
const ready = (...tools) => ({ kind: 'ready', tools });

const node = (folder, specifier) => ready(process.execPath, join(here, 'readers.mjs'), folder, specifier);

async function go(library) {
  const toolchain = await prepareGo(join(here, 'go'));
  return toolchain.kind === 'missing' ? toolchain : ready(toolchain.tools.program, library);
}

async function python(module, suite = 'clients') {
  const toolchain = await preparePython(join(compat, suite, 'python', 'requirements.txt'));
  return toolchain.kind === 'missing' ? toolchain : ready(toolchain.tools.python, join(here, 'readers.py'), module);
}

async function java() {
  const what = await firstMissing(JAVA_REQUIREMENTS);
  if (what !== null) return { kind: 'missing', what };
  const classPath = await downloadJars('kafka-jars', 'pom.xml');
  const source = join(here, 'Readers.java');
  const classes = await cached('readers', [readFileSync(source, 'utf8')], async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', classPath, source]);
  });
  return ready('java', ...javaArguments({ classPath }, '128m', 'Readers', [], `${classes}:`));
}

/** `grouped` and `ungrouped` list the ways of reading that the library has. */
export const LIBRARIES = [
  { name: 'kafka-go', prepare: () => go('kafka-go'), ungrouped: ['assigned', 'message', 'batch', 'fetch'] },
  { name: 'sarama', prepare: () => go('sarama'), ungrouped: ['assigned', 'fetch'] },
  { name: 'franz-go', prepare: () => go('franz-go'), ungrouped: ['assigned', 'fetch'] },
  { name: 'kafkajs', prepare: () => node(repositoryPath, 'kafkajs'), ungrouped: [] },
  { name: 'platformatic', prepare: () => node(repositoryPath, '@platformatic/kafka'), ungrouped: ['fetch'] },
  { name: 'librdkafka', prepare: () => python('confluent_kafka'), grouped: ['group', 'kip848'] },
  { name: 'kafka-python', prepare: () => python('kafka') },
  { name: 'aiokafka', prepare: () => python('aiokafka', 'check-libraries') },
  { name: 'Java', prepare: java, grouped: ['group', 'kip848'] },
].map((library) => ({ grouped: ['group'], ungrouped: ['assigned'], ...library }));
