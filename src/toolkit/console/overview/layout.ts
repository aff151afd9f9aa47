/** Places the items in rows. Each topic gets a band of rows, which it shares with the clients that no earlier band has. */
import type { Item, Items } from './items.ts';

/** About this many rows are visible without scrolling. */
export const FIRST_SCREEN_ROWS = 5;

export interface Edge {
  readonly client: Item;
  readonly topic: Item;
}

export interface Layout {
  /** The row of each item, from top to bottom within a column. An item that is centred in its band may be at a half row. */
  readonly rows: ReadonlyMap<Item, number>;
  readonly rowCount: number;
  readonly edges: readonly Edge[];
}

export function layOut({ producers, topics, consumers }: Items): Layout {
  const topicsOf = (client: Item): Item[] => topics.filter(({ name }) => client.topics.includes(name));
  const rows = new Map<Item, number>();
  let rowCount = 0;
  const addBand = (columns: readonly (readonly Item[])[]): void => {
    const height = Math.max(...columns.map(({ length }) => length));
    for (const column of columns)
      for (const [index, item] of column.entries())
        rows.set(item, rowCount + Math.max(0, Math.min(height, FIRST_SCREEN_ROWS) - column.length) / 2 + index);
    rowCount += height;
  };
  const unplaced = (clients: readonly Item[]): Item[] => clients.filter((client) => !rows.has(client));
  const usersOf = (clients: readonly Item[], { name }: Item) => clients.filter((each) => each.topics.includes(name));

  // Related topics follow each other, which keeps the edges short and the stages of a pipeline in order.
  const visit = (topic: Item, tier: readonly Item[]): void => {
    if (rows.has(topic) || !tier.includes(topic)) return;
    const [writers, readers] = [unplaced(usersOf(producers, topic)), unplaced(usersOf(consumers, topic))];
    addBand([writers, [topic], readers]);
    const nextStages = producers.filter(({ groups }) => readers.some(({ name }) => groups?.includes(name)));
    for (const next of [...writers, ...readers, ...nextStages].flatMap(topicsOf)) visit(next, tier);
  };
  const isLaterStage = (topic: Item): boolean => usersOf(producers, topic).some(({ groups }) => groups?.length);
  for (const tier of tiersOf(topics, consumers)) {
    for (const topic of [...tier.filter((each) => !isLaterStage(each)), ...tier]) visit(topic, tier);
  }
  addBand([unplaced(producers), unplaced(consumers)]);

  return { rows, rowCount, edges: edgesOf([...producers, ...topics, ...consumers]) };
}

export function edgesOf(items: readonly Item[]): Edge[] {
  const byName = new Map(items.filter(({ kind }) => kind === 'topic').map((topic) => [topic.name, topic]));
  return items.flatMap((client) =>
    client.topics.flatMap((name) => byName.get(name) ?? []).map((topic) => ({ client, topic })),
  );
}

/** A test may write to its topic only once, which gives no rate, so the newest topic counts too. */
export function hasTraffic({ isActive, writeRank }: Item): boolean {
  return isActive || writeRank === 0;
}

/** In a long picture, the quiet topics of one client must not push the problems and traffic of others off the screen. */
function tiersOf(topics: readonly Item[], consumers: readonly Item[]): (readonly Item[])[] {
  if (Math.max(topics.length, consumers.length) <= FIRST_SCREEN_ROWS) return [topics];
  const named = (namesOf: (consumer: Item) => readonly string[] | undefined): Item[] => {
    const names = new Set(consumers.flatMap((each) => namesOf(each) ?? []));
    return topics.filter(({ name }) => names.has(name));
  };
  // One topic is enough to place a live group, or one whose problem names none.
  const firsts = (state: 'hasProblem' | 'isActive'): Item[] =>
    consumers.flatMap((each) => (each[state] && topics.find(({ name }) => each.topics.includes(name))) || []);
  return [
    [
      ...topics.filter(({ hasProblem }) => hasProblem),
      ...named((each) => each.troubledTopics),
      ...firsts('hasProblem'),
    ],
    named((each) => each.waitingTopics),
    [...topics.filter(hasTraffic), ...named((each) => each.movingTopics)],
    firsts('isActive'),
    topics.filter(({ topic }) => topic!.written),
    topics,
  ];
}
