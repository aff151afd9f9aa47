/** Generates the parts of the language packages that follow from the OpenAPI description. */
import { openApiDocument } from '../../src/toolkit/control-api/http/openapi.ts';
import { goFiles } from './go.ts';
import { type Api, type Files, readApi } from './model.ts';

const GENERATORS: readonly ((api: Api) => Files)[] = [goFiles];

export function generatedFiles(document: object = openApiDocument()): Files {
  const api = readApi(document);
  return Object.assign({}, ...GENERATORS.map((generate) => generate(api)));
}
