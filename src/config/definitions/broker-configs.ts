/**
 * The table of all broker and controller settings, assembled from the files in `broker/`. This file also defines
 * synonyms, and the settings that can only be set dynamically.
 */

import { type ConfigTable, type ConfigType, key, type NamesOfType } from '../config-key.ts';
import { groupConfigs } from './broker/group-configs.ts';
import { logConfigs } from './broker/log-configs.ts';
import { nodeConfigs } from './broker/node-configs.ts';
import { quorumConfigs } from './broker/quorum-configs.ts';
import { remoteLogConfigs } from './broker/remote-log-configs.ts';
import { replicationConfigs } from './broker/replication-configs.ts';
import { securityConfigs } from './broker/security-configs.ts';
import { shareConfigs } from './broker/share-configs.ts';
import { streamsConfigs } from './broker/streams-configs.ts';
import { transactionConfigs } from './broker/transaction-configs.ts';

const allConfigs = {
  // V8 creates an object without a prototype as a dictionary, instead of deriving a new shape for each of 400 properties.
  __proto__: null,
  ...logConfigs,
  ...replicationConfigs,
  ...quorumConfigs,
  ...groupConfigs,
  ...shareConfigs,
  ...streamsConfigs,
  ...transactionConfigs,
  ...securityConfigs,
  ...remoteLogConfigs,
  ...nodeConfigs,
};
export const brokerConfigs: Omit<typeof allConfigs, '__proto__'> = allConfigs;

export type BrokerConfigName = keyof typeof brokerConfigs;
export type BrokerConfigNameOf<Type extends ConfigType> = NamesOfType<typeof brokerConfigs, Type>;

/** Settings that express the same value in different units, in order of precedence. */
const synonymGroups: readonly (readonly BrokerConfigName[])[] = [
  ['log.roll.ms', 'log.roll.hours'],
  ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
  ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
];

/** Returns the name and its synonyms, in order of precedence. */
export function brokerConfigSynonyms(name: string): readonly string[] {
  // This synonym applies in one direction only. The flush interval defaults to the scheduler interval, but the
  // scheduler interval has no synonyms.
  if (name === 'log.flush.interval.ms') return [name, 'log.flush.scheduler.interval.ms'];
  return synonymGroups.find((group) => group.some((member) => member === name)) ?? [name];
}

/** The replication throttles, which can only be set dynamically and not in a configuration file. */
export const dynamicOnlyConfigs = {
  'follower.replication.throttled.rate': key('LONG', '9223372036854775807', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum bytes per second that throttled follower replicas fetch.',
  }),
  'leader.replication.throttled.rate': key('LONG', '9223372036854775807', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum bytes per second that a leader sends for throttled replicas.',
  }),
  'replica.alter.log.dirs.io.max.bytes.per.second': key('LONG', '9223372036854775807', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum bytes per second for moving replicas between log directories.',
  }),
} satisfies ConfigTable;
