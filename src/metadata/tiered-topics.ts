/** Whether a topic's stored configs turn on tiered storage. The config has no default at the broker level. */
export function isTieredTopic(configs: ReadonlyMap<string, string>): boolean {
  return configs.get('remote.storage.enable')?.trim().toLowerCase() === 'true';
}
