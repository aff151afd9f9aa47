/** Loads one listener's TLS settings and stores, and checks that they work. */
import type { BrokerSettings } from '../../config/broker-settings.ts';
import { ConfigError, settingError } from '../../config/config-key.ts';
import { ListenerSettings } from '../../config/listener-settings.ts';
import {
  type ClientTls,
  newTlsContext,
  type ServerTls,
  type TlsPolicy,
  tlsErrorText,
  WeakCertificateError,
} from '../../net/tls-context.ts';
import { trialHandshake } from '../../net/trial-handshake.ts';
import { describeKey, quotedSubject } from '../../security/tls/certificate-faults.ts';
import { type KeyMaterial, loadKeyMaterial } from '../../security/tls/key-material.ts';
import { StoreCertificates } from '../../security/tls/store-certificates.ts';
import { assertReplaceable } from '../../security/tls/store-changes.ts';
import { type ClientAuth, tlsSettingsOf, WEAK_CERTIFICATES } from '../../security/tls/tls-settings.ts';

export interface TlsListener {
  readonly name: string;
  readonly securityProtocol: 'SSL' | 'SASL_SSL';
  /** Whether this node listens on the listener. If false, the node uses it only to connect to other nodes. */
  readonly isBound: boolean;
  readonly isInterBroker: boolean;
  readonly allowsWeakCertificates: boolean;
}

export interface ListenerTls {
  readonly settings: ListenerSettings;
  readonly material: KeyMaterial;
  readonly server: ServerTls;
  readonly client: ClientTls;
  readonly warnings: readonly string[];
}

/** Rejects with ConfigError. */
export async function loadListenerTls(
  listener: TlsListener,
  brokerSettings: BrokerSettings,
  readFile: (path: string) => Buffer,
): Promise<ListenerTls> {
  const settings = new ListenerSettings(brokerSettings, listener.name);
  const { incoming, outgoing, clientAuth, mapPrincipal, verifiesHostName } = tlsSettingsOf(
    settings,
    listener.securityProtocol,
  );

  const material = await loadKeyMaterial(settings, readFile);
  if (listener.isBound && material.keyPem === null) {
    throw settingError(
      `Listener ${listener.name} uses ${listener.securityProtocol}, but it has no key store. Set ssl.keystore.location, ` +
        'or ssl.keystore.key and ssl.keystore.certificate.chain.',
      'ssl.keystore.location',
      'ssl.keystore.key',
      'ssl.keystore.certificate.chain',
    );
  }

  const contextFor = (offer: TlsPolicy) => {
    try {
      return newTlsContext(material, { ...offer, allowsWeakCertificates: listener.allowsWeakCertificates });
    } catch (error) {
      if (error instanceof WeakCertificateError) {
        const suggested = listener.allowsWeakCertificates ? [] : [WEAK_CERTIFICATES];
        throw settingError(`In the key store of listener ${listener.name}, ${error.message}.`, ...suggested);
      }
      throw unusable(settings, material, tlsErrorText(error as Error)); // node:tls throws nothing but errors
    }
  };

  const server = {
    context: contextFor({ ...incoming, verifiesClients: clientAuth !== 'none' }),
    clientAuth,
    mapPrincipal,
  };
  const client = { context: contextFor(outgoing), verifiesHostName };

  if (listener.isBound) {
    // A trial handshake detects cipher suites that do not fit the type of the key.
    const cause = await trialHandshake({ ...server, clientAuth: 'none' });
    if (cause !== null) throw unusable(settings, material, `a trial handshake failed because ${cause}`);
  }

  const warnings = listener.isBound ? clientAuthWarnings(settings, clientAuth, material) : [];
  if (listener.allowsWeakCertificates) {
    warnings.push(
      `${WEAK_CERTIFICATES} is true, so certificates that can be forged are accepted; use it only for tests`,
    );
  }
  return { settings, material, server, client, warnings };
}

/** Whether the listener's `ssl.*` settings in `brokerSettings` are the same as when `loaded` was loaded. */
export function hasSameSettings(loaded: ListenerTls, brokerSettings: BrokerSettings): boolean {
  const before = loaded.settings;
  const after = new ListenerSettings(brokerSettings, before.listenerName);
  return [...before.settings.keys(), ...after.settings.keys()].every(
    (name) => !name.startsWith('ssl.') || before.settings.get(name) === after.settings.get(name),
  );
}

/** Rejects with ConfigError unless `next` may replace `current` at run time. */
export async function assertCanReplace(
  listener: TlsListener,
  { current, next }: { readonly current: ListenerTls; readonly next: ListenerTls },
): Promise<void> {
  assertReplaceable({ current: current.material, next: next.material }, next.settings);
  // Brokers are updated one at a time, so the old and the new stores must accept each other. The check is skipped
  // if two brokers with the current stores cannot connect either, for example because the certificate has expired.
  if (!listener.isInterBroker || (await connectionProblem(current, current)) !== null) return;
  const cause = (await connectionProblem(current, next)) ?? (await connectionProblem(next, current));
  if (cause === null) return;
  throw new ConfigError(
    `Brokers with the current and the new TLS settings of listener ${listener.name} could not connect to each other: ` +
      `${cause}. To change the CA, first add the new one to the trust store of every broker.`,
  );
}

function connectionProblem(from: ListenerTls, to: ListenerTls): Promise<string | null> {
  return trialHandshake({ ...to.server, mapPrincipal: null }, { ...from.client, verifiesHostName: false });
}

function unusable(settings: ListenerSettings, material: KeyMaterial, cause: string): ConfigError {
  const [own] = new StoreCertificates(material).own;
  const key = own === undefined ? '' : ` Its certificate ${quotedSubject(own)} has ${describeKey(own)}.`;
  const others = [settings.nameAsSet('ssl.cipher.suites'), settings.nameAsSet('ssl.enabled.protocols')];
  return settingError(
    `Listener ${settings.listenerName} cannot use its TLS settings: ${cause}.${key} Check that the key is an RSA key of at ` +
      `least 2048 bits or an EC key, and that ${others.join(' and ')} fit it.`,
    ...others,
  );
}

function clientAuthWarnings(settings: ListenerSettings, clientAuth: ClientAuth, material: KeyMaterial): string[] {
  if (clientAuth !== settings.text('ssl.client.auth')) {
    const prefixed = `listener.name.${settings.listenerName.toLowerCase()}.ssl.client.auth`;
    return [`ssl.client.auth does not apply to a SASL_SSL listener; set ${prefixed} to request client certificates`];
  }
  if (clientAuth === 'none' || material.trustedPem !== null) return [];
  return [
    'there is no trust store, so a client certificate from any public CA is accepted; set ssl.truststore.location',
  ];
}
