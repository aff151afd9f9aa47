/**
 * The rule for sources that Ottla only found: they cannot send values from variables or other files to an address of
 * their choice, and whatever else they do beyond the project's folder gets a notice.
 */
import { BITNAMI_SASL_VARIABLES } from '../containers/bitnami-security.ts';
import { isLoopback, isWildcardAddress } from '../listeners.ts';
import type { PathOutside, SettingSources, SourcedSetting } from '../sources/origins.ts';

export interface Leak {
  /** The found setting that chooses the address. */
  readonly setting: SourcedSetting;
  /** The credentials that the address would receive, unless the setting itself has the outside value. */
  readonly login?: Login;
  /** A sentence. */
  readonly reason: string;
}

type Login = Pick<SourcedSetting, 'name' | 'typed'>;

/** A long value must not push the other notices off the screen. */
const SHOWN_LENGTH_MAX = 300;
const URL_SETTING = /\.endpoint\.url$/;
const PATH_SETTING = /(^dataDir|^log\.dirs?|^metadata\.log\.dir|\.location|\.file)$/;
const LIST_OF_PATHS = /^(dataDir|log\.dirs?)$/;
const MEMBER_SETTING = /^(zookeeper\.connect|(advertised\.)?(listeners|host\.name))$/;
const BOUND_SETTING = /^(host|listeners|ottla\.metrics\.host)$/;
const QUORUM_SETTING = /^controller\.quorum\.(voters|bootstrap\.servers)$/;
/** A login module's options can name key stores and keytabs. */
const NETWORK_PATH_OPTION = /(location|keyTab)\s*=\s*["']?[\\/]{2}[^"']*\$\{/;
const LOGIN_SETTING = /^users$|sasl\.(jaas\.|oauthbearer\.(client\.credentials\.|scope$))/;
/** A reference without a path can only name a variable. */
const VARIABLE = /^\$\{[^{}:]+:[^{}:]+\}/;
const PORT = /:(-?\d+|\$\{[^{}:]+:[^{}:]+\})$/;

function hasReference(text: string): boolean {
  return /\$\{[^{}:]+:[^{}]*\}/.test(text);
}

/** Returns the `host:port` of each listener or voter. */
function addressesIn(text: string): string[] {
  const entries = text.split(',').map((entry) => entry.trim());
  return entries.filter(Boolean).map((entry) => entry.replace(/^[\w.-]*(:\/\/|@)/, ''));
}

function hostOf(address: string): string {
  if (address === '::1') return address;
  return address.replace(PORT, '').replace(/^\[(.*)\]$/, '$1');
}

/** Returns the first setting that would send such values, with the reason as a sentence. */
export function findLeak(sources: SettingSources): Leak | null {
  const login = outsideLogin(sources);
  const isForeign = foreignAddressTest(sources.listeners);
  for (const setting of sources.settings) {
    const { name, text, origin } = setting;
    if (origin === 'named') continue;
    const leak = (what: string): Leak => ({ setting, reason: `${name} ${what}.` });
    if (embedsValue(name, text)) return leak('puts a value from a variable or another file into an address');
    // A controller sets dynamic configs, and those can declare config providers of their own.
    if (QUORUM_SETTING.test(name) && addressesIn(text).some(isForeign))
      return leak("names another controller, which could read this machine's variables and files");
    const receivesLogin = name.endsWith('token.endpoint.url')
      ? isChosenUrl(text)
      : name === 'advertised.listeners' && addressesIn(text).some(isForeign);
    if (receivesLogin && login)
      return {
        ...leak(`names an address that could receive the credentials from ${login.typed ?? login.name}`),
        login,
      };
  }
  return null;
}

/** Returns the hosts of the controllers that the user named. */
export function namedControllerHosts({ settings }: SettingSources): string[] {
  const named = settings.filter(({ name, origin }) => origin === 'named' && QUORUM_SETTING.test(name));
  return named.flatMap(({ text }) => addressesIn(text).map(hostOf));
}

/** Returns the hosts that the user named for a broker in ZooKeeper mode. `resolved` has the values of references. */
export function namedMemberHosts(
  { settings }: SettingSources,
  resolved: ReadonlyMap<string, { readonly text: string }>,
): string[] {
  const named = settings.filter(({ name, origin }) => origin === 'named' && MEMBER_SETTING.test(name));
  if (!named.some(({ name }) => name === 'zookeeper.connect')) return [];
  const addresses = named.flatMap(({ name, text }) => addressesIn(resolved.get(name)?.text ?? text));
  return addresses.map((address) => hostOf(address.replace(/\/.*/s, '')) || 'localhost');
}

/** Returns what a found setting does beyond the project's folder, as a sentence without its period. */
export function settingNotice(setting: SourcedSetting, pathOutside: PathOutside): string | null {
  return wholeNotice(setting, pathOutside)?.slice(0, SHOWN_LENGTH_MAX) ?? null;
}

function wholeNotice({ name, text, isPath }: SourcedSetting, pathOutside: PathOutside): string | null {
  if (isPath) return pathNotice(`${name} uses`, pathOutside, [text]);
  const isRemote = (): boolean => text === '' || !addressesIn(text).map(hostOf).every(isLoopback);
  if (BOUND_SETTING.test(name) && isRemote()) return `${name} lets other machines connect, on ${text}`;
  if (name === 'advertised.listeners' && isRemote()) return `${name} sends clients to ${text}`;
  if (hasReference(text)) return `${name} takes a value from a variable or another file`;
  if (name === 'ottla.http.allowed.hosts' && text !== '') return `${name} admits the web pages of ${text}`;
  const pieces = LIST_OF_PATHS.test(name) ? text.split(',') : [];
  if (PATH_SETTING.test(name)) return pathNotice(`${name} uses`, pathOutside, [text, ...pieces]);
  if (!URL_SETTING.test(name) || !URL.canParse(text)) return null;
  const { host } = new URL(text);
  return host
    ? `${name} makes the broker connect to ${host}`
    : pathNotice(`${name} uses`, pathOutside, [text.replace(/^file:/i, '')]);
}

export function pathNotice(subject: string, pathOutside: PathOutside, paths: readonly string[]): string | null {
  const outside = paths.map((path) => pathOutside(path.trim())).findLast(Boolean);
  return outside ? `${subject} a path outside this folder, ${outside}` : null;
}

/** Even a host that is only bound is sent to the name server of its domain. Windows connects to a path's `\\host`. */
function embedsValue(name: string, text: string): boolean {
  if (!hasReference(text)) return false;
  if (URL_SETTING.test(name)) return isChosenUrl(text);
  if (PATH_SETTING.test(name)) return /^[\\/]{2}/.test(text);
  if (name.endsWith('sasl.jaas.config')) return NETWORK_PATH_OPTION.test(text);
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
function foreignAddressTest(listeners: string): (address: string) => boolean {
  const portOf = (address: string): string => PORT.exec(address)?.[1] ?? '';
  const ports = new Set(addressesIn(listeners).map(portOf));
  return (address) => {
    const host = hostOf(address);
    return !isVariable(host) && !(isLocal(host) && ports.has(portOf(address)));
  };
}

/** Returns a source of the broker's own SASL credentials other than the found sources and the project's folder. */
export function outsideLogin({ settings, environment, pathOutside }: SettingSources): Login | undefined {
  const isOutside = ({ name, text, origin }: SourcedSetting): boolean =>
    origin === 'named' || hasReference(text) || (PATH_SETTING.test(name) && pathOutside(text) !== null);
  const setting = settings.find((each) => LOGIN_SETTING.test(each.name) && isOutside(each));
  const variable = Object.keys(environment).find(
    (name) =>
      BITNAMI_SASL_VARIABLES.test(name) ||
      (name === 'KAFKA_OPTS' && environment[name]?.includes('java.security.auth.login.config')),
  );
  return setting ?? (variable === undefined ? undefined : { name: variable });
}

function isLocal(host: string): boolean {
  return isLoopback(host) || isWildcardAddress(host);
}

function isVariable(text: string): boolean {
  return VARIABLE.exec(text)?.[0] === text;
}
