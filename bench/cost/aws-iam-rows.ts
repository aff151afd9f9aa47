/** The rows of the cost table for the two forms of an IAM login, which are parsed before the client is known. */

import { connect } from '../../src/index.ts';
import { MESSAGE_BYTES_MAX } from '../../src/security/aws-iam/signed-request.ts';
import { until } from '../../test/support/until.ts';
import { connectFor } from './kafka/exchange.ts';
import { type BrokerSetup, type CostRow, SERVED } from './row.ts';

const LOGIN = { username: 'alice', password: 'secret' };
const BROKER: BrokerSetup = { args: ['--aws-iam', '--user', `${LOGIN.username}:${LOGIN.password}`] };
const PARAMETERS = {
  Action: 'kafka-cluster:Connect',
  'X-Amz-Algorithm': 'AWS4-HMAC-SHA256',
  'X-Amz-Credential': 'alice/20260101/eu-west-1/kafka-cluster/aws4_request',
  'X-Amz-Date': '20260101T000000Z',
  'X-Amz-Expires': '900',
  'X-Amz-SignedHeaders': 'host',
  'X-Amz-Signature': '0'.repeat(64),
};

function messageOf(mechanism: string, changes: Record<string, string>): string {
  const pairs = Object.entries({ ...PARAMETERS, ...changes });
  if (mechanism === 'AWS_MSK_IAM') {
    const fields = Object.fromEntries(pairs.map(([name, value]) => [name.toLowerCase(), value]));
    return JSON.stringify({ version: '2020_10_22', host: 'localhost', ...fields });
  }
  const url = `https://localhost/?${pairs.map((pair) => pair.join('=')).join('&')}`;
  return `n,,\x01auth=Bearer ${Buffer.from(url).toString('base64url')}\x01\x01`;
}

/** `generate` returns a message of about `size` bytes, and `diagnosis` matches the cause of its ordinary refusal. */
function rowOf(mechanism: string, shape: string, diagnosis: RegExp, generate: (size: number) => string): CostRow {
  return {
    entry: `IAM login by ${mechanism}`,
    shape,
    broker: BROKER,
    usual: MESSAGE_BYTES_MAX / 16,
    pastLimit: MESSAGE_BYTES_MAX + 8,
    limit: new RegExp(`${MESSAGE_BYTES_MAX} bytes`),
    async run({ broker }, size) {
      const kafka = await connect(`${broker.host}:${broker.port}`, LOGIN);
      // Only the event has the cause. A repeated cause raises the count of its earlier event.
      const denials = () => kafka.events({ kind: 'login-denied' });
      const counts = new Map((await denials()).map(({ id, count }) => [id, count]));
      const connection = await connectFor(broker, 'SaslHandshake');
      await connection.send({ api: 'SaslHandshake', version: 1, body: { mechanism } });
      await connection.send({ api: 'SaslAuthenticate', version: 2, body: { authBytes: Buffer.from(generate(size)) } });
      connection.close();
      const message = await until(
        async () => (await denials()).find(({ id, count }) => counts.get(id) !== count)?.message ?? '',
        (found) => found !== '',
      );
      return diagnosis.test(message) ? SERVED : { kind: 'refused', message };
    },
  };
}

export const awsIamRows: readonly CostRow[] = [
  ...['AWS_MSK_IAM', 'OAUTHBEARER'].flatMap((mechanism) => [
    rowOf(mechanism, 'a long session token', /wrong secret/, (size) =>
      messageOf(mechanism, { 'X-Amz-Security-Token': '*'.repeat(size) }),
    ),
    rowOf(mechanism, 'a credential of many parts', /X-Amz-Credential/, (size) =>
      messageOf(mechanism, { 'X-Amz-Credential': ''.padEnd(size, '/20260101') }),
    ),
  ]),
  rowOf('OAUTHBEARER', 'many parameters', /32 fields/, (size) =>
    messageOf('OAUTHBEARER', { a: ''.padEnd(size, '&a') }),
  ),
  rowOf('AWS_MSK_IAM', 'deep nesting', /JSON object/, (size) => '['.repeat(size / 2).padEnd(size, ']')),
];
