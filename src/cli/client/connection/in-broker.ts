import { isLoopback } from '../../../config/listeners.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { Context } from '../context.ts';
import { brokerApiClient, type HttpBackendOptions } from './http-backend.ts';

/**
 * Returns a function that runs operations inside the broker if that serves Ottla's HTTP API, and otherwise over the Kafka
 * protocol, which reveals neither super users nor the users of `--user`. Only a broker on this machine is tried,
 * because Apache Kafka logs an HTTP request as invalid.
 */
export async function inBrokerIfServed(
  context: HttpBackendOptions & Pick<Context, 'http' | 'kafka'>,
): Promise<Context['kafka']> {
  const { bootstrap, session, http, kafka } = context;
  if (!bootstrap.every(({ host }) => isLoopback(host))) return kafka;
  // Wrong connection settings get the same explanation as in the other commands.
  await session.client.retrying(() => session.client.metadata([]));
  try {
    await brokerApiClient(context).index();
    return http;
  } catch (error) {
    if (error instanceof TestkitError) return kafka;
    throw error;
  }
}
