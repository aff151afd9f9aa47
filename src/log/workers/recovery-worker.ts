/** A thread that recovers logs, one after the other; `recovery-thread.ts` starts and ends it. */
import { parentPort } from 'node:worker_threads';
import type { Logger } from '../../base/logger.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { type RecoveryJob, recoverLog } from '../recovery/log-recovery.ts';
import type { LogLevel, RecoveryMessage } from './recovery-thread.ts';
import { thrownInThread } from './worker-error.ts';

const fileSystem = new NodeFileSystem();

function post(message: RecoveryMessage): void {
  parentPort?.postMessage(message);
}

const forwarder =
  (level: LogLevel) =>
  (message: string, fields?: object): void =>
    post({ kind: 'log', level, message, fields });

/** Forwards log lines to the main thread's logger. */
const logger: Logger = {
  trace() {},
  debug: forwarder('debug'),
  info: forwarder('info'),
  warn: forwarder('warn'),
  error: forwarder('error'),
  child: () => logger,
};

function recover(job: RecoveryJob): void {
  const steps = recoverLog(fileSystem, logger, job);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) {
      post({ kind: 'done', recovered: step.value });
      return;
    }
    post({ kind: 'progress', progress: step.value });
  }
}

parentPort?.on('message', (job: RecoveryJob) => {
  try {
    recover(job);
  } catch (error) {
    post({ kind: 'failed', error: thrownInThread(error) });
  }
});
