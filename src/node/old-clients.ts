/** Decides whether a broker serves the request versions that Apache Kafka 4.0 removed, and wires them into dispatch. */
import type { ApiTable, DispatchOptions } from '../apis/pipeline/dispatch.ts';
import { settingError } from '../config/config-key.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { EMULATE_RELEASE, emulatedRelease } from '../releases/emulation/emulated-release.ts';
import { isBefore } from '../releases/emulation/tables/releases.ts';
import { type OldApiServices, oldApis } from '../releases/old-clients/old-apis.ts';
import { advertisingOldVersions, isOldVersion, OLD_CLIENTS_ENABLE } from '../releases/old-clients/removed-versions.ts';

/** Throws ConfigError if the setting contradicts the emulated release. */
export function servesOldClients(config: NodeConfig): boolean {
  const text = config.settings.get(OLD_CLIENTS_ENABLE);
  const configured = text === undefined ? null : text.trim().toLowerCase() === 'true';
  const release = emulatedRelease(config);
  if (release === null) return configured ?? config.hasDeveloperShortcuts;
  const serves = isBefore(release, '4.0');
  if (configured === null || configured === serves) return serves;
  throw settingError(
    `${OLD_CLIENTS_ENABLE} is ${configured}, but the emulated Apache Kafka ${release} ${serves ? 'serves' : 'refuses'} old clients. ` +
      `Remove that setting, or change --emulate (${EMULATE_RELEASE}).`,
    OLD_CLIENTS_ENABLE,
    EMULATE_RELEASE,
  );
}

/** Tells the user how to make the broker serve old clients. */
export function oldClientRemedy(config: NodeConfig): string {
  return emulatedRelease(config) === null
    ? `set ${OLD_CLIENTS_ENABLE}=true`
    : `emulate a release before 4.0 (without an emulation, ${OLD_CLIENTS_ENABLE} decides)`;
}

export function oldClientDispatch(
  config: NodeConfig,
  table: ApiTable,
  services: OldApiServices,
): Pick<DispatchOptions, 'table' | 'otherVersions'> {
  const serves = servesOldClients(config);
  let oldApiOf: ReturnType<typeof oldApis> | undefined;
  return {
    table: serves ? advertisingOldVersions(table) : table,
    otherVersions(api, apiVersion) {
      if (!isOldVersion(api, apiVersion)) return undefined;
      oldApiOf ??= oldApis(services, serves ? null : `upgrade the client, or ${oldClientRemedy(config)}`);
      return oldApiOf(api);
    },
  };
}
