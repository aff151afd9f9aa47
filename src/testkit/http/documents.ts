/** The resources that are not operations: the start page, the index of the API and its OpenAPI description. */
import { version } from '../../base/version.ts';
import { openApiDocument } from './openapi.ts';
import type { Headers } from './responses.ts';
import { API_ROOT, type ApiIndex } from './routes.ts';

export interface Document {
  readonly body: string | Buffer;
  /** These replace the default headers, which are those of a JSON response that may load nothing. */
  readonly headers?: Headers;
}

export type Visit = Pick<ApiIndex, 'clusterId' | 'nodeId' | 'principal'>;

const OPENAPI_PATH = `${API_ROOT}/openapi.json`;

/** Returns the documents by path. */
export function newDocuments(): ReadonlyMap<string, (visit: Visit) => Document> {
  let openApi: string | undefined;
  const index = (visit: Visit): Document => ({
    body: `${JSON.stringify({ name: 'Ottla', version, ...visit, openapi: OPENAPI_PATH } satisfies ApiIndex)}\n`,
  });
  const description = (): Document => {
    openApi ??= `${JSON.stringify(openApiDocument())}\n`;
    return { body: openApi };
  };
  return new Map([
    ['/', startPage],
    [API_ROOT, index],
    [OPENAPI_PATH, description],
  ]);
}

function startPage({ nodeId }: Visit): Document {
  const lines = [
    `Ottla ${version}, broker ${nodeId}. This port serves both Kafka clients and an HTTP API.`,
    '',
    `Topics:      ${API_ROOT}/topics`,
    `Groups:      ${API_ROOT}/groups`,
    `Events:      ${API_ROOT}/events`,
    `All routes:  ${OPENAPI_PATH}`,
  ];
  return { body: `${lines.join('\n')}\n`, headers: { 'content-type': 'text/plain; charset=utf-8' } };
}
