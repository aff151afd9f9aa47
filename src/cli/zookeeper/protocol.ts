/**
 * The protocol between the ZooKeeper stand-in and its clients, which are brokers and Kafka's commands.
 *
 * A client first sends ZooKeeper's own `srvr`, so that a real ZooKeeper receives nothing else. If the response names the
 * stand-in, it connects again and sends OPENING_WORD. Both sides then send lines of JSON, and each line replaces the
 * previous one. What a client has announced lasts as long as its connection.
 */
import type { Socket } from 'node:net';
import { ConfigError } from '../../config/config-key.ts';
import { type Endpoint, type Listener, parseEndpoint } from '../../config/listeners.ts';
import type { RunningBroker, SeenVoters } from '../../membership/placement.ts';

export const STAND_IN_NAME = "Ottla's stand-in for ZooKeeper";
export const OPENING_WORD = 'otla';
export const DEFAULT_CLIENT_PORT = 2181;
export const CLIENTS_MAX = 256;
const REQUEST_BYTES_MAX = 16_384;
const REQUEST_DEPTH_MAX = 16;
/** Each broker lists all others, so this is enough for about 100 brokers. */
export const ALL_REQUESTS_BYTES_MAX = 32 * REQUEST_BYTES_MAX;

export interface Peer {
  readonly nodeId: number;
  /** Null if the broker has no controller listener, so that it cannot become a voter. */
  readonly controller: Endpoint | null;
}

export interface Announcement extends Peer {
  readonly clusterId: string;
  /** The advertised listeners, with the inter-broker listener first. */
  readonly listeners: readonly Listener[];
  /** The other brokers of the cluster, including those that are down. */
  readonly peers: readonly Peer[];
  readonly voters: SeenVoters;
  readonly isStarting?: boolean;
  /** The reason why no other broker can join this one. */
  readonly aloneBecause?: string | undefined;
}

export interface Request {
  readonly chroot: string;
  /** With this number, a new broker joins the queue for the chroot's lock. Each request moves it to the end. */
  readonly attempt?: number;
  /** The new broker's `broker.id`, if it has one. */
  readonly newId?: number | undefined;
  readonly broker?: Announcement;
}

/** What one stand-in knows about a chroot. */
export interface View {
  /** It is random, and shows that two addresses lead to the same stand-in. */
  readonly standInId: string;
  /** The quorum addresses of all servers in the ensemble. The stand-in's own host may be a wildcard. */
  readonly ensemble: readonly Endpoint[];
  /** The attempt of this client that holds the lock, if any. */
  readonly lockedBy?: number | undefined;
  readonly newBrokers: number;
  /** If no broker runs, these are the brokers of the last cluster that may still return with their data. */
  readonly awaitedIds?: readonly number[] | undefined;
  readonly brokers: readonly Announcement[];
}

export interface ConnectString {
  readonly addresses: readonly Endpoint[];
  readonly chroot: string;
}

export function runningBroker(broker: Announcement): RunningBroker {
  const { nodeId, clusterId, controller, voters, isStarting = false, aloneBecause } = broker;
  return { nodeId, clusterId, hasController: controller !== null, isStarting, voters, aloneBecause };
}

/** Parses `host:port,host:port/chroot`. Throws ConfigError. */
export function parseConnectString(text: string): ConnectString {
  const [, list = '', path = ''] = /^([^/]*)(.*)$/s.exec(text.trim())!;
  const addresses = (list.match(/[^,\s]+/g) ?? ['']).map((entry) => {
    const hostAndPort = entry.replace(/^:(?=\d)/, 'localhost:');
    const address = parseEndpoint(hostAndPort) ?? parseEndpoint(`${hostAndPort}:${DEFAULT_CLIENT_PORT}`);
    if (address === null) throw new ConfigError(`"${text}" is not a ZooKeeper address, such as localhost:2181/kafka.`);
    return address;
  });
  return { addresses, chroot: path.replace(/\/+$/, '') };
}

interface LineRules<Message> {
  readonly bytesMax: number;
  readonly depthMax: number;
  readonly isValid: (value: unknown) => value is Message;
}

/** Closes the socket at the first line that is too long, too deeply nested or malformed. */
export function readLines<Message>(
  socket: Socket,
  { bytesMax, depthMax, isValid }: LineRules<Message>,
  onMessage: (message: Message) => void,
): void {
  // A string that grows by single characters would take many times its length.
  const line = Buffer.allocUnsafe(bytesMax);
  let size = 0;
  socket.on('data', (chunk: string) => {
    for (const [index, piece] of chunk.split('\n').entries()) {
      if (socket.destroyed) return;
      if (index > 0) {
        const text = line.toString('utf8', 0, size);
        const message = isNestedWithin(text, depthMax) ? parsedJson(text) : undefined;
        if (!isValid(message)) return void socket.destroy();
        onMessage(message);
        size = 0;
      }
      if (size + Buffer.byteLength(piece) > bytesMax) return void socket.destroy();
      size += line.write(piece, size);
    }
  });
}

/** `JSON.parse` accepts any depth, but `JSON.stringify` then overflows the stack. */
function isNestedWithin(json: string, depthMax: number): boolean {
  let depth = 0;
  let isInString = false;
  for (let index = 0; index < json.length && depth <= depthMax; index++) {
    const character = json[index];
    if (character === '"') isInString = !isInString;
    else if (isInString) index += character === '\\' ? 1 : 0;
    else if (character === '[' || character === '{') depth++;
    else if (character === ']' || character === '}') depth--;
  }
  return depth <= depthMax;
}

/** The size of a value when it is written again. It can exceed the size that was read, as with the number `1e20`. */
export function jsonBytes(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value));
}

export function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

type Check = (value: unknown) => boolean;

export const isText: Check = (value) => typeof value === 'string';
/** Errors repeat such a text on a terminal. */
const isLine: Check = (value) => typeof value === 'string' && value !== '' && !/\p{Cc}/u.test(value);
const isCount: Check = (value) => Number.isInteger(value) && Number(value) >= 0 && Number(value) < 2 ** 31;
export const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);
export const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
export const shaped =
  <Shape>(fields: Readonly<Record<string, Check>>) =>
  (value: unknown): value is Shape =>
    typeof value === 'object' &&
    value !== null &&
    Object.entries(fields).every(([name, check]) => check((value as Record<string, unknown>)[name]));

const ENDPOINT = {
  host: (value: unknown) => typeof value === 'string' && /^[\w.:%-]{1,255}$/.test(value),
  port: (value: unknown) => isCount(value) && Number(value) <= 65_535,
};
export const PEER = { nodeId: isCount, controller: (value: unknown) => value === null || shaped(ENDPOINT)(value) };
export const isSeenVoters = shaped({ ids: listOf(isCount), offset: Number.isSafeInteger });
const hasAnnouncementFields = shaped<Announcement>({
  ...PEER,
  clusterId: isLine,
  listeners: listOf(shaped({ ...ENDPOINT, name: isLine, securityProtocol: isLine })),
  peers: listOf(shaped(PEER)),
  voters: isSeenVoters,
  isStarting: optional((value) => typeof value === 'boolean'),
  aloneBecause: optional(isLine),
});
const isAnnouncement: Check = (value) => hasAnnouncementFields(value) && jsonBytes(value) <= REQUEST_BYTES_MAX;

export const REQUEST_LINES: LineRules<Request> = {
  bytesMax: REQUEST_BYTES_MAX,
  depthMax: REQUEST_DEPTH_MAX,
  isValid: shaped({
    chroot: isText,
    attempt: optional(isCount),
    newId: optional(isCount),
    broker: optional(isAnnouncement),
  }),
};

/** A view has room for the announcements of all valid requests, which it nests one level deeper, and for its own fields. */
export const VIEW_LINES: LineRules<View> = {
  bytesMax: ALL_REQUESTS_BYTES_MAX + REQUEST_BYTES_MAX,
  depthMax: REQUEST_DEPTH_MAX + 1,
  isValid: shaped({
    standInId: isText,
    ensemble: listOf(shaped(ENDPOINT)),
    lockedBy: optional(isCount),
    newBrokers: isCount,
    awaitedIds: optional((value) => listOf(isCount)(value) && (value as number[]).length <= CLIENTS_MAX),
    brokers: (value) => Array.isArray(value) && value.length <= CLIENTS_MAX && value.every(isAnnouncement),
  }),
};
