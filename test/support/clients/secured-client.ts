// kafkajs as the client of a broker that `--tls`, `--user` or the same options of Broker.start have secured.
import kafkajs, { type Admin, type Kafka } from 'kafkajs';

export interface ClientSecurity {
  readonly ca?: string | null;
  /** The client's certificate and its key. */
  readonly identity?: { readonly key: Buffer; readonly cert: Buffer };
  readonly user?: { readonly username: string; readonly password: string };
  readonly mechanism?: 'plain' | 'scram-sha-256' | 'scram-sha-512';
  /** A client that must be refused should not retry. */
  readonly retries?: number;
}

export function securedClient(bootstrapServers: string, security: ClientSecurity): Kafka {
  const { ca = null, identity, user, mechanism = 'plain', retries = 20 } = security;
  process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';
  return new kafkajs.Kafka({
    brokers: bootstrapServers.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: 30_000,
    retry: { initialRetryTime: 50, maxRetryTime: 1000, retries },
    ssl: ca === null ? false : { ca, ...identity },
    // The cast picks one member of kafkajs's union; all three take the same fields.
    ...(user === undefined ? {} : { sasl: { mechanism: mechanism as 'plain', ...user } }),
  });
}

export async function asAdmin<T>(
  bootstrapServers: string,
  security: ClientSecurity,
  use: (admin: Admin) => Promise<T>,
): Promise<T> {
  const admin = securedClient(bootstrapServers, security).admin();
  try {
    await admin.connect();
    return await use(admin);
  } finally {
    await admin.disconnect();
  }
}

export function topicsSeenBy(bootstrapServers: string, security: ClientSecurity): Promise<string[]> {
  return asAdmin(bootstrapServers, security, (admin) => admin.listTopics());
}

/** Sends one record to partition 0 with acks=all, and returns its offset. */
export async function sendOne(bootstrapServers: string, security: ClientSecurity, topic: string): Promise<number> {
  const producer = securedClient(bootstrapServers, security).producer();
  try {
    await producer.connect();
    const [result] = await producer.send({ topic, acks: -1, messages: [{ partition: 0, value: 'x' }] });
    return Number(result?.baseOffset);
  } finally {
    await producer.disconnect();
  }
}
