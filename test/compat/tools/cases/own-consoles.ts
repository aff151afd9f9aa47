// How the console tools parse lines and print records.

import { createTopic, prepare, produce, produceLines, read, step, type ToolScript } from '../tool-script.ts';

const reader = (...pairs: string[]) => pairs.map((pair) => `--reader-property ${pair}`).join(' ');
const formatter = (...pairs: string[]) => pairs.map((pair) => `--formatter-property ${pair}`).join(' ');
const deserializer = (type: string) => `org.apache.kafka.common.serialization.${type}Deserializer`;
const TYPES = [
  'String',
  'Short',
  'Integer',
  'Long',
  'Float',
  'Double',
  'Boolean',
  'UUID',
  'Bytes',
  'ByteBuffer',
  'Void',
];
const VALUES = [
  '\x01',
  'é',
  'A \0\0',
  '=abc',
  'éab',
  '\0\0\0\0',
  '?abcdefg',
  'Aabcdefg',
  '世bcdef',
  'a\\b',
  '1-A-3-4-5',
  'NIL',
];

export const ownConsoleScripts: readonly ToolScript[] = [
  {
    name: 'console-deserializers',
    tool: 'kafka-console-consumer',
    steps: [
      createTopic('@t'),
      produceLines('@t', VALUES, reader('null.marker=NIL')),
      ...TYPES.map((type) =>
        read('@t', VALUES.length, `--partition 0 --skip-message-on-error --value-deserializer ${deserializer(type)}`),
      ),
      read(
        '@t',
        2,
        formatter(
          `value.deserializer=${deserializer('String')}`,
          'value.deserializer.deserializer.encoding=ISO-8859-1',
        ),
      ),
      step(`--topic @t --partition 0 --offset 0 --value-deserializer ${deserializer('Boolean')}`, { shows: /^exit 1/ }),
    ],
  },
  {
    name: 'console-out-of-range',
    tool: 'kafka-console-consumer',
    steps: [
      createTopic('@t'),
      produce('@t', 6),
      prepare(
        'kafka-consumer-groups',
        '--reset-offsets --group @a --group @b --group @c --topic @t --to-offset 1 --execute',
      ),
      prepare('kafka-delete-records', '--offset-json-file {file}', {
        file: '{"version":1,"partitions":[{"topic":"@t","partition":0,"offset":3}]}',
      }),
      step('--topic @t --group @a --max-messages 1 --command-property auto.offset.reset=none', {
        shows: /out of range|is outside/,
        without: /^exit .*/g,
      }),
      read('@t', 1, '--group @a', { shows: /^3$/m }),
      step('--topic @t --group @b --max-messages 1 --command-property auto.offset.reset=by_duration:PT1H', {
        shows: /^3$/m,
      }),
      step('--topic @t --group @c --timeout-ms 4000', { shows: /total of 0 messages/ }),
    ],
  },
  {
    name: 'console-separators',
    tool: 'kafka-console-producer',
    steps: [
      createTopic('@t'),
      step('--topic @t', { stdin: 'crlf\r\ncr\rlast' }),
      step('--topic @t --reader-config {file}', {
        file: 'parse.key=TRUE\nkey.separator=\\ \n',
        stdin: 'k v w\n \nbad\nnot sent\n',
      }),
      step(
        `--topic @t ${reader('parse.headers=true', 'headers.separator=[;+]', 'headers.key.separator==', 'ignore.error=true')}`,
        {
          stdin: 'a=1;b+c==;;\tv\n\tw\n',
        },
      ),
      step(`--topic @t ${reader('null.marker=,')}`, { stdin: 'a\n' }),
      step('--topic @t --sync --command-property max.request.size=200', {
        stdin: `fits\n${'x'.repeat(300)}\nnot sent\n`,
      }),
      step('--topic @t', { run: 'kafka-get-offsets', shows: /:8$/m }),
      read(
        '@t',
        8,
        formatter(
          'print.key=true',
          'print.headers=true',
          'headers.separator=/',
          'null.literal=-',
          'print.delivery=true',
        ),
      ),
      read('@t', 8, formatter('print.value=false', 'print.offset=true', 'print.epoch=true')),
      read('@t', 8, formatter('print.value=false')),
    ],
  },
];
