/** A topic to create at startup, as given by `--topic name:partitions[:rf[:k=v,…]]`. */
export interface TopicSpec {
  readonly name: string;
  /** -1 selects `num.partitions`. */
  readonly partitions: number;
  /** -1 selects `default.replication.factor`. */
  readonly replicationFactor: number;
  readonly configs: ReadonlyMap<string, string>;
}

/** Checks only the syntax, and throws an Error with a message for the user. The controller validates the rest. */
export function parseTopicSpec(text: string): TopicSpec {
  const [name, partitions, replicationFactor, ...rest] = text.split(':');
  if (name === undefined || name === '') throw new Error(`"${text}" has no topic name.`);
  const early = [partitions, replicationFactor].findIndex((count) => count?.includes('='));
  if (early >= 0) {
    const meant = [name, early === 0 ? '' : partitions, '', ...text.split(':').slice(early + 1)].join(':');
    throw new Error(`Settings come after the third colon, as in name:partitions:replicas:settings. Write "${meant}".`);
  }
  const configs = new Map<string, string>();
  // Config values may contain colons, so everything after the third colon belongs to the configs.
  for (const entry of rest.join(':').split(/,(?=[^,=]+=)/)) {
    if (entry === '') continue;
    const equals = entry.indexOf('=');
    if (equals <= 0) throw new Error(`"${entry}" in "${text}" is not of the form name=value.`);
    configs.set(entry.slice(0, equals), entry.slice(equals + 1));
  }
  return {
    name,
    partitions: parseCount(partitions, 'partitions', text),
    replicationFactor: parseCount(replicationFactor, 'replicas', text),
    configs,
  };
}

function parseCount(value: string | undefined, what: string, text: string): number {
  if (value === undefined || value === '') return -1;
  if (!/^\d+$/.test(value) || Number(value) === 0)
    throw new Error(`"${value}" in "${text}" is not a valid number of ${what}.`);
  return Number(value);
}
