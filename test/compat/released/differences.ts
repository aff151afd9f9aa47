/** The released tests that fail on the current build for an accepted reason. Reworded messages are in edits.ts. */

export interface Difference {
  /** The file, as `release:path`. */
  readonly file: string;
  /** A part of the test's name. */
  readonly test: string;
  /** Matches the error's message, diff or stack. */
  readonly error: RegExp;
  readonly reason: string;
}

const NEW_OPERATIONS = 'The last assertion requires that the test has called every operation, and there are new ones.';
const UNREACHABLE_CLOCK =
  "The test moves a clock that the current build's bundle does not share. It still runs in the working tree.";
const WIDE_SCHEMAS_TOPIC = 'The registry no longer refuses a _schemas topic whose other partitions are empty.';

export const DIFFERENCES: readonly Difference[] = [
  ...['5dc382f', '97fd4e46'].map((release) => ({
    file: `${release}:test/unit/index.test.ts`,
    test: '{"topics":["orders"]} is refused',
    error: /instead of rejecting/,
    reason: 'A topic can now be given by its name.',
  })),
  {
    file: '5dc382f:test/unit/index.test.ts',
    test: 'log lines go to whatever has the methods of console',
    error: /raft: the quorum leader changed/,
    reason: 'This line is now logged at the debug level. Only the log lines that report ports are promised.',
  },
  {
    file: 'e388e52:test/compat/kafkajs-idempotence.test.ts',
    test: 'no record is lost after a request with a batch that decompresses to more than 100 MiB',
    error: /expected 'accepted' to be 'MESSAGE_TOO_LARGE'/,
    reason: 'Apache Kafka accepts this batch, so refusing it was a wrong result.',
  },
  {
    file: 'e388e52:test/unit/security/sasl/signed-tokens.test.ts',
    test: 'limits the size of that file',
    error: /keys\.json is larger than the limit/,
    reason: 'Both files are too large, and the start now reports the other one first.',
  },
  {
    file: 'e388e52:test/unit/testkit/http/openapi.test.ts',
    test: 'has every operation once',
    error: /^(?!.*\n- {3}").*\+ {3}"changeLogins"/s,
    reason: 'There are new operations.',
  },
  {
    file: 'e388e52:test/unit/testkit/http/openapi.test.ts',
    test: 'responses of every operation',
    error: /to deeply equal \[\].*"changeLogins"/s,
    reason: NEW_OPERATIONS,
  },
  {
    file: '95cfd12:test/compat/commands/chaos.test.ts',
    test: '--crash runs its command until',
    error: /the application survived crash 1/,
    reason: 'A crash that leaves the application running tests nothing, so success was a wrong result.',
  },
  {
    file: '95cfd12:test/unit/control-api/chaos/chaos.test.ts',
    test: 'if the directing broker dies',
    error: /instead of rejecting.*"state": "stopped"/s,
    reason: 'Since 35aa0e6, a run outlives its broker, so stop() returns the report that used to be lost.',
  },
  {
    file: '95cfd12:test/unit/control-api/faults/cluster.test.ts',
    test: 'do not apply to the restarted broker',
    error: /expected 3 to be 2/,
    reason:
      "This is a break. 35aa0e6 keeps faults through a broker's restart, and both defaults cannot hold. The option untilRestart gives the older behaviour.",
  },
  {
    file: '95cfd12:test/unit/control-api/http/openapi.test.ts',
    test: 'responses of every operation',
    error: /to deeply equal \[\].*"changeLogins"/s,
    reason: NEW_OPERATIONS,
  },
  {
    file: '95cfd12:test/unit/control-api/reset/reset.test.ts',
    test: 'keeps the records when it fails',
    error: /resolved "undefined" instead of rejecting/,
    reason: 'The test makes a reset fail with a policy. Since 35aa0e6, a reset is exempt from policies and succeeds.',
  },
  {
    file: '95cfd12:test/unit/control-api/reset/streams-groups.test.ts',
    test: 'keeps its members when its internal topics',
    error: /expected \[ -1, -1 \] to deeply equal \[ 3, 3 \]/,
    reason:
      "Since 35aa0e6, a reset removes members without a connection. Unlike a client library, the test's member disconnects after each request.",
  },
  {
    file: '95cfd12:test/unit/schema-registry/host/storage.test.ts',
    test: 'is refused if it has the wrong shape',
    error: /has 2 partitions/,
    reason: WIDE_SCHEMAS_TOPIC,
  },
  {
    file: '95cfd12:test/unit/schema-registry/topic-validation.test.ts',
    test: 'a registry that cannot work',
    error: /has 3 partitions/,
    reason: WIDE_SCHEMAS_TOPIC,
  },
  {
    file: '35aa0e6:test/crash/client-commands.test.ts',
    test: 'records flow through pipes',
    error: /This command has created/,
    reason: 'The test compares all of standard error, which now warns that produce has created a topic.',
  },
  {
    file: '35aa0e6:test/crash/run.test.ts',
    test: 'the project file applies under the flags',
    error: /no client connected/,
    reason: 'The test compares all of standard error, which now also warns that no client connected.',
  },
  {
    file: '35aa0e6:test/unit/control-api/events/waits.test.ts',
    test: 'ends the empty fetch of a consumer',
    error: /Fetch: silence/,
    reason:
      'Only the fetches of group members are shortened, because an early response made correct programs without a group fail.',
  },
  {
    file: '35aa0e6:test/unit/control-api/http/bearer.test.ts',
    test: 'does not start with a setting for tokens that it would ignore',
    error: /instead of rejecting/,
    reason: 'The oidc option no longer refuses sasl.oauthbearer.expected.audience.',
  },
  {
    file: '35aa0e6:test/unit/control-api/http/openapi.test.ts',
    test: 'responses of every operation',
    error: /to deeply equal \[\].*"recover"/s,
    reason: NEW_OPERATIONS,
  },
  {
    file: '1da28da8:test/unit/control-api/explain/explain.test.ts',
    test: 'keeps a name as text',
    error: /seek --to earliest -- '-a/,
    reason: 'A name with a control character gets no command, because the escaped name was that of another group.',
  },
  {
    file: '1da28da8:test/unit/control-api/explain/explain.test.ts',
    test: 'an open transaction blocks',
    error: /abort pay/,
    reason: 'No abort is suggested while the producer is connected, because it fenced a healthy producer.',
  },
  {
    file: '1da28da8:test/unit/control-api/explain/request-patterns.test.ts',
    test: 'is stuck only once no partition advances',
    error: /stuck-at-record!/,
    reason: 'Seeking back is a note, because the correct consumer of a delay topic sends the same requests.',
  },
  {
    file: '1da28da8:test/unit/control-api/explain/request-patterns.test.ts',
    test: 'an idle period does not bring forward',
    error: /not-committing/,
    reason: UNREACHABLE_CLOCK,
  },
  {
    file: '1da28da8:test/unit/control-api/explain/request-patterns.test.ts',
    test: 'has some time to join',
    error: /no-members!/,
    reason: UNREACHABLE_CLOCK,
  },
  ...['1da28da8', '97fd4e46'].map((release) => ({
    file: `${release}:test/unit/control-api/explain/request-patterns.test.ts`,
    test: 'a member of another that keeps joining again',
    error: /not-committing/,
    reason: 'Uncommitted records that a rebalance repeats now have a cause. The finding is still a note.',
  })),
  {
    file: '97fd4e46:test/unit/node/linked-data.test.ts',
    test: "lends no identity, with the metadata log's folder",
    error: /instead of rejecting/,
    reason: 'A named directory may link to its moved files, as in earlier releases. A found one is still refused.',
  },
  {
    file: '95cfd12:packages/python/tests/test_plugin.py',
    test: 'test_a_failure_is_reported_with_its_cause',
    error: /The options are topics, \*/,
    reason: 'The message lists the options of the marker, and there are new ones.',
  },
  {
    file: '1da28da8:test/crash/zookeeper-stand-in.test.ts',
    test: 'one of two voters says that it waits for the other',
    error: /to deeply equal \[ 1, 2 \]|Matcher did not succeed/,
    reason: 'A second broker gets its vote only together with a third, because two voters tolerated no loss.',
  },
  {
    file: '1da28da8:test/unit/control-api/http/openapi.test.ts',
    test: 'responses of every operation',
    error: /to deeply equal \[\].*"overview"/s,
    reason: NEW_OPERATIONS,
  },
  {
    file: '3a1a47ae:test/integration/security/tls/broker.test.ts',
    test: 'warns once about its expired certificate',
    error: /clients are sent to an IP address/,
    reason:
      'The test compares all warnings, and another one now says that its certificate lacks the advertised address.',
  },
  {
    file: '1038990e:test/integration/control-api/http/requests.test.ts',
    test: '"origin":"https://localhost:1"',
    error: /expected 200 to be 403/,
    reason: "A forwarder that ends TLS gives the console's own page this origin, so refusing it was a wrong result.",
  },
  {
    file: '23310752:test/integration/security/tls/wildcard-listener.test.ts',
    test: 'binds only IPv4 with',
    error: /instead of rejecting|ECONNRESET/,
    reason:
      'A listener on 0.0.0.0 that clients reach as localhost also binds ::1, as on Kafka. An upgrade step says so.',
  },
  {
    file: '23310752:docs/start/test-frameworks.md, program 2',
    test: 'program 2',
    error: /for 1 record in topic "orders", but found none.*topic ordres was created/s,
    reason: 'This is no difference. The example misspells a topic on purpose, to show what a failure prints.',
  },
];
