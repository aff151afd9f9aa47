/** Sends the request of a Kafka row, and classifies what comes back. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ErrorName, errorCode } from '../../../src/wire/errors.ts';
import {
  type Body,
  RawConnection,
  type RawRequest,
  schemaOf,
  versionsOf,
} from '../../../test/support/clients/raw-client.ts';
import { type CostBroker, type CostRow, type Outcome, SERVED } from '../row.ts';
import { controllerPortOf, kafkaBroker, valuesOf } from './broker.ts';

/** The errors with which the broker refuses a request for its size. */
const REFUSALS: readonly ErrorName[] = [
  'POLICY_VIOLATION',
  'INVALID_REGULAR_EXPRESSION',
  'SHARE_SESSION_LIMIT_REACHED',
];
const SILENCE_MS = 240_000;
const LOG_POLLS_MAX = 500;

export interface RequestRowOptions extends Pick<CostRow, 'usual' | 'pastLimit' | 'limit' | 'quick'> {
  /** The default is the newest. */
  readonly version?: number;
  /** The errors that count as a refusal, if they are not the usual ones. */
  readonly refusals?: readonly ErrorName[];
}

/** Returns a row that sends one request. A buffer is sent as the body unchanged. */
export function requestRow(
  api: string,
  shape: string,
  { version = versionsOf(api).at(-1)!, refusals, ...sizes }: RequestRowOptions,
  generate: (size: number) => Body | Buffer,
): CostRow {
  return {
    entry: api,
    shape,
    broker: kafkaBroker,
    ...sizes,
    async run({ broker }, size) {
      const body = generate(size);
      const content = Buffer.isBuffer(body) ? { rawBody: body.toString('hex') } : { body };
      const request = { api, version, ...content };
      const connection = await connectFor(broker, api);
      return exchange(broker, connection, request, refusals).finally(() => connection.close());
    },
  };
}

export function connectFor(broker: CostBroker, api: string): Promise<RawConnection> {
  const isForBroker = schemaOf(`${api}Request`).listeners?.includes('broker') ?? true;
  return RawConnection.open({ host: broker.host, port: isForBroker ? broker.port : controllerPortOf(broker) });
}

export async function exchange(
  broker: CostBroker,
  connection: RawConnection,
  request: RawRequest,
  refusals = REFUSALS,
): Promise<Outcome> {
  const logStart = broker.output().length;
  const answer = await connection.send(request, SILENCE_MS);
  if (answer.kind === 'closed') return { kind: 'refused', message: await reasonToClose(broker, logStart) };
  if (answer.kind !== 'answer') return { kind: 'failed', message: 'The request got no response.' };
  const codes = valuesOf(answer.body, /rrorCode$/);
  const messages = (): string => [...valuesOf(answer.body, /rrorMessage$/)].slice(0, 3).join(' ');
  if (codes.has(errorCode('UNKNOWN_SERVER_ERROR'))) {
    return { kind: 'failed', message: `UNKNOWN_SERVER_ERROR: ${messages()}` };
  }
  const refusal = refusals.find((error) => codes.has(errorCode(error)));
  return refusal === undefined ? SERVED : { kind: 'refused', message: `${refusal}: ${messages()}` };
}

async function reasonToClose(broker: CostBroker, logStart: number): Promise<string> {
  for (let poll = 0; poll < LOG_POLLS_MAX; poll++) {
    const reason = /closing a client's connection: .*/.exec(broker.output().slice(logStart))?.[0];
    if (reason !== undefined) return reason;
    await sleep(10);
  }
  return 'The connection closed, and the log does not say why.';
}
