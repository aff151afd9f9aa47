/** Reads and changes the settings of a topic, a group or a broker. */
import type { ConfigChanges } from '../../public/configs.ts';
import { call } from '../shell/api.ts';
import type { OwnerType, Setting } from './config-values.ts';

export interface ConfigOwner {
  readonly type: OwnerType;
  /** The name of the topic, or the ID of the group or the broker. */
  readonly name: string;
}

export function readSettings({ type, name }: ConfigOwner, signal: AbortSignal): Promise<Setting[]> {
  if (type === 'topic') return call('topicConfigs', { topic: name }, signal);
  if (type === 'group') return call('groupConfigs', { group: name }, signal);
  return call('brokerConfigs', { broker: name }, signal);
}

export function changeSetting(
  { type, name }: ConfigOwner,
  { setting, value, isForAll }: { setting: string; value: string | null; isForAll: boolean },
): Promise<null> {
  const configs: ConfigChanges = { [setting]: value };
  if (type === 'topic') return call('setTopicConfigs', { topic: name, configs });
  if (type === 'group') return call('setGroupConfigs', { group: name, configs });
  return call('setBrokerConfigs', { broker: isForAll ? 'all' : name, configs });
}
