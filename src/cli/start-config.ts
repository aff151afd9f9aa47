import { operand, ottla, wordedError, wording } from '../base/suggestion.ts';
import { ConfigError } from '../config/config-key.ts';
import { usesSasl, usesTls } from '../config/listener-protocols.ts';
import { ListenerSettings } from '../config/listener-settings.ts';
import type { BoundListener, NodeConfig } from '../config/node-config.ts';
import { providerAccess } from '../io/regular-file.ts';
import { isFormatted } from '../local/formatted-directory.ts';
import { readPropertiesFile } from '../local/start/plan-config.ts';
import { loadConfig } from '../node/settings/load-config.ts';

/** Returns the protocol of the listener that the banner and `ottla status` show. */
export function bootstrapProtocol(config: NodeConfig): string {
  return bootstrapListener(config).securityProtocol;
}

export function bootstrapServesHttp(config: NodeConfig): boolean {
  return config.httpListenerNames.has(bootstrapListener(config).name);
}

export function bootstrapServesRegistry(config: NodeConfig): boolean {
  return config.isBroker && !config.registry.isOff && (config.registry.isExplicit || bootstrapServesHttp(config));
}

/** Returns whether HTTP on the bootstrap listener accepts only tokens, or none of the listener's logins. */
export function bootstrapHttpLogin(config: NodeConfig): 'usual' | 'token' | 'impossible' {
  const { name, securityProtocol } = bootstrapListener(config);
  if (!usesSasl(securityProtocol)) return 'usual';
  const mechanisms = new ListenerSettings(config, name).list('sasl.enabled.mechanisms');
  if (mechanisms.some((mechanism) => /^(PLAIN|SCRAM-)/.test(mechanism))) return 'usual';
  return mechanisms.includes('OAUTHBEARER') ? 'token' : 'impossible';
}

/** Returns the URL of an address that has the bootstrap listener's protocol. */
export function bootstrapUrl(config: NodeConfig, address: string): string {
  return `${usesTls(bootstrapProtocol(config)) ? 'https' : 'http'}://${address}`;
}

export function bootstrapListener({
  brokerListeners,
  controllerListeners,
  clientListenerName,
}: NodeConfig): BoundListener {
  const client = brokerListeners.find(({ name }) => name === clientListenerName);
  return client ?? brokerListeners[0] ?? controllerListeners[0]!;
}

/** Loads the configuration for `ottla format`. Like `kafka-storage.sh`, it ignores environment variables. */
export function loadFormatConfig(path: string, { addsUsers }: { readonly addsUsers: boolean }): NodeConfig {
  const config = loadConfig({ file: readPropertiesFile(path), isFormatted, providerAccess });
  if (config.profile === 'kafka') return config;
  const aboutUsers = addsUsers
    ? '\n--add-scram had no effect, so no user was added. Add user_<name>="<password>" to the sasl.jaas.config of ' +
      'the listener, or start with --user name:password.'
    : '';
  throw wordedError(
    wording`${path} does not set process.roles, so it needs no formatting. Run: ${ottla('start', ...operand(path))}${aboutUsers}`,
    (message) => new ConfigError(message),
  );
}
