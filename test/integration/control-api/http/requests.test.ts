import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { EVENT_STREAMS_MAX, WAITS_MAX } from '../../../../src/toolkit/control-api/http/request-handler.ts';
import { openMany } from '../../../support/clients/many-connections.ts';
import { type CallOptions, call, open, rawConnection, rawRequest, received } from './http-client.ts';

let broker: Broker;
beforeAll(async () => {
  const config = { 'advertised.listeners': 'PLAINTEXT://Kafka.Test:9092' };
  broker = await Broker.start({ port: 0, ephemeral: true, config, topics: [{ name: 'orders' }] });
});
afterAll(() => broker.stop());

const api = (line: string, options?: CallOptions) =>
  call(broker.bootstrapServers, line.replace(' ', ' /api/v1'), options);
const PATIENT = { timeout: 60_000 };

describe('the input of an HTTP call', () => {
  it('keeps the digits of large integers and accepts a byte order mark', async () => {
    const text = '\uFEFF[{"key":"a,]","value":{"id":9007199254740993}},\r\n {"valueBase64":"/w=="}]\r\n';
    for (const body of [Buffer.from(text), Buffer.from(text, 'utf16le')]) {
      expect((await api('POST /topics/exact/records', { body })).status).toBe(200);
    }
    const { text: response, json } = await api('GET /topics/exact/records?atLeast=4&max=4&timeoutMs=60000');
    expect(response.match(/"value":\{"id":9007199254740993\}/g)).toHaveLength(2);
    expect(json).toMatchObject([{ key: 'a,]' }, { valueBase64: '/w==' }, { offset: 2 }, { offset: 3 }]);
  });

  it('types query parameters by the schema', async () => {
    await broker.createTopic('123');
    expect((await api('GET /events?topic=123&nodeId=1&kind=topic-created&kind=rebalance')).json.events).toHaveLength(1);
    expect((await api('GET /topics?internal=True')).status).toBe(200);
  });

  it.each<[string, unknown, number, string]>([
    ['GET /topics/orders/records?atleast=1', undefined, 400, 'Did you mean "atLeast"?'],
    ['GET /topics/orders/records?max=ten', undefined, 400, 'not "ten"'],
    ['GET /topics/orders/records?max=', undefined, 400, 'not ""'],
    ['GET /topics/orders/records?max=1&max=2', undefined, 400, 'more than once'],
    ['GET /topics/orders?topic=other', undefined, 400, 'part of the path'],
    ['GET /topics?__proto__=1', undefined, 400, 'no field "__proto__"'],
    ['GET /topics/%ff', undefined, 400, 'percent-encoded'],
    ['POST /topics?name=a', undefined, 400, 'in the JSON body'],
    ['POST /topics', '{"name":', 400, 'not valid JSON'],
    ['POST /topics', 'null', 400, 'must be a JSON object'],
    ['POST /topics', Buffer.from([0x7b, 0xc3, 0x7d]), 400, 'not valid UTF-8'],
    ['POST /topics', ' '.repeat(2 ** 20 + 1), 413, 'limit of 1 MiB'],
    ['POST /topics', { name: 'orders' }, 409, 'orders'],
    ['POST /topics/orders/records', { value: 1 }, 400, 'expected an array of records'],
    ['POST /topics/orders/records', '[{"value":1},]', 400, 'records[1]: this is not valid JSON'],
    ['POST /topics/orders/records', '[{"value":"1}]', 400, 'records[0]: this is not valid JSON'],
    ['POST /topics/orders/records', '[{"value":1}],[{"value":2}]', 400, 'not valid JSON'],
    ['POST /topics/orders/records', [{ value: 1 }, { valeu: 1 }], 400, 'Did you mean "value"?'],
    ['GET /topics/orders/records?atLeast=1&timeoutMs=0', undefined, 504, 'orders'],
    ['GET /metrics', undefined, 404, '--metrics-port'],
    ['GET /topic/orders/record', undefined, 404, 'Did you mean GET /api/v1/topics/{topic}/records?'],
    ['POST /snapshot', undefined, 404, 'Did you mean POST /api/v1/snapshots?'],
    ['PUT /topics', undefined, 405, 'Use GET or POST.'],
  ])('is refused for %s (case %#)', async (line, body, status, text) => {
    expect(await api(line, { body })).toMatchObject({
      status,
      json: { code: expect.stringMatching(/^OTTLA_/), message: expect.stringContaining(text) },
    });
    expect(await broker.records('orders')).toEqual([]);
  });

  it('reports the Kafka error, and points from other paths to the API', async () => {
    expect(await api('GET /topics/absent')).toMatchObject({
      status: 404,
      json: { code: 'OTTLA_NOT_FOUND', kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION' },
    });
    expect((await call(broker.bootstrapServers, 'GET /groups')).json.message).toContain('GET /api/v1/groups?');
    expect((await call(broker.bootstrapServers, 'GET /')).text).toContain('/api/v1/openapi.json');
    expect(await call(broker.bootstrapServers, 'HEAD /')).toMatchObject({ status: 200, text: '' });
  });

  it("is read although Java's HttpClient offers an upgrade to HTTP/2", async () => {
    const headers = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': 'AAEAAEAA' };
    expect((await api('POST /topics', { body: { name: 'java' }, headers })).status).toBe(201);
  });
});

describe('the guards against cross-origin requests', () => {
  it.each<[Record<string, string>, number]>([
    [{ host: 'localhost:1234' }, 200],
    [{ host: '[::1]:9092' }, 200],
    [{ host: 'kafka.TEST' }, 200],
    [{ host: 'localhost:1', origin: 'http://localhost:1', 'sec-fetch-site': 'same-origin' }, 200],
    [{ 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }, 200],
    [{ host: 'site.test:9092' }, 403],
    [{ host: 'localhost.site.test' }, 403],
    [{ host: '127.0.0.1.site.test' }, 403],
    [{ host: 'localhost:1@site.test' }, 400],
    [{ host: 'localhost:1', origin: 'http://localhost:3000' }, 403],
    [{ host: 'localhost:1', origin: 'https://localhost:1' }, 200],
    [{ origin: 'null' }, 403],
    [{ 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'image' }, 403],
    [{ 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'iframe' }, 403],
  ])('respond to %j with status %i', async (headers, status) => {
    expect((await api('GET /topics', { headers })).status).toBe(status);
  });

  it('reject every write that a browser could send without a preflight, and every preflight', async () => {
    for (const type of [null, 'text/plain', 'text/plain; application/json', 'application/x-www-form-urlencoded']) {
      expect((await api('POST /reset', { headers: { 'content-type': type } })).status).toBe(415);
    }
    const headers = { origin: 'http://site.test', 'access-control-request-method': 'DELETE' };
    for (const method of ['OPTIONS', 'DELETE']) {
      const response = await api(`${method} /topics/orders`, { headers });
      expect(response.status).toBe(403);
      expect(Object.keys(response.headers).filter((name) => name.startsWith('access-control'))).toEqual([]);
    }
    expect((await broker.topic('orders')).name).toBe('orders');
  });
});

describe('the limits', () => {
  it('refuse a large body before it is sent, and a chunked one when it has grown too large', async () => {
    const declared = rawRequest('POST /api/v1/topics/orders/records', '', 2 ** 25 + 1);
    expect(await rawConnection(broker.bootstrapServers, declared).closed).toMatch(/^HTTP\/1.1 413 .*32 MiB/s);
    const options = { body: ' '.repeat(2 ** 21), headers: { 'transfer-encoding': 'chunked' } };
    expect((await api('POST /topics', options)).status).toBe(413);
  });

  it('keep waits from blocking other calls, and free the wait of a client that disconnects', async () => {
    const request = rawRequest('GET /api/v1/events?topic=silent&waitMs=600000');
    const waiting = await openMany(WAITS_MAX + 1, () => rawConnection(broker.bootstrapServers, request));
    expect(await Promise.race(waiting.map(({ until }) => until(/\}\n/)))).toMatch(/^HTTP\/1.1 429 .*LIMIT_EXCEEDED/s);
    expect((await api('GET /topics')).status).toBe(200);
    for (const { socket } of waiting) socket.destroy();
    await expect.poll(async () => (await api('GET /topics/orders/records')).status, PATIENT).toBe(200);
  });
});

describe('the event stream', () => {
  async function follow(query: string, headers = {}) {
    const options = { headers: { accept: 'text/event-stream', ...headers } };
    const response = await open(broker.bootstrapServers, `GET /api/v1/events?${query}`, options);
    onTestFinished(() => void response.destroy());
    return { response, ...received(response) };
  }

  it('sends events as they happen, and resumes after Last-Event-ID', async () => {
    const first = await follow('kind=topic-deleted');
    expect(first.response.headers['content-type']).toMatch(/^text\/event-stream/);
    await first.until(/: keep-alive\nid: .+\n\n/);
    await broker.createTopic('first');
    await broker.deleteTopic('first');
    const message = /data: (.+)\nid: (.+)\n\n/;
    const [, data, id] = message.exec(await first.until(message))!;
    expect(JSON.parse(data!)).toMatchObject({ kind: 'topic-deleted', topic: 'first' });

    await broker.createTopic('second');
    await broker.deleteTopic('second');
    const resumed = await follow('kind=topic-deleted', { 'last-event-id': id });
    expect(await resumed.until(/"second"/)).not.toContain('"first"');
  });

  it('reports a bad filter as an ordinary error, and limits the number of open streams', async () => {
    expect((await follow('kind=rebalanse')).response.statusCode).toBe(400);
    const streams = await Promise.all(Array.from({ length: EVENT_STREAMS_MAX + 1 }, () => follow('')));
    expect(streams.map(({ response }) => response.statusCode)).toContain(429);
    for (const { response } of streams) response.destroy();
    await expect.poll(async () => (await follow('')).response.statusCode, PATIENT).toBe(200);
  });
});
