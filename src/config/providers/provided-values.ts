/** Records which settings have values from config providers, so that messages and DescribeConfigs do not reveal them. */

import { findKey, isSensitive } from '../config-key.ts';
import { elementsOf } from '../config-value.ts';
import { brokerConfigs, dynamicOnlyConfigs } from '../definitions/broker-configs.ts';
import { ottlaConfigs } from '../definitions/ottla-configs.ts';
import { baseName } from '../definitions/setting-names.ts';

export interface ProvidedValue {
  /** The reference as it was written, such as `${env:PASSWORD}`. */
  readonly reference: string;
  readonly value: string;
}

/**
 * A value of up to this length is concealed only where it stands as a whole word, because a short value such as 1 also
 * occurs by coincidence inside other words and numbers.
 */
const SHORT_VALUE = 3;

export class ProvidedValues {
  /** Maps a setting's full name to the values that it got from providers. Other settings have no entry. */
  readonly bySetting: ReadonlyMap<string, readonly ProvidedValue[]>;

  constructor(bySetting: Iterable<readonly [string, readonly ProvidedValue[]]> = []) {
    this.bySetting = new Map([...bySetting].filter(([, values]) => values.length > 0));
  }

  has(name: string): boolean {
    return this.bySetting.has(name);
  }

  /**
   * Replaces each provider value in `message` with the reference that produced it. If a value is a list, its individual
   * elements are replaced too.
   */
  conceal(message: string): string {
    const parts = this.#quotable()
      .flatMap(([, values]) => values)
      .flatMap(({ reference, value }) =>
        [value.trim(), ...elementsOf(value)].map((text) => ({ reference, text: text.toUpperCase() })),
      )
      .filter(({ text }) => text !== '' && text.length <= message.length)
      .sort((a, b) => b.text.length - a.text.length);
    if (parts.length === 0) return message;
    let concealed = '';
    for (let at = 0; at < message.length;) {
      const part = parts.find(
        ({ text }) =>
          message.slice(at, at + text.length).toUpperCase() === text &&
          (text.length > SHORT_VALUE || !/\w/.test(message.charAt(at - 1) + message.charAt(at + text.length))),
      );
      concealed += part?.reference ?? message[at];
      at += part?.text.length ?? 1;
    }
    return concealed;
  }

  /**
   * Withholds an error message entirely if it may concern a setting whose value comes from a provider. `conceal` is not
   * enough here. A client chooses both the file and the setting of a dynamic config, so it could provoke a message that
   * quotes the file's content in a form that `conceal` does not recognize.
   */
  concealFromClient(message: string): string {
    const quotable = this.#quotable();
    const named = quotable.filter(([name]) => message.includes(baseName(name)));
    const upperCase = message.toUpperCase();
    const isQuoted = ({ value }: ProvidedValue) =>
      elementsOf(value).some((text) => text.length > SHORT_VALUE && upperCase.includes(text.toUpperCase()));
    const concerned = named.length > 0 ? named : quotable.filter(([, values]) => values.some(isQuoted));
    const names = concerned.map(([name]) => name);
    if (names.length === 0) return message;
    return `The configs are invalid with the value of ${names.join(' or ')}. The reason is withheld, because that value comes from a config provider.`;
  }

  /**
   * Returns the values that an error message might quote. Passwords are left out, because no message quotes them.
   * Concealing a password could even reveal it: if it is a common word, the reader could guess which word was replaced.
   */
  #quotable(): [string, readonly ProvidedValue[]][] {
    return [...this.bySetting].filter(([name]) => {
      const base = baseName(name);
      return !isSensitive(
        findKey(brokerConfigs, base) ?? findKey(dynamicOnlyConfigs, base) ?? findKey(ottlaConfigs, base),
      );
    });
  }
}
