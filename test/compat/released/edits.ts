/**
 * Replacements in released Vitest files and pages, by `release:path`. Without a comment, the reason is that a message was reworded, which the promises
 * allow. The test then expects the new text, and its other assertions still apply.
 */
export const EDITS: Record<string, readonly (readonly [released: string, current: string])[]> = {
  '5dc382f:test/chaos/process/cluster-refusals.test.ts': [
    ['is running already', 'is already running'],
    [
      'each (broker a node\\.id|node needs an id) of its own',
      'each broker a unique node\\.id|give each node a unique node\\.id',
    ],
    ['.* wrong cluster id', 'check the cluster id'],
    ['not of 2', 'not 2'],
    ['one broker, --brokers', 'one broker, but --brokers'],
    ['cannot be understood', 'is corrupt'],
  ],
  '5dc382f:test/chaos/process/compaction-thread.test.ts': [['a log is compacted', 'compacted a log']],
  '5dc382f:test/chaos/process/quorum.test.ts': [
    [
      'a snapshot of the leader took the place of the log',
      'replaced the metadata log with a snapshot from the quorum leader',
    ],
    [
      'a controller with node.id 1 leads the quorum already',
      'another controller with node.id 1 already leads the quorum',
    ],
    ['you must specify one of the following', 'Add --standalone, --initial-controllers or'],
  ],
  '5dc382f:test/chaos/process/start.test.ts': [
    [
      'clients are sent to a host that this machine does not know',
      'an advertised host name does not resolve on this machine',
    ],
    // An application's KAFKA_ variables no longer prevent the start, so the released test would wait forever.
    ['expect(await broker.exited).toBe(1)', `await until(() => broker.output().includes('"serving"'))`],
    ['because environment variables set compression.type.', 'KAFKA_CLIENT_ID'],
  ],
  '5dc382f:test/compat/local-cluster.test.ts': [
    ['is running already', 'is already running'],
    ['not of 2', 'not 2'],
    ['broker 4: they are', 'broker 4. The broker IDs are'],
    ['is down, it cannot be isolated', 'cannot be isolated, because it is down'],
    ['for a cluster of several brokers', 'for a cluster, because each broker'],
    ['from port 65534 on need', 'starting at port 65534 would need'],
    [
      "'The cluster cannot have its data in /dev/null: EEXIST'",
      `"Cannot use /dev/null as the cluster's data directory: EEXIST"`,
    ],
  ],
  '5dc382f:test/unit/index.test.ts': [
    ["takes no 'epheremal', only", "has no option 'epheremal'. Its options are"],
    ["takes no 'topic', only", "has no option 'topic'. Its options are"],
    ['has to be', 'must be'],
    ['is for a single broker', 'cannot be combined with brokers'],
  ],
  'e388e52:test/unit/security/sasl/logins.test.ts': [
    ['/GSSAPI \\(Kerberos\\)/', '/GSSAPI, but has no JAAS/'],
    ['Ottla does not support its default, GSSAPI', 'its default is GSSAPI'],
    ['has GSSAPI \\(Kerberos\\)', 'enables GSSAPI, but has no JAAS configuration'],
  ],
  'e388e52:test/unit/testkit/events/events.test.ts': [
    ["'User:app was denied", "expect.stringContaining('User:app was denied"],
    ["no ACL allows it'", "no ACL allows it')"],
  ],
  'e388e52:test/unit/testkit/remote/connect.test.ts': [['from "atLeast"', 'from "filter", "atLeast"']],
  '95cfd12:test/compat/commands/interruption.test.ts': [['ottla groups seek', 'main.cjs groups seek -b 127.0.0.1:']],
  // The installed release of @platformatic/kafka takes no such argument.
  '35aa0e6:test/unit/control-api/faults/clients.test.ts': [['producer.close(true)', 'producer.close()']],
  // These tests expect no warning about their input, and produce now also warns when it creates the topic.
  '35aa0e6:test/unit/cli/client/produce-input.test.ts': [
    ['topics++}`;', 'topics++}`;\n  await broker.createTopic(topic);'],
  ],
  '1da28da8:docs/guides/security.md': [
    [
      'Write implies Describe and suits a producer; a consumer needs Read instead, and Read on its group. To allow it',
      'A consumer needs Read on the topic and on its group. To allow a producer',
    ],
  ],
  ...Object.fromEntries(
    ['1da28da8', '97fd4e46'].map((release) => [
      `${release}:docs/guides/emulation.md`,
      [['INVALID_CONFIG. Kafka 4.4', 'INVALID_CONFIG. Unknown topic config name: Kafka 4.4']],
    ]),
  ),
  // The pattern for internal topics also matched about one random topic ID in 200.
  ...Object.fromEntries(
    ['95cfd12', '35aa0e6', '1da28da8'].map((release) => [
      `${release}:test/unit/control-api/http/permissions.test.ts`,
      [['__\\w+', '__[a-z_]{16,}']],
    ]),
  ),
  // These two files move a private clock, which they cannot reach in the bundle.
  // With the current wait for a disconnect, they equal the working tree's, and run there.
  'a24ffa45:test/integration/control-api/explain/accusations.test.ts': [
    [
      `async () => {
      client.close();
      await broker.kafka.topics();
      await new Promise((resolve) => setTimeout(resolve, 20));
    };`,
      '() => disconnect(client);',
    ],
  ],
  'a24ffa45:test/integration/control-api/explain/later-successes.test.ts': [
    ['client.close();\n      await sleep(50);', 'await disconnect(client);'],
  ],
  // A member that has itself read everything is not advised to rewind. The file then equals the working tree's, and runs there.
  '23310752:test/integration/control-api/explain/rebalance-repeats.test.ts': [['toBe(!isRepeat)', 'toBe(false)']],
  // A suggested command now repeats OTTLA_BOOTSTRAP, which the test sets and the pages' readers do not.
  '1da28da8:test/compat/readme/reader.ts': [
    ['isShown(printed,', "isShown(printed.replaceAll(' -b ' + env.OTTLA_BOOTSTRAP, ''),"],
  ],
};
