// kafka-storage, kafka-metadata-shell, kafka-dump-log: the tools that read a data directory.

import { step, type ToolScript, type ToolStep } from '../tool-script.ts';

const properties = (folder: string): string =>
  [
    'process.roles=broker,controller',
    'node.id=1',
    'controller.quorum.bootstrap.servers=127.0.0.1:9093',
    'listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093',
    'controller.listener.names=CONTROLLER',
    `log.dirs=${folder}`,
    '',
  ].join('\n');

/** The shell sometimes hangs, or runs its command before it has loaded the file, so it is run until its output matches. */
const inShell = (command: string, until = /\S/): ToolStep =>
  step(`--snapshot {bootstrap-file} ${command}`, {
    server: 'none',
    timeoutMs: 10_000,
    until,
    normalise: ['lines'],
  });

const CLUSTER_ID = 'hloYyovRSj-Y0Z7LtQuJ3A';

export const storageScripts: readonly ToolScript[] = [
  {
    name: 'storage-info',
    tool: 'kafka-storage',
    stopped: true,
    steps: [
      step('info --config {file}', { server: 'none', file: properties('{data}'), normalise: ['ids'] }),
      step(`format --cluster-id ${CLUSTER_ID} --standalone --config {file}`, {
        server: 'none',
        file: properties('{data}'),
        normalise: ['ids'],
      }),
      step(`format --cluster-id ${CLUSTER_ID} --standalone --ignore-formatted --config {file}`, {
        server: 'none',
        file: properties('{data}'),
        normalise: ['ids'],
      }),
    ],
  },
  {
    name: 'storage-without-broker',
    tool: 'kafka-storage',
    steps: [
      step('random-uuid', { server: 'none', normalise: ['ids'] }),
      step('version-mapping', { server: 'none' }),
      step('feature-dependencies --feature transaction.version=2', { server: 'none' }),
      step('info --config {file}', { server: 'none', file: properties('{folder}') }),
      step('info', { server: 'none' }),
    ],
  },
  {
    name: 'dump-log-metadata',
    tool: 'kafka-dump-log',
    stopped: true,
    steps: [
      step('--files {bootstrap-file} --cluster-metadata-decoder --skip-record-metadata', {
        server: 'none',
        normalise: ['payloads'],
      }),
      step('--files {data}/meta.properties', { server: 'none', normalise: ['summary'] }),
      step('--files {data}/no-such-file.log', { server: 'none', normalise: ['summary'] }),
      step('', { server: 'none' }),
    ],
  },
  {
    // It reads what the scripts named console-… and get-offsets-keyed have written.
    name: 'dump-log-records',
    tool: 'kafka-dump-log',
    stopped: true,
    steps: [
      'console-lines-t',
      'console-records-shapes',
      'console-records-appended',
      'console-acks-all',
      'console-codecs-to-zstd',
      'console-codecs-to-none',
      'get-offsets-keyed-t',
    ].map((topic) =>
      step(`--files {data}/${topic}-0/00000000000000000000.log --print-data-log`, {
        server: 'none',
        shows: /payload: /,
        // The client's timing decides how the records are divided into batches.
        without: /^baseOffset:.*\n|(?<=\b(CreateTime|LogAppendTime|sequence): )-?\d+/gm,
      }),
    ),
  },
  {
    name: 'metadata-shell',
    tool: 'kafka-metadata-shell',
    stopped: true,
    steps: [
      inShell('ls /'),
      inShell('ls /image/features', /finalized_/),
      inShell('tree /image/features', /finalized_/),
      inShell('cat /image/features/finalizedVersions/group.version'),
      inShell('cat /nonsense'),
      step('--snapshot {data}/no-such-file ls /', { server: 'none', normalise: ['summary'] }),
    ],
  },
];
