import type { AclQuery } from './security.ts';

type HttpMethod = 'GET' | 'POST' | 'DELETE';
type Resource = 'TOPIC' | 'GROUP' | 'TRANSACTIONAL_ID' | 'CLUSTER';

/** "TOPIC" and "GROUP" are the ones in the path. If the path names none, any one will do. */
export type Permission = readonly [AclQuery['operation'], Resource];
export type Need = `${Permission[0]} ${Resource}`;

/**
 * The path is below `/api/v1`. A segment in braces is a field of the input. The other fields are the JSON body of a POST,
 * and otherwise the query parameters.
 */
type RequestLine = `${HttpMethod} /${string}`;
type PathField<Line> = Line extends `${string}{${infer Name}}${infer Rest}` ? Name | PathField<Rest> : never;

interface Traits {
  readonly summary: string;
  /** The CLI command, without `ottla`. */
  readonly command?: string;
  /** The body of this POST is the value of one field, so the other fields are query parameters. */
  readonly bodyField?: string;
  /** The status of a success. Defaults to 200. */
  readonly status?: 201 | 204;
  /** The operation changes nothing and may wait for a long time. Such calls have their own limit, and end at shutdown. */
  readonly waits?: true;
  /** The operation may stop the broker that serves it, so the connection is detached from that broker first. */
  readonly outlivesBroker?: true;
}

export type Details<Input, Output> = Traits & {
  /** The caller must meet one of these. An operation without any lists only what the caller may describe. */
  readonly needs: readonly Need[];
  readonly bodyField?: keyof Input;
  /**
   * Generates a method of `Broker`, `Cluster` and `connect()`, such as `createTopic(name, options?)`. Each parameter is a
   * field that the input type lists inline, except for one that may hold all other fields. The method's comment is that
   * of the definition, or else the summary.
   */
  readonly signature?: `${string}(${string})`;
  /** The method's error message shows this if its options are not an object. */
  readonly example?: string;
} & ([Output] extends [null] ? { readonly status: 204 } : { readonly status?: 201 });

export interface Definition<Input = unknown, Output = unknown> extends Traits {
  readonly method: HttpMethod;
  readonly path: string;
  readonly permissions: readonly Permission[];
  /** This field exists only for the compiler. */
  readonly types?: { input: Input; output: Output };
}

/** There are two calls, because TypeScript cannot infer `Line` in a call that states `Input` and `Output`. */
export function define<Line extends RequestLine>(line: Line) {
  const [method, path] = line.split(' ') as [HttpMethod, string];
  return <Input extends { [Name in PathField<Line>]: unknown }, Output>(
    details: Details<Input, Output>,
  ): Definition<Input, Output> => {
    return { ...details, method, path, permissions: details.needs.map((need) => need.split(' ') as [...Permission]) };
  };
}
