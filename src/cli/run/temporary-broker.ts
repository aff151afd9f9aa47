/** Starts a broker for a user's command. The broker and its client files last until this process exits. */

import type { Logger } from '../../base/logger.ts';
import { pinnedRegion } from '../../security/sasl/login-pins.ts';
import { localBackend } from '../../toolkit/control-api/backend.ts';
import type { BrokerInfo } from '../../toolkit/control-api/remote/enclosing-broker.ts';
import type { Backend } from '../../toolkit/public/operations.ts';
import type { StartCommand } from '../command-line.ts';
import { STDERR } from '../descriptor-output.ts';
import { createLogger } from '../logger.ts';
import { type Managed, startFromFlags } from '../managed/managed-start.ts';
import { readyLine } from '../managed/ready-line.ts';
import { withProject } from '../project-flags.ts';
import { startGentleChaos } from '../startup-chaos.ts';
import { allowTokenUrl, trustAuthority } from './added-trust.ts';
import { brokerVariables } from './environment.ts';
import type { BrokerArguments } from './run-arguments.ts';

export interface TemporaryBroker {
  readonly managed: Managed;
  /** Calls the control API as the broker's owner. */
  readonly backend: Backend;
  /** The whole environment of the command. */
  readonly environment: NodeJS.ProcessEnv;
}

const SHORT_WAITS = { 'ottla.fast.rejoin.enable': 'true', 'ottla.fetch.max.wait.ms': '500' };

/** Rejects with an OttlaError, after which the process must exit. */
export async function startTemporaryBroker(
  typed: StartCommand,
  { isCluster, env }: BrokerArguments,
): Promise<TemporaryBroker> {
  const command = typed.projectFlags ? withProject(typed, { isTemporary: true }) : typed;
  let hasStarted = false;
  const log = createLogger({ pretty: true, descriptor: STDERR });
  const hasLogLevel = command.logLevel !== null || command.overrides.has('ottla.log.level');
  const logger = hasLogLevel ? log : quiet(log, () => hasStarted);
  const managed = await startFromFlags(
    {
      ...command,
      port: command.port ?? (command.overrides.has('listeners') ? null : 0),
      overrides: new Map([...Object.entries(SHORT_WAITS), ...command.overrides]),
      managed: { options: null, isCluster: isCluster || command.project?.options.brokers !== undefined },
    },
    logger,
  );
  const chaosSeed = command.chaos && (await startGentleChaos(managed.links(), command.chaos));
  const ready = { ...((await readyLine(managed, logger)) as BrokerInfo), chaosSeed };
  hasStarted = true;
  try {
    const { security } = managed;
    const region = security.flags?.awsIam ? pinnedRegion(managed.links().home.config) : null;
    const environment = {
      ...process.env,
      ...brokerVariables(ready, security, { ...command.project?.env, ...env }, region),
    };
    const { tls, awsIam, oidc } = security.flags ?? {};
    if (tls && (awsIam || oidc)) await trustAuthority(environment, tls.caPem, log);
    if (oidc) allowTokenUrl(environment, security.oidcTokenUrl(ready.bootstrapServers)!);
    return { managed, backend: localBackend(managed.links, 'owner'), environment };
  } catch (error) {
    throw command.project?.locate(error) ?? error;
  }
}

/** The terminal belongs to the command, so this logs only errors, and the warnings of the start. */
function quiet(logger: Logger, hasStarted: () => boolean): Logger {
  const drop = (): void => undefined;
  return {
    trace: drop,
    debug: drop,
    info: drop,
    warn: (message, fields) => (hasStarted() ? undefined : logger.warn(message, fields)),
    error: (message, fields) => logger.error(message, fields),
    child: (name, fields) => quiet(logger.child(name, fields), hasStarted),
  };
}
