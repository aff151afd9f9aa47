import { expect, test } from 'vitest';
import { envelopeHandler } from '../../../../src/apis/envelope.ts';
import { ForwardedRequests } from '../../../../src/apis/pipeline/forwarded-requests.ts';
import type { ControllerChannel } from '../../../../src/peers/controller-channel.ts';
import type { ConnectionContext } from '../../../../src/wire/connection-context.ts';
import { errorCode } from '../../../../src/wire/errors.ts';
import { deleteAclsRequest, deleteAclsResponse } from '../../../../src/wire/schema/delete-acls.ts';
import type { envelopeRequest } from '../../../../src/wire/schema/envelope.ts';
import type { ValueOf } from '../../../../src/wire/schema.ts';
import { contextOf } from '../../apis/api-fakes.ts';
import { FakeTime } from '../../replication/fakes.ts';

type Envelope = ValueOf<typeof envelopeRequest>;
const caller = { principal: 'User:CN=a:b', clientAddress: '10.1.2.3', isTokenAuthenticated: true };

/** Forwards a request of `caller` to a controller that denies the Envelope. */
async function forward(): Promise<{ envelope: Envelope; error: unknown }> {
  const sent: Envelope[] = [];
  const send = async (_exchange: unknown, { body }: { body: Envelope }) => {
    sent.push(body);
    return { body: { errorCode: errorCode('CLUSTER_AUTHORIZATION_FAILED'), responseData: null } };
  };
  const time = new FakeTime();
  const channel = { send } as unknown as ControllerChannel;
  const error = await new ForwardedRequests({ channel, clock: time, timer: time, timeoutMs: 1 })
    .ask(
      { request: deleteAclsRequest, response: deleteAclsResponse },
      3,
      { filters: [] },
      { clientId: 'app', correlationId: 1, connection: caller },
    )
    .catch((failure: unknown) => failure);
  return { envelope: sent[0]!, error };
}

async function clientOf(envelope: Envelope): Promise<ConnectionContext | undefined> {
  let client: ConnectionContext | undefined;
  const serveForwarded = async (_frame: Buffer, connection: ConnectionContext): Promise<Buffer> => {
    client = connection;
    return Buffer.alloc(0);
  };
  await envelopeHandler({ isActiveController: () => true, serveForwarded }).handle(envelope, contextOf(0));
  return client;
}

test("a forwarded request keeps the caller's principal, host and token flag", async () => {
  expect(await clientOf((await forward()).envelope)).toMatchObject(caller);
});

test("a request with an invalid client address does not get the broker's address", async () => {
  const envelope = { ...(await forward()).envelope, clientHostAddress: Buffer.alloc(3) };
  await expect(clientOf(envelope)).rejects.toMatchObject({ error: 'INVALID_REQUEST' });
});

test("a broker's missing ClusterAction is not reported as the client's", async () => {
  expect((await forward()).error).toMatchObject({
    error: 'UNKNOWN_SERVER_ERROR',
    message: expect.stringContaining('ClusterAction'),
  });
});
