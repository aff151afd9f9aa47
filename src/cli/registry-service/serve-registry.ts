/** Runs a standalone registry as this process: its connections, its port, its banner and its shutdown. */
import { setMaxListeners } from 'node:events';
import { hostname } from 'node:os';
import { isatty } from 'node:tty';
import { EventLog } from '../../base/event-log.ts';
import { quoted } from '../../base/phrases.ts';
import { printable } from '../../base/printable.ts';
import { sleep } from '../../base/sleep.ts';
import { systemClock as clock, systemTimer as timer } from '../../base/system.ts';
import { formatEndpoint, isLoopback, isWildcardAddress } from '../../config/listeners.ts';
import { hostRefused } from '../../net/refusal-events.ts';
import { ALL_PERMISSIONS } from '../../security/authorization/permissions.ts';
import { type BrokerAddress, ClusterClient } from '../../toolkit/client/cluster-client.ts';
import { reportingRefusedHosts } from '../../toolkit/http/guards.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { RegistryHandler } from '../../toolkit/schema-registry/http/registry-handler.ts';
import { RegistryError } from '../../toolkit/schema-registry/registry-error.ts';
import type { Term } from '../../toolkit/schema-registry/service/election.ts';
import { CLIENT_ID } from '../../toolkit/schema-registry/service/election-protocol.ts';
import { REQUEST_TIMEOUT_MS } from '../../toolkit/schema-registry/service/schemas-topic.ts';
import { siteHandler } from '../../toolkit/schema-registry/service/site-handler.ts';
import { StandaloneRegistry } from '../../toolkit/schema-registry/service/standalone-registry.ts';
import type { ClientProperties } from '../client/connection/client-properties.ts';
import { SocketBrokers } from '../client/connection/socket-brokers.ts';
import { openOutput, STDERR, STDOUT } from '../descriptor-output.ts';
import { createLogger } from '../logger.ts';
import { onStopSignals } from '../stop-signals.ts';
import { exitPromptly } from './exit-promptly.ts';
import { openRegistryPort, type RegistryPort } from './registry-port.ts';
import type { ServeOptions } from './serve-options.ts';

/** The time for the requests in flight, and again for leaving the group. */
const STOP_STEP_MS = 1000;
const DRAIN_POLL_MS = 10;

/** Exits the process at a stop signal. Rejects with a TestkitError if the registry cannot start. */
export async function serveRegistry(
  properties: ClientProperties,
  options: ServeOptions,
  onServing?: () => void,
): Promise<void> {
  const logger = createLogger({ pretty: isatty(STDOUT) }).child('registry');
  const stopped = new AbortController();
  setMaxListeners(0, stopped.signal);

  const opened: SocketBrokers[] = [];
  const knownBrokers = new Map<number, BrokerAddress>();
  const connect = (signal: AbortSignal): ClusterClient => {
    const { bootstrap } = properties;
    // The failed request has the same error, and the registry decides whether to wait.
    const brokers = new SocketBrokers({
      bootstrap,
      properties,
      clientId: CLIENT_ID,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      onFatal: () => undefined,
    });
    opened.push(brokers);
    return new ClusterClient({ clock, timer, signal, brokers, knownBrokers });
  };

  const clients = { client: connect(stopped.signal), groupClient: connect(stopped.signal) };
  const onWait = (reason: string): void => logger.warn('waiting for the cluster', { reason });
  const registry = new StandaloneRegistry({ ...options, ...clients, logger, onWait });

  let http: RegistryPort | null = null;
  let closing: Promise<void> | null = null;
  const close = async (): Promise<void> => {
    const deadlineMs = clock.monotonicMs() + STOP_STEP_MS;
    while (http?.isBusy() === true && clock.monotonicMs() < deadlineMs) await sleep(timer, DRAIN_POLL_MS);
    stopped.abort(new TestkitError('OTTLA_NOT_RUNNING', 'The schema registry is stopping.'));
    // If the coordinator cannot be told, the session expires.
    await registry.leave(connect(AbortSignal.timeout(STOP_STEP_MS))).catch(() => undefined);
    http?.close();
    for (const brokers of opened) brokers.close();
  };

  onStopSignals(clock, {
    stop(signal) {
      logger.info('stopping', { signal });
      closing ??= close().then(exitPromptly);
    },
    forceExit: () => process.exit(1),
  });

  try {
    await registry.load();

    const { host } = options.listeners[0]!;
    const { advertise = host === '' || isWildcardAddress(host) ? hostname() : host } = options;
    const routes = new RegistryHandler({
      hostNames: null,
      timer,
      logger,
      clientOf: async ({ interrupted }) => ({
        permissions: ALL_PERMISSIONS,
        call: (request) => registry.call(request, interrupted),
      }),
    });
    const site = siteHandler(routes, {
      ...options,
      allowedHosts: [advertise, ...options.listeners.map((each) => each.host), ...options.allowedHosts],
    });
    const events = new EventLog({ logger, clock, timer });
    const handler = reportingRefusedHosts(site, (name, peer) =>
      events.report(hostRefused(peer, name, '--allowed-hosts')),
    );

    // The port opens only now, because scripts take an open port for a working registry.
    http = await openRegistryPort(options.listeners, { handler, logger });
    const term = await registry.join({ host: advertise, port: http.port, isEligible: !options.readOnly });

    const url = `http://${formatEndpoint({ host: advertise, port: http.port })}`;
    logger.info('serving', { url });
    openOutput(STDERR).write(`${banner(properties, options, { url, term }).map(printable).join('\n')}\n`);
    onServing?.();
    await registry.run();
  } catch (error) {
    if (closing !== null) return closing;
    await close();
    throw error instanceof RegistryError ? new TestkitError('OTTLA_REQUEST_FAILED', error.message) : error;
  }
}

function banner(
  { bootstrap, sasl }: ClientProperties,
  { topic, listeners }: ServeOptions,
  { url, term }: { url: string; term: Term },
): string[] {
  const user = sasl?.credential === undefined ? '' : ` (${sasl.credential.username})`;
  const callers = listeners.every(({ host }) => isLoopback(host))
    ? 'Every program on this machine'
    : 'Everyone who can reach the port';
  return [
    `Ottla's schema registry is ready at ${url}`,
    `It keeps its schemas in topic ${quoted(topic)} at ${bootstrap.map(formatEndpoint).join(',')}.`,
    `It asks for no login. ${callers} acts with the registry's Kafka login${user}.`,
    ...(term.isOwn ? [] : [`It serves only reads${term.url && ` while ${term.url} is the writer`}.`]),
  ];
}
