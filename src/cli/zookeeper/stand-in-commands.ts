/** ZooKeeper's scripts, which start, check and stop the stand-in. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { AddressInfo, Server } from 'node:net';
import { isatty } from 'node:tty';
import { errorMessage } from '../../base/error-text.ts';
import { printable } from '../../base/printable.ts';
import { sleep } from '../../base/sleep.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import { type Endpoint, formatEndpoint, isWildcardAddress } from '../../config/listeners.ts';
import { requestStop } from '../../io/process-records.ts';
import { acceptsConnections } from '../../net/text-sockets.ts';
import { STDOUT } from '../descriptor-output.ts';
import { startDaemon } from '../detach/background-process.ts';
import type { Tool } from '../kafka-tools/tool.ts';
import { readSettings } from '../kafka-tools/tool-connection.ts';
import { ToolError } from '../kafka-tools/tool-error.ts';
import { createLogger } from '../logger.ts';
import { onStopSignals } from '../stop-signals.ts';
import { STAND_IN_NAME } from './protocol.ts';
import { publishStandIn, runningStandIns } from './running-stand-ins.ts';
import { StandIn } from './stand-in.ts';
import { type StandInSettings, standInSettings } from './stand-in-settings.ts';

const DAEMON_WAIT_MS = 30_000;

export const zooKeeperServerStart: Tool = {
  summary: 'Starts a stand-in for ZooKeeper, at which brokers with zookeeper.connect meet and form a KRaft cluster.',
  words: '[-daemon] [zookeeper.properties]',
  options: {
    daemon: { help: 'run in the background, and log to zookeeper.out in $LOG_DIR' },
    override: { value: 'name=value', help: 'replace a setting of the file, such as clientPort; repeatable' },
  },
  async run({ options, output, streams }) {
    const note = (line: string): void => void streams.stderr.write(`${printable(line)}\n`);
    const [file] = options.words;
    const hasFile = file !== undefined && existsSync(file);
    if (file !== undefined && !hasFile) output.warn(`${file} does not exist, so the default settings apply.`);
    const settings = standInSettings(
      new Map([...(hasFile ? readSettings(file) : []), ...options.pairs('override')]),
      ['KAFKA_OPTS', 'JVMFLAGS', 'SERVER_JVMFLAGS'].map((name) => process.env[name]).join(' '),
    );
    if (!options.has('daemon')) return serve(settings, note);
    const address = dialable(settings.host, settings.clientPort);
    if (await acceptsConnections(address, systemTimer)) throw new ToolError(portInUse(address));
    const overrides = options.all('override').flatMap((setting) => ['--override', setting]);
    const args = ['zookeeper-server-start', ...options.words, ...overrides];
    const { pid, logPath } = await startDaemon(args, 'zookeeper.out');
    // A broker does not wait for a stand-in on loopback, and the script's next line usually starts one.
    const deadlineMs = systemClock.monotonicMs() + DAEMON_WAIT_MS;
    while (!(await acceptsConnections(address, systemTimer))) {
      if (systemClock.monotonicMs() > deadlineMs) throw new ToolError(`The stand-in did not start. See ${logPath}.`);
      await sleep(systemTimer, 50);
    }
    note(`${STAND_IN_NAME} runs as process ${pid}. Its log is ${logPath}.`);
    return 0;
  },
};

async function serve(
  { host, clientPort, quorumPort, ensemble }: StandInSettings,
  note: (line: string) => void,
): Promise<number> {
  const logger = createLogger({ pretty: isatty(STDOUT) });
  onStopSignals(systemClock, { stop: () => process.exit(0), forceExit: () => process.exit(1) });
  const standIn = new StandIn(ensemble, logger);
  const servers: Server[] = [];
  const listen = async (wanted: number): Promise<number> => {
    const server = standIn.newServer().listen(wanted, host === 'localhost' ? '127.0.0.1' : host);
    await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
      const address = { host, port: wanted };
      throw new ToolError(
        error.code === 'EADDRINUSE'
          ? portInUse(address)
          : `Cannot listen on ${formatEndpoint(address)}: ${errorMessage(error)}`,
      );
    });
    // The servers keep the process alive only once all of them listen.
    servers.push(server.unref());
    const { port } = server.address() as AddressInfo;
    // Clients resolve `localhost` to either address, but not every machine has IPv6.
    if (host === 'localhost') standIn.newServer().listen(port, '::1').unref();
    return port;
  };
  if (quorumPort !== null) await listen(quorumPort);
  const port = await listen(clientPort);
  for (const server of servers) server.ref();
  publishStandIn(dialable(host, port));
  // Scripts wait for this line of ZooKeeper.
  logger.info(`binding to port ${host}/${host}:${port}`);
  note(`${STAND_IN_NAME} listens on ${formatEndpoint({ host, port })}.`);
  note("Ottla's brokers meet here and form a KRaft cluster, and commands with --zookeeper find them here.");
  note("It stores nothing, has no authentication, and does not implement ZooKeeper's protocol.");
  return 0;
}

const dialable = (host: string, port: number): Endpoint => ({
  host: isWildcardAddress(host) ? 'localhost' : host,
  port,
});

const portInUse = (address: Endpoint): string =>
  `${formatEndpoint(address)} is already in use. Stop the program that listens there, or set clientPort.`;

export const zooKeeperServerStop: Tool = {
  summary: "Stops this user's stand-ins for ZooKeeper.",
  options: {},
  async run({ output }) {
    const standIns = await runningStandIns();
    for (const standIn of standIns) {
      const code = await requestStop(standIn);
      if (code !== null) throw new ToolError(`Cannot signal process ${standIn.pid}: ${code}.`);
    }
    if (standIns.length === 0) await output.lines(['No zookeeper server to stop']);
    return standIns.length === 0 ? 1 : 0;
  },
};

export const zkServer: Tool = {
  summary: 'Reports whether a stand-in for ZooKeeper runs on this machine.',
  words: 'status',
  options: {},
  async run({ options, output }) {
    if (options.words[0] !== 'status')
      throw new ToolError('Ottla has only zkServer status. Use zookeeper-server-start.');
    const [standIn] = await runningStandIns();
    const isUp = standIn !== undefined && (await acceptsConnections(standIn.address, systemTimer));
    await output.lines(
      isUp ? [STAND_IN_NAME, 'Mode: standalone'] : ['Error contacting service. It is probably not running.'],
    );
    return isUp ? 0 : 1;
  },
};
