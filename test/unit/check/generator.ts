// Composes a model service and its user from a seed. It plants at most one bug, so the right verdict is known.
import { SeededRandom } from '../../../src/base/seeded-random.ts';

const OUTPUT_NAMES = ['paid', 'audit', 'shipments', 'eu.orders', 'payment-failed', 'errors', 'retry-stats'];
const RETRY_NAMES = ['orders.retry', 'orders-later', 'failed-orders-retry'];
const DEAD_LETTER_NAMES = ['orders.dlq', 'orders-dlt', 'graveyard'];

/** Each returns the topics of an input. With `isFull`, the user has described inputs that take every optional write. */
const SHAPES = {
  'one output':
    ([a]) =>
    () => [a],
  copies:
    ([a, b]) =>
    () => [a, b],
  routes:
    ([a, b]) =>
    (id) => [id % 3 ? a : b],
  'routes and a copy':
    ([a, b, c]) =>
    (id) => [c, id % 3 ? a : b],
  'a partial copy':
    ([a, b]) =>
    (id, isFull) =>
      isFull || id % 3 === 0 ? [a, b] : [a],
  'two records':
    ([a]) =>
    () => [a, a],
  'one or two records':
    ([a]) =>
    (id, isFull) =>
      isFull || id % 3 === 0 ? [a, a] : [a],
  rows: () => () => [],
};

export function generate(seed: number) {
  const random = new SeededRandom(seed);
  const pick = (...choices) => choices[random.below(choices.length)];
  const names = [...OUTPUT_NAMES];
  random.shuffle(names);

  const front = pick('topic', 'topic', 'topic', 'topic', 'http', pick('http', 'outbox'));
  const shape =
    front === 'outbox'
      ? 'one output'
      : pick(...Object.keys(SHAPES).filter((each) => front === 'topic' || each !== 'rows'));
  const topicsOf = SHAPES[shape](front === 'outbox' ? ['paid'] : names);
  const [first, second] = [topicsOf(3, true), topicsOf(4, true)];
  const outputs = [...new Set([...first, ...second])];
  const hasRows = shape === 'rows' || front === 'outbox' || (front === 'topic' && pick(true, false, false));
  const writes = shape === 'rows' ? ['row'] : hasRows ? pick(['row', 'topic'], ['topic', 'row']) : ['topic'];

  const promise = front === 'topic' ? pick(null, null, null, null, 'order', 'once') : null;
  const reactions = ['exits', 'retries', 'stalls', ...(promise === 'once' ? [] : ['dead-letters'])];
  const onError =
    front === 'topic' ? pick(...reactions, ...(promise ? [] : ['retries-later', 'retries-later'])) : 'exits';
  const alwaysRetries = !promise && front !== 'outbox' && pick(true, false, false, false, false);
  const hasRetry = alwaysRetries || onError === 'retries-later';
  const onRetryError = pick('exits', 'retries', 'dead-letters');
  const hasDeadLetters = onError === 'dead-letters' || (hasRetry && onRetryError === 'dead-letters');
  const habits = {
    endpoint: { topic: null, http: 'direct', outbox: 'outbox' }[front],
    writes,
    onError,
    onRetryError,
    retryTopic: hasRetry ? pick(...RETRY_NAMES, ...(front === 'topic' && !alwaysRetries ? ['orders'] : [])) : '',
    retryMs: pick(0, 1000, 5000, 20_000),
    takesRetry: (id) => alwaysRetries && id % 4 < 2,
    deadLetterTopic: pick(...DEAD_LETTER_NAMES),
    readsDeadLetters: hasDeadLetters && pick(true, false),
    isTransactional: promise === 'once',
    commitMs: pick(0, 0, 1000, 5000, 30_000),
    deliveryMs: pick(300, 8000, 120_000),
    workMs: pick(20, 50, 200, 800),
    startMs: pick(500, 3000),
  };

  // A library sends the records of a partition in order, so waiting for the second record also waits for the first.
  const isTwice = first.length === 2 && first[0] === first[1];
  const own = [...outputs, ...(isTwice ? [`${first[0]}#2`] : []), ...(hasRows ? ['row'] : [])];
  const flawed = [
    ...own,
    ...(hasRetry ? [habits.retryTopic, ...own.map((each) => `retried ${each}`)] : []),
    ...(hasDeadLetters ? [habits.deadLetterTopic] : []),
  ];
  const losses = flawed.flatMap((write) =>
    ['unawaited', 'ignored', 'committed'].flatMap((kind) => {
      const isHarmless = kind === 'unawaited' && isTwice && [first[0], `retried ${first[0]}`].includes(write);
      const hasNoOffset = kind === 'committed' && front === 'http' && !write.startsWith('retried ');
      return isHarmless || hasNoOffset ? [] : [{ bug: [kind, write] }];
    }),
  );
  const bugs = {
    order: [
      { reverses: true },
      { onError: 'retries-later', retryTopic: 'orders.retry', onRetryError: 'exits' },
      ...(hasRows ? [{ onLookupError: 'parks', parkedMs: 25_000 }] : []),
    ],
    once: [{ isTransactional: false, deduplicates: false }],
  };
  const outboxBugs = [{ endpoint: 'direct' }, { endpoint: 'outbox-marks-first' }, { onError: 'skips' }];
  const bug = pick(null, pick(...(front === 'outbox' ? outboxBugs : promise ? pick(losses, bugs[promise]) : losses)));

  // The user names the dead letters if the service reads them back, because nothing else tells them from retries.
  const named = outputs.filter(() => pick(true, true, false));
  const namesDeadLetters =
    hasDeadLetters && (pick(true, false) || (habits.readsDeadLetters && habits.deadLetterTopic === 'graveyard'));
  const given = hasRows ? pick('both', 'both', 'rows', ...(shape === 'rows' ? [] : ['proxy'])) : 'none';
  const user = {
    to: [...(named.length > 0 ? named : outputs.slice(0, 1)), ...(namesDeadLetters ? [habits.deadLetterTopic] : [])],
    deadLetterTopics: [],
    hasDependency: given === 'both' || given === 'proxy',
    hidesRows: given === 'proxy',
    timeoutMs: 60_000,
    isFull: false,
  };
  return {
    seed,
    shape,
    front,
    promise,
    outputs,
    topicsOf,
    habits: { ...habits, ...bug },
    bug,
    user,
    latencyMs: pick(pick(300, 600, 600), 1000, 1500, 1500, 2500),
  };
}

/** Returns the arguments of `check`. */
export function argumentsOf({ seed, promise, topicsOf, habits, latencyMs }, { to, isFull, ...flags }) {
  const order = promise === 'order' && { id: { header: 'id' }, ordered: true };
  const delivery = {
    to: [...to, ...flags.deadLetterTopics],
    ...order,
    ...(promise === 'once' && { guarantee: 'exactly-once' }),
  };
  const options = { ...flags, seed, latencyMs, delivery, ...(order && { key: 'same' }) };
  return [{ ...habits, topicsOf: (id) => topicsOf(id, isFull) }, options] as const;
}

/** Returns the user who has done what a result asks for. Of two ways, the user takes the one that compares more. */
export function afterAdvice(user, summary: string, { habits }) {
  const named = (pattern) => Array.from(summary.matchAll(pattern), ([, topic]) => topic);
  const added = named(/"([^"]+)", which was not named\. (?:If that is intended, n|N)ame it/g);
  const readBack = named(/reads "([^"]+)" itself/g);
  const offered = named(/"([^"]+)"(?:, which was not named\. )?[^".]+ it with --dead-letter-topic/g);
  const final = [...offered, ...readBack].filter((topic) => topic === habits.deadLetterTopic);
  return {
    to: [...new Set([...user.to, ...added])].filter((topic) => ![...readBack, ...final].includes(topic)),
    deadLetterTopics: [...user.deadLetterTopics, ...final],
    hasDependency: user.hasDependency || summary.includes('add --dependency'),
    hidesRows: user.hidesRows && !/add --(ids|saved)-command/.test(summary),
    timeoutMs: user.timeoutMs * (summary.includes('A larger --timeout raises it') ? 3 : 1),
    isFull: user.isFull || /inputs that all (reach|have)/.test(summary),
  };
}
