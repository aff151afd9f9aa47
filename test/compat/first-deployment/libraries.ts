// One process for each library runs all its programs, concurrently and each with new clients. A line of input is a program:
// `ADDRESS TOPIC RETRIES STEP...`. A call that fails is repeated up to RETRIES times, 250 ms apart. At the program's end, the process
// prints the topic, a tab, and `ok` or `STEP: ERROR`. Clients have their default settings, but may auto-create topics.

import { join } from 'node:path';
import { repositoryPath, startProcess } from '../../support/processes.ts';
import { prepareGo, prepareJavaProgram, preparePython, type Toolchain } from '../../support/toolchain.ts';
import type { Form } from './scenarios.ts';

export const LIBRARIES = ['kafkajs', 'platformatic', 'librdkafka', 'aiokafka', 'java', 'kafka-go', 'sarama'] as const;
export type Library = (typeof LIBRARIES)[number];
export type Commands = Readonly<Record<Library, readonly [string, ...string[]]>>;

export interface Host {
  /** Resolves with the program's outcome. */
  run(form: Form, target: { address: string; topic: string }): Promise<string>;
  stop(): Promise<void>;
}

export const FOLDER = join(repositoryPath, 'test', 'compat', 'first-deployment');
export const REQUIREMENTS = '../check-libraries/python/requirements.txt';
const HANG_MS = 60_000;

export async function prepareCommands(): Promise<Toolchain<Commands>> {
  const go = await prepareGo(join(FOLDER, 'go'));
  if (go.kind === 'missing') return go;
  const python = await preparePython(join(FOLDER, REQUIREMENTS));
  if (python.kind === 'missing') return python;
  const java = await prepareJavaProgram(join(FOLDER, 'Programs.java'), '256m');
  if (java.kind === 'missing') return java;

  const tools: Commands = {
    kafkajs: [process.execPath, 'programs.mjs', repositoryPath, 'kafkajs'],
    platformatic: [process.execPath, 'programs.mjs', repositoryPath, '@platformatic/kafka'],
    librdkafka: [python.tools.python, 'programs.py', 'librdkafka'],
    aiokafka: [python.tools.python, 'programs.py', 'aiokafka'],
    java: java.tools,
    'kafka-go': [go.tools.program, 'kafka-go'],
    sarama: [go.tools.program, 'sarama'],
  };
  return { kind: 'ready', tools };
}

export function startHost([command, ...args]: Commands[Library]): Host {
  const waiting = new Map<string, (outcome: string) => void>();
  const host = startProcess(command, args, {
    cwd: FOLDER,
    stdin: true,
    onStdoutLine(line) {
      const [topic = '', outcome = ''] = line.split('\t');
      waiting.get(topic)?.(outcome.replaceAll(topic, '<topic>'));
    },
  });
  return {
    run: ({ retries, steps }, { address, topic }) =>
      new Promise((resolve, reject) => {
        waiting.set(topic, resolve);
        setTimeout(resolve, HANG_MS, 'hangs').unref();
        void host.exited.then(() => reject(new Error(`${command} exited:\n${host.output()}`)));
        host.child.stdin!.write(`${[address, topic, retries, ...steps].join(' ')}\n`);
      }),
    stop: () => host.stop('SIGKILL'),
  };
}
