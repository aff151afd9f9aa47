/** `kafka-consumer-groups --list`. */
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';
import { consumerGroups, type GroupsContext } from './context.ts';
import { FITTED, tableLines } from './report.ts';

const STATES = ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling'];
const TYPES = ['Classic', 'Consumer'];

export async function list(context: GroupsContext): Promise<void> {
  const { options, output } = context;
  const hasState = filterOf(options, 'state', STATES);
  const hasType = filterOf(options, 'type', TYPES);
  const groups = (await consumerGroups(context)).filter(({ state, type }) => hasState(state) && hasType(type));
  if (!options.has('state') && !options.has('type')) return output.lines(groups.map(({ id }) => id));
  const width = groups.reduce((max, { id }) => Math.max(max, id.length), FITTED.min) + 10;
  const lines = tableLines(groups, [
    ['GROUP', width, ({ id }) => id],
    options.has('type') && ['TYPE', 20, ({ type }) => spelled(type, TYPES)],
    options.has('state') && ['STATE', 20, ({ state }) => spelled(state, STATES) ?? state],
  ]);
  await output.lines(lines);
}

function filterOf(options: ToolOptions, option: string, valid: readonly string[]): (value: string) => boolean {
  const text = options.get(option);
  if (!text) return () => true;
  const wanted = text.split(',').map((name) => spelled(name.trim(), valid));
  if (wanted.includes(undefined))
    throw new ToolError(`--${option} takes a list of ${valid.join(', ')}, not "${text}".`);
  return (value) => wanted.includes(spelled(value, valid));
}

function spelled(name: string, valid: readonly string[]): string | undefined {
  return valid.find((each) => each.toLowerCase() === name.toLowerCase());
}
