import { existsSync } from 'node:fs';
import { TOOLS } from './tools.ts';

/** Whether a first argument names one of Kafka's scripts. A properties file may have a similar name, such as `kafka-dev`. */
export function namesKafkaTool(word: string): boolean {
  const name = /^(cub|kafka-[a-z-]+)(\.sh|\.bat)?$/.exec(word)?.[1];
  return name !== undefined && (name in TOOLS || !existsSync(word));
}
