/** `kafka-consumer-groups`, which lists, describes and deletes consumer groups and changes their offsets. */

import { compilePattern, ExpressionError } from '../../../base/re2.ts';
import { lacksActiveController, MISSING_MAJORITY } from '../../../toolkit/client/admin/missing-majority.ts';
import { isRetriable } from '../../../toolkit/client/request-errors.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { withException } from '../exceptions.ts';
import type { Tool } from '../tool.ts';
import { CONNECTION_OPTIONS } from '../tool-connection.ts';
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';
import { deleteGroups, deleteOffsets } from './delete.ts';
import { describe } from './describe.ts';
import { list } from './list.ts';
import { errorLines, REFUSALS } from './report.ts';
import { RESET_TARGETS, resetOffsets } from './reset.ts';

const ACTIONS = {
  list,
  describe,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': deleteOffsets,
};
const DEFAULT_TIMEOUT_MS = 30_000;

export const kafkaConsumerGroups: Tool = {
  summary: 'Lists, describes and deletes consumer groups, and resets or deletes their offsets.',
  options: {
    ...CONNECTION_OPTIONS,
    list: { help: 'list the groups' },
    describe: { help: "print a group's offsets, members or state" },
    delete: { help: 'delete groups that have no members' },
    'reset-offsets': { help: 'plan new offsets for groups that have no members' },
    'delete-offsets': { help: "delete a group's offsets for some topics" },
    'validate-regex': { value: 'pattern', help: "check the RE2 syntax of a subscription's pattern" },
    group: { value: 'id', help: 'a group' },
    'all-groups': { help: 'all consumer groups' },
    topic: { value: 'name', help: 'a topic, or some of its partitions as in orders:0,1' },
    'all-topics': { help: 'all partitions for which the group has an offset' },
    offsets: { help: 'describe the offsets and the lag (default)' },
    members: { help: 'describe the members' },
    state: { value: 'list', isValueOptional: true, help: 'print the state; with --list, a value selects states' },
    type: { value: 'list', isValueOptional: true, help: 'with --list, print the type; a value selects types' },
    verbose: { help: 'also describe epochs and assignments' },
    ...RESET_TARGETS,
    'dry-run': { help: 'only print the new offsets (default)' },
    execute: { help: 'commit the new offsets' },
    export: { help: 'print the new offsets as CSV' },
    timeout: { value: 'ms', help: `how long to wait for a broker or a coordinator (default: ${DEFAULT_TIMEOUT_MS})` },
  },
  async run({ options, output, streams, connect }) {
    const action = options.oneOf(['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets', 'validate-regex']);
    if (action === 'validate-regex') {
      const pattern = options.required(action);
      await output.lines([`The regular expression \`${pattern}\` is ${validity(pattern)}.`]);
      return 0;
    }
    assertUsage(options);
    const timeoutMs = options.integer('timeout', 64) ?? DEFAULT_TIMEOUT_MS;
    if (timeoutMs >= 2 ** 31) options.tolerate('a --timeout beyond 32 bits', `Give at most ${2 ** 31 - 1}.`);
    const { client } = await connect({ waitMs: timeoutMs });
    try {
      await ACTIONS[action]({
        options,
        output,
        streams,
        client,
        retrying: (attempt) => client.retrying(attempt, timeoutMs),
      });
    } catch (error) {
      if (!(error instanceof TestkitError) || error.kafkaError === null) throw error;
      const known = error.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION' ? REFUSALS[error.kafkaError] : undefined;
      // Kafka's tool also names the exception on standard error.
      if (known !== undefined || !output.isTerminal) output.warn(withException(error));
      if (isRetriable(error) && (await lacksActiveController(client))) output.warn(MISSING_MAJORITY);
      // Kafka's tool exits with 0 when the broker refuses, and scripts that run under `set -e` rely on that.
      await output.lines(errorLines(`Executing consumer group command failed due to ${known ?? withException(error)}`));
    }
    return 0;
  },
};

function assertUsage(options: ToolOptions): void {
  options.refuseWith('list', ['group', 'topic']);
  options.refuseWith('topic', ['describe', 'delete']);
  options.refuseWith('dry-run', ['execute', 'delete', 'delete-offsets']);
  if (!options.has('list')) options.oneOf(['group', 'all-groups']);
  if (options.has('reset-offsets')) options.oneOf(Object.keys(RESET_TARGETS));
  if (options.has('delete-offsets') && !(options.has('group') && options.has('topic'))) {
    throw new ToolError('--delete-offsets needs --group and --topic.');
  }
  if (!options.has('describe')) return;
  options.refuseWith('offsets', ['members', 'state']);
  options.refuseWith('members', ['state']);
  if (options.get('state') !== undefined) throw new ToolError('With --describe, --state takes no value.');
}

function validity(pattern: string): string {
  try {
    compilePattern(pattern);
    return 'valid';
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return `invalid: ${error.message}`;
  }
}
