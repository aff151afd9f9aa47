/** Keeps the secrets on a command line out of the process title and out of error messages. */

import { findKey } from '../config/config-key.ts';
import { AUTHORIZER_SETTING_NAMES } from '../config/definitions/authorizer-settings.ts';
import { brokerConfigs } from '../config/definitions/broker-configs.ts';
import { ottlaConfigs } from '../config/definitions/ottla-configs.ts';
import { baseName } from '../config/definitions/setting-names.ts';

/** Matches the name of a setting or a flag whose value is a secret. */
export const SECRET_NAME = /^(user|[\w.-]*(password|passphrase|secret|\.key|jaas\.config))(?![\w.-])/i;

const MASK = '*';
/** Kafka's commands have many spellings for a flag, so their secrets are recognized by the name of the setting. */
const SECRET_SETTING = /((?:password|secret|jaas\.config|keystore\.key|key\.pem|user\.info)\s*=).*/is;
const URL_LOGIN = /(https?:\/\/)[^/]*@/g;

/** Returns the arguments with an asterisk in place of everything that may be a secret. */
export function maskedArguments(args: readonly string[]): string[] {
  const isKafkaCommand = args[0]?.startsWith('kafka-') === true;
  let followsSecret = false;
  return args.map((typed, index) => {
    // Without quotes, the shell splits a secret at its spaces.
    if (followsSecret && !typed.startsWith('-')) return MASK;
    followsSecret = isKafkaCommand && SECRET_SETTING.test(typed);
    const argument = isKafkaCommand
      ? typed.replace(SECRET_SETTING, `$1${MASK}`).replace(URL_LOGIN, `$1${MASK}@`)
      : typed;
    if (args[0] === 'configs' && /^[\w-]+\.[\w.-]+=/.test(argument)) return maskedValue('--override', argument);
    const [, flag = '', separator = '', value = ''] = /^(--[\w-]+(?=[=\s])|-S(?=.))([=\s]?)(.*)$/s.exec(argument) ?? [];
    const masked = maskedValue(flag, value);
    return masked === value ? maskedValue(args[index - 1] ?? '', argument) : flag + separator + masked;
  });
}

export function maskedValue(flag: string, value: string): string {
  if (flag === '--user') return value.replace(/:.*/s, `:${MASK}`);
  if (/^--([\w-]+-)?password$/.test(flag)) return MASK;
  if (flag === '--registry') return value.replace(/^(\w+:\/\/)?.*@/s, `$1${MASK}@`);
  if (flag === '--env' || flag === '--add-scram' || flag === '-S') return value.replace(/=.*/s, `=${MASK}`);
  if (flag === '--dependency') return value.replace(/^([\w.-]+=)?.*/s, `$1${MASK}`);
  if (/^--(ids|saved|feed)-command$/.test(flag) && /:.*@|password|pwd/is.test(value)) return MASK;
  if (flag !== '--override') return value;
  const [, name = '', text] = /^\s*([\w.-]*)\s*(?:=(.*))?/s.exec(value) ?? [];
  if (text === undefined || !isPublic(name)) return `${name}=${MASK}`;
  // The URL of an identity provider can carry a login or an access key.
  return name.endsWith('.url') ? value.replace(/\/\/.*@/s, `//${MASK}@`).replace(/\?.*/s, `?${MASK}`) : value;
}

/** An unknown name is not public, because it may be a misspelled password setting or a config provider's parameter. */
function isPublic(name: string): boolean {
  const configKey = findKey(brokerConfigs, baseName(name)) ?? findKey(ottlaConfigs, name);
  return configKey === undefined ? AUTHORIZER_SETTING_NAMES.includes(name) : configKey.type !== 'PASSWORD';
}

export function hasSecrets(args: readonly string[]): boolean {
  return maskedArguments(args).some((masked, index) => masked !== args[index]);
}

/** Overwrites the arguments that `ps` shows to every user of the machine. */
export function hideSecrets(args: readonly string[]): void {
  if (hasSecrets(args)) process.title = ['ottla', ...maskedArguments(args)].join(' ');
}
