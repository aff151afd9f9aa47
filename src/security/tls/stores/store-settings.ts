/** Finds out from a listener's `ssl.*` settings where its stores are. It refuses the combinations that Kafka refuses. */

import { ConfigError, settingError } from '../../../config/config-key.ts';
import type { BrokerConfigNameOf } from '../../../config/definitions/broker-configs.ts';
import type { ListenerSettings } from '../../../config/listener-settings.ts';
import { looksLikePem } from './pem.ts';

export interface Setting<Value = string | null> {
  /** The name as the user typed it, with its listener prefix. */
  readonly name: string;
  readonly value: Value;
  /** Whether the value comes from a config provider. Such a value must not appear in error messages. */
  readonly isProvided: boolean;
}

export interface StoreFile {
  readonly kind: 'file';
  readonly isPem: boolean;
  readonly type: Setting;
  readonly location: Setting<string>;
  readonly password: Setting;
}

export interface InlineKeyStore {
  readonly kind: 'inline';
  readonly key: Setting<string>;
  readonly chain: Setting<string>;
}

export interface InlineTrustStore {
  readonly kind: 'inline';
  readonly certificates: Setting<string>;
}

export function settingOf(
  settings: ListenerSettings,
  name: BrokerConfigNameOf<'STRING'> | BrokerConfigNameOf<'PASSWORD'>,
): Setting {
  const nameAsSet = settings.nameAsSet(name);
  return { name: nameAsSet, value: settings.textOrNull(name), isProvided: settings.provided.has(nameAsSet) };
}

export function keyStoreSource(settings: ListenerSettings): StoreFile | InlineKeyStore | null {
  const key = settingOf(settings, 'ssl.keystore.key');
  const chain = settingOf(settings, 'ssl.keystore.certificate.chain');
  if (isSet(key) !== isSet(chain)) throw isSet(key) ? requires(key, chain) : requires(chain, key);
  const file = storeFile(settings, 'keystore', key);
  if (file !== null && !file.isPem && !isSet(file.password)) throw requires(file.location, file.password);
  return isSet(key) && isSet(chain) ? { kind: 'inline', key, chain } : file;
}

export function trustStoreSource(settings: ListenerSettings): StoreFile | InlineTrustStore | null {
  const certificates = settingOf(settings, 'ssl.truststore.certificates');
  const file = storeFile(settings, 'truststore', certificates);
  return isSet(certificates) ? { kind: 'inline', certificates } : file;
}

/** Returns null if the store is inline or absent. */
function storeFile(settings: ListenerSettings, store: 'keystore' | 'truststore', inline: Setting): StoreFile | null {
  const type = settingOf(settings, `ssl.${store}.type`);
  const location = settingOf(settings, `ssl.${store}.location`);
  const password = settingOf(settings, `ssl.${store}.password`);
  if (!isSet(inline) && !isSet(location)) {
    if (isSet(password)) throw requires(password, location);
    return null;
  }

  const format = type.value?.toUpperCase();
  if (format !== 'JKS' && format !== 'PKCS12' && format !== 'PEM') {
    throw settingError(`${type.name} must be JKS, PKCS12 or PEM.`, type.name);
  }

  const isPem = format === 'PEM';
  if (isSet(inline) && !isPem)
    throw settingError(`${inline.name} is set, so ${type.name} must be PEM.`, inline.name, type.name);
  if (isSet(inline) && isSet(location)) {
    throw settingError(
      `${inline.name} and ${location.name} are both set. Remove one of them.`,
      inline.name,
      location.name,
    );
  }
  if (isPem && isSet(password)) {
    const isInherited = settings.isPrefixed(`ssl.${store}.type`) && !settings.isPrefixed(`ssl.${store}.password`);
    throw settingError(
      `${password.name} cannot be set, because ${type.name} is PEM. ` +
        (isInherited ? 'Set it only for the listeners that need it, with their listener.name prefix.' : 'Remove it.') +
        (store === 'keystore' ? ' The password of an encrypted key belongs in ssl.key.password.' : ''),
      password.name,
      type.name,
      ...(store === 'keystore' ? ['ssl.key.password'] : []),
    );
  }

  if (!isSet(location)) return null;
  if (location.value === '') throw ConfigError.invalid(location.name, '', 'Name a file, or remove the setting.');
  // PEM text is rejected here, because later errors quote the location and would reveal a pasted private key.
  if (looksLikePem(location.value)) {
    throw settingError(
      `${location.name} must name a file. PEM text belongs in ${inline.name}.`,
      location.name,
      inline.name,
    );
  }
  return { kind: 'file', isPem, type, location, password };
}

function isSet(setting: Setting): setting is Setting<string> {
  return setting.value !== null;
}

function requires(present: Setting, absent: Setting): ConfigError {
  return settingError(`${present.name} is set, so ${absent.name} must be set too.`, present.name, absent.name);
}
