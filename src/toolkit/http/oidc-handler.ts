/**
 * Serves the identity provider of `--oidc`: the token endpoint, its keys and discovery. The issuer is the origin that
 * the client has used, because discovery requires that, and a broker may be reached under several names and ports.
 */
import { pause } from '../../base/abortable-waits.ts';
import type { TokenIssuer } from '../../security/oidc/token-issuer.ts';
import { OAuthError, parseTokenRequest, TOKEN_REQUEST_BYTES_MAX } from '../../security/oidc/token-request.ts';
import { SaslError } from '../../security/sasl/sasl-error.ts';
import type { SaslListener } from '../../security/sasl/sasl-session.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import { assertSameSite } from './guards.ts';
import type { ExchangeHandler } from './http-server.ts';
import type { Exchange } from './http-session.ts';
import { readBody } from './request-body.ts';
import { type ErrorResponse, type Headers, HttpError, send } from './responses.ts';
import { wrongMethod } from './route-matching.ts';

export interface OidcHandlerOptions {
  /** The names that are accepted in the Host header, in lower case. */
  readonly hostNames: ReadonlySet<string>;
  readonly sasl: (listenerName: string) => SaslListener | undefined;
  readonly onRefusal: (peer: ConnectionContext, cause: string) => void;
}

const TOKEN_PATH = '/oauth/token';
const JWKS_PATH = '/oauth/jwks';

export class OidcHandler implements ExchangeHandler {
  readonly #options: OidcHandlerOptions;

  constructor(options: OidcHandlerOptions) {
    this.#options = options;
  }

  async serve(exchange: Exchange): Promise<void> {
    const { request, response, peer } = exchange;
    const { hostNames, sasl, onRefusal } = this.#options;
    const scheme = peer.securityProtocol.endsWith('SSL') ? 'https' : 'http';
    assertSameSite(request, { scheme, hostNames });
    const listener = sasl(peer.listenerName);
    const issuer = listener?.mechanisms().get('OAUTHBEARER')?.issuer;
    if (listener === undefined || issuer === undefined) {
      throw new HttpError(404, 'OTTLA_NOT_ENABLED', 'This listener issues no tokens. Start the broker with --oidc.');
    }
    const origin = `${scheme}://${request.headers.host}`;
    const path = request.url!.split('?', 1)[0]!;
    const method = request.method === 'HEAD' ? 'GET' : request.method!;
    const allowed = path === TOKEN_PATH ? 'POST' : 'GET';
    if (method !== allowed) throw wrongMethod(method, path, [allowed]);
    if (path !== TOKEN_PATH) {
      return send(response, 200, JSON.stringify(path === JWKS_PATH ? issuer.jwks : discovery(origin)));
    }
    try {
      send(response, 200, JSON.stringify(await grant(exchange, listener, issuer, origin)), { pragma: 'no-cache' });
    } catch (error) {
      if (error instanceof OAuthError || error instanceof SaslError || error instanceof HttpError) {
        onRefusal(peer, `the request for a token failed: ${error.message}`);
      }
      if (!(error instanceof SaslError)) throw error;
      const { counters, failureDelayMs, timer } = listener;
      counters.failedAuthentications++;
      if (failureDelayMs > 0) await pause({ timer, signal: exchange.disconnected }, failureDelayMs);
      throw new OAuthError('invalid_client', 'The client id or the secret is wrong.');
    }
  }

  errorResponse(error: unknown): ErrorResponse {
    if (error instanceof OAuthError) {
      if (error.code !== 'invalid_client') return failure(400, error.code, error.message);
      return failure(401, error.code, error.message, { 'www-authenticate': 'Basic realm="Ottla", charset="UTF-8"' });
    }
    if (!(error instanceof HttpError)) return failure(500, 'server_error', 'The broker could not finish the request.');
    const code = error.status === 503 ? 'temporarily_unavailable' : 'invalid_request';
    return failure(error.status, code, error.message, error.headers);
  }
}

async function grant(
  { request, response, interrupted: signal }: Exchange,
  { terms, timer }: SaslListener,
  issuer: TokenIssuer,
  iss: string,
): Promise<object> {
  if (terms.tokenEndpoint === 'stopped') {
    throw new HttpError(503, 'OTTLA_NOT_RUNNING', 'A test has stopped the token endpoint.');
  }
  if (!/^application\/x-www-form-urlencoded\s*(;|$)/i.test(request.headers['content-type'] ?? '')) {
    throw new OAuthError('invalid_request', 'The content type must be application/x-www-form-urlencoded.');
  }
  const bytesMax = TOKEN_REQUEST_BYTES_MAX;
  const body = await readBody({ request, response, bytesMax, reserve: () => undefined, timer, signal }).catch(
    (error) => {
      if (!(error instanceof HttpError) || error.status !== 413) throw error;
      throw new HttpError(413, error.code, `The body is larger than the limit of ${bytesMax} bytes.`);
    },
  );
  const { readings, scope, audience: aud = 'kafka' } = parseTokenRequest(body, request.headers.authorization);
  const seconds = Math.ceil(terms.tokenLifetimeMs / 1000);
  const token = issuer.issue({ iss, sub: issuer.authenticate(readings), aud, scope }, seconds);
  return { access_token: token, token_type: 'Bearer', expires_in: seconds, scope };
}

function discovery(issuer: string): object {
  return {
    issuer,
    token_endpoint: `${issuer}${TOKEN_PATH}`,
    jwks_uri: `${issuer}${JWKS_PATH}`,
    grant_types_supported: ['client_credentials'],
    token_endpoint_auth_methods_supported: ['client_secret_basic', 'client_secret_post'],
    response_types_supported: [],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: ['ES256'],
  };
}

function failure(status: number, error: string, message: string, headers: Headers = {}): ErrorResponse {
  return { status, headers, body: JSON.stringify({ error, error_description: message.replaceAll('"', "'") }) };
}
