/** Collects the files of schema folders that were skipped or refused, so that a start reports them together. */
import { blame } from '../../../base/blame.ts';
import type { Logger } from '../../../base/logger.ts';
import { abbreviatedList, counted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import { hasErrorCode, RegistryRefusal, registryText } from '../../client/schemas/registry-api.ts';
import { lacksReference } from '../../client/schemas/subject-changes.ts';
import { TestkitError } from '../../public/errors.ts';
import { type LinkedSchema, nameOf, type StartupSchema } from './schema-links.ts';

/** Each piece of a flaw's place may scan the whole file. */
const PIECES_MAX = 100;

export class FolderReport {
  readonly #problems = new Map<StartupSchema, string>();
  /** The paths by the reason. */
  readonly #skipped = new Map<string, string[]>();
  readonly #used: ReadonlySet<StartupSchema>;
  #code: TestkitError['code'] | undefined;
  #lacksImport = false;

  constructor(all: readonly StartupSchema[], linked: readonly LinkedSchema<StartupSchema>[]) {
    for (const { path, skipped } of all) if (skipped !== undefined) this.#skip(path!, skipped);
    this.#used = new Set(linked.flatMap(({ links }) => [...links.values()]));
  }

  /** Returns false, and records the cause, if the schema cannot be sent to the registry. */
  admits({ given, links, ambiguity }: LinkedSchema<StartupSchema>): boolean {
    const broken = [...links.values()].find((used) => this.#problems.has(used));
    const problem = given.problem ?? ambiguity ?? (broken && `${nameOf(given)} needs ${nameOf(broken)}.`);
    if (problem !== undefined) this.#problems.set(given, problem);
    return problem === undefined;
  }

  /** Records the registry's refusal of a folder's file. Throws any other error again. */
  refuse({ given, cycle }: LinkedSchema<StartupSchema>, error: unknown): void {
    const isAboutFile = error instanceof TestkitError && /INVALID_ARGUMENT|LIMIT_EXCEEDED/.test(error.code);
    if (given.folder === undefined || !isAboutFile) throw error;
    const { code, message } = error;
    const isUnresolved = lacksReference(error);
    if (
      given.mayBeData &&
      !isUnresolved &&
      !this.#used.has(given) &&
      hasErrorCode(error, REGISTRY_ERRORS.invalidSchema)
    ) {
      this.#skip(given.path!, 'not a schema');
      return;
    }
    this.#code ??= code;
    this.#lacksImport ||= isUnresolved && cycle === undefined;
    const flaw = error instanceof RegistryRefusal ? error.flaw : undefined;
    const reason = flaw?.problem === undefined ? message : registryText(flaw.problem);
    const place = `${given.path}${lineOf(given.schema, flaw?.near ?? [])}`;
    this.#problems.set(given, `${place}: ${reason}${isUnresolved && cycle ? ` ${cycle}` : ''}`);
  }

  /** Throws a TestkitError if any file is broken. */
  finish(logger: Logger): void {
    for (const [reason, paths] of this.#skipped) {
      logger.info(`skipped ${counted(paths.length, 'file')} in the schema folders`, {
        reason,
        files: abbreviatedList(paths),
      });
    }
    if (this.#problems.size === 0) return;
    // A file may have several subjects.
    const byPath = new Map([...this.#problems].map(([{ path, subject }, problem]) => [path ?? subject, problem]));
    const globs = new Set([...this.#problems.keys()].flatMap(({ exclusion }) => exclusion ?? []));
    const flags = Array.from(globs, (glob) => `--schema-exclude ${/^[\w./-]+$/.test(glob) ? glob : `"${glob}"`}`);
    const lines = [
      `${counted(byPath.size, 'schema file')} cannot be loaded:`,
      ...Array.from(byPath.values(), (problem) => `  ${problem}`),
    ];
    if (this.#lacksImport)
      lines.push('If another folder has what is missing, add --schema-import-dir DIR (the option schemaImportDirs).');
    if (globs.size > 0)
      lines.push(
        'To start without these files, add (or list the paths in the option schemaExcludes):',
        `  ${flags.join(' ')}`,
      );
    const error = new TestkitError(this.#code ?? 'OTTLA_INVALID_ARGUMENT', lines.map(printable).join('\n'));
    const [first] = this.#problems.keys();
    throw blame(error, `schemas/${first!.subject}`, 'schemaDir', 'schemaDirs');
  }

  #skip(path: string, reason: string): void {
    this.#skipped.getOrInsertComputed(reason, () => []).push(path);
  }
}

/** A piece that the text does not have, such as an array's index, is skipped. */
function lineOf(text: string, near: readonly string[]): string {
  let offset = -1;
  for (const piece of near.slice(0, PIECES_MAX)) offset = Math.max(offset, text.indexOf(piece, offset + 1));
  return offset < 0 ? '' : `, near line ${text.slice(0, offset).split('\n').length}`;
}
