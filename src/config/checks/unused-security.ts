/** Finds security settings that are valid but protect nothing, so that nobody relies on them. */

import { ConfigError } from '../config-key.ts';
import { AUTHORIZER_SETTING_NAMES, authorizerSettings } from '../definitions/authorizer-settings.ts';
import { listenerProtocols, usesSasl, usesTls } from '../listener-protocols.ts';
import type { ConfigFindings, GivenSettings } from '../sources/given-settings.ts';

/** The settings that restrict who can connect, without their listener prefix. */
const RESTRICTIONS = [
  { pattern: /^ssl\.client\.auth$/, isUsedBy: usesTls, protocols: 'SSL or SASL_SSL' },
  {
    pattern: /^([\w-]+\.)?sasl\.(enabled\.mechanisms|jaas\.(config|file)|oauthbearer\.jwks\.endpoint\.url)$/,
    isUsedBy: usesSasl,
    protocols: 'SASL_PLAINTEXT or SASL_SSL',
  },
];

/** Apache Kafka starts with these settings, and nodes often share one configuration, so they cause only warnings. */
export function adviseOnUnusedSecurity(
  settings: ReadonlyMap<string, string>,
  given: GivenSettings,
  findings: ConfigFindings,
): void {
  const listeners = [...listenerProtocols(settings)];
  const typedNames = (isUnused: (name: string) => boolean): string[] =>
    [...given]
      .filter(([name, { text }]) => !/^(none)?$/i.test(text.trim()) && isUnused(name))
      .map(([, { typed }]) => typed);
  for (const { pattern, isUsedBy, protocols } of RESTRICTIONS) {
    const names = typedNames((name) => {
      const [, prefix, key = name] = /^listener\.name\.([^.]+)\.(.+)$/.exec(name) ?? [];
      const concerned = listeners.filter(([listener]) => prefix === undefined || listener.toLowerCase() === prefix);
      return pattern.test(key) && concerned.length > 0 && !concerned.some(([, protocol]) => isUsedBy(protocol));
    });
    if (names.length > 0)
      findings.warn(`these settings restrict no client, because their listeners do not use ${protocols}`, { names });
  }
  if (authorizerSettings(settings).enforcesAcls) return;
  if (settings.get('allow.everyone.if.no.acl.found')?.trim().toLowerCase() !== 'false') return;
  findings.warn(
    'allow.everyone.if.no.acl.found is false, but no ACL is enforced, because authorizer.class.name is not set',
  );
}

/**
 * Throws ConfigError for a security setting that is read only at startup, but that Kafka's table does not mark as
 * read-only. Kafka stores such a dynamic config and ignores it, so a removed super user would keep every permission.
 */
export function assertNotStartupOnly(name: string): void {
  if (!AUTHORIZER_SETTING_NAMES.includes(name) && !/^ottla\.(ssl|sasl|http)\./.test(name)) return;
  throw new ConfigError(`${name} is read only at startup. Change the static configuration and restart the node.`);
}
