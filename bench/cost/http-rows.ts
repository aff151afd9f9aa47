/** The rows of the cost table for the HTTP API. A row's entry is the name of its operation in `ROUTES`. */
import { API_ROOT } from '../../src/testkit/http/routes.ts';
import { RECORDS_MAX } from '../../src/testkit/records/encoded-record.ts';
import { type BrokerSetup, type CostBroker, type CostRow, type Outcome, SERVED } from './row.ts';

const broker: BrokerSetup = { args: ['--topic', 'orders'] };

async function post({ host, port }: CostBroker, path: string, body: string): Promise<Outcome> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`http://${host}:${port}${API_ROOT}${path}`, { method: 'POST', headers, body });
  const message = await response.text();
  return response.ok ? SERVED : { kind: response.status === 500 ? 'failed' : 'refused', message };
}

export const httpRows: readonly CostRow[] = [
  {
    entry: 'produce',
    shape: 'many small records',
    broker,
    usual: 1000,
    pastLimit: RECORDS_MAX + 1,
    limit: new RegExp(String(RECORDS_MAX)),
    run: ({ broker }, size) =>
      post(broker, '/topics/orders/records', JSON.stringify(new Array(size).fill({ value: 'v' }))),
  },
];
