/**
 * The settings of one listener. As in Kafka, each `listener.name.<listener>.<key>` overrides the broker-wide `<key>`.
 * The SASL settings of one mechanism are named `listener.name.<listener>.<mechanism>.<key>`. The listener and the
 * mechanism must be written in lower case.
 */

import { BrokerSettings } from './broker-settings.ts';
import type { BrokerConfigName } from './definitions/broker-configs.ts';

export class ListenerSettings extends BrokerSettings {
  readonly listenerName: string;
  /** Maps `<key>` to the full name, such as `listener.name.<listener>.<key>`, for each setting that has a prefix. */
  readonly #prefixedNames: ReadonlyMap<string, string>;

  /** Throws ConfigError if a prefixed value is invalid. */
  constructor(broker: BrokerSettings, listenerName: string, mechanism?: string) {
    const listenerPrefix = `listener.name.${listenerName.toLowerCase()}.`;
    const prefixes =
      mechanism === undefined ? [listenerPrefix] : [listenerPrefix, `${listenerPrefix}${mechanism.toLowerCase()}.`];
    const settings = new Map(broker.settings);
    const prefixedNames = new Map<string, string>();
    for (const prefix of prefixes) {
      for (const [name, text] of broker.settings) {
        if (!name.startsWith(prefix)) continue;
        settings.set(name.slice(prefix.length), text);
        prefixedNames.set(name.slice(prefix.length), name);
      }
    }
    super(settings, broker.provided, null, broker.dataPath);
    this.listenerName = listenerName;
    this.#prefixedNames = prefixedNames;
  }

  /** Whether the value was set for this listener rather than inherited. */
  isPrefixed(name: BrokerConfigName): boolean {
    return this.#prefixedNames.has(name);
  }

  /** Returns the name under which the user set the value, for error messages. */
  nameAsSet(name: BrokerConfigName): string {
    return this.#prefixedNames.get(name) ?? name;
  }
}
