/** The rows of the cost table for the schema registry's routes. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { REGISTRY_BODY_BYTES_MAX } from '../../src/toolkit/schema-registry/http/registry-handler.ts';
import { allRegistryRoutes } from '../../src/toolkit/schema-registry/routes/route-table.ts';
import { items, worstOf } from './http-calls.ts';
import { type BrokerSetup, type CostBroker, type CostRow, type Outcome, SERVED } from './row.ts';
import { type Leaf, SCHEMA_SHAPES, type SchemaShape } from './schema-shapes.ts';

const LIMIT = /limit|(more|longer|larger|deeper) than|at most|too (complex|many)/;
const SMALL_SCHEMA = JSON.stringify({ schema: '"int"' });

/** `line` is a method and a path. The body of the response stays unread. */
async function open({ host, port }: CostBroker, line: string, body = ''): Promise<IncomingMessage> {
  const [method, path] = line.split(' ');
  const headers = { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
  const sent = request({ host, port, method, path, headers, agent: false });
  sent.end(body);
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  // The broker may close the connection in the middle of a body that it has refused.
  sent.on('error', () => undefined);
  return response;
}

async function send(broker: CostBroker, line: string, body?: string): Promise<Outcome> {
  const response = await open(broker, line, body);
  const status = response.statusCode ?? 0;
  if (status < 400) return once(response.resume(), 'end').then(() => SERVED);
  const message = Buffer.concat(await response.toArray()).toString();
  if (status >= 500) return { kind: 'failed', message };
  return [413, 429, 431].includes(status) || LIMIT.test(message) ? { kind: 'refused', message } : SERVED;
}

const broker: BrokerSetup = {
  args: [],
  fill: async (started) => void (await send(started, 'POST /subjects/1/versions', SMALL_SCHEMA)),
};

/** On a Kafka port, the root belongs to the console. */
const routes = allRegistryRoutes().filter(({ path }) => path !== '/');

/** "1" is a subject, a version and an id. */
const routeRows = routes.flatMap(({ method, path }): CostRow[] => {
  const entry = `${method} ${path}`;
  const line = entry.replaceAll('*', '1');
  const common = { entry, broker, limit: LIMIT };
  const query: CostRow = {
    ...common,
    shape: 'a long query',
    usual: 500,
    pastLimit: 7000,
    quick: ['usual'],
    run: ({ broker }, size) => send(broker, `${line}?${items(size, () => 'subject=a', '&')}`, '{}'),
  };
  const longPath: CostRow = {
    ...common,
    shape: 'a long path',
    usual: 1000,
    quick: [],
    run: ({ broker }, size) => send(broker, entry.replaceAll('*', '%3A'.repeat(size)), SMALL_SCHEMA),
  };
  const filled = (shape: string, [start, unit, end]: readonly [string, string, string]): CostRow => ({
    ...common,
    shape: `a body full of ${shape}`,
    usual: Math.floor(REGISTRY_BODY_BYTES_MAX / 11),
    pastLimit: REGISTRY_BODY_BYTES_MAX + 100,
    quick: shape === 'open arrays' ? ['usual'] : [],
    run: ({ broker }, size) => send(broker, line, `${start}${unit.repeat(size / unit.length)}${end}`),
  });
  const bodies = [
    filled('open arrays', ['{"metadata":', '[', '}']),
    filled('empty objects', ['{"schema":"\\"int\\"","unknown":[', '{},', '{}]}']),
    filled('references', ['{"schema":"\\"int\\"","references":[', '{"name":"n","subject":"1","version":1},', '{}]}']),
  ];
  return [query, ...(path.includes('*') ? [longPath] : []), ...(method === 'POST' || method === 'PUT' ? bodies : [])];
});

const bodyOf = ({ type, text }: SchemaShape, size: number, leaf: Leaf): string =>
  JSON.stringify({ schemaType: type, schema: text(size, leaf) });

/** Each row parses a second version, normalizes it and compares it with the first in both directions. */
const schemaRows = SCHEMA_SHAPES.map((each, index): CostRow => {
  const { type, shape, usual, pastLimit } = each;
  return {
    entry: 'POST /subjects/*/versions',
    shape: `${type} with ${shape}`,
    broker,
    usual,
    ...(pastLimit === undefined ? {} : { pastLimit }),
    limit: LIMIT,
    quick: ['pastLimit'],
    async prepare({ broker }, size) {
      await send(broker, `PUT /config/s${index}-${size}`, '{"compatibility":"FULL"}');
      await send(broker, `POST /subjects/s${index}-${size}/versions`, bodyOf(each, size, 'old'));
    },
    run: ({ broker }, size) =>
      send(broker, `POST /subjects/s${index}-${size}/versions?normalize=true`, bodyOf(each, size, 'new')),
  };
});

const largeSchema = (index: number): string =>
  JSON.stringify({ schema: JSON.stringify({ type: 'int', doc: String(index).padEnd(1_000_000, 'd') }) });

const fullBroker: BrokerSetup = {
  args: [],
  async fill(started) {
    for (let index = 0; index < 20; index++) await send(started, 'POST /subjects/large/versions', largeSchema(index));
  },
};

const concurrentRows: CostRow[] = [
  {
    entry: 'POST /compatibility/subjects/*/versions',
    shape: 'concurrent checks of large schemas',
    broker: fullBroker,
    usual: 10,
    limit: LIMIT,
    quick: [],
    async run({ broker }, size) {
      const check = (_: unknown, index: number) =>
        send(broker, 'POST /compatibility/subjects/large/versions', largeSchema(index));
      return worstOf(await Promise.all(Array.from({ length: size }, check)));
    },
  },
  {
    entry: 'GET /schemas',
    shape: 'slow downloads of 20 MB',
    broker: fullBroker,
    usual: 6,
    limit: LIMIT,
    quick: [],
    async run({ broker }, size) {
      const responses = await Promise.all(Array.from({ length: size }, () => open(broker, 'GET /schemas')));
      for (const response of responses) response.on('error', () => undefined).destroy();
      const isFailed = responses.some(({ statusCode = 500 }) => statusCode >= 500);
      return isFailed ? { kind: 'failed', message: 'A download failed.' } : SERVED;
    },
  },
];

export const registryRows: readonly CostRow[] = [...routeRows, ...schemaRows, ...concurrentRows];
