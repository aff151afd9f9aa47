// Polls a broker until it is serving. This implements `ottla wait`.

import { connect, isIP, type Socket } from 'node:net';
import { LOOKUP_CLIENT_ID } from '../base/client-traits.ts';
import type { Clock, Timer } from '../base/clock.ts';
import { sleep } from '../base/sleep.ts';
import { errorName } from '../wire/errors.ts';
import { decodeResponse, frameRequest } from '../wire/message-framing.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../wire/schema/api-versions.ts';

const DEFAULT_RETRY_MS = 50;
const ATTEMPT_MS = 2000;
/** Every Kafka broker since 0.10 supports ApiVersions v0. */
const API_VERSIONS_VERSION = 0;
const RESPONSE_SIZE_MAX = 1 << 20;
/** The TLS alerts with which a running broker refuses a client that has no certificate. */
const CERTIFICATE_REQUIRED = /^ERR_SSL_.*ALERT_(CERTIFICATE_REQUIRED|BAD_CERTIFICATE|HANDSHAKE_FAILURE)$/;

/**
 * The server accepted the connection but rejected the request. This happens if plaintext is sent to a TLS port, or TLS
 * to a plaintext port.
 */
class RejectedError extends Error {}

export interface WaitOptions {
  readonly host: string;
  readonly port: number;
  readonly timeoutMs: number;
  /** The pause between attempts. Defaults to 50 ms. */
  readonly retryMs?: number;
  /**
   * Whether the first attempt uses TLS. Both plaintext and TLS are tried, and the default is to start with plaintext.
   */
  readonly triesTlsFirst?: boolean;
  readonly clock: Clock;
  readonly timer: Timer;
}

/** Resolves when the broker responds to an ApiVersions request. Rejects with the last failure after `timeoutMs`. */
export async function waitUntilServing(options: WaitOptions): Promise<void> {
  const retryMs = options.retryMs ?? DEFAULT_RETRY_MS;
  const deadline = options.clock.monotonicMs() + options.timeoutMs;
  for (;;) {
    try {
      const isTls = options.triesTlsFirst ?? false;
      await requestApiVersions(options, isTls).catch((error: unknown) => {
        if (!(error instanceof RejectedError)) throw error;
        return requestApiVersions(options, !isTls).catch(() => Promise.reject(error));
      });
      return;
    } catch (error) {
      if (options.clock.monotonicMs() + retryMs >= deadline) throw error;
      await sleep(options.timer, retryMs);
    }
  }
}

/** The certificate is not verified, because the request contains no secret and the response is not used. */
function connectTls(host: string, port: number): Socket {
  const serverName = isIP(host) === 0 ? { servername: host } : {};
  return process.getBuiltinModule('node:tls').connect({ host, port, rejectUnauthorized: false, ...serverName });
}

function requestApiVersions({ host, port, timer }: WaitOptions, isTls: boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = isTls ? connectTls(host, port) : connect({ host, port });
    let isConnected = false;
    const received: Buffer[] = [];
    const finish = (error: Error | null) => {
      timeout.cancel();
      socket.destroy();
      if (error === null) resolve();
      else reject(error);
    };
    const timeout = timer.schedule(ATTEMPT_MS, () => finish(new Error(`no response from ${host}:${port}`)));
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (CERTIFICATE_REQUIRED.test(error.code ?? '')) finish(null);
      else finish(isConnected ? new RejectedError(error.message) : error);
    });
    socket.on('close', () => finish(new RejectedError(`${host}:${port} closed the connection`)));
    socket.on('connect', () => {
      isConnected = true;
      socket.write(apiVersionsFrame());
    });
    socket.on('data', (chunk: Buffer) => {
      received.push(chunk);
      const bytes = Buffer.concat(received);
      if (bytes.length < 4) return;
      const size = bytes.readInt32BE(0);
      if (size < 0 || size > RESPONSE_SIZE_MAX)
        finish(new RejectedError(`${host}:${port} does not speak the Kafka protocol`));
      else if (bytes.length >= 4 + size) finish(errorOf(bytes.subarray(4, 4 + size)));
    });
  });
}

function apiVersionsFrame(): Buffer {
  const header = { apiVersion: API_VERSIONS_VERSION, correlationId: 1, clientId: LOOKUP_CLIENT_ID };
  return Buffer.concat(frameRequest(apiVersionsRequest, header, {}));
}

function errorOf(frame: Buffer): Error | null {
  try {
    const exchange = { request: apiVersionsRequest, response: apiVersionsResponse };
    const { errorCode } = decodeResponse(exchange, API_VERSIONS_VERSION, frame);
    return errorCode === 0 ? null : new Error(`ApiVersions failed with ${errorName(errorCode)}`);
  } catch (error) {
    return error as Error; // the codec throws nothing but errors
  }
}
