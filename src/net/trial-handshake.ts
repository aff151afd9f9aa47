/** Runs a TLS handshake in memory, to find out whether settings and stores work before a connection depends on them. */
import { Duplex } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import { type ServerTls, tlsErrorText } from './tls-context.ts';
import { acceptTls } from './tls-handshake.ts';

/** Resolves with the cause of the failure, or with null if both sides completed the handshake. */
export async function trialHandshake(server: ServerTls, client: ConnectionOptions): Promise<string | null> {
  const serverEnd: Duplex = pipeTo(() => clientEnd);
  const clientEnd: Duplex = pipeTo(() => serverEnd);
  try {
    return await new Promise((resolve) => {
      let sidesLeft = 2;
      const completed = (): void => {
        if (--sidesLeft === 0) resolve(null);
      };
      acceptTls(serverEnd, server, { secured: completed, failed: (cause) => resolve(cause ?? 'it was aborted') });
      process
        .getBuiltinModule('node:tls')
        .connect({ ...client, socket: clientEnd }, completed)
        .on('error', (error) => resolve(tlsErrorText(error)));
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
