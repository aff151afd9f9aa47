/** Detects settings with which a project file would send values from variables or other files to an address of its choice. */
import { BITNAMI_SASL_VARIABLES } from '../../config/containers/bitnami-security.ts';
import { isLoopback, isWildcardAddress } from '../../config/listeners.ts';
import { DEFAULT_PORT } from '../../config/sources/developer-profile.ts';
import { type Environment, givenInEnvironment } from '../../config/sources/environment.ts';
import { pathOutside } from '../../io/path-outside.ts';

export interface FileSetting {
  /** The key of its line, such as `config/listeners`. */
  readonly key: string;
  readonly name: string;
  readonly text: string;
}

export interface OtherSources {
  /** The settings that were given beside the file. */
  readonly overrides: ReadonlyMap<string, string>;
  /** The variables from which the broker takes settings. */
  readonly environment: Environment;
}

export const URL_SETTING = /\.endpoint\.url$/;
export const PATH_SETTING = /(^dataDir|^log\.dirs?|^metadata\.log\.dir|\.location|\.file)$/;
export const BOUND_SETTING = /^(host|listeners|ottla\.metrics\.host)$/;
const QUORUM_SETTING = /^controller\.quorum\.(voters|bootstrap\.servers)$/;
const LOGIN_SETTING = /^users$|sasl\.(jaas\.|oauthbearer\.(client\.credentials\.|scope$))/;
/** A reference without a path can only name a variable. */
const VARIABLE = /^\$\{[^{}:]+:[^{}:]+\}/;
const PORT = /:(-?\d+|\$\{[^{}:]+:[^{}:]+\})$/;

export function hasReference(text: string): boolean {
  return /\$\{[^{}:]+:[^{}]*\}/.test(text);
}

/** Returns the `host:port` of each listener or voter. */
export function addressesIn(text: string): string[] {
  const entries = text.split(',').map((entry) => entry.trim());
  return entries.filter(Boolean).map((entry) => entry.replace(/^[\w.-]*(:\/\/|@)/, ''));
}

export function hostOf(address: string): string {
  if (address === '::1') return address;
  return address.replace(PORT, '').replace(/^\[(.*)\]$/, '$1');
}

/** Returns the first setting that would send such values, with the reason as a sentence. */
export function findLeak(
  settings: readonly FileSetting[],
  folder: string,
  others: OtherSources,
): { key: string; reason: string } | null {
  const login = outsideLogin(settings, folder, others);
  const isForeign = foreignAddressTest(settings, others);
  for (const { key, name, text } of settings) {
    const leak = (what: string) => ({ key, reason: `${name} ${what}.` });
    if (embedsValue(name, text)) return leak('puts a value from a variable or another file into an address');
    // A controller sets dynamic configs, and those can declare config providers of their own.
    if (QUORUM_SETTING.test(name) && addressesIn(text).some(isForeign))
      return leak("names another controller, which could read this machine's variables and files");
    const receivesLogin = name.endsWith('token.endpoint.url')
      ? isChosenUrl(text)
      : name === 'advertised.listeners' && addressesIn(text).some(isForeign);
    if (receivesLogin && login) return leak(`names an address that could receive the credentials from ${login}`);
  }
  return null;
}

/** Even a host that is only bound is sent to the name server of its domain. Windows connects to a path's `\\host`. */
function embedsValue(name: string, text: string): boolean {
  if (!hasReference(text)) return false;
  if (URL_SETTING.test(name)) return isChosenUrl(text);
  if (PATH_SETTING.test(name)) return /^[\\/]{2}/.test(text);
  if (!BOUND_SETTING.test(name) && !QUORUM_SETTING.test(name) && name !== 'advertised.listeners') return false;
  // A comma in a reference's path splits it, so its start is enough.
  const hosts = addressesIn(text)
    .filter((address) => address.includes('${'))
    .map(hostOf);
  return hosts.some((host) => !isLocal(host) && !isVariable(host));
}

/** If a variable supplies the server, the user has chosen it. */
function isChosenUrl(text: string): boolean {
  if (/^file:(?![\\/]{2}[^/$])/i.test(text)) return false;
  return !VARIABLE.test(text) || !/^(\/[\w.][\w./-]*)?$/.test(text.replace(VARIABLE, ''));
}

/** An address is foreign unless a variable supplies its host, or it is one of this broker's own on this machine. */
function foreignAddressTest(
  settings: readonly FileSetting[],
  { overrides }: OtherSources,
): (address: string) => boolean {
  const listeners = overrides.get('listeners') ?? settings.find(({ key }) => key === 'config/listeners')?.text;
  const portOf = (address: string): string => PORT.exec(address)?.[1] ?? '';
  const own = addressesIn(listeners ?? `:${settings.find(({ key }) => key === 'port')?.text ?? DEFAULT_PORT}`);
  const ports = new Set(own.map(portOf));
  return (address) => {
    const host = hostOf(address);
    return !isVariable(host) && !(isLocal(host) && ports.has(portOf(address)));
  };
}

/** Names a source of the broker's own SASL credentials other than the file and its folder. */
function outsideLogin(
  settings: readonly FileSetting[],
  folder: string,
  { overrides, environment }: OtherSources,
): string | undefined {
  const isOutside = ({ name, text }: FileSetting): boolean =>
    hasReference(text) || (PATH_SETTING.test(name) && pathOutside(folder, text) !== null);
  return (
    settings.find((setting) => LOGIN_SETTING.test(setting.name) && isOutside(setting))?.name ??
    [...overrides.keys()].find((name) => LOGIN_SETTING.test(name)) ??
    [...givenInEnvironment(environment)].find(([name]) => LOGIN_SETTING.test(name))?.[1].typed ??
    Object.keys(environment).find(
      (name) =>
        BITNAMI_SASL_VARIABLES.test(name) ||
        (name === 'KAFKA_OPTS' && environment[name]?.includes('java.security.auth.login.config')),
    )
  );
}

function isLocal(host: string): boolean {
  return isLoopback(host) || isWildcardAddress(host);
}

function isVariable(text: string): boolean {
  return VARIABLE.exec(text)?.[0] === text;
}
