/** The PLAIN login that `--user` generates for the nodes. It works even if a listener does not enable PLAIN. */
import type { BrokerSettings } from '../../config/broker-settings.ts';
import { ListenerSettings } from '../../config/listener-settings.ts';
import { loginModuleSetting, NODE_LOGIN_OPTION } from '../../config/sources/login-module-text.ts';
import { findLoginModules } from './jaas.ts';
import type { ServerMechanism } from './mechanism.ts';
import { plainExchange } from './plain-server.ts';
import { SaslError } from './sasl-error.ts';

/** Returns a PLAIN that accepts only the nodes, or undefined if the listener has no such login. */
export function nodeLoginOf(broker: BrokerSettings, listenerName: string): ServerMechanism | undefined {
  if (!broker.settings.get(loginModuleSetting(listenerName, 'PLAIN'))?.includes(NODE_LOGIN_OPTION)) return undefined;
  const { options } = findLoginModules(new ListenerSettings(broker, listenerName, 'PLAIN'), 'PLAIN', () => null)[0]!;
  if (options.get(NODE_LOGIN_OPTION) !== 'true') return undefined;
  const username = options.get('username') ?? '';
  const exchange = plainExchange(new Map([[username, options.get('password') ?? '']]));
  return {
    reauthenticationMs: 0,
    begin: () => (message) => {
      if (message.toString().split('\0', 2)[1] === username) return exchange(message);
      throw new SaslError('sasl.enabled.mechanisms does not have PLAIN');
    },
  };
}
