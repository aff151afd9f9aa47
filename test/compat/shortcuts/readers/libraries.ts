// Each library's program takes a broker's address, followed by readers that are named WAY:TOPIC. It runs them concurrently with
// one client ID until it is killed. A member's group is named after its topic. For each record, and each error that reaches the
// application, the program prints the reader's name and then the value or "error: ...". Every fetch wait is longer than the cap.

import { join } from 'node:path';
import { repositoryPath } from '../../../support/processes.ts';
import { prepareGo, prepareJavaProgram, preparePython } from '../../../support/toolchain.ts';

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

const java = () => prepareJavaProgram(join(here, 'Readers.java'), '128m');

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
