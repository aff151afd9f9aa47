/** Chooses the items that the picture shows, so that it stays readable with many topics. */
import { containsWords } from '../ui/word-search.ts';
import type { Item, Items } from './items.ts';
import { FIRST_SCREEN_ROWS, hasTraffic } from './layout.ts';

/** Up to this number of topics, idle ones are shown too. */
const FEW_TOPICS = 12;
export const COLUMN_ITEMS_MAX = 40;

const names = new Intl.Collator('en', { numeric: true });
const byName = (a: Item, b: Item): number => names.compare(a.name, b.name);
const writeRankOf = ({ writeRank }: Item): number => writeRank ?? Number.MAX_SAFE_INTEGER;

export interface Choice {
  readonly search: string;
  readonly showsIdle: boolean;
  readonly showsInternal: boolean;
  readonly showsEnded: boolean;
}

export interface Selection extends Items {
  /** The numbers of hidden topics by reason, and of the items of any kind that did not fit into their column. */
  readonly hidden: { readonly idle: number; readonly internal: number; readonly excess: number };
  readonly foldedCount: number;
}

export function select(items: Items, { search, showsIdle, showsInternal, showsEnded }: Choice): Selection {
  const isSearch = search.trim() !== '';
  const matches = ({ name }: Item): boolean => containsWords(search, [name]);
  const clients = [...items.producers, ...items.consumers];
  const topicsOf = (test: (client: Item) => boolean) => new Set(clients.filter(test).flatMap(({ topics }) => topics));
  const [troubled, used, found] = [topicsOf((c) => c.hasProblem), topicsOf((c) => c.isActive), topicsOf(matches)];
  const isTroubled = (topic: Item): boolean => topic.hasProblem || troubled.has(topic.name);
  const isBusy = (topic: Item): boolean => isTroubled(topic) || hasTraffic(topic) || used.has(topic.name);

  const matching = items.topics.filter((topic) => matches(topic) || found.has(topic.name));
  const own = matching.filter((topic) => showsInternal || !topic.topic!.internal || topic.hasProblem);
  const hasFew = items.topics.filter(({ topic }) => !topic!.internal).length <= FEW_TOPICS;
  const keepsIdle = showsIdle || isSearch || hasFew;
  const isUnfolded = ({ isFolded }: Item): boolean => !isFolded || showsEnded || isSearch;
  // An ended group that differs from the folded ones may belong to the failed test, although its topic is idle.
  const hasFolded = clients.some(({ isFolded }) => isFolded);
  const ofEnded = topicsOf((c) => hasFolded && c.kind === 'group' && isUnfolded(c));
  const isRecent = (topic: Item): boolean => writeRankOf(topic) < FIRST_SCREEN_ROWS;
  const wanted = keepsIdle
    ? own
    : own.filter((topic) => isBusy(topic) || isRecent(topic) || topic.topic!.internal || ofEnded.has(topic.name));

  let excess = 0;
  /** Each test outranks those after it. Among equals, the topic that was written last comes first. */
  const best = (candidates: readonly Item[], tests: readonly ((item: Item) => boolean)[]): Item[] => {
    excess += Math.max(0, candidates.length - COLUMN_ITEMS_MAX);
    // A short column stays in the order of its names, so that it does not move when an item's state changes.
    if (candidates.length <= FIRST_SCREEN_ROWS) return candidates.toSorted(byName);
    return candidates
      .map((item) => ({ item, rank: tests.reduce((rank, test) => 2 * rank + Number(test(item)), 0) }))
      .sort((a, b) => b.rank - a.rank || writeRankOf(a.item) - writeRankOf(b.item) || byName(a.item, b.item))
      .slice(0, COLUMN_ITEMS_MAX)
      .map(({ item }) => item);
  };
  // A group may read many topics, so those that its findings name come before its others.
  const named = new Set(clients.flatMap(({ troubledTopics = [] }) => troubledTopics));
  const waiting = new Set(clients.flatMap(({ waitingTopics = [] }) => waitingTopics));
  const moving = new Set(clients.flatMap(({ movingTopics = [] }) => movingTopics));
  const topics = best(wanted, [
    matches,
    ({ name, hasProblem }) => hasProblem || named.has(name),
    ({ name }) => waiting.has(name),
    (topic) => hasTraffic(topic) || moving.has(topic.name),
    isTroubled,
    isBusy,
    ({ topic }) => topic!.written,
  ]);
  const shown = new Set(topics.map(({ name }) => name));
  const belongs = (client: Item): boolean => {
    if (client.topics.some((name) => shown.has(name))) return true;
    return matches(client) && (client.hasProblem || (client.topics.length === 0 && (keepsIdle || client.isActive)));
  };
  const column = (all: readonly Item[]) =>
    best(all.filter(belongs), [
      matches,
      (c) => c.hasProblem,
      (c) => Boolean(c.waitingTopics?.length),
      (c) => Boolean(c.movingTopics?.length),
      (c) => c.isActive,
    ]);
  const unfolded = items.consumers.filter(isUnfolded);
  const producers = column(items.producers.filter(isUnfolded));
  const consumers = column(unfolded).sort((a, b) => Number(b.isActive) - Number(a.isActive));
  const hidden = { idle: own.length - wanted.length, internal: matching.length - own.length, excess };
  return { producers, topics, consumers, hidden, foldedCount: items.consumers.length - unfolded.length };
}
