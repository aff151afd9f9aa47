/** A thread that recovers logs, one after the other; `recovery-thread.ts` starts and ends it. */
import { parentPort } from 'node:worker_threads';
import type { Logger } from '../base/logger.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { type RecoveryJob, recoverLog } from '../log/recovery/log-recovery.ts';
import type { LogLevel, RecoveryNews } from './recovery-thread.ts';
import { thrownInThread } from './worker-error.ts';

const fileSystem = new NodeFileSystem();

function tell(news: RecoveryNews): void {
  parentPort?.postMessage(news);
}

const teller =
  (level: LogLevel) =>
  (message: string, fields?: object): void =>
    tell({ kind: 'log', level, message, fields });

/** Forwards log lines to the main thread's logger. */
const logger: Logger = {
  trace() {},
  debug: teller('debug'),
  info: teller('info'),
  warn: teller('warn'),
  error: teller('error'),
  child: () => logger,
};

function recover(job: RecoveryJob): void {
  const walk = recoverLog(fileSystem, logger, job);
  for (let step = walk.next(); ; step = walk.next()) {
    if (step.done === true) {
      tell({ kind: 'done', recovered: step.value });
      return;
    }
    tell({ kind: 'progress', progress: step.value });
  }
}

parentPort?.on('message', (job: RecoveryJob) => {
  try {
    recover(job);
  } catch (error) {
    tell({ kind: 'failed', error: thrownInThread(error) });
  }
});
