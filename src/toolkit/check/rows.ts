/** The IDs that the service stores outside Kafka. */
import { Inconclusive } from './verdict.ts';

/** Returns one line for each row. A failure is a value, because the table may not exist yet, or may be locked for a moment. */
export type RowQuery = () => Promise<string[] | Inconclusive>;

export class Rows {
  /** Every new line that the query has returned, even if it no longer does. */
  readonly everListed = new Set<string>();
  readonly #query: RowQuery;
  readonly #earlier = new Map<string, number>();
  #isJson = false;

  constructor(query: RowQuery) {
    this.#query = query;
  }

  /** Whether the latest result began as a JSON array or object does. */
  get isJson(): boolean {
    return this.#isJson;
  }

  /** Rows that exist before the first input never count, even if an input gets the same ID. */
  async beforeInput(): Promise<void> {
    const lines = await this.#query();
    if (lines instanceof Inconclusive) return;
    for (const line of lines) this.#earlier.set(line, (this.#earlier.get(line) ?? 0) + 1);
  }

  async list(): Promise<string[] | Inconclusive> {
    const lines = await this.#query();
    if (lines instanceof Inconclusive) return lines;
    this.#isJson = /^[[{]/.test(lines.find((line) => line !== '') ?? '');
    const counts = new Map<string, number>();
    const added = lines.filter((line) => {
      counts.set(line, (counts.get(line) ?? 0) + 1);
      return line !== '' && counts.get(line)! > (this.#earlier.get(line) ?? 0);
    });
    for (const line of added) this.everListed.add(line);
    return added;
  }
}

export const JSON_ROWS = `--ids-command prints JSON, but must print one bare ID per line. Pipe its output through a filter such as jq -r '.[]' or jq -r '.[].id'.`;
