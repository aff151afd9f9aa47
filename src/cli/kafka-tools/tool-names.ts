import { existsSync } from 'node:fs';
import { MISSING_SCRIPTS } from './missing-scripts.ts';
import { TOOLS } from './tools.ts';

/** Whether a first argument names one of Kafka's scripts. A properties file may have a similar name, such as `kafka-dev`. */
export function namesKafkaTool(word: string): boolean {
  // The pattern comes first, so that other commands do not load the tools.
  const name =
    /^(cub|zk[A-Z][A-Za-z-]+|trogdor|(?:kafka|zookeeper|connect|schema-registry)-[a-z\d-]+)(\.sh|\.bat)?$/.exec(
      word,
    )?.[1];
  return name !== undefined && (name in TOOLS || name in MISSING_SCRIPTS || !existsSync(word));
}
