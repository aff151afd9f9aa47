/** Builds a client's TLS context from the `ssl.*` settings of Java or librdkafka. Java's win if a file has both. */
import { ConfigError } from '../../../config/config-key.ts';
import { type ClientTls, newTlsContext, type TlsContext, tlsErrorText } from '../../../net/tls-context.ts';
import { readSettingFile } from '../../../node/security/setting-files.ts';
import { type KeyMaterial, loadKeyMaterial } from '../../../security/tls/key-material.ts';
import { allowsWeakCertificates, tlsSettingsOf } from '../../../security/tls/tls-settings.ts';
import { asListenerSettings, type ClientSettings } from './client-settings.ts';
import { readAuthorities, readPemFile } from './pem-files.ts';

export interface TrustOptions {
  /** These CAs replace all that the settings say about trusting the certificate's issuer. */
  readonly authorities?: readonly string[] | undefined;
  /** Returns the CAs to trust if none is configured, or null for the system's. */
  readonly findAuthorities?: (() => Promise<readonly string[] | null>) | undefined;
}

export interface CommandTls extends ClientTls {
  /** Repeats the search of `TrustOptions`, for a command that may have begun before the broker did. */
  findAuthorities?(): Promise<void>;
}

export const VERIFICATION_SETTING = 'enable.ssl.certificate.verification';
const HOST_CHECK_SETTING = 'ssl.endpoint.identification.algorithm';
const UNSUPPORTED = ['ssl.crl.location', 'ssl.curves.list', 'ssl.sigalgs.list', 'ssl.engine.location'];
/** librdkafka takes each of these as `PREFIX.pem` or `PREFIX.location`. */
const PEM_SETTINGS = [
  { prefix: 'ssl.ca', store: 'ssl.truststore', javaName: 'ssl.truststore.certificates' },
  { prefix: 'ssl.certificate', store: 'ssl.keystore', javaName: 'ssl.keystore.certificate.chain' },
  { prefix: 'ssl.key', store: 'ssl.keystore', javaName: 'ssl.keystore.key' },
];

/** Rejects with ConfigError. */
export async function loadTls(given: ClientSettings, trust: TrustOptions = {}): Promise<CommandTls> {
  const { authorities, findAuthorities } = trust;
  const isReplaced = (name: string) => /^ssl\.(truststore|ca)\./.test(name) || name === VERIFICATION_SETTING;
  const values = new Map([...given].filter(([name]) => authorities === undefined || !isReplaced(name)));
  const unsupported = UNSUPPORTED.find((name) => values.get(name));
  if (unsupported !== undefined) throw new ConfigError(`Ottla cannot enforce ${unsupported}. Remove the setting.`);
  if (values.get(HOST_CHECK_SETTING)?.toLowerCase() === 'none') values.set(HOST_CHECK_SETTING, '');
  // librdkafka takes a cipher list in OpenSSL's syntax, whereas every name of Java's begins with its protocol.
  const openSslCiphers = /^(?!TLS_|SSL_).+/.exec(values.get('ssl.cipher.suites') ?? '')?.[0].split(/[:, ]+/);
  if (openSslCiphers !== undefined) values.delete('ssl.cipher.suites');

  const settings = asListenerSettings(values);
  const { outgoing, verifiesHostName } = tlsSettingsOf(settings, 'SASL_SSL');
  const stores = await loadStores(values);
  const policy = {
    ...outgoing,
    ciphers: openSslCiphers ?? outgoing.ciphers,
    allowsWeakCertificates: allowsWeakCertificates(settings.settings),
  };
  const contextFor = (trustedPem: KeyMaterial['trustedPem']): TlsContext => {
    try {
      return newTlsContext({ ...stores, trustedPem }, policy);
    } catch (error) {
      throw new ConfigError(`OpenSSL rejects the ssl.* settings: ${tlsErrorText(error as Error)}.`);
    }
  };
  const trusted = authorities ?? stores.trustedPem;
  const tls = { context: contextFor(trusted), verifiesHostName, trustsAnyCertificate: !verifiesCertificate(values) };
  if (trusted !== null || findAuthorities === undefined) return tls;
  const search = async (): Promise<void> => {
    const found = await findAuthorities();
    if (found !== null) tls.context = contextFor(found);
  };
  await search();
  return Object.assign(tls, { findAuthorities: search });
}

function verifiesCertificate(values: ClientSettings): boolean {
  const text = values.get(VERIFICATION_SETTING) ?? 'true';
  if (!/^(true|t|1|false|f|0)$/i.test(text)) throw new ConfigError(`${VERIFICATION_SETTING} must be true or false.`);
  return /^[t1]/i.test(text);
}

/** Rejects with a ConfigError that names the settings as the user wrote them. */
export async function loadStores(given: ClientSettings): Promise<KeyMaterial> {
  const values = new Map(given);
  const typedNames = new Map<string, string>();
  for (const { prefix, store, javaName } of PEM_SETTINGS) {
    if (given.has(`${store}.location`) || given.has(javaName)) continue;
    const inline = given.get(`${prefix}.pem`);
    const pem = inline || pemAt(`${prefix}.location`, given);
    if (!given.has(`${store}.type`)) typedNames.set(javaName, `${prefix}.${inline ? 'pem' : 'location'}`);
    if (pem !== null) values.set(javaName, pem).set(`${store}.type`, 'PEM');
  }
  try {
    return await loadKeyMaterial(asListenerSettings(values), readSettingFile);
  } catch (error) {
    if (!(error instanceof ConfigError) || values.size === given.size) throw error;
    throw new ConfigError(error.message.replace(/ssl(\.\w+)+/g, (name) => typedNames.get(name) ?? name));
  }
}

function pemAt(name: string, values: ClientSettings): string | null {
  const path = values.get(name);
  if (!path) return null;
  if (name !== 'ssl.ca.location') return readPemFile({ name, path });
  // With "probe", librdkafka looks for the system's CAs.
  return path === 'probe' ? null : readAuthorities({ name, path }).join('\n');
}
