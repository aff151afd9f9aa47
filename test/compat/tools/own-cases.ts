// Selects the scripts with which Ottla's versions of Kafka's commands are compared, and lists the exceptions.
// Each pattern is matched against a tool's name followed by its arguments.

import { TOOLS } from '../../../src/cli/kafka-tools/tools.ts';
import { scripts } from './cases/index.ts';
import { ownAdminScripts } from './cases/own-admin.ts';
import { ownClusterScripts } from './cases/own-cluster.ts';
import { ownConsoleScripts } from './cases/own-consoles.ts';
import { ownTopicScripts } from './cases/own-topics.ts';
import type { ToolScript } from './tool-script.ts';

/** The lists after `scripts` test only a command's own behaviour, so the comparison of the brokers omits them. */
export const ownScripts: readonly ToolScript[] = [
  ...scripts,
  ...ownTopicScripts,
  ...ownConsoleScripts,
  ...ownAdminScripts,
  ...ownClusterScripts,
].filter(({ tool, stopped }) => Object.hasOwn(TOOLS, tool) && !stopped);

/** Ottla must refuse these calls. The official tool then runs in its place, because later steps may need its effect. */
export const NOT_IMPLEMENTED: readonly RegExp[] = [
  /^kafka-cluster (list-endpoints|unregister)/,
  /^kafka-metadata-quorum .*(add|remove)-controller/,
  /^kafka-storage (version-mapping|feature-dependencies)/,
  /^kafka-console-consumer .*(group\.instance\.id=|OffsetsMessageFormatter)/,
];

/** Kafka's tool logs an error for these calls and exits with 0. Ottla must exit with 1, and the official tool then runs too. */
export const STRICTER: readonly RegExp[] = [
  /^kafka-consumer-groups .*(--(to-datetime|by-duration|timeout) nonsense|-offsets-g --from-file .* --dry-run)/,
  /^kafka-console-producer .*--topic (console-rejected-|producer-refused-a b)/,
  /^kafka-console-consumer .*(--partition 7|--topic bad topic)/,
];

/** Only the exit code of these calls is compared, because Ottla prints its own words. */
export const OWN_WORDS: readonly RegExp[] = [
  / --(version|help)$/,
  /^kafka-topics .*(--partitions none|--topic-id nonsense)/,
  // The official tool checks these settings itself. Ours prints the broker's message.
  /^kafka-topics --create .* --config (no.such.setting=1|retention.ms=soon|segment.bytes=5)$/,
];

/** Kafka's kafka-reassign-partitions prints its stack traces to standard output, and Ottla reports the cause on standard error. */
export const STACK_TRACE = /\n(org|java|com)\.[\w.]+Exception: .*/g;
