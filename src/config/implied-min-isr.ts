/**
 * Eligible leader replicas (KIP-966) need a cluster-wide `min.insync.replicas`, so the controller stores one and refuses
 * to delete it. In an emulated release without that feature, a stored value that equals the static one counts as unset.
 */
import type { BrokerSettings } from './broker-settings.ts';

export const MIN_ISR = 'min.insync.replicas';

interface LayeredConfig {
  readonly node: BrokerSettings;
  readonly dynamic: { readonly clusterDefault: ReadonlyMap<string, string> };
}

/** Returns the value to store instead of deleting the cluster-wide one, or null if nothing replaces the deletion. */
export function impliedMinIsr({ node, dynamic }: LayeredConfig): string | null {
  const isImplied = node.emulated?.hasEligibleLeaderReplicas === false && dynamic.clusterDefault.has(MIN_ISR);
  return isImplied ? node.parsed(MIN_ISR).text : null;
}

/** Returns a cluster-wide default as clients see it. */
export function shownClusterDefault(config: LayeredConfig, name: string): string | undefined {
  const text = config.dynamic.clusterDefault.get(name);
  return name === MIN_ISR && text === impliedMinIsr(config) ? undefined : text;
}
