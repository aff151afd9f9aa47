/** The feature gate of the share group APIs. */
import { needsFeatureLevel, SHARE_VERSION } from '../../metadata/features.ts';
import { KafkaError } from '../../wire/errors.ts';

export const SHARE_GROUPS_DISABLED_MESSAGE = needsFeatureLevel('A share group', SHARE_VERSION, 1);

export function requireShareGroups(shareGroups: { isEnabled(): boolean }): void {
  if (!shareGroups.isEnabled()) throw new KafkaError('UNSUPPORTED_VERSION', SHARE_GROUPS_DISABLED_MESSAGE);
}
