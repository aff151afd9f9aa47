/** The feature gate of the share group APIs. */
import { KafkaError } from '../../wire/errors.ts';

export const SHARE_GROUPS_DISABLED_MESSAGE =
  'Share groups are disabled in this cluster. Enable them with: kafka-features upgrade --feature share.version=1';

export function requireShareGroups(shareGroups: { isEnabled(): boolean }): void {
  if (!shareGroups.isEnabled()) throw new KafkaError('UNSUPPORTED_VERSION', SHARE_GROUPS_DISABLED_MESSAGE);
}
