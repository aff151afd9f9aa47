/** Explains the errors that a broker without shortcuts has returned on purpose. */
import { type RaceNote, RaceNotes } from '../../../apis/evidence/race-notes.ts';
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import type { Permissions } from '../../../security/authorization/permissions.ts';
import type { Finding } from '../../public/explain.ts';
import { askAll } from '../broker-insight.ts';
import type { ClusterLinks, NodeOperation } from '../link/cluster-links.ts';
import { initialDelays } from './initial-delays.ts';

const RARE_REMEDY = 'To test without such races, use OTTLA_SHORTCUTS=minimal.';
const READER_HINT = "kafka-go's Reader ignores this error, and is assigned no partitions.";
const SITUATIONS: Record<RaceNote['situation'], { readonly onKafka: string; readonly remedy: string }> = {
  'auto-created': {
    onKafka: 'always does when it auto-creates a topic',
    remedy: 'Create the topic before the application starts, or retry the call.',
  },
  'new-topic': { onKafka: 'only sometimes does right after CreateTopics', remedy: `Retry the call. ${RARE_REMEDY}` },
  'new-partitions': {
    onKafka: 'only sometimes does right after CreatePartitions',
    remedy: `Repeat the call until it lists them. ${RARE_REMEDY}`,
  },
  'new-leader': { onKafka: 'only sometimes does for a new partition', remedy: `Retry the call. ${RARE_REMEDY}` },
  'new-grant': {
    onKafka: 'only sometimes does right after CreateAcls',
    remedy: `Retry the call, or first wait until DescribeAcls lists the ACL. ${RARE_REMEDY}`,
  },
  coordinator: {
    onKafka: 'nearly always does for the first such request to a new cluster, and sometimes for the next ones',
    remedy:
      'Most libraries retry these errors, so keep their retries on. That can take several seconds, so let the test wait longer.',
  },
};

export const readRaceNotes: NodeOperation<null, readonly RaceNote[]> = {
  name: 'explain.races',
  worksWhileDown: true,
  run: (node) => node.lasting(RaceNotes).all,
};

/** Includes the groups' delays. They precede the errors that a library has probably retried. */
export async function injectedErrors(cluster: ClusterLinks, permissions: Permissions): Promise<Finding[]> {
  const [notes, delays] = await Promise.all([
    visibleNotes(cluster, permissions),
    initialDelays(cluster, permissions, null),
  ]);
  notes.sort((a, b) => b.timeMs - a.timeMs);
  const findings = (isListed: (note: RaceNote) => boolean): Finding[] =>
    [...Map.groupBy(notes.filter(isListed), kindOf).values()].map(findingOf);
  return [
    ...findings(isUnretried),
    ...delays,
    ...findings((note) => note.situation !== 'coordinator' && !isUnretried(note)),
    ...findings((note) => note.situation === 'coordinator'),
  ];
}

/** Like events, these notes name other clients, so they need Describe on the cluster. */
async function visibleNotes(cluster: ClusterLinks, permissions: Permissions): Promise<RaceNote[]> {
  if (!permissions.allowsSilently('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME)) return [];
  return (await notesOf(cluster)).filter(
    ({ topic, isCleared }) => !isCleared && (topic === null || permissions.allowsSilently('DESCRIBE', 'TOPIC', topic)),
  );
}

/** Returns a finding for each kind of call that got an error until `untilMs`, and that its library does not retry. */
export async function unretriedCalls(cluster: ClusterLinks, untilMs: number): Promise<Map<string, Finding>> {
  const notes = (await notesOf(cluster)).filter((note) => note.timeMs <= untilMs && isUnretried(note));
  return new Map([...Map.groupBy(notes, kindOf)].map(([kind, ofKind]) => [kind, findingOf(ofKind)]));
}

async function notesOf(cluster: ClusterLinks): Promise<RaceNote[]> {
  return (await askAll(cluster, readRaceNotes, null)).flatMap((notes) => notes ?? []);
}

function kindOf(note: RaceNote): string {
  const { situation, api, error } = note;
  return situation === 'coordinator' ? situation : [situation, api, error, libraryRemedy(note)].join(' ');
}

/** Libraries pass a denial, and the result of an admin client's description, on to the application. */
function isUnretried(note: RaceNote): boolean {
  const { situation, api, error } = note;
  if (situation === 'coordinator') return false;
  if (error === 'TOPIC_AUTHORIZATION_FAILED' || api === 'DescribeConfigs' || api === 'DescribeTopicPartitions')
    return true;
  return libraryRemedy(note) !== null;
}

/** Returns null unless the client's library is known to give up after this result. */
function libraryRemedy(note: RaceNote): string | null {
  const { library, situation, error } = note;
  if (situation === 'new-grant') return null;
  const { remedy } = SITUATIONS[situation];
  // The Reader does retry LEADER_NOT_AVAILABLE. After this error, the application has no failed call to retry.
  if (library === 'kafka-go-reader' && error === 'UNKNOWN_TOPIC_OR_PARTITION')
    return situation === 'auto-created'
      ? `${READER_HINT} Create the topic before the application starts.`
      : `${READER_HINT} Start it only after ReadPartitions lists the topic. ${RARE_REMEDY}`;
  if (library === 'kafka-go-writer' && error !== null)
    return `kafka-go does not retry this in WriteMessages. ${remedy}`;
  const hint = library === 'kafkajs' ? kafkajsHint(note) : null;
  return hint === null ? null : `${hint} ${remedy}`;
}

function kafkajsHint({ situation, api, error, isCreator, wasRetried }: RaceNote): string | null {
  if (api === 'ListOffsets') return 'kafkajs does not retry this in fetchTopicOffsets().';
  if (api !== 'Metadata') return null;
  // Producers and consumers also request the list of all topics, but only to find the brokers.
  if (error === null) return isCreator ? "kafkajs's listTopics() returns such a list." : null;
  if (isCreator && situation === 'new-topic')
    return 'kafkajs does not retry this in fetchTopicMetadata(), or in createTopics(), where waitForLeaders: false avoids it.';
  // send() makes the same request, but repeats it.
  return wasRetried ? null : 'kafkajs does not retry this in subscribe() or fetchTopicMetadata().';
}

/** The notes must be of one kind. */
function findingOf(notes: readonly RaceNote[]): Finding {
  const first = notes[0]!;
  const { situation, topic } = first;
  const list = (textOf: (note: RaceNote) => string): string => abbreviatedList([...new Set(notes.map(textOf))]);
  const omission = situation === 'new-partitions' ? 'only the old partitions' : 'a list without the topic';
  const results = list(({ error }) => error ?? omission);
  const calls = list(({ api }) => api);
  const { onKafka, remedy } = SITUATIONS[situation];
  return {
    cause: 'injected-error',
    problem: false,
    message: `Ottla returned ${results} on purpose to ${calls} (${list(subjectOf)}), as Kafka ${onKafka}; this may be the cause of a failure.`,
    remedy: libraryRemedy(first) ?? remedy,
    ...(topic !== null && { topic }),
  };
}

function subjectOf({ clientId, topic }: RaceNote): string {
  const client = clientId === '' ? 'a client' : `client ${quoted(clientId)}`;
  return topic === null ? client : `${client} for topic ${quoted(topic)}`;
}
