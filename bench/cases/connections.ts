// Measures thousands of idle connections, and clients that send fetches but never read the responses: the memory that they cost, and their
// effect on another client's latency.
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { encodeInto } from '../../src/wire/codec.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import { apiVersionsRequest } from '../../src/wire/schema/api-versions.ts';
import { fetchRequest } from '../../src/wire/schema/fetch.ts';
import { produceRequest } from '../../src/wire/schema/produce.ts';
import { requestHeader } from '../../src/wire/schema/request-header.ts';
import type { InputOf, MessageSchema } from '../../src/wire/schema.ts';
import { Writer } from '../../src/wire/writer.ts';
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { createTopic, waitForEnd } from '../harness/log-data.ts';
import {
  alternate,
  medianOf,
  ROUNDS,
  residentMegabytes,
  rowOf,
  type Sample,
  type ServerKind,
  startServer,
} from '../harness/side-by-side.ts';
import { untilIdle } from '../harness/watch.ts';

/** This must not overflow a listen backlog, because each overflow costs a second. Apache Kafka's backlog is 50. */
const OPENED_AT_ONCE = 50;
const RECORD_BYTES = 900_000;
const RECORDS = 8;
const SLOW_READERS = 4;
/** The number of fetches that each slow reader sends. Each fetch requests the whole 7 MB log. */
const FETCHES_UNREAD = 200;
const SETTLE_MS = 1500;
const HEADER_VERSION = 1;
const TOPIC = 'bench';

const RESIDENT_PER_CONNECTION_TARGET_KB = 30;
const SLOW_READER_TARGET_MB = 16;

function frame<S extends MessageSchema>(schema: S, version: number, correlationId: number, body: InputOf<S>): Buffer {
  const writer = new Writer();
  writer.int32(0);
  const header = { requestApiKey: schema.apiKey!, requestApiVersion: version, correlationId, clientId: 'bench' };
  encodeInto(requestHeader, HEADER_VERSION, header, writer);
  encodeInto(schema, version, body, writer);
  const bytes = writer.toBuffer();
  bytes.writeInt32BE(bytes.length - 4, 0);
  return bytes;
}

const askVersions = frame(apiVersionsRequest, 0, 1, {});

function askProduce(valueBytes: number): Buffer {
  const records = buildBatch({ nowMs: 0, records: [{ timestamp: 0, key: null, value: Buffer.alloc(valueBytes) }] });
  const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
  return frame(produceRequest, 7, 2, { acks: 1, timeoutMs: 10_000, topicData });
}

function askFetch(fetchOffset: number, maxBytes: number): Buffer {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: maxBytes }];
  return frame(fetchRequest, 11, 3, { maxWaitMs: 0, minBytes: 0, maxBytes, topics: [{ topic: TOPIC, partitions }] });
}

/** A connection with one request in flight. It parses only the length of a response. */
class Client {
  readonly socket: Socket;
  /** The number of response bytes that have not arrived yet, or null before the length is known. */
  #missing: number | null = null;
  #answered: ((error: Error | null) => void) | null = null;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.on('error', () => undefined); // 'close' follows
    socket.on('close', () => this.#answered?.(new Error('the broker has closed the connection')));
    socket.on('data', (chunk) => {
      // The length prefix is never split, because it begins the first packet of a response.
      this.#missing = (this.#missing ?? 4 + chunk.readInt32BE(0)) - chunk.length;
      if (this.#missing > 0) return;
      this.#missing = null;
      this.#answered?.(null);
    });
  }

  static async open(port: number): Promise<Client> {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    await once(socket, 'connect');
    return new Client(socket);
  }

  ask(request: Buffer): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#answered = (error) => (error === null ? resolve() : reject(error));
      this.socket.write(request);
    });
  }
}

interface Latency {
  readonly medianMs: number;
  readonly p99Ms: number;
}

/** Measures round trips that each consist of one Produce and one Fetch request. */
async function latency(port: number, roundTrips: number): Promise<Latency> {
  const client = await Client.open(port);
  const [produce, fetch] = [askProduce(100), askFetch(RECORDS, 1000)];
  const samples: number[] = [];
  for (let i = 0; i < roundTrips; i++) {
    const start = performance.now();
    await client.ask(produce);
    await client.ask(fetch);
    samples.push(performance.now() - start);
  }
  client.socket.destroy();
  samples.sort((a, b) => a - b);
  return { medianMs: samples[roundTrips >> 1]!, p99Ms: samples[Math.floor(roundTrips * 0.99)]! };
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

type Alike = 'Alone' | 'AmongIdle' | 'BesideSlow';

/** The latency figures are those of one client in three situations: alone, with the idle connections, and with the slow readers. */
type Figure =
  | 'held'
  | 'residentAlone'
  | 'residentIdle'
  | 'perConnectionKb'
  | 'perReaderMb'
  | `median${Alike}`
  | `p99${Alike}`;

async function measure(kind: ServerKind, connections: number, roundTrips: number): Promise<Sample<Figure>> {
  const broker = await startServer(kind);
  const { port, pid } = broker;
  const sockets: Socket[] = [];
  try {
    await createTopic(broker, TOPIC, {});
    await waitForEnd(broker, TOPIC);
    const writer = await Client.open(port);
    for (let i = 0; i < RECORDS; i++) await writer.ask(askProduce(RECORD_BYTES));
    writer.socket.destroy();
    const alone = await latency(port, roundTrips);
    await pause(SETTLE_MS);
    const residentAlone = residentMegabytes(pid);

    for (let opened = 0; opened < connections; opened += OPENED_AT_ONCE) {
      const batch = await Promise.all(Array.from({ length: OPENED_AT_ONCE }, () => Client.open(port)));
      await Promise.all(batch.map((client) => client.ask(askVersions)));
      sockets.push(...batch.map(({ socket }) => socket));
    }
    await pause(SETTLE_MS);
    const residentIdle = residentMegabytes(pid);
    const amongIdle = await latency(port, roundTrips);
    await pause(SETTLE_MS);
    const residentBefore = residentMegabytes(pid);

    for (let reader = 0; reader < SLOW_READERS; reader++) {
      const { socket } = await Client.open(port);
      socket.pause();
      const fetch = askFetch(0, RECORDS * RECORD_BYTES);
      for (let i = 0; i < FETCHES_UNREAD; i++) socket.write(fetch);
      sockets.push(socket);
    }
    await pause(SETTLE_MS);
    const residentUnread = residentMegabytes(pid);
    const besideSlow = await latency(port, roundTrips);

    const held = sockets.filter((socket) => !socket.destroyed).length;

    // Closing all connections at once also loads the event loop, so the measurement continues until the broker is idle.
    for (const socket of sockets) socket.destroy();
    await untilIdle(pid);

    return {
      held,
      residentAlone,
      residentIdle,
      perConnectionKb: ((residentIdle - residentAlone) * 1024) / connections,
      perReaderMb: (residentUnread - residentBefore) / SLOW_READERS,
      ...{ medianAlone: alone.medianMs, p99Alone: alone.p99Ms },
      ...{ medianAmongIdle: amongIdle.medianMs, p99AmongIdle: amongIdle.p99Ms },
      ...{ medianBesideSlow: besideSlow.medianMs, p99BesideSlow: besideSlow.p99Ms },
    };
  } finally {
    for (const socket of sockets) socket.destroy();
    await broker.remove();
  }
}

export async function benchConnections({ size }: BenchOptions): Promise<BenchRow[]> {
  const connections = size === 'smoke' ? 200 : 5000;
  const roundTrips = { smoke: 50, quick: 1000, full: 10_000 }[size];
  const samples = await alternate(ROUNDS[size], (kind) => measure(kind, connections, roundTrips));
  const latencyRows = (where: string, alike: Alike): BenchRow[] => [
    rowOf(samples, `median${alike}`, { name: `produce and fetch, median, ${where}`, unit: 'ms' }),
    rowOf(samples, `p99${alike}`, { name: `produce and fetch, p99, ${where}`, unit: 'ms' }),
  ];
  return [
    rowOf(samples, 'held', { name: `connections still open, out of ${connections + SLOW_READERS}`, unit: '' }),
    rowOf(samples, 'residentAlone', { name: 'resident memory, one client', unit: 'MB' }),
    rowOf(samples, 'residentIdle', { name: `resident memory, ${connections} idle connections`, unit: 'MB' }),
    {
      name: 'resident memory of Ottla per idle connection',
      value: medianOf(samples, 'ottla', 'perConnectionKb'),
      unit: 'kB',
      target: RESIDENT_PER_CONNECTION_TARGET_KB,
    },
    {
      name: `extra resident memory per stalled consumer (${FETCHES_UNREAD} fetches of 7 MB)`,
      value: medianOf(samples, 'ottla', 'perReaderMb'),
      unit: 'MB',
      target: SLOW_READER_TARGET_MB,
    },
    ...latencyRows('alone', 'Alone'),
    ...latencyRows(`with ${connections} idle connections`, 'AmongIdle'),
    ...latencyRows(`with ${SLOW_READERS} slow readers`, 'BesideSlow'),
  ];
}
