/**
 * The four messages of SCRAM (RFC 5802), for the server and the client. Channel binding is not supported, as in Kafka.
 *
 *     client-first   n,[a=authorization id],n=user,r=client nonce[,extension=value…]
 *     server-first   r=client and server nonce,s=salt,i=iterations
 *     client-final   c=GS2 header,r=nonce,p=proof
 *     server-final   v=signature   or   e=error
 *
 * Every parser throws SaslError.
 */
import { SaslError } from './sasl-error.ts';

export interface ClientFirst {
  readonly gs2Header: string;
  /** Empty if the client sent none. */
  readonly authorizationId: string;
  readonly userName: string;
  readonly nonce: string;
  readonly extensions: ReadonlyMap<string, string>;
  /** The message without its GS2 header, which is the part that the signatures cover. */
  readonly bare: string;
}

export interface ServerFirst {
  readonly nonce: string;
  readonly salt: Buffer;
  readonly iterations: number;
}

export interface ClientFinal {
  readonly gs2Header: string;
  readonly nonce: string;
  readonly proof: Buffer;
  /** The part of the message that the signatures cover. */
  readonly withoutProof: string;
}

/** The GS2 header of a client without channel binding and without an authorization id. */
export const GS2_HEADER = 'n,,';
/** The SCRAM extension that a client sends to indicate that its user name is the id of a delegation token. */
export const TOKEN_EXTENSION = 'tokenauth';

const MESSAGE_BYTES_MAX = 16 * 1024;

/** Returns the client-first message without its GS2 header. The client sends `GS2_HEADER` followed by this text. */
export function formatClientFirstBare({ userName, nonce }: Pick<ClientFirst, 'userName' | 'nonce'>): string {
  return `n=${userName.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${nonce}`;
}

export function parseClientFirst(bytes: Buffer): ClientFirst {
  const message = new Attributes(bytes, 'client-first');
  const [binding, authorization] = [message.take(''), message.take('')];
  // With "y", the client supports channel binding but assumes that the server does not.
  if (binding !== 'n' && binding !== 'y') throw message.malformed();
  if (authorization !== '' && !/^a=./s.test(authorization)) throw message.malformed();
  const gs2Header = `${binding},${authorization},`;
  const authorizationId = unescapeSaslName(authorization.slice('a='.length));
  const userName = unescapeSaslName(message.take('n='));
  if (authorizationId === null || userName === null || userName === '') throw message.malformed();
  const nonce = message.nonce();
  const bare = message.text.slice(gs2Header.length);
  return { gs2Header, authorizationId, userName, nonce, extensions: message.extensions(), bare };
}

export function formatServerFirst({ nonce, salt, iterations }: ServerFirst): string {
  return `r=${nonce},s=${salt.toString('base64')},i=${iterations}`;
}

export function parseServerFirst(bytes: Buffer): ServerFirst {
  const message = new Attributes(bytes, 'server-first');
  const [nonce, salt, iterations] = [message.nonce(), message.base64('s='), message.take('i=')];
  if (!/^[1-9][0-9]{0,8}$/.test(iterations)) throw message.malformed();
  message.extensions();
  return { nonce, salt, iterations: Number(iterations) };
}

export function formatClientFinalWithoutProof(nonce: string): string {
  return `c=${Buffer.from(GS2_HEADER).toString('base64')},r=${nonce}`;
}

export function formatClientFinal({ withoutProof, proof }: Pick<ClientFinal, 'withoutProof' | 'proof'>): string {
  return `${withoutProof},p=${proof.toString('base64')}`;
}

export function parseClientFinal(bytes: Buffer): ClientFinal {
  const message = new Attributes(bytes, 'client-final');
  const [gs2Header, nonce] = [message.base64('c=').toString(), message.nonce()];
  message.extensions(1);
  const proof = message.base64('p=');
  return { gs2Header, nonce, proof, withoutProof: message.text.slice(0, message.text.lastIndexOf(',')) };
}

export function formatServerFinal(signature: Buffer): string {
  return `v=${signature.toString('base64')}`;
}

/** Returns the server's signature. */
export function parseServerFinal(bytes: Buffer): Buffer {
  const message = new Attributes(bytes, 'server-final');
  const error = /^e=([a-z-]{1,64})(?:,|$)/.exec(message.text)?.[1];
  if (error !== undefined) throw new SaslError(`the server reported the SCRAM error ${error}`);
  const signature = message.base64('v=');
  message.extensions();
  return signature;
}

/** Decodes `=2C` and `=3D` in a name. Returns null if it contains any other `=`. */
export function unescapeSaslName(name: string): string | null {
  return /=(?!2C|3D)/.test(name) ? null : name.replace(/=2C|=3D/g, (code) => (code === '=2C' ? ',' : '='));
}

/** Reads the comma-separated attributes of a message in order. */
class Attributes {
  readonly text: string;
  readonly #name: string;
  readonly #parts: readonly string[];
  #index = 0;

  constructor(bytes: Buffer, name: string) {
    this.#name = name;
    if (bytes.length > MESSAGE_BYTES_MAX) throw this.malformed();
    this.text = bytes.toString();
    if (this.text.includes('\0') || this.text.includes('\ufffd')) throw this.malformed();
    this.#parts = this.text.split(',');
  }

  malformed(): SaslError {
    return new SaslError(`the SCRAM ${this.#name} message is malformed`);
  }

  take(prefix: string): string {
    const part = this.#parts[this.#index++];
    if (part === undefined || !part.startsWith(prefix)) throw this.malformed();
    return part.slice(prefix.length);
  }

  nonce(): string {
    const nonce = this.take('r=');
    if (!/^[\x21-\x7e]+$/.test(nonce)) throw this.malformed();
    return nonce;
  }

  base64(prefix: string): Buffer {
    const text = this.take(prefix);
    if (text.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(text)) throw this.malformed();
    return Buffer.from(text, 'base64');
  }

  /** Reads the remaining attributes, except for the last `keptCount`. */
  extensions(keptCount = 0): Map<string, string> {
    const extensions = new Map<string, string>();
    while (this.#index < this.#parts.length - keptCount) {
      const match = /^([A-Za-z]+)=(.+)$/s.exec(this.take(''));
      // The attribute "m" is reserved for mandatory extensions, none of which exists.
      if (match === null || match[1] === 'm') throw this.malformed();
      extensions.set(match[1]!, match[2]!);
    }
    return extensions;
  }
}
