/** The rows of the cost table for what `--oidc` parses before a login: a request for a token, and a bearer token. */
import { TOKEN_REQUEST_BYTES_MAX } from '../../src/security/oidc/token-request.ts';
import { send } from './http-calls.ts';
import { type BrokerSetup, type CostRow, SERVED } from './row.ts';

const broker: BrokerSetup = { args: ['--oidc', '--user', 'alice:secret'] };
const FORM = 'grant_type=client_credentials&client_id=alice&client_secret=secret&scope=';
const FILLINGS = { 'a long scope': 'a', 'many parameters': '&a', 'invalid escapes': '%f' };

export const oidcRows: readonly CostRow[] = [
  ...Object.entries(FILLINGS).map(
    ([shape, filling]): CostRow => ({
      entry: 'token endpoint',
      shape,
      broker,
      usual: 1600,
      pastLimit: TOKEN_REQUEST_BYTES_MAX + 1,
      limit: /limit of \d+ bytes/,
      async run({ broker: { host, port } }, size) {
        const response = await fetch(`http://${host}:${port}/oauth/token`, {
          method: 'POST',
          headers: { 'content-type': 'application/x-www-form-urlencoded' },
          body: FORM.padEnd(size, filling),
        });
        const message = await response.text();
        return response.status <= 400 ? SERVED : { kind: response.status === 413 ? 'refused' : 'failed', message };
      },
    }),
  ),
  {
    entry: 'HTTP Bearer',
    shape: 'a token of many parts',
    broker,
    usual: 6000,
    pastLimit: 66_000,
    limit: /headers are longer/,
    run: (context, size) =>
      send(context.broker, 'listTopics', { headers: { authorization: 'Bearer '.padEnd(size, 'a.') } }),
  },
];
