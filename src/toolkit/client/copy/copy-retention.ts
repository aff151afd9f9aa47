/** Chooses the retention of a topic that a copy creates, so that the copies last at least as long as the originals. */
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import type { ClientSession } from '../client-session.ts';
import { settingsOf } from '../records/target-topics.ts';

const LIMITS = ['retention.ms', 'retention.bytes'] as const;
const DEFAULTS = ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours', 'log.retention.bytes'];
const KAFKA_RETENTION_HOURS = 168;

type Limits = Record<(typeof LIMITS)[number], number>;

/** Returns the source's limits that exceed the broker's defaults, or none if the caller may not read them. */
export async function longerRetention(session: ClientSession, source: string): Promise<Record<string, string>> {
  if (session.client.isDenied('DESCRIBE_CONFIGS', 'TOPIC', source)) return {};
  const settings = (await settingsOf(session, 'topic', [source], ['cleanup.policy', ...LIMITS])).get(source);
  const policy = settings?.get('cleanup.policy');
  if (typeof policy !== 'string') return {};

  const defaults = await defaultLimits(session);
  const longer: Record<string, string> = {};
  for (const key of LIMITS) {
    const limit = policy.includes('delete') ? settings?.get(key) : '-1';
    if (typeof limit === 'string' && extent(Number(limit)) > extent(defaults[key])) longer[key] = limit;
  }
  return longer;
}

/** Kafka's own defaults stand in for those that the caller may not read. */
async function defaultLimits(session: ClientSession): Promise<Limits> {
  const { client } = session;
  const [settings] = client.isDenied('DESCRIBE_CONFIGS', 'CLUSTER', CLUSTER_RESOURCE_NAME)
    ? []
    : await client.retrying(async () => {
        const { brokers } = await client.metadata([]);
        return (await settingsOf(session, 'broker', [String(brokers[0]?.nodeId)], DEFAULTS)).values();
      });
  const [ms, minutes, hours, bytes] = DEFAULTS.map((key) => settings?.get(key));
  const inMinutes = Number(minutes ?? Number(hours ?? KAFKA_RETENTION_HOURS) * 60);
  return { 'retention.ms': Number(ms ?? inMinutes * 60_000), 'retention.bytes': Number(bytes ?? -1) };
}

function extent(limit: number): number {
  return limit < 0 ? Number.POSITIVE_INFINITY : limit;
}
