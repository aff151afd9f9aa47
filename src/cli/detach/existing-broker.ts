/** Finds the broker that makes a detached start unnecessary. */
import { systemClock, systemTimer } from '../../base/system.ts';
import { ConfigError } from '../../config/config-key.ts';
import { DEFAULT_PORT } from '../../config/sources/developer-profile.ts';
import { livenessOf } from '../../io/process-identity.ts';
import type { StartPlan } from '../../local/start/plan.ts';
import { sourcesOf } from '../../local/start/plan-config.ts';
import { waitUntilServing } from '../../net/wait-until-serving.ts';
import { loadConfig } from '../../node/settings/load-config.ts';
import { invocation, killCommand } from '../invocation.ts';
import { type Address, expectsTls, type Instance, isSelected, runningInstances } from '../running-brokers.ts';
import { bootstrapListener } from '../start-config.ts';
import type { LogFolder } from './log-folder.ts';

const RESPONSE_TIMEOUT_MS = 10_000;

export interface ExistingBroker extends Pick<Instance, 'pid' | 'state'> {
  /** Null if the process ID may belong to another program by now. */
  readonly stopCommand: string | null;
}

/** This does not prepare the security flags, which would start a second KDC beside that of a running broker. */
export function wantedAddress(plan: StartPlan): Address {
  const fromOptions = { host: plan.host ?? 'localhost', port: plan.port ?? DEFAULT_PORT };
  if (plan.cluster) return fromOptions;
  const sources = sourcesOf(plan);
  try {
    return bootstrapListener(loadConfig(sources));
  } catch (error) {
    // Some settings are valid only with those flags.
    if (plan.security.tls || plan.security.users.length > 0) return fromOptions;
    throw error;
  }
}

/** Returns this directory's broker on the wanted port. Rejects if it should be serving, but does not respond. */
export async function existingBroker(
  { dataDir }: StartPlan,
  wanted: Address,
  folder: LogFolder,
): Promise<ExistingBroker | null> {
  const { port } = wanted;
  if (port === 0) return null;
  const isOwn = (each: Instance): boolean =>
    isSelected(each, { kind: 'default' }) ||
    (dataDir !== undefined && isSelected(each, { kind: 'dataDir', path: dataDir }));
  const instance = runningInstances().find(
    (each) => isOwn(each) && isSelected(each, { kind: 'address', host: null, port }),
  );
  if (instance === undefined) return unpublishedBroker(wanted, folder);

  const { pid, state, listening } = instance;
  const stopCommand = `${invocation()} stop --port ${port}`;
  const address = listening.find((each) => each.port === port)!;
  if (state !== 'serving' || (await responds(address, expectsTls(instance)))) return { pid, state, stopCommand };
  throw new ConfigError(
    `this directory's broker (process ${pid}) does not respond on port ${port}. Run: ${invocation()} status --port ${port}`,
  );
}

async function unpublishedBroker(wanted: Address, folder: LogFolder): Promise<ExistingBroker | null> {
  const saved = folder.savedProcess();
  if (saved === null) return null;
  const liveness = livenessOf(saved);
  if (liveness === 'gone' || !(await responds(wanted, false))) return null;
  return { pid: saved.pid, state: 'serving', stopCommand: liveness === 'running' ? killCommand(saved.pid) : null };
}

function responds({ host, port }: Address, triesTlsFirst: boolean): Promise<boolean> {
  const isWildcard = ['', '*', '0.0.0.0', '::'].includes(host);
  const probe = { host: isWildcard ? 'localhost' : host, port, triesTlsFirst, timeoutMs: RESPONSE_TIMEOUT_MS };
  return waitUntilServing({ ...probe, clock: systemClock, timer: systemTimer }).then(
    () => true,
    () => false,
  );
}
