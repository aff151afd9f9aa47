/** `cub` of Confluent's images and its successor `ub`, with which init containers and health checks wait for a service. */

import { LOOKUP_CLIENT_ID } from '../../base/client-traits.ts';
import { errorMessage } from '../../base/error-text.ts';
import { sleep } from '../../base/sleep.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import { httpGet } from '../../net/http-get.ts';
import { acceptsConnections } from '../../net/text-sockets.ts';
import { type ClientTls, httpsClientTls } from '../../net/tls-context.ts';
import { parseConnectString } from '../zookeeper/protocol.ts';
import { StandInClient, waitUntil } from '../zookeeper/stand-in-client.ts';
import type { Tool, ToolContext } from './tool.ts';
import { CONNECTION_OPTIONS, waitForBrokers } from './tool-connection.ts';
import { ToolError } from './tool-error.ts';
import { parseInteger } from './tool-options.ts';

const RETRY_MS = 250;
const ATTEMPT_MS = 5000;

type Wait = (words: readonly string[], timeoutMs: number, context: ToolContext) => Promise<void>;

/** The last word of each command is the timeout in seconds. */
const COMMANDS = new Map<string, { readonly words: string; readonly example: string; readonly wait: Wait }>([
  ['kafka-ready', { words: '<brokers> <seconds>', example: '1 30 -b localhost:9092', wait: kafkaReady }],
  ['zk-ready', { words: '<host:port> <seconds>', example: 'localhost:2181 30', wait: zooKeeperReady }],
  ['sr-ready', { words: '<host> <port> <seconds>', example: 'localhost 8081 30', wait: registryReady }],
  ['http-ready', { words: '<url> <seconds>', example: 'http://localhost:8081/subjects 30', wait: httpReady }],
  ['wait', { words: '<host> <port> <seconds>', example: 'localhost 9092 30', wait: portReady }],
]);

export const cub: Tool = {
  summary:
    'Waits for a number of brokers, for ZooKeeper or its stand-in, for a schema registry, or for a URL or a port.',
  usesArgparse: true,
  usesPflag: true,
  words: [...COMMANDS].map(([name, { words }]) => `${name} ${words}`).join(' | '),
  options: {
    'bootstrap-server': {
      ...CONNECTION_OPTIONS['bootstrap-server'],
      aliases: ['b', 'bootstrap_broker_list', 'bootstrap-servers'],
    },
    'command-config': { ...CONNECTION_OPTIONS['command-config'], aliases: ['c', 'config'] },
    zookeeper_connect: {
      value: 'host:port',
      aliases: ['z', 'zookeeper-connect'],
      help: "find the brokers at ZooKeeper's stand-in",
    },
    secure: { help: 'connect to the registry with HTTPS' },
    'ignore-cert': { help: "do not verify the registry's certificate" },
    username: { value: 'name', help: 'the login for the registry' },
    password: { value: 'text', help: 'the password for the registry' },
    'security-protocol': {
      value: 'name',
      aliases: ['s', 'security'],
      help: 'only PLAINTEXT; set any other security.protocol in the file of --config',
    },
  },
  async run(context) {
    const [name = '', ...words] = context.options.words;
    const command = COMMANDS.get(name);
    if (command === undefined) {
      throw new ToolError(`Ottla does not implement cub ${name}, only ${[...COMMANDS.keys()].join(', ')}.`);
    }
    if (words.length !== command.words.split(' ').length) {
      throw new ToolError(`Give ${command.words}, as in: cub ${name} ${command.example}`);
    }
    await command.wait(words, 1000 * parseInteger(words.at(-1)!, 'The timeout'), context);
    return 0;
  },
};

async function kafkaReady(
  words: readonly string[],
  timeoutMs: number,
  { options, connect }: ToolContext,
): Promise<void> {
  const count = parseInteger(words[0]!, 'The number of brokers');
  const protocol = options.get('security-protocol') ?? 'PLAINTEXT';
  if (protocol !== 'PLAINTEXT') {
    throw new ToolError(
      `Ottla does not implement --security-protocol ${protocol}. Remove it, and set security.protocol in the file of --config.`,
    );
  }
  const address = options.get('zookeeper_connect');
  const alternative = `Give the broker's address instead:\n  cub kafka-ready -b localhost:9092 ${words.join(' ')}`;
  const zooKeeper = address === undefined ? undefined : { connect: address, alternative, waitMs: timeoutMs };
  await waitForBrokers((await connect({ clientId: LOOKUP_CLIENT_ID, waitMs: 0, zooKeeper })).client, {
    count,
    timeoutMs,
  });
}

async function zooKeeperReady([connect]: readonly string[], timeoutMs: number): Promise<void> {
  const client = new StandInClient(parseConnectString(connect!));
  const isReady = await waitUntil(() => client.standIns >= client.majority || client.hasFoundZooKeeper, timeoutMs);
  client.close();
  if (!isReady)
    throw new ToolError(`Timed out after ${timeoutMs} ms. ZooKeeper's stand-in is not ready at ${connect}.`);
}

async function registryReady(
  [host, port]: readonly string[],
  timeoutMs: number,
  { options }: ToolContext,
): Promise<void> {
  const address = `${options.has('secure') ? 'https' : 'http'}://${host}:${port}/config`;
  if (!URL.canParse(address)) throw new ToolError(`${host} and ${port} are not a host and a port.`);
  await retryUntil(timeoutMs, `No schema registry is ready at ${host}:${port}`, async () => {
    const body = await download(address, options);
    if (!body.includes('compatibilityLevel')) throw new Error('the response has no compatibility level');
  });
}

async function httpReady([url = '']: readonly string[], timeoutMs: number, { options }: ToolContext): Promise<void> {
  if (!/^https?:/i.test(url) || !URL.canParse(url)) throw new ToolError('The URL must start with http:// or https://.');
  await retryUntil(timeoutMs, 'The URL is not ready', () => download(url, options));
}

async function portReady([host = '', portText = '']: readonly string[], timeoutMs: number): Promise<void> {
  const port = parseInteger(portText, 'The port');
  if (port < 1 || port > 65_535) throw new ToolError(`The port must be from 1 to 65535, but is ${port}.`);
  await retryUntil(timeoutMs, `Nothing is ready at ${host}:${port}`, async () => {
    if (!(await acceptsConnections({ host, port }, systemTimer))) throw new Error('no connection was accepted');
  });
}

function download(address: string, options: ToolContext['options']): Promise<Buffer> {
  const url = new URL(address);
  for (const name of ['username', 'password'] as const) url[name] ||= encodeURIComponent(options.get(name) ?? '');
  const noStores = { keyPem: null, chainPem: [], trustedPem: null };
  const tls = (): ClientTls => ({
    ...httpsClientTls(noStores, false),
    trustsAnyCertificate: options.has('ignore-cert'),
  });
  return httpGet(url, tls, AbortSignal.timeout(ATTEMPT_MS));
}

async function retryUntil(timeoutMs: number, failure: string, attempt: () => Promise<unknown>): Promise<void> {
  const deadlineMs = systemClock.monotonicMs() + timeoutMs;
  for (;;) {
    try {
      return void (await attempt());
    } catch (error) {
      if (systemClock.monotonicMs() >= deadlineMs) {
        throw new ToolError(`Timed out after ${timeoutMs} ms. ${failure}: ${errorMessage(error)}`);
      }
    }
    await sleep(systemTimer, RETRY_MS);
  }
}
