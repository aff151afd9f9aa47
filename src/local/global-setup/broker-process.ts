/** The test runner's handle on the broker's process, which ends when its IPC channel closes. */

import type { OttlaErrorCode } from '../../base/ottla-error.ts';
import { onOwnMessage, startNodeChild } from '../../io/node-child.ts';
import { StartError } from '../../node/public-errors.ts';
import { refusalText } from '../start/refusals.ts';
import type { SetupRequest } from './setup-request.ts';

export type SetupResponse =
  | { readonly event: 'ready'; readonly variables: NodeJS.ProcessEnv }
  | { readonly event: 'failed'; readonly message: string; readonly code: OttlaErrorCode };

export interface BrokerProcess {
  /** An undefined value removes an inherited variable. */
  readonly variables: NodeJS.ProcessEnv;
  /** Resolves when the process has exited, so its ports are free. */
  stop(): Promise<void>;
}

/** Once the broker serves, its process does not keep this one alive. */
export async function startBrokerProcess(script: string, request: SetupRequest): Promise<BrokerProcess> {
  const child = startNodeChild(script, [], {
    execArgv: [],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const ended = new Promise<string>((resolve) => {
    child.once('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
    child.on('error', (error) => resolve(refusalText(error) ?? error.message));
  });
  let isStopping = false;
  const stop = async (): Promise<void> => {
    isStopping = true;
    child.ref();
    if (child.connected) child.disconnect();
    await ended;
  };

  try {
    const response = await new Promise<SetupResponse>((resolve, reject) => {
      void ended.then((cause) => reject(new StartError(`The broker's process ended before it served (${cause}).`)));
      onOwnMessage(child, 'event', (message: SetupResponse) => {
        if (message.event === 'ready' || message.event === 'failed') resolve(message);
      });
      // A child that could not start has no channel.
      if (child.pid !== undefined) child.send(request);
    });
    if (response.event === 'failed') throw new StartError(response.message, { code: response.code });
    child.unref();
    // Bun's channel has no such method.
    child.channel?.unref?.();
    void ended.then((cause) => {
      if (!isStopping) process.stderr.write(`ottla: the broker's process ended (${cause}). Restart the test runner.\n`);
    });
    return { variables: response.variables, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
