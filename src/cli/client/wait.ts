/** `ottla wait` */

import { type Command, Option } from 'commander';
import { errorMessage } from '../../base/error-text.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import { type Endpoint, formatEndpoint } from '../../config/listeners.ts';
import { waitUntilServing } from '../../net/wait-until-serving.ts';
import { formatDuration } from '../../toolkit/client/duration.ts';
import { type Explainer, explainedTimeout } from '../../toolkit/client/findings/failure-findings.ts';
import { PollTimeoutError } from '../../toolkit/client/polling.ts';
import { WAIT_MAX_MS } from '../../toolkit/client/wait-timeouts.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { WaitCondition } from '../../toolkit/public/groups.ts';
import { addExamples, addRegistryFlag, DEFAULT_ADDRESS, type Select } from './client-command.ts';
import { bootstrapOf, type ConnectionFlags } from './connection/connection-flags.ts';
import type { Context } from './context.ts';
import { given, timeoutMs, wholeNumber } from './flags/flag-values.ts';

/** Waits only until one address responds, which needs no TLS settings or login. */
export interface WaitCommand {
  readonly kind: 'wait';
  readonly host: string;
  readonly port: number;
  /** Whether no address was given. */
  readonly isDefault: boolean;
  readonly timeoutMs: number;
}

interface WaitFlags extends ConnectionFlags {
  group?: string;
  lag?: number;
  members?: number;
  topic?: string;
  filter?: string;
  atLeast?: number;
  timeout: number;
}

export function defineWait(wait: Command, select: Select, selectPlainWait: (command: WaitCommand) => void): void {
  wait
    .option('--group <group>', 'until this group is stable, or meets --lag or --members')
    .option('--lag <records>', "until the group's lag is at most this", wholeNumber(0))
    .option('--members <count>', 'until the group is stable with this many members', wholeNumber(0))
    .addOption(new Option('--topic <topic>', 'until every partition of this topic has a leader').conflicts('group'))
    .option('--filter <expression>', "until the topic has a record that matches, such as 'value.total > 10'")
    .option('--at-least <count>', 'until the topic has this many records, or this many that match', wholeNumber(1))
    .addOption(
      new Option('--timeout <seconds>', 'give up after this many seconds').argParser(timeoutMs).default(60_000, '60'),
    )
    .action((flags: WaitFlags) => {
      const condition = conditionOf(flags, wait);
      const [address = DEFAULT_ADDRESS, ...others] = bootstrapOf(flags) ?? [];
      const hasSettings =
        (flags.commandConfig ?? flags.user ?? flags.tls ?? flags.ca ?? flags.saslMechanism) !== undefined;
      const usesVariable = bootstrapOf(flags) === null && Boolean(process.env['OTTLA_BOOTSTRAP']);
      if (condition === null && others.length === 0 && flags.json !== true && !hasSettings && !usesVariable) {
        selectPlainWait({ kind: 'wait', ...address, isDefault: bootstrapOf(flags) === null, timeoutMs: flags.timeout });
      } else select((context) => waitFor(context, condition, flags.timeout));
    });
  addRegistryFlag(wait);
  addExamples(
    wait,
    [
      ['ottla wait', 'until localhost:9092 accepts requests'],
      ['ottla wait --bootstrap kafka:29092 --timeout 10', 'another address, for up to 10 seconds'],
      ['ottla wait --group billing --lag 0', 'until the group has committed everything'],
      ['ottla wait --group billing --members 2', 'until two consumers have their partitions'],
      ['ottla wait --topic orders', 'until the topic exists and has leaders'],
      [`ottla wait --topic orders --filter 'key == "a"'`, 'until the topic has such a record'],
    ],
    'With only one address and --timeout, the exit code is 1 if no broker responds.',
  );
}

function conditionOf({ group, lag, members, topic, filter, atLeast }: WaitFlags, wait: Command): WaitCondition | null {
  const hasTarget = lag !== undefined || members !== undefined;
  if (group === undefined && hasTarget) wait.error('error: --lag and --members need --group.');
  const countsRecords = filter !== undefined || atLeast !== undefined;
  if (topic === undefined && countsRecords) wait.error('error: --filter and --at-least need --topic.');
  if (group !== undefined) return { group, ...given({ lag, members }) };
  if (topic === undefined) return null;
  return countsRecords ? { topic, ...given({ filter, atLeast }) } : { topic, leaders: true };
}

async function waitFor(context: Context, condition: WaitCondition | null, limitMs: number): Promise<void> {
  const deadlineMs = systemClock.monotonicMs() + limitMs;
  await waitForAny(context, deadlineMs);
  await context.properties.tls?.findAuthorities?.();
  // Without a condition, one request checks the TLS and SASL settings.
  if (condition === null) await context.session.client.metadata([]);
  else await waitUntilMet(context, condition, { deadlineMs, limitMs });
  await context.output.result({ ready: true, ...condition }, []);
}

/** The broker may still be starting, so a refused connection is not yet a failure. */
async function waitForAny({ bootstrap, properties }: Context, deadlineMs: number): Promise<void> {
  const probe = (address: Endpoint) =>
    waitUntilServing({
      ...address,
      triesTlsFirst: properties.tls !== null,
      timeoutMs: 100,
      clock: systemClock,
      timer: systemTimer,
    });
  for (;;) {
    try {
      return await Promise.any(bootstrap.map(probe));
    } catch (error) {
      if (systemClock.monotonicMs() < deadlineMs) continue;
      const [cause] = (error as AggregateError).errors;
      const reason = errorMessage(cause) || 'the connection was refused';
      const addresses = bootstrap.map(formatEndpoint).join(', ');
      throw new TestkitError('OTTLA_UNREACHABLE', `No broker responded at ${addresses} within --timeout: ${reason}.`);
    }
  }
}

/** One call may wait for only a limited time, so a longer timeout takes several. */
async function waitUntilMet(
  { kafka, session: { client, timer } }: Context,
  condition: WaitCondition,
  { deadlineMs, limitMs }: { deadlineMs: number; limitMs: number },
): Promise<void> {
  for (;;) {
    const restMs = Math.max(0, Math.ceil(deadlineMs - systemClock.monotonicMs()));
    try {
      return void (await kafka('wait', { ...condition, timeoutMs: Math.min(restMs, WAIT_MAX_MS) }));
    } catch (error) {
      if (!(error instanceof TestkitError) || error.code !== 'OTTLA_TIMEOUT') throw error;
      if (restMs > WAIT_MAX_MS) continue;
      if (!(error instanceof PollTimeoutError)) throw error;
      const explainer: Explainer = { timer, explain: async (options) => client.insight?.explain?.(options) };
      const facts = async () => client.insight?.facts?.();
      // The call knows only the part of --timeout that was left for it.
      throw await explainedTimeout({ ...explainer, facts }, condition, error.after(formatDuration(limitMs)));
    }
  }
}
