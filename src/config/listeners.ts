/** Parses `listeners` and related settings: the security protocol map and the quorum's addresses. */
import { ConfigError, settingError } from './config-key.ts';
import { listText } from './config-value.ts';

export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number];

export interface Listener {
  /** The name in upper case, which is how Kafka normalises listener names. */
  readonly name: string;
  /** The host without IPv6 brackets. An empty host means all interfaces. */
  readonly host: string;
  /** With 0, the kernel picks a free port. */
  readonly port: number;
  readonly securityProtocol: SecurityProtocol;
}

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface NamedEndpoint extends Endpoint {
  readonly name: string;
}

export interface QuorumVoter extends Endpoint {
  readonly voterId: number;
}

export function parseSecurityProtocol(text: string, setting: string): SecurityProtocol {
  const protocol = SECURITY_PROTOCOLS.find((each) => each === text.toUpperCase());
  if (protocol === undefined) {
    throw settingError(
      `${setting} has the unknown protocol "${text}". Use one of: ${SECURITY_PROTOCOLS.join(', ')}.`,
      setting,
    );
  }
  return protocol;
}

/** `listener.security.protocol.map`: `NAME:PROTOCOL,…`. */
export function parseSecurityProtocolMap(text: string): Map<string, SecurityProtocol> {
  const setting = 'listener.security.protocol.map';
  const map = new Map<string, SecurityProtocol>();
  for (const entry of text.split(',').map((part) => part.trim())) {
    if (entry === '') continue;
    const colon = entry.lastIndexOf(':');
    if (colon < 0) throw settingError(`${setting} has "${entry}", which is not of the form NAME:PROTOCOL.`, setting);
    map.set(entry.slice(0, colon).trim().toUpperCase(), parseSecurityProtocol(entry.slice(colon + 1).trim(), setting));
  }
  return map;
}

const listenerPattern = /^(.*):\/\/(?:\[([0-9a-zA-Z\-%._:]*)\]|([0-9a-zA-Z\-%._:]*)):(-?[0-9]+)$/;

/** Returns null if the entry is not of the form `NAME://host:port`. */
export function splitListener(entry: string): NamedEndpoint | null {
  const match = listenerPattern.exec(entry);
  if (match === null) return null;
  return { name: match[1]!.toUpperCase(), host: match[2] ?? match[3]!, port: Number(match[4]) };
}

/** Returns the name before `://` in upper case, without validating the rest of the entry. */
export function listenerName(entry: string): string {
  const colon = entry.indexOf(':');
  if (colon < 0) throw new ConfigError(`The listener "${entry}" is not of the form NAME://host:port.`);
  return entry.slice(0, colon).toUpperCase();
}

export interface ParseListenersOptions {
  /** Whether each listener needs its own port. Advertised listeners do not: they may share a load balancer's port. */
  readonly distinctPorts: boolean;
}

export function parseListeners(
  entries: readonly string[],
  protocols: ReadonlyMap<string, SecurityProtocol>,
  { distinctPorts }: ParseListenersOptions,
): Listener[] {
  const text = entries.join(',');
  const listeners = entries.map((entry) => {
    const endpoint = splitListener(entry);
    if (endpoint === null) throw listenerError(entries, `"${entry}" is not of the form NAME://host:port.`);
    const { name, port } = endpoint;
    if (port > 65535 || port < -1) throw listenerError(entries, `${name} has the port ${port}, which is out of range.`);
    const securityProtocol = protocols.get(name);
    if (securityProtocol === undefined) {
      throw listenerError(
        entries,
        `${name} has no security protocol. Add it to listener.security.protocol.map.`,
        'listener.security.protocol.map',
      );
    }
    return { ...endpoint, securityProtocol };
  });
  if (new Set(listeners.map((listener) => listener.name)).size !== listeners.length) {
    throw settingError(`Two listeners in ${text} have the same name. Rename one of them.`, 'listeners');
  }
  if (distinctPorts) assertDistinctPorts(listeners, text);
  return listeners;
}

function listenerError(entries: readonly string[], reason: string, ...names: string[]): ConfigError {
  return settingError(`Invalid listener in ${listText(entries)}: ${reason}`, ...names);
}

/** Two listeners may share a port only if one has an IPv4 and the other an IPv6 address. Port 0 never conflicts. */
function assertDistinctPorts(listeners: readonly Listener[], text: string): void {
  const byPort = new Map<number, Listener[]>();
  for (const listener of listeners) {
    if (listener.port === 0) continue;
    byPort.getOrInsertComputed(listener.port, () => []).push(listener);
  }
  for (const [port, sharing] of byPort) {
    if (sharing.length === 1) continue;
    const families = sharing.map((listener) => addressFamily(listener.host));
    if (families.length !== 2 || !families.includes(4) || !families.includes(6)) {
      throw settingError(
        `Several listeners in ${text} use port ${port}. Give each its own port; only one IPv4 and one IPv6 address can share one.`,
        'listeners',
      );
    }
  }
}

/** Returns 4 or 6 for an IP address, and null for a host name. */
export function addressFamily(host: string): 4 | 6 | null {
  if (host.includes(':')) return 6;
  return /^[0-9]{1,3}(\.[0-9]{1,3}){3}$/.test(host) ? 4 : null;
}

/** True for `127.…`, `::1` and `localhost`. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (addressFamily(host) === 4 && host.startsWith('127.'));
}

/** Returns true for a wildcard host, which binds all interfaces and which clients cannot connect to. */
export function isWildcardAddress(host: string): boolean {
  return host === '' || host === '0.0.0.0' || host === '::';
}

/** Whether a certificate can hold this name. Some systems allow arbitrary text as the machine's name. */
export function isHostName(name: string): boolean {
  return /^[\w.-]+$/.test(name) && URL.canParse(`http://${name}`);
}

/** `host:port`, with brackets around an IPv6 address. */
export function formatEndpoint({ host, port }: Endpoint): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

export function formatListener(listener: NamedEndpoint): string {
  return `${listener.name}://${formatEndpoint(listener)}`;
}

const endpointPattern = /^(?:\[([0-9a-fA-F:.%a-zA-Z]+)\]|([0-9a-zA-Z\-._]+)):([0-9]+)$/;

export function parseEndpoint(entry: string): Endpoint | null {
  const match = endpointPattern.exec(entry);
  if (match === null) return null;
  const port = Number(match[3]);
  return port > 65535 ? null : { host: match[1] ?? match[2]!, port };
}

/** `controller.quorum.voters`: `id@host:port`. */
export function parseVoters(entries: readonly string[]): QuorumVoter[] {
  const setting = 'controller.quorum.voters';
  const form = 'Write each voter as id@host:port.';
  return entries.map((entry) => {
    const [id, address, ...rest] = entry.split('@');
    if (address === undefined || rest.length > 0) {
      throw settingError(`${setting} has "${entry}", which needs exactly one @. ${form}`, setting);
    }
    if (!/^[0-9]+$/.test(id!.trim())) {
      throw settingError(`${setting} has the voter ID "${id}", which is not a non-negative integer. ${form}`, setting);
    }
    const endpoint = parseEndpoint(address);
    if (endpoint === null) {
      throw settingError(`${setting} has "${entry}", whose address is not valid. ${form}`, setting);
    }
    return { voterId: Number(id), ...endpoint };
  });
}

/** `controller.quorum.bootstrap.servers`: `host:port`. */
export function parseBootstrapServers(entries: readonly string[]): Endpoint[] {
  const setting = 'controller.quorum.bootstrap.servers';
  return entries.map((entry) => {
    const endpoint = parseEndpoint(entry);
    if (endpoint === null) {
      throw settingError(`${setting} has "${entry}", which is not of the form host:port.`, setting);
    }
    return endpoint;
  });
}
