// Records that kafka-console-producer writes and kafka-console-consumer reads back.

import {
  createTopic,
  GROUP_PROTOCOLS,
  produceKeyed,
  produceLines,
  read,
  step,
  type ToolScript,
  type ToolStep,
} from '../tool-script.ts';

const everything = ['timestamp', 'partition', 'offset', 'headers', 'key']
  .map((what) => `--formatter-property print.${what}=true`)
  .join(' ');

const script = (name: string, steps: readonly ToolStep[]): ToolScript => ({
  name: `console-${name}`,
  tool: 'kafka-console-consumer',
  steps,
});

function codecSteps(codec: string): ToolStep[] {
  const lines = Array.from({ length: 200 }, (_, index) => `${codec} ${index} ${'text-that-repeats-'.repeat(5)}`);
  return [
    createTopic(`@${codec}`),
    produceLines(`@${codec}`, lines, `--compression-codec ${codec}`),
    read(`@${codec}`, 200),
    createTopic(`@to-${codec}`, 1, `--config compression.type=${codec === 'none' ? 'uncompressed' : codec}`),
    produceLines(`@to-${codec}`, ['p', 'q', 'r'], `--compression-codec ${codec === 'gzip' ? 'zstd' : 'gzip'}`),
    read(`@to-${codec}`, 3, everything),
  ];
}

function resumeScript(protocol: string): ToolScript {
  const member = `--group @g --command-property group.protocol=${protocol}`;
  const lastCommit = `"group":"console-resume-${protocol}-g"[^}]*\\}\\},"value":\\{[^}]*"offset":5,[^}]*`;
  return script(`resume-${protocol}`, [
    createTopic('@t'),
    produceLines('@t', ['1', '2', '3', '4']),
    read('@t', 3, member),
    step(`--topic @t ${member} --max-messages 1 --timeout-ms 60000`, { shows: /^4$/m }),
    produceLines('@t', ['5']),
    step(`--topic @t ${member} --max-messages 1 --timeout-ms 60000`, { shows: /^5$/m }),
    step(
      '--topic __consumer_offsets --from-beginning --timeout-ms 1500 --formatter org.apache.kafka.tools.consumer.OffsetsMessageFormatter',
      {
        until: new RegExp(lastCommit),
        shows: new RegExp(lastCommit),
        without: /(?<="(commit|expire)Timestamp":)-?\d+/g,
        only: new RegExp(lastCommit, 'g'),
      },
    ),
  ]);
}

export const consoleScripts: readonly ToolScript[] = [
  script('lines', [
    createTopic('@t'),
    produceLines('@t', ['one', 'two', 'grüße 世界', '']),
    read('@t', 4, '', { shows: /one\ntwo\ngrüße 世界\n\n/ }),
    step(`--topic @t --partition 0 --offset 2 --max-messages 2 --timeout-ms 60000 ${everything}`),
    step('--topic @t --partition 0 --offset earliest --max-messages 1 --timeout-ms 60000'),
    step('--topic @t --partition 0 --offset latest --timeout-ms 700'),
    step('--topic @t --partition 0 --offset 1000 --timeout-ms 700'),
    produceLines('@auto-created', ['first']),
    read('@auto-created', 1),
    step('--describe --topic @auto-created', { run: 'kafka-topics' }),
  ]),
  script('acks', [
    ...['all', '1', '0'].flatMap((acks) => [
      createTopic(`@${acks}`),
      produceLines(`@${acks}`, ['a', 'b', 'c'], `--command-property acks=${acks}`),
      read(`@${acks}`, 3, everything, { shows: /Partition:0\tOffset:2\tNO_HEADERS\tnull\tc/ }),
    ]),
    step('--include @(all|1) --from-beginning --max-messages 6 --timeout-ms 60000', {
      shows: /total of 6 messages/,
      normalise: ['lines'],
    }),
  ]),
  script('codecs', ['none', 'gzip', 'snappy', 'lz4', 'zstd'].flatMap(codecSteps)),
  script('records', [
    createTopic('@shapes'),
    produceLines(
      '@shapes',
      ['h1:v1,h2:v2\tk1\tvalue 1', '<nil>\tk2\t<nil>', 'h:\t<nil>\tvalue 3'],
      '--reader-property parse.key=true --reader-property parse.headers=true --reader-property null.marker=<nil>',
    ),
    read('@shapes', 3, everything, { shows: /h1:v1,h2:v2\tk1\tvalue 1/ }),
    createTopic('@keyed', 3),
    produceKeyed('@keyed', 30),
    read('@keyed', 30, everything, { normalise: ['lines'] }),
    createTopic('@appended', 1, '--config message.timestamp.type=LogAppendTime'),
    produceLines('@appended', ['x', 'y']),
    read('@appended', 2, everything, { shows: /LogAppendTime:<time>/ }),
  ]),
  ...GROUP_PROTOCOLS.map(resumeScript),
  {
    name: 'console-rejected',
    tool: 'kafka-console-producer',
    steps: [
      createTopic('@small', 1, '--config max.message.bytes=1000'),
      step('--topic @small', { stdin: `${'x'.repeat(5000)}\n`, shows: /RecordTooLargeException/ }),
      createTopic('@compacted', 1, '--config cleanup.policy=compact'),
      step('--topic @compacted', {
        stdin: 'no key\n',
        shows: /Compacted topic|is compacted\. Give every record a key/,
      }),
    ],
  },
];
