/** Starts a broker for a user's command. The broker and its client files last until this process exits. */

import { FAILS_ON_KAFKA, warnOfFailure } from '../../apis/evidence/spared-clients.ts';
import type { Logger } from '../../base/logger.ts';
import { sleep } from '../../base/sleep.ts';
import { systemTimer } from '../../base/system.ts';
import { shortcutModeLine } from '../../config/shortcut-mode.ts';
import { FRONT_ENDS, type FrontEnd } from '../../local/start/front-ends.ts';
import type { GivenOptions } from '../../local/start/given-options.ts';
import { withPlan } from '../../local/start/plan.ts';
import { pinnedRegion } from '../../security/sasl/login-pins.ts';
import { localBackend } from '../../toolkit/control-api/backend.ts';
import type { BrokerInfo } from '../../toolkit/control-api/remote/enclosing-broker.ts';
import type { Backend } from '../../toolkit/public/operations.ts';
import { STDERR } from '../descriptor-output.ts';
import { createLogger } from '../logger.ts';
import { type Managed, startManaged } from '../managed/managed-start.ts';
import { readyLine } from '../managed/ready-line.ts';
import { notify } from '../start-flags.ts';
import { allowTokenUrl, trustAuthority } from './added-trust.ts';
import { brokerVariables } from './environment.ts';
import { blamesListenerSettings, ignoredListenersOf, ignoredPortOf } from './ignored-addresses.ts';
import type { BrokerArguments } from './run-arguments.ts';

const ADVICE_TIMEOUT_MS = 3000;

export interface TemporaryBroker {
  readonly managed: Managed;
  /** Calls the control API as the broker's owner. */
  readonly backend: Backend;
  /** The whole environment of the command. */
  readonly environment: NodeJS.ProcessEnv;
  /** The project file's port, if the broker has another. */
  readonly ignoredPort: number | undefined;
  /** What the start said about the project file's listeners, if it left them out. */
  readonly ignoredListeners: string | null;
  readonly httpUrl: string | null;
  /** Warns of the calls that fail on Kafka, if that shows only in the notes of several brokers together. */
  readonly warnOfSparedClients: () => Promise<void>;
}

/** Rejects with an OttlaError, after which the process must exit. */
export function startTemporaryBroker(
  given: GivenOptions,
  { env }: BrokerArguments,
  syntax: FrontEnd['syntax'] = 'flags',
): Promise<TemporaryBroker> {
  return withPlan(given, { ...FRONT_ENDS.temporary, syntax, notify }, async (plan) => {
    const ignoredListeners = ignoredListenersOf(plan);
    if (ignoredListeners !== null) notify(ignoredListeners);

    let hasStarted = false;
    const log = createLogger({ pretty: true, descriptor: STDERR });
    let hasAdvised = false;
    const showsWarning = (fields: { advice?: unknown; names?: unknown } = {}): boolean => {
      if (ignoredListeners !== null && blamesListenerSettings(plan, fields)) return false;
      if (hasAdvised || fields.advice !== FAILS_ON_KAFKA) return !hasStarted;
      hasAdvised = true;
      return true;
    };
    const logger = plan.logLevel || plan.settings.has('ottla.log.level') ? log : quiet(log, showsWarning);
    const managed = await startManaged(plan, logger);
    const ready = (await readyLine(managed, logger)) as BrokerInfo;
    hasStarted = true;
    const { security } = managed;
    const region = security.flags?.awsIam ? pinnedRegion(managed.links().home.config) : null;
    const shortcuts = {
      mode: managed.links().home.config.shortcutMode,
      variable: process.env['OTTLA_SHORTCUTS'] ?? null,
    };
    const environment = {
      ...process.env,
      ...brokerVariables({ ...ready, shortcuts }, security, { ...plan.file?.env, ...env }, region),
    };
    const { tls, awsIam, oidc } = security.flags ?? {};
    if (tls && (awsIam || oidc)) await trustAuthority(environment, tls.caPem, log);
    if (oidc) allowTokenUrl(environment, security.oidcTokenUrl(ready.bootstrapServers)!);
    const backend = localBackend(managed.links, 'owner');
    const warnFromAdvice = async (): Promise<void> => {
      if (logger === log || hasAdvised || managed.links().memberIds().length === 1) return;
      const failure = (await backend('advice', {})).find(({ kind }) => kind === FAILS_ON_KAFKA);
      if (failure !== undefined) warnOfFailure(logger, failure);
    };
    // The command may have left brokers down or paused, which must not change or delay its result.
    const warnOfSparedClients = (): Promise<void> =>
      Promise.race([warnFromAdvice().catch(() => undefined), sleep(systemTimer, ADVICE_TIMEOUT_MS)]);
    const ignored = { ignoredPort: ignoredPortOf(plan), ignoredListeners };
    return { managed, backend, environment, httpUrl: ready.httpUrl, ...ignored, warnOfSparedClients };
  });
}

export function printShortcutMode(managed: Managed): void {
  const line = shortcutModeLine(managed.links().home.config.shortcutMode);
  if (line !== null) notify(line);
}

/** The terminal belongs to the command, so this logs only errors, and the warnings that are selected. */
function quiet(logger: Logger, showsWarning: (fields?: object) => boolean): Logger {
  const drop = (): void => undefined;
  return {
    trace: drop,
    debug: drop,
    info: drop,
    warn: (message, fields) => (showsWarning(fields) ? logger.warn(message, fields) : undefined),
    error: (message, fields) => logger.error(message, fields),
    child: (name, fields) => quiet(logger.child(name, fields), showsWarning),
  };
}
