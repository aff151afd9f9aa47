/** Creates a node's delegation token support from the `delegation.token.*` settings. */
import type { BrokerSettings } from '../../config/broker-settings.ts';
import { DelegationTokens } from '../../security/tokens/delegation-tokens.ts';

export function newDelegationTokens(settings: BrokerSettings): DelegationTokens {
  return new DelegationTokens({
    secretKey: settings.textOrNull('delegation.token.secret.key'),
    maxLifetimeMs: settings.number('delegation.token.max.lifetime.ms'),
    renewPeriodMs: settings.number('delegation.token.expiry.time.ms'),
  });
}
