// Ottla words its error messages itself, so a comparison with Apache Kafka cannot compare the text. It compares the facts instead:
// both messages are present or both are absent, and every name and number in Kafka's message also occurs in Ottla's.

/** Quoted values, placeholders of the normalisers, dotted or dashed names, constants and numbers. */
const FACT = /(?<!\w)'([^'\s]+)'|"([^"\s]+)"|<[\w ]+>|(?<![\w.])-?\w+(?:[._-]\w+)+|(?<![\w.])-?\w*\d\w*|\b[A-Z]{4,}\b/g;
/** Names from Kafka's Java code, syntax templates, and English words that look like names. */
const NOT_A_FACT = [
  /^(org\.apache\.|java\.|kafka\.\w+\.)/,
  /^(<unresolved>|KRAFT_VERSION_1|\{host\}:\{port\}|by_duration:<.*)$/,
  /^(non-[a-z]+|auto-\w+|\d+-bit|e\.g|i\.e|in-sync|comma-separated|topic-partition|meta-address)$/,
];
/** The text of a StringIndexOutOfBoundsException, which Kafka passes on for some malformed settings. */
const STRING_INDEXES = /begin \d+, end -?\d+, length \d+/;
const EXCEPTION = /\b[\w.]+(?:Exception|Error)\b/g;
/** kafka-features begins an error with "Can not", and kafka-reassign-partitions with the partition. */
const ERROR_LINE = /Exception|\berrors?\b|\bfailed\b|\b(can|could) not\b|^[\w.-]+-\d+: [A-Z]/i;

export function factsOf(message: string): string[] {
  const facts = [...message.replace(STRING_INDEXES, '').matchAll(FACT)].map(
    ([whole, single, double]) => single ?? double ?? whole,
  );
  return [...new Set(facts)].filter((fact) => !NOT_A_FACT.some((pattern) => pattern.test(fact)));
}

function mentions(message: string, fact: string): boolean {
  const escaped = fact.replace(/[^\w]/g, '\\$&');
  return new RegExp(`(?<!\\w)${escaped}(?!\\w)`).test(message);
}

export function statesSameFacts(apache: string, ottla: string): boolean {
  if (apache === '' || ottla === '') return apache === ottla;
  return factsOf(apache).every((fact) => mentions(ottla, fact));
}

/**
 * Returns a copy of `ottla` in which each field named `message`, `...Message` or `statusDetail` has Kafka's text if it states the
 * same facts. Comparing the result with `apache` for equality then shows every other difference.
 */
export function withKafkasMessages<T>(ottla: T, apache: unknown, key = ''): T {
  if (typeof ottla === 'string' && typeof apache === 'string') {
    return /^message$|^statusDetail$|Message$/.test(key) && statesSameFacts(apache, ottla) ? (apache as T) : ottla;
  }
  if (!isTree(ottla) || !isTree(apache)) return ottla;
  if (Array.isArray(ottla)) return ottla.map((item, index) => withKafkasMessages(item, apache[index])) as T;
  const entries = Object.entries(ottla).map(([name, value]) => [name, withKafkasMessages(value, apache[name], name)]);
  return Object.fromEntries(entries) as T;
}

/** Does the same for the output of a tool. Only lines that report an error may differ, and they must name the same exceptions. */
export function withKafkasErrorLines(ottla: string, apache: string): string {
  const apacheLines = apache.split('\n');
  const exceptionsOf = (line: string): string => (line.match(EXCEPTION) ?? []).join();
  return ottla
    .split('\n')
    .map((line, index) => {
      const expected = apacheLines[index];
      if (expected === undefined || !ERROR_LINE.test(expected) || !ERROR_LINE.test(line)) return line;
      return exceptionsOf(line) === exceptionsOf(expected) && statesSameFacts(expected, line) ? expected : line;
    })
    .join('\n');
}

function isTree(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}
