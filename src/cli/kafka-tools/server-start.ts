/** `kafka-server-start`. Without `-daemon`, the broker runs in this process, so that signals reach it. */
import { accessSync, constants } from 'node:fs';
import { errorMessage } from '../../base/error-text.ts';
import { printable } from '../../base/printable.ts';
import { startDaemon } from '../detach/background-process.ts';
import type { Tool } from './tool.ts';
import { ToolError } from './tool-error.ts';

export const kafkaServerStart: Tool = {
  summary: 'Starts a broker, as "ottla start" does.',
  words: '[-daemon] server.properties',
  options: {
    daemon: { help: 'run in the background, and log to kafkaServer.out in $LOG_DIR' },
    override: { value: 'name=value', help: 'replace a setting of the file; repeatable' },
  },
  async run({ options, streams, runOttla }) {
    const [file, ...others] = options.words;
    if (file === undefined || others.length > 0) {
      throw new ToolError('Give exactly one properties file, and each other setting as --override name=value.');
    }
    const args = [file, ...options.all('override').flatMap((setting) => ['--override', setting])];
    if (!options.has('daemon')) return runOttla(['start', ...args]);
    try {
      accessSync(file, constants.R_OK);
      const { pid, logPath } = await startDaemon(['kafka-server-start', ...args], 'kafkaServer.out');
      streams.stderr.write(`The broker is starting as process ${pid}. Its log is ${printable(logPath)}.\n`);
      return 0;
    } catch (error) {
      throw new ToolError(`Cannot start the broker in the background: ${errorMessage(error)}`);
    }
  },
};
