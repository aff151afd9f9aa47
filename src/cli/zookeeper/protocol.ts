/**
 * The protocol between the ZooKeeper stand-in and its clients, which are brokers and Kafka's commands.
 *
 * A client first sends ZooKeeper's own `srvr`, so that a real ZooKeeper receives nothing else. If the response names the
 * stand-in, it connects again and sends OPENING_WORD. Both sides then send lines of JSON, and each line replaces the
 * previous one. What a client has announced lasts as long as its connection.
 */
import type { Socket } from 'node:net';
import * as v from 'valibot';
import { runToCompletion } from '../../base/steps.ts';
import { ConfigError } from '../../config/config-key.ts';
import { type Endpoint, type Listener, parseEndpoint, SECURITY_PROTOCOLS } from '../../config/listeners.ts';
import type { RunningBroker, SeenVoters } from '../../membership/placement.ts';
import { assertJson } from '../../toolkit/json/json-reader.ts';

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

interface MessageRules<Message> {
  readonly depthMax: number;
  readonly schema: v.GenericSchema<unknown, Message>;
}

interface LineRules<Message> extends MessageRules<Message> {
  readonly bytesMax: number;
}

/** Closes the socket at the first line that is too long, too deeply nested or malformed. */
export function readLines<Message>(
  socket: Socket,
  rules: LineRules<Message>,
  onMessage: (message: Message) => void,
): void {
  // A string that grows by single characters would take many times its length.
  const line = Buffer.allocUnsafe(rules.bytesMax);
  let size = 0;
  socket.on('data', (chunk: string) => {
    for (const [index, piece] of chunk.split('\n').entries()) {
      if (socket.destroyed) return;
      if (index > 0) {
        const message = parseMessage(line.subarray(0, size), rules);
        if (message === null) return void socket.destroy();
        onMessage(message);
        size = 0;
      }
      if (size + Buffer.byteLength(piece) > rules.bytesMax) return void socket.destroy();
      size += line.write(piece, size);
    }
  });
}

/** Returns null for invalid JSON, or a value that breaks the rules. Unknown fields are kept. */
export function parseMessage<Message>(json: Buffer, { depthMax, schema }: MessageRules<Message>): Message | null {
  try {
    // `JSON.parse` accepts any depth, but `JSON.stringify` then overflows the stack.
    runToCompletion(assertJson(json, { depthMax }));
  } catch {
    return null;
  }
  const value: unknown = JSON.parse(json.toString());
  return v.is(schema, value) ? (value as Message) : null;
}

/** The size of a value when it is written again. It can exceed the size that was read, as with the number `1e20`. */
export function jsonBytes(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value));
}

/** Errors repeat such a text on a terminal. */
const LINE = v.pipe(v.string(), v.regex(/^\P{Cc}+$/u));
const COUNT = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 31 - 1));
const ENDPOINT = v.object({
  host: v.pipe(v.string(), v.regex(/^[\w.:%-]{1,255}$/)),
  port: v.pipe(COUNT, v.maxValue(65_535)),
});
export const PEER = v.object({ nodeId: COUNT, controller: v.nullable(ENDPOINT) });
export const SEEN_VOTERS = v.object({ ids: v.array(COUNT), offset: v.pipe(v.number(), v.safeInteger()) });
const ANNOUNCEMENT = v.pipe(
  v.unknown(),
  // This comes first, because the object schema drops unknown fields from what it passes on.
  v.check((value) => jsonBytes(value) <= REQUEST_BYTES_MAX),
  v.object({
    ...PEER.entries,
    clusterId: LINE,
    listeners: v.array(v.object({ ...ENDPOINT.entries, name: LINE, securityProtocol: v.picklist(SECURITY_PROTOCOLS) })),
    peers: v.array(PEER),
    voters: SEEN_VOTERS,
    isStarting: v.exactOptional(v.boolean()),
    aloneBecause: v.optional(LINE),
  }),
);

export const REQUEST_LINES: LineRules<Request> = {
  bytesMax: REQUEST_BYTES_MAX,
  depthMax: REQUEST_DEPTH_MAX,
  schema: v.object({
    chroot: v.string(),
    attempt: v.exactOptional(COUNT),
    newId: v.optional(COUNT),
    broker: v.exactOptional(ANNOUNCEMENT),
  }),
};

/** A view has room for the announcements of all valid requests, which it nests one level deeper, and for its own fields. */
export const VIEW_LINES: LineRules<View> = {
  bytesMax: ALL_REQUESTS_BYTES_MAX + REQUEST_BYTES_MAX,
  depthMax: REQUEST_DEPTH_MAX + 1,
  schema: v.object({
    standInId: v.string(),
    ensemble: v.array(ENDPOINT),
    lockedBy: v.optional(COUNT),
    newBrokers: COUNT,
    awaitedIds: v.optional(v.pipe(v.array(COUNT), v.maxLength(CLIENTS_MAX))),
    brokers: v.pipe(v.array(ANNOUNCEMENT), v.maxLength(CLIENTS_MAX)),
  }),
};
