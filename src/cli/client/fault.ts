/** `ottla fault` */
import { type Command, InvalidArgumentError } from 'commander';
import { counted } from '../../base/phrases.ts';
import { WAIT_MAX_MS } from '../../toolkit/client/wait-timeouts.ts';
import type { FaultRule } from '../../toolkit/public/faults.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { durationMs, given, INT32_MAX, oneOf, timeoutMs, wholeNumber } from './flags/flag-values.ts';

type AddFlags = Omit<FaultRule, 'delayMs'> & { delay?: number };

const DEFAULT_WAIT_MS = 60_000;

export function defineFault(fault: Command, select: Select): void {
  defaultSubcommand(fault, 'list')
    .description('list the installed faults with their hits (the default)')
    .action(() => select(list));

  addRuleFlags(fault.command('add').description('install a fault, and print its ID')).action(
    ({ delay, ...rule }: AddFlags) =>
      select(async ({ http, output }) => {
        const status = await http('addFault', { ...rule, ...given({ delayMs: delay }) });
        await output.result(status, [output.isTerminal ? `Added fault ${status.id}.` : status.id]);
      }),
  );

  fault
    .command('remove [id]')
    .description('remove a fault, and let its held requests continue')
    .option('--all', 'remove every fault, and exempt them from "verify"')
    .action((id: string | undefined, { all = false }) => {
      if (all === (id !== undefined)) fault.error('error: give either the ID of a fault or --all.');
      select((context) => remove(context, id));
    });

  fault
    .command('release <id>')
    .description("let a fault's held requests continue")
    .action((id: string) =>
      select(async ({ http, output }) => {
        await http('releaseFault', { id });
        await output.done({ id, released: true }, `Released the requests of fault ${id}.`);
      }),
    );

  fault
    .command('wait <id>')
    .description('wait until a fault has been hit')
    .option('--timeout <seconds>', 'give up after this many seconds (default 60, at most 600)', waitLimitMs)
    .action((id: string, { timeout = DEFAULT_WAIT_MS }) =>
      select(async ({ http, output }) => output.result(await http('waitForFault', { id, timeoutMs: timeout }), [])),
    );

  fault
    .command('verify')
    .description('fail if a fault was never hit, and name the nearest miss')
    .action(() =>
      select(async ({ http, output }) => {
        await http('verifyFaults', {});
        await output.done({ verified: true }, 'Every fault was hit.');
      }),
    );

  addExamples(fault, [
    ['ottla fault add --api Produce --error NOT_ENOUGH_REPLICAS', 'fail the next write'],
    ['ottla fault add --api Produce --when after --disconnect', 'write, but lose the response'],
    ['ottla fault add --api Fetch --delay 300ms --times always', 'slow down all consumers'],
    ['ottla fault add --api SchemaRegistry --error 503', 'fail a registry call'],
    ['ottla fault remove --all', ''],
  ]);
}

function addRuleFlags(add: Command): Command {
  return add
    .optionsGroup('Requests to match:')
    .option('--api <name>', 'a Kafka API, such as Produce, or SchemaRegistry')
    .option('--topic <topic>', 'requests for this topic')
    .option('--partition <number>', 'requests for this partition', wholeNumber(0, INT32_MAX))
    .option('--group <group>', 'requests for this group')
    .option('--transactional-id <id>', 'requests with this transactional ID')
    .option('--client-id <id>', 'requests from this client')
    .option('--node-id <id>', 'requests to this broker', wholeNumber(0, INT32_MAX))
    .option('--skip <count>', 'let this many requests through first', wholeNumber(0))
    .option('--times <count>', 'affect this many requests, or "always" (default 1)', times)
    .option('--until-restart', 'end the fault on a broker that restarts')
    .optionsGroup('Effects (without one, the fault only counts):')
    .option('--error <name>', 'respond with this Kafka error or HTTP status')
    .option('--disconnect', 'close the connection')
    .option('--delay <duration>', 'delay the request, as in 300ms', durationMs)
    .option('--hold', 'hold the request until "ottla fault release"')
    .option('--when <before|after>', 'with "after", apply the request first', oneOf(['before', 'after']))
    .option('--disk <full|slow>', 'a disk fault, which lasts until it is removed', oneOf(['full', 'slow']));
}

function times(text: string): number | 'always' {
  if (text === 'always') return text;
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number of at least 1, or "always".');
}

export function waitLimitMs(text: string): number {
  const limitMs = Math.ceil(timeoutMs(text));
  if (limitMs > WAIT_MAX_MS) throw new InvalidArgumentError(`It must be at most ${WAIT_MAX_MS / 1000} seconds.`);
  return limitMs;
}

async function list({ http, output }: Context): Promise<void> {
  const faults = await http('listFaults', {});
  const rows = faults.map(({ id, hits, held, rule }) => {
    const fields = Object.entries(rule).map(([name, value]) => (value === true ? name : `${name}=${value}`));
    return [id, hits, held, fields.join(' ')];
  });
  await output.result(faults, output.table({ columns: ['ID', 'HITS', 'HELD', 'RULE'], rows }, 'There are no faults.'));
}

async function remove({ http, output }: Context, only: string | undefined): Promise<void> {
  const ids = only === undefined ? (await http('listFaults', {})).map(({ id }) => id) : [only];
  await (only === undefined ? http('clearFaults', {}) : http('removeFault', { id: only }));
  await output.done({ removed: ids }, `Removed ${counted(ids.length, 'fault')}.`);
}
