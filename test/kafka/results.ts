// The results of a run. They are appended to a file as they arrive, so that an interrupted run can be resumed.

import { appendFileSync, existsSync, readFileSync } from 'node:fs';

export interface CaseResult {
  /** The method, followed by `-1`, `-2` and so on if it is parameterized. */
  readonly name: string;
  /** Apache Kafka has switched off a `disabled` case. A `no-broker` case passed without starting a node, so it does not count. */
  readonly status: 'passed' | 'failed' | 'disabled' | 'no-broker';
  readonly seconds: number;
  readonly errors: readonly string[];
}

export interface MethodResult {
  readonly method: string;
  readonly cases: readonly CaseResult[];
}

/** Stands for the method when a class cannot be loaded, or its set-up or tear-down fails. */
export const WHOLE_CLASS = '(class)';

type Line = { readonly className: string } & (MethodResult | { readonly isComplete: true });

/** A file with one line of JSON for each method. A later line for the same method replaces the earlier one. */
export class ResultsFile {
  readonly #path: string;
  readonly #methods = new Map<string, Map<string, MethodResult>>();
  readonly #complete = new Set<string>();

  constructor(path: string) {
    this.#path = path;
    if (!existsSync(path)) return;
    for (const line of readFileSync(path, 'utf8').split('\n')) if (line !== '') this.#apply(JSON.parse(line));
  }

  add(className: string, result: MethodResult): void {
    this.#append({ className, ...result });
  }

  /** Records that every method of the class has a result. */
  markComplete(className: string): void {
    this.#append({ className, isComplete: true });
  }

  isComplete(className: string): boolean {
    return this.#complete.has(className);
  }

  methodsOf(className: string): MethodResult[] {
    return [...(this.#methods.get(className)?.values() ?? [])].filter(({ cases }) => cases.length > 0);
  }

  #append(line: Line): void {
    appendFileSync(this.#path, `${JSON.stringify(line)}\n`);
    this.#apply(line);
  }

  #apply(line: Line): void {
    if ('isComplete' in line) {
      this.#complete.add(line.className);
      return;
    }
    const methods = this.#methods.get(line.className) ?? new Map<string, MethodResult>();
    this.#methods.set(line.className, methods.set(line.method, line));
  }
}
