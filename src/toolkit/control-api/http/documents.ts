/** The resources that are not operations: the console, the index of the API and its OpenAPI description. */
import { version } from '../../../base/version.ts';
import type { Document } from '../../http/responses.ts';
import { CONSOLE_ASSETS, ConsoleFiles } from './console-files.ts';
import { openApiDocument } from './openapi.ts';
import { API_ROOT, type ApiIndex } from './routes.ts';

export interface Visit extends Omit<ApiIndex, 'name' | 'version' | 'openapi'> {
  readonly acceptsHtml: boolean;
}

const OPENAPI_PATH = `${API_ROOT}/openapi.json`;

/** Returns the documents by path. */
export function newDocuments(): ReadonlyMap<string, (visit: Visit) => Document> {
  let openApi: Buffer | undefined;
  const files = new ConsoleFiles();
  const index = ({ acceptsHtml, ...visit }: Visit): Document => ({
    body: `${JSON.stringify({ name: 'Ottla', version, ...visit, openapi: OPENAPI_PATH } satisfies ApiIndex)}\n`,
  });
  const description = (): Document => {
    openApi ??= Buffer.from(`${JSON.stringify(openApiDocument())}\n`);
    return { body: openApi };
  };
  return new Map<string, (visit: Visit) => Document>([
    ['/', (visit) => (visit.acceptsHtml ? files.get('index.html') : startPage(visit))],
    ...CONSOLE_ASSETS.map((name) => [`/console/${name}`, () => files.get(name)] as const),
    [API_ROOT, index],
    [OPENAPI_PATH, description],
  ]);
}

function startPage({ nodeId }: Visit): Document {
  const lines = [
    `Ottla ${version}, broker ${nodeId}. This port serves Kafka clients, an HTTP API and, in a browser, a console.`,
    '',
    `Topics:      ${API_ROOT}/topics`,
    `Groups:      ${API_ROOT}/groups`,
    `Events:      ${API_ROOT}/events`,
    `All routes:  ${OPENAPI_PATH}`,
  ];
  return { body: `${lines.join('\n')}\n`, headers: { 'content-type': 'text/plain; charset=utf-8' } };
}
