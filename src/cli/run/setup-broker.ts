/** Runs the broker of `ottla/global-setup`. Its IPC channel closes when the test runner ends, even of SIGKILL. */
import { once } from 'node:events';
import { errorMessage } from '../../base/error-text.ts';
import { OttlaError } from '../../base/ottla-error.ts';
import type { SetupResponse } from '../../local/global-setup/broker-process.ts';
import { receivedOptions } from '../../local/global-setup/sent-records.ts';
import type { SetupRequest } from '../../local/global-setup/setup-request.ts';
import { portHolderNote } from '../found-broker.ts';
import { prepareForLoad } from '../process-tuning.ts';
import { exitAfterSignal } from './signal-exit.ts';
import { printShortcutMode, startTemporaryBroker, type TemporaryBroker } from './temporary-broker.ts';
import { printUnretriedCalls } from './unretried-calls.ts';

export async function runSetupBroker(): Promise<void> {
  let broker: TemporaryBroker | undefined;
  let printLastCalls: (() => Promise<void>) | undefined;
  process.once('disconnect', async () => {
    await printLastCalls?.();
    await broker?.warnOfSparedClients();
    process.exit(0);
  });
  // Ctrl-C also reaches the runner, whose tests may still have to close their clients.
  process.on('SIGINT', () => undefined);
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, exitAfterSignal);

  const [request] = (await once(process, 'message')) as [SetupRequest];
  try {
    broker = await startTemporaryBroker(receivedOptions(request.given), request, 'options');
  } catch (error) {
    const code = error instanceof OttlaError ? error.code : 'OTTLA_START_FAILED';
    return respond({ event: 'failed', message: errorMessage(error) + (await portHolderNote(error)), code });
  }
  const { config } = broker.managed.links().home;
  printShortcutMode(broker.managed);
  if (!config.hasShortcuts || !config.hasInstantVisibility) printLastCalls = printUnretriedCalls(broker.managed.links);
  const changed = Object.entries(broker.environment).filter(([name, value]) => value !== process.env[name]);
  respond({ event: 'ready', variables: Object.fromEntries(changed) });
  prepareForLoad(config);
}

function respond(response: SetupResponse): void {
  // This fails only if the runner has gone.
  process.send!(response, () => undefined);
}
