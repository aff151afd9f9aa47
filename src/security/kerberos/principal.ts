import { loggedName } from '../sasl/sasl-error.ts';

/** The name type is left out, because RFC 4120 makes it a hint that does not distinguish two names. */
export interface Principal {
  readonly components: readonly string[];
  readonly realm: string;
}

/** Returns a text such as `kafka/host@REALM`. Separators inside a component are escaped, so equal texts mean equal principals. */
export function principalText({ components, realm }: Principal): string {
  const escaped = (part: string): string => part.replace(/[\\/@]/g, '\\$&');
  return `${components.map(escaped).join('/')}@${escaped(realm)}`;
}

export function loggedPrincipal(principal: Principal): string {
  return loggedName(principalText(principal));
}

export function isSamePrincipal(one: Principal, other: Principal): boolean {
  return principalText(one) === principalText(other);
}
