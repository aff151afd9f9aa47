/**
 * The host that a listener with TLS or Kerberos advertises in place of the address on which a connection arrived.
 * Clients compare that host with the certificate, and derive the service principal from it.
 *
 * The name from SNI is not used, because clients set it to names that they cannot reach.
 */
import type { X509Certificate } from 'node:crypto';
import { addressFamily, isWildcardAddress } from '../config/listeners.ts';

export interface SecuredListener {
  /** The host in `listeners`. */
  readonly host: string;
  /** The current certificate, followed by any that other brokers may have. The list is empty without TLS. */
  readonly certificates: readonly X509Certificate[];
}

/** The hosts of the listeners that accept both ::1 and 127.0.0.1. */
const DUAL_STACK_HOSTS: readonly string[] = ['localhost', '', '::'];

export function securedHost(listener: SecuredListener, localAddress: string): string {
  // Several releases of Node.js match no IPv6 address in a certificate (nodejs/node#64144), and librdkafka cannot derive
  // a service principal from one.
  const preferred = localAddress === '::1' && DUAL_STACK_HOSTS.includes(listener.host) ? '127.0.0.1' : localAddress;
  if (coversAddress(listener, preferred)) return preferred;
  // With a certificate for only ::1, that address is the one that a client can verify.
  return certifiedName(listener, localAddress) ?? (coversAddress(listener, localAddress) ? localAddress : preferred);
}

/** Whether every client is sent to an IP address, although the certificate has none. */
export function isUnverifiable(listener: SecuredListener): boolean {
  const [certificate] = listener.certificates;
  if (certificate === undefined || /(^|, )IP Address:/.test(certificate.subjectAltName ?? '')) return false;
  return certifiedName(listener, '127.0.0.1') === null;
}

function coversAddress({ certificates }: SecuredListener, address: string): boolean {
  // `checkIP` throws for a zone id, and for the empty address of a closed socket.
  const plain = address.replace(/%.*/, '');
  return addressFamily(plain) !== null && certificates.every((certificate) => certificate.checkIP(plain) !== undefined);
}

/** Returns the listener's host name at this address, if it has one that the current certificate covers. */
function certifiedName({ host, certificates }: SecuredListener, localAddress: string): string | null {
  const isLocalhost = localAddress === '127.0.0.1' || localAddress === '::1';
  const name = isWildcardAddress(host) && isLocalhost ? 'localhost' : host;
  const isName = name !== '' && addressFamily(name) === null;
  return isName && certificates[0]?.checkHost(name) !== undefined ? name : null;
}
