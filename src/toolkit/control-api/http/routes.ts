/** The operations as HTTP routes, for the server, the OpenAPI description, `connect()` and the console. */

import { fieldOf } from '../../http/path-segments.ts';
import type { Definition } from '../../public/definition.ts';
import { DEFINITIONS, type OperationName } from '../../public/operations.ts';

export const API_ROOT = '/api/v1';

export type Route = Definition;

export const ROUTES: Readonly<Record<OperationName, Route>> = DEFINITIONS;

export function pathFields({ path }: Route): string[] {
  return path.split('/').flatMap((segment) => fieldOf(segment) ?? []);
}

/** Whether a field that is not part of the path is a query parameter. Otherwise it is in the body. */
export function isInQuery({ method, bodyField }: Route, field: string): boolean {
  return method !== 'POST' || (bodyField !== undefined && field !== bodyField);
}

export function allRoutes(): [OperationName, Route][] {
  return Object.entries(ROUTES) as [OperationName, Route][];
}

/** The response to `GET /api/v1`. */
export interface ApiIndex {
  readonly name: 'Ottla';
  readonly version: string;
  readonly clusterId: string;
  readonly nodeId: number;
  /** Changes when the broker restarts. */
  readonly incarnation: string;
  /** Whether the broker knows an active controller. If not, its metadata is the last that it knows. */
  readonly hasQuorum: boolean;
  /** The principal that the authorizer checks for this client. */
  readonly principal: string;
  /** The security protocol of the listener that served the request, such as SASL_SSL. */
  readonly securityProtocol: string;
  /** The SASL mechanisms that this listener enables. */
  readonly saslMechanisms: readonly string[];
  /** The shell words that start the CLI. Only a client on loopback gets them, and only if the CLI runs the broker. */
  readonly cliProgram?: string;
  /** The path of the client settings that `--user` or `--tls` generated. It is present only with `cliProgram`. */
  readonly cliPropertiesFile?: string;
  /** The path of the OpenAPI description. */
  readonly openapi: string;
}
