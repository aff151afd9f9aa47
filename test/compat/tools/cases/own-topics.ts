// How kafka-topics reads its arguments and orders its output.

import { createTopic, step, type ToolScript } from '../tool-script.ts';

export const ownTopicScripts: readonly ToolScript[] = [
  {
    name: 'topics-spellings',
    tool: 'kafka-topics',
    steps: [
      step('--bootstrap-server=PLAINTEXT://{bootstrap} -create --topic=@a --replication-factor 1 -partitions=2', {
        shows: /Created/,
      }),
      step('--create --topic @b --config "retention.ms = 5" --config segment.ms=9000 --config flush.ms=7 stray'),
      step('--create --topic @c --config cleanup.policy='),
      ...['orders', 'payments', 'x.y', 'z'].map((name) => createTopic(`@${name}`)),
      step('--describe --topic @.*', { shows: /payments/ }),
      ...['@a,@b', "'@a'", '@(?!a).*', '(?i)@A', '\\Q@x.y\\E', '*', '""'].map((pattern) =>
        step(`--list --topic ${pattern}`),
      ),
      step('--de --topic @a'),
      step('--desc --topic @a', { shows: /^exit 1/ }),
      step('--li', { run: 'kafka-consumer-groups', shows: /^exit 1/ }),
      step('--topic @a --ti -1', { run: 'kafka-get-offsets', shows: /^exit 1/ }),
      step('cluster-id --bootstrap-s {bootstrap}', { run: 'kafka-cluster', shows: /^exit 0/ }),
      step('--list --topic'),
      step('--list --if-exists'),
      step('--describe --if-exists'),
      step('--describe --topic @a --topic-id AAAAAAAAAAAAAAAAAAAAAA'),
      step('--describe --topic @a --topic-id AAAAAAAAAAAAAAAAAAAAAA --if-exists'),
      step('--alter --topic @a,@b --partitions 2'),
      step('--describe --topic @a,@b'),
      step('--delete --topic @.* --exclude-internal'),
      step('--delete --topic @.*'),
      step('--list --topic @.*'),
      step('--help'),
    ],
  },
];
