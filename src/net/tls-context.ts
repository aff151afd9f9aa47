/**
 * The TLS contexts and options for the server side and the client side of a connection. node:tls is loaded on first
 * use.
 */
import { isIPv6 } from 'node:net';
import type { ConnectionOptions, PeerCertificate, SecureContext } from 'node:tls';
import { errorMessage } from '../base/error-text.ts';
import { quotedSubject, weakness } from '../security/tls/certificate-faults.ts';
import type { KeyMaterial } from '../security/tls/key-material.ts';
import type { PrincipalMapper } from '../security/tls/principal-rules.ts';
import { StoreCertificates } from '../security/tls/store-certificates.ts';
import type { ClientAuth, TlsOffer } from '../security/tls/tls-settings.ts';

/** OpenSSL's context, together with what is needed to explain a refusal. */
export interface TlsContext extends SecureContext {
  readonly certificates: StoreCertificates;
  /** Whether the user can still allow weak certificates with a setting. */
  readonly suggestsSetting: boolean;
}

export interface TlsPolicy extends TlsOffer {
  /** Omitted by a caller that has no such setting. */
  readonly allowsWeakCertificates?: boolean;
  /** Whether this is a server that verifies client certificates. */
  readonly verifiesClients?: boolean;
}

/** OpenSSL refuses a key or a signature in the key store. The message names the certificate. */
export class WeakCertificateError extends Error {
  override name = 'WeakCertificateError';
}

export interface ServerTls {
  readonly context: TlsContext;
  readonly clientAuth: ClientAuth;
  /** Maps a client certificate to a principal. It is null if the principal does not come from the certificate. */
  readonly mapPrincipal: PrincipalMapper | null;
}

export interface ClientTls {
  readonly context: TlsContext;
  /** Whether the server's host name is verified in addition to its certificate chain. */
  readonly verifiesHostName: boolean;
  /** Turns all verification off. Only a client command does that, if its properties file says so. */
  readonly trustsAnyCertificate?: boolean;
}

/** Throws WeakCertificateError, or OpenSSL's error if it rejects the key, the protocol versions or the cipher suites. */
export function newTlsContext(material: KeyMaterial, policy: TlsPolicy): TlsContext {
  const certificates = new StoreCertificates(material);
  const suggestsSetting = policy.allowsWeakCertificates === false;
  try {
    return Object.assign(newSecureContext(material, policy), { certificates, suggestsSetting });
  } catch (error) {
    const fault = weakness(errorMessage(error), certificates.own, suggestsSetting);
    if (fault === null) throw error;
    throw new WeakCertificateError(`the certificate ${quotedSubject(certificates.own[0]!)} cannot be used: ${fault}`);
  }
}

/** Returns the TLS settings for an identity provider, whose host name is always verified, as in Kafka. */
export function httpsClientTls(stores: KeyMaterial, allowsWeakCertificates: boolean): ClientTls {
  const policy = { minVersion: 'TLSv1.2', maxVersion: 'TLSv1.3', ciphers: null, allowsWeakCertificates } as const;
  return { context: newTlsContext(stores, policy), verifiesHostName: true };
}

function newSecureContext({ keyPem, chainPem, trustedPem }: KeyMaterial, policy: TlsPolicy): SecureContext {
  const ciphers = cipherListOf(policy);
  const { SSL_OP_NO_RENEGOTIATION, SSL_OP_NO_TICKET } = process.getBuiltinModule('node:crypto').constants;
  return process.getBuiltinModule('node:tls').createSecureContext({
    ...(keyPem === null ? {} : { key: keyPem, cert: chainPem.join('\n') }),
    // Java trusts every certificate in a trust store, whether or not it is a self-signed root.
    ...(trustedPem === null ? {} : { ca: [...trustedPem], allowPartialTrustChain: true }),
    ...(ciphers === undefined ? {} : { ciphers }),
    minVersion: policy.minVersion,
    maxVersion: policy.maxVersion,
    honorCipherOrder: true,
    // Bun's BoringSSL has no DHE cipher suites, and rejects this option.
    ...(process.versions['bun'] === undefined ? { dhparam: 'auto' } : {}),
    // Renegotiation is disabled, as in Kafka, because it would let a client change its certificate after verification.
    // A resumed session skips the verification and gets a new ticket, so an expired client certificate would work for ever.
    secureOptions: SSL_OP_NO_RENEGOTIATION | (policy.verifiesClients === true ? SSL_OP_NO_TICKET : 0),
    // Without a session id context, OpenSSL fails any handshake that resumes a session with a client certificate.
    sessionIdContext: 'ottla',
  });
}

/** OpenSSL takes its security level, which limits the keys and signatures of certificates, as part of the cipher list. */
function cipherListOf({ ciphers, minVersion, allowsWeakCertificates }: TlsPolicy): string | undefined {
  if (allowsWeakCertificates !== true) return ciphers?.join(':');
  const { DEFAULT_CIPHERS } = process.getBuiltinModule('node:tls');
  // The level is valid only next to a suite of TLS 1.2, even if that version is not offered.
  const unused = minVersion === 'TLSv1.3' ? ['ECDHE-RSA-AES256-GCM-SHA384'] : [];
  return [...(ciphers ?? [DEFAULT_CIPHERS]), ...unused, '@SECLEVEL=0'].join(':');
}

/** Returns the options of `tls.connect` that decide whether the server is trusted. */
export function verificationOptions(tls: ClientTls, verifiedHost?: string): ConnectionOptions {
  const { context, verifiesHostName, trustsAnyCertificate } = tls;
  return {
    secureContext: context,
    // This is explicit so that NODE_TLS_REJECT_UNAUTHORIZED has no effect.
    rejectUnauthorized: trustsAnyCertificate !== true,
    checkServerIdentity: (host, certificate) =>
      verifiesHostName ? checkHost(verifiedHost ?? host, certificate) : undefined,
  };
}

/** Several releases of Node.js match no IPv6 address (nodejs/node#64144), so OpenSSL checks one that Node.js refuses. */
function checkHost(host: string, certificate: PeerCertificate): Error | undefined {
  const error = process.getBuiltinModule('node:tls').checkServerIdentity(host, certificate);
  if (error === undefined || !isIPv6(host) || host.includes('%')) return error;
  const { X509Certificate } = process.getBuiltinModule('node:crypto');
  return new X509Certificate(certificate.raw).checkIP(host) === undefined ? error : undefined;
}

/** Returns the cause of a TLS error without OpenSSL's source locations. */
export function tlsErrorText(error: Error): string {
  return /:error:[0-9A-F]+:[^:]*:[^:]*:([^:]+):/.exec(`:${error.message}:`)?.[1] ?? error.message;
}

/** Returns the root certificates that are built into Node.js. */
export function bundledRootsPem(): string {
  return process.getBuiltinModule('node:tls').rootCertificates.join('\n');
}
