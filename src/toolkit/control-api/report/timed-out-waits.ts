import { shellFor } from '../../../base/suggestion.ts';
import { waitFor } from '../../client/admin/conditions.ts';
import { type Explainer, explainedTimeout } from '../../client/findings/failure-findings.ts';
import { PollTimeoutError } from '../../client/polling.ts';
import type { WaitCondition } from '../../public/groups.ts';
import { adminOperations } from '../admin/operations.ts';
import { explain } from '../explain/explain.ts';
import type { Implementations } from '../operation.ts';
import { recordOperations } from '../records/operations.ts';
import { inSession, type Session } from '../session.ts';
import { latestFacts } from './report.ts';

/** A wait of the default four seconds must fail before a test runner's default of five. */
const LIMIT_MS = 500;

/** Inside a broker, these replace the client's operations, because a timeout can then get the facts of a report. */
export const explainedWaits = {
  wait: {
    ...adminOperations.wait,
    run: (session, condition) => withReport(session, condition, waitFor(session, condition)),
  },
  records: {
    ...recordOperations.records,
    run: (session, query) => withReport(session, { topic: query.topic }, recordOperations.records.run(session, query)),
  },
} satisfies Implementations;

async function withReport<T>(session: Session, condition: WaitCondition, wait: Promise<T>): Promise<T> {
  try {
    return await wait;
  } catch (error) {
    if (!(error instanceof PollTimeoutError)) throw error;
    const { cluster, caller, timer } = session;
    const explainer: Explainer = {
      timer,
      limitMs: LIMIT_MS,
      shell: shellFor(cluster.home.bootstrapServers()),
      explain: (options, signal) => inSession({ cluster, caller, signal }, (own) => explain(own, options)),
    };
    throw await explainedTimeout({ ...explainer, facts: () => latestFacts(session, LIMIT_MS) }, condition, error);
  }
}
