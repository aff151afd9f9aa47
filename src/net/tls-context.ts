/**
 * The TLS contexts and options for the server side and the client side of a connection. node:tls is loaded on first
 * use.
 */
import type { ConnectionOptions, SecureContext } from 'node:tls';
import type { KeyMaterial } from '../security/tls/key-material.ts';
import type { PrincipalMapper } from '../security/tls/principal-rules.ts';
import type { ClientAuth, TlsOffer } from '../security/tls/tls-settings.ts';

export interface ServerTls {
  readonly context: SecureContext;
  readonly clientAuth: ClientAuth;
  /** Maps a client certificate to a principal. It is null if the principal does not come from the certificate. */
  readonly mapPrincipal: PrincipalMapper | null;
}

export interface ClientTls {
  readonly context: SecureContext;
  /** Whether the server's host name is verified. Its certificate chain is always verified. */
  readonly verifiesHostName: boolean;
}

/** Throws OpenSSL's error if OpenSSL rejects the key, or the protocol versions or cipher suites in `offer`. */
export function newTlsContext({ keyPem, chainPem, trustedPem }: KeyMaterial, offer: TlsOffer): SecureContext {
  return process.getBuiltinModule('node:tls').createSecureContext({
    ...(keyPem === null ? {} : { key: keyPem, cert: chainPem.join('\n') }),
    // Java trusts every certificate in a trust store, whether or not it is a self-signed root.
    ...(trustedPem === null ? {} : { ca: [...trustedPem], allowPartialTrustChain: true }),
    ...(offer.ciphers === null ? {} : { ciphers: offer.ciphers.join(':') }),
    minVersion: offer.minVersion,
    maxVersion: offer.maxVersion,
    honorCipherOrder: true,
    dhparam: 'auto',
    // Renegotiation is disabled, as in Kafka, because it would let a client change its certificate after verification.
    secureOptions: process.getBuiltinModule('node:crypto').constants.SSL_OP_NO_RENEGOTIATION,
    // Without a session id context, OpenSSL fails any handshake that resumes a session with a client certificate.
    sessionIdContext: 'ottla',
  });
}

/** Returns the options of `tls.connect` that decide whether the server is trusted. */
export function verificationOptions({ context, verifiesHostName }: ClientTls): ConnectionOptions {
  return {
    secureContext: context,
    // This is explicit so that NODE_TLS_REJECT_UNAUTHORIZED has no effect.
    rejectUnauthorized: true,
    ...(verifiesHostName ? {} : { checkServerIdentity: () => undefined }),
  };
}

/** Returns the cause of a TLS error without OpenSSL's source locations. */
export function tlsErrorText(error: Error): string {
  return /:error:[0-9A-F]+:[^:]*:[^:]*:([^:]+):/.exec(`:${error.message}:`)?.[1] ?? error.message;
}
