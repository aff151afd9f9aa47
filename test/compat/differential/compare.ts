// Compares the transcripts of two brokers value by value. Error messages are compared by the names and numbers in them.

import { withKafkasMessages } from '../../support/error-messages.ts';
import type { RecordedStep } from '../../support/recording.ts';

export interface Difference {
  readonly script: string;
  readonly step: string;
  /** The path within the response, such as 'topics[0].errorMessage', or '' for the whole response. */
  readonly path: string;
  readonly apache: unknown;
  readonly ottla: unknown;
}

export function compareTranscripts(
  script: string,
  apache: readonly RecordedStep[],
  ottla: readonly RecordedStep[],
): Difference[] {
  const differences: Difference[] = [];
  for (const [index, { step, answer }] of apache.entries()) {
    compareValues(answer, withKafkasMessages(ottla[index]?.answer, answer), '', (path, left, right) =>
      differences.push({ script, step, path, apache: left, ottla: right }),
    );
  }
  return differences;
}

type Report = (path: string, apache: unknown, ottla: unknown) => void;

function compareValues(apache: unknown, ottla: unknown, path: string, report: Report): void {
  if (isTree(apache) && isTree(ottla) && Array.isArray(apache) === Array.isArray(ottla)) {
    if (Array.isArray(apache) && Array.isArray(ottla) && apache.length !== ottla.length) {
      report(`${path}.length`, apache, ottla);
      return;
    }
    for (const key of new Set([...Object.keys(apache), ...Object.keys(ottla)])) {
      const inner = Array.isArray(apache) ? `${path}[${key}]` : path === '' ? key : `${path}.${key}`;
      compareValues(apache[key], ottla[key], inner, report);
    }
  } else if (apache !== ottla) {
    report(path, apache, ottla);
  }
}

function isTree(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
