/** Generates the parts of the language packages that follow from the OpenAPI description. */
import { openApiDocument } from '../../src/toolkit/control-api/http/openapi.ts';
import { goFiles } from './go.ts';
import { javaFiles } from './java/files.ts';
import { type Api, type Files, readApi } from './model.ts';
import { nameFiles } from './names.ts';
import { pythonFiles } from './python.ts';
import { referenceFiles } from './reference.ts';
import { startOptionFiles } from './start-options.ts';

const GENERATORS: readonly ((api: Api) => Files)[] = [javaFiles, pythonFiles, goFiles];

export function generatedFiles(document: object = openApiDocument()): Files {
  const api = readApi(document);
  const files: Files = Object.assign({}, ...GENERATORS.map((generate) => generate(api)));
  const options = startOptionFiles();
  return { ...files, ...referenceFiles(api, files), ...options, ...nameFiles({ ...files, ...options }) };
}
