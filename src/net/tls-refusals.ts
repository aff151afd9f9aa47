/** Describes the refusal of a certificate on a TLS socket, by this side or by the peer. */
import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { chainFault, quotedSubject, type VerifyError } from '../security/tls/certificate-faults.ts';
import type { TlsContext } from './tls-context.ts';

const CHAIN_LENGTH_MAX = 10;

/** The undocumented fields in which a TLS socket keeps its native handle. */
type Handles = Partial<Record<'ssl' | '_handle', { verifyError?(): VerifyError | null }>>;

/** Returns OpenSSL's verdict on the peer's chain: null if it is trusted, and undefined if Node.js does not tell. */
export function verifyErrorOf(socket: TLSSocket, field: keyof Handles = 'ssl'): VerifyError | null | undefined {
  return (socket as Handles)[field]?.verifyError?.();
}

/** Call it during the `secure` event, because a closed socket has no certificates. It never throws. */
export function describeUntrusted(
  socket: TLSSocket,
  { certificates, suggestsSetting }: TlsContext,
  { peer, error }: { readonly peer: 'client' | 'server'; readonly error: VerifyError },
): string {
  let subject = '';
  let fault = error.message;
  try {
    // Node follows the issuers in the trust store without checking for a cycle. `getPeerX509Certificate` does not look
    // there, but it leaks the chain's memory, which an anonymous client could exploit.
    const chain = chainOf(socket.getPeerCertificate(!certificates.hasCycle));
    subject = ` ${quotedSubject(chain[0]!)}`;
    if (!certificates.hasCycle) {
      const { trusted } = certificates;
      fault = chainFault({ error, chain, trusted, peer, suggestsSetting });
    }
  } catch {
    // The peer chooses the certificates. If one cannot be decoded, OpenSSL's own words are the best explanation.
  }
  return `the ${peer}'s certificate${subject} is not trusted: ${fault}`;
}

/** Makes the error with which an outgoing TLS socket refuses the server name the certificate at fault. */
export function explainRefusal(transport: Socket, context: TlsContext): void {
  const socket = transport as TLSSocket;
  let explanation: string | null = null;
  socket.prependOnceListener('secure', () => {
    // If the host's first address has failed, Node.js leaves the handle of that attempt in `ssl`.
    const error = verifyErrorOf(socket, '_handle') ?? verifyErrorOf(socket);
    if (error) explanation = describeUntrusted(socket, context, { peer: 'server', error });
  });
  socket.prependOnceListener('error', (error: VerifyError & { readonly cert?: Partial<DetailedPeerCertificate> }) => {
    const [named] = error.code === 'ERR_TLS_CERT_ALTNAME_INVALID' ? chainOf({ raw: error.cert?.raw }) : [];
    if (named !== undefined)
      explanation = `the server's certificate ${quotedSubject(named)} is for another host: ${error.message}`;
    if (explanation !== null) error.message = explanation;
  });
}

/** Whether OpenSSL's text for a TLS error reports an alert from the peer. */
export function isAlert(text: string): boolean {
  return /^(ssl|tls)\S* alert /.test(text);
}

/** Whether the text of a TLS error is an alert with which a peer refuses a certificate, or the lack of one. */
export function isCertificateAlert(text: string): boolean {
  return /^\S+ alert .*(certificate|unknown ca|access denied)/.test(text);
}

/** Adds the client's certificate to the text of an alert about it. Any other text is returned unchanged. */
export function describeServerAlert(text: string, { certificates }: TlsContext): string {
  if (!isCertificateAlert(text)) return text;
  const [own] = certificates.own;
  if (own === undefined) return `the server requires a client certificate, but there is no key store (${text})`;
  return `the server rejected the client's certificate ${quotedSubject(own)} (${text})`;
}

interface LinkedCertificate {
  readonly raw?: Buffer | undefined;
  readonly issuerCertificate?: LinkedCertificate;
}

function chainOf(first: LinkedCertificate): X509Certificate[] {
  const { X509Certificate } = process.getBuiltinModule('node:crypto');
  const chain: X509Certificate[] = [];
  for (
    let next: LinkedCertificate | undefined = first;
    chain.length < CHAIN_LENGTH_MAX;
    next = next.issuerCertificate
  ) {
    // A root is linked to itself.
    if (next?.raw === undefined || chain.at(-1)?.raw.equals(next.raw)) break;
    chain.push(new X509Certificate(next.raw));
  }
  return chain;
}
