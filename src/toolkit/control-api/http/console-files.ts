/** Serves the built files of the web console. Each is read from the package when it is first requested. */
import { join } from 'node:path';
import { errorMessage } from '../../../base/error-text.ts';
import { readRegularFile } from '../../../io/regular-file.ts';
import { MIB } from '../../http/request-body.ts';
import { type Document, HttpError } from '../../http/responses.ts';

const CONTENT_TYPES = {
  'index.html': 'text/html; charset=utf-8',
  'app.js': 'text/javascript; charset=utf-8',
  'app.css': 'text/css; charset=utf-8',
  'icon.svg': 'image/svg+xml',
} as const;

export type ConsoleFile = keyof typeof CONTENT_TYPES;
export const CONSOLE_ASSETS = ['app.js', 'app.css', 'icon.svg'] as const;

/** No inline code and no other origin. Trusted Types with no policy also makes every assignment of HTML text throw. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; " +
  "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";
const FILE_BYTES_MAX = 4 * MIB;

export class ConsoleFiles {
  readonly #bodies = new Map<ConsoleFile, Buffer>();

  get(name: ConsoleFile): Document {
    const body = this.#bodies.getOrInsertComputed(name, () => read(name));
    const headers = {
      'content-type': CONTENT_TYPES[name],
      'content-security-policy': POLICY,
      'referrer-policy': 'no-referrer',
    };
    return { body, headers };
  }
}

function read(name: ConsoleFile): Buffer {
  // The files are next to the bundle. Tests run this module from its source.
  const bundle = import.meta.filename.endsWith('.ts') ? '../../../../dist/bundle' : '.';
  try {
    return readRegularFile(join(import.meta.dirname, bundle, 'console', name), FILE_BYTES_MAX);
  } catch (error) {
    throw new HttpError(
      404,
      'OTTLA_NOT_FOUND',
      `The console is missing from this installation: ${errorMessage(error)}`,
    );
  }
}
