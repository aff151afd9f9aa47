/** Runs a TLS handshake in memory, to find out whether settings and stores work before a connection depends on them. */
import { Duplex } from 'node:stream';
import { type ClientTls, type ServerTls, tlsErrorText, verificationOptions } from './tls-context.ts';
import { acceptTls } from './tls-handshake.ts';
import { explainRefusal } from './tls-refusals.ts';

/**
 * Resolves with the cause of the failure, or with null if both sides completed the handshake. Without `client`, the
 * client has the server's own settings and trusts any certificate.
 */
export async function trialHandshake(server: ServerTls, client?: ClientTls): Promise<string | null> {
  const options =
    client === undefined ? { secureContext: server.context, rejectUnauthorized: false } : verificationOptions(client);
  const serverEnd: Duplex = pipeTo(() => clientEnd);
  const clientEnd: Duplex = pipeTo(() => serverEnd);
  try {
    return await new Promise((resolve) => {
      let sidesLeft = 2;
      const completed = (): void => {
        if (--sidesLeft === 0) resolve(null);
      };
      acceptTls(serverEnd, server, { secured: completed, failed: (cause) => resolve(cause ?? 'it was aborted') });
      const socket = process
        .getBuiltinModule('node:tls')
        .connect({ ...options, socket: clientEnd }, completed)
        .on('error', (error) => resolve(tlsErrorText(error)));
      if (client !== undefined) explainRefusal(socket, client.context);
    });
  } finally {
    serverEnd.destroy();
    clientEnd.destroy();
  }
}

function pipeTo(other: () => Duplex): Duplex {
  return new Duplex({
    read: () => {},
    write: (chunk: Buffer, _encoding, written) => {
      // The chunk is delivered later and as a copy, because OpenSSL is not reentrant and reuses its buffer.
      const copy = Buffer.from(chunk);
      void Promise.resolve().then(() => other().push(copy));
      written();
    },
  });
}
