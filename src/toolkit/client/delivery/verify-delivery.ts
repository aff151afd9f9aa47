/** The delivery check. It needs only the Kafka protocol, and adds what the brokers saw if it runs inside one. */
import { counted, quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import type { DeliveryCheck, DeliveryReport } from '../../public/delivery.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { ClientSession } from '../client-session.ts';
import { listed } from '../phrases.ts';
import { requestError } from '../request-errors.ts';
import { assertTopicName } from '../topic-names.ts';
import { caseLines } from './case-choice.ts';
import { Comparison } from './comparison.ts';
import { judgeHistory, unusedTopicNotes } from './history-judge.ts';
import { type Case, placeName, type ViolationKind } from './ledger.ts';
import { shownId } from './record-ids.ts';
import type { DeliveryHistory, RecordPath } from './record-path.ts';
import { openScan } from './topic-scan.ts';
import { assertTested } from './untested.ts';

/** This is below the 5 seconds that Jest and Vitest allow a test. */
const TRANSACTION_WAIT_MS = 2000;

type Explain = (paths: readonly RecordPath[]) => Promise<DeliveryHistory>;

export function verifyDelivery(
  session: ClientSession,
  check: DeliveryCheck,
  explain?: Explain,
): Promise<DeliveryReport> {
  // Under at-least-once, a hidden output cannot turn a pass into a violation.
  return verify(session, check, { explain, awaitsOutputs: check.guarantee === 'exactly-once' });
}

async function verify(
  session: ClientSession,
  check: DeliveryCheck,
  { explain, awaitsOutputs }: { explain: Explain | undefined; awaitsOutputs: boolean },
): Promise<DeliveryReport> {
  const { ids, guarantee = 'at-least-once', ordered = ids === undefined } = check;
  const { from, to } = checkedTopics(session, check);
  const comparison = new Comparison(session, check);
  const { counts } = comparison;
  // The inputs' ends are fixed first, so that a record which arrives during the check does not count as lost.
  const waitUntilMs = session.clock.monotonicMs() + TRANSACTION_WAIT_MS;
  const inputs = await Promise.all(from.map((topic) => openScan(session, topic, waitUntilMs)));
  const outputs = await Promise.all(to.map((topic) => openScan(session, topic, awaitsOutputs ? waitUntilMs : 0)));
  for (const { reader } of inputs) await comparison.readInputs(reader);
  for (const { reader } of outputs) await comparison.compareTopic(reader);
  await comparison.readIds(ids ?? []);
  const notes = (await Promise.all([...inputs, ...outputs].map((scan) => scan.hiddenRecords()))).flat();
  if (counts.inputs === 0) throw invalid([nothingToCheck(from, counts.excluded), ...notes].join(' '));

  const { findings, undecided } = await judgeHistory(comparison, check);
  const mayOnlyLookLost = (findings.lost.count > 0 || undecided !== null) && outputs.some(({ isBlocked }) => isBlocked);
  if (mayOnlyLookLost && !awaitsOutputs) return verify(session, check, { explain, awaitsOutputs: true });
  const isForbidden = { lost: true, repeated: guarantee === 'exactly-once', reordered: ordered };
  const kinds = (['lost', 'repeated', 'reordered'] as const).filter(
    (kind) => isForbidden[kind] && findings[kind].count > 0,
  );
  if (kinds.length === 0) {
    if ([...inputs, ...(isForbidden.repeated ? outputs : [])].some(({ isBlocked }) => isBlocked)) {
      const problem = `Could not verify ${guarantee} delivery, because hidden records could violate it.`;
      const remedy =
        'If its producer has died, restart that producer, or end it with abortTransaction or "ottla transactions abort".';
      throw new TestkitError('OTTLA_TIMEOUT', [problem, ...notes, remedy].join(' '));
    }
    if (undecided !== null) throw invalid([undecided, ...notes].join(' '));
    await assertTested(session, () => comparison.cases());
    notes.push(...unusedTopicNotes(comparison, to));
    return { ...counts, repeated: findings.repeated.count, reordered: findings.reordered.count, notes };
  }

  const totals = kinds.map((kind) => `${findings[kind].count} ${kind}`).join(', ');
  const route = `from ${listed(from, quoted)} to ${ids === undefined ? listed(to, quoted) : 'the given IDs'}`;
  const candidates = kinds.flatMap((kind) =>
    findings[kind].cases.map((found) => ({
      kind,
      found,
      name: shownId(found.id),
      sentence: caseSentence(kind, found),
    })),
  );
  const history = await explain?.(candidates.map(({ found }) => found));
  const lines = [
    `Delivery ${route} violates ${guarantee}: ${totals} of ${counted(counts.inputs, 'input')}.`,
    ...notes,
    ...(findings.lost.count > 0 ? comparison.unmatchedNotes() : []),
    ...caseLines(candidates, history?.timelines ?? []),
    ...(history?.notes ?? []),
  ];
  throw new TestkitError('OTTLA_DELIVERY_VIOLATED', lines.map(printable).join('\n'));
}

function checkedTopics(session: ClientSession, check: DeliveryCheck): Record<'from' | 'to', string[]> {
  const [from, to] = [[...new Set([check.from].flat())], [...new Set([check.to ?? []].flat())]];
  for (const topic of [...from, ...to]) {
    assertTopicName(topic);
    if (session.permissions?.().allows('READ', 'TOPIC', topic) === false) {
      throw requestError(`read topic ${quoted(topic)}`, 'TOPIC_AUTHORIZATION_FAILED');
    }
  }
  if (from.length === 0) throw invalid('from must name at least one topic.');
  if ((to.length === 0) === (check.ids === undefined)) {
    throw invalid('Give either to, with the output topics, or ids, with the IDs that arrived outside Kafka.');
  }
  if (check.ids !== undefined && check.outputId !== undefined) {
    throw invalid('outputId applies only to output topics. Leave it out with ids.');
  }
  for (const field of ['id', 'outputId'] as const) {
    const identity = check[field];
    if (identity !== undefined && (identity.header === undefined) === (identity.expression === undefined)) {
      throw invalid(`${field} must have either a header or an expression.`);
    }
  }
  const both = from.find((topic) => to.includes(topic));
  if (both !== undefined) throw invalid(`Topic ${quoted(both)} cannot be both an input and an output.`);
  return { from, to };
}

/** A check without inputs would pass whatever the application does. */
function nothingToCheck(from: readonly string[], excluded: number): string {
  return excluded > 0
    ? `There is nothing to check, because the filter excludes every input (${excluded}). It must match those that need an output.`
    : `There is nothing to check, because no committed record is in ${listed(from, quoted)}. Produce the input first.`;
}

function caseSentence(kind: ViolationKind, found: Case): string {
  const subject = ({ id, input }: Case): string => `${shownId(id)} (${placeName(input)})`;
  const { outputCount, overtakenBy } = found;
  const places = found.outputs.map(placeName);
  if (kind === 'lost') return `Lost: ${subject(found)} has no output.`;
  if (overtakenBy === undefined) {
    return `Repeated: ${subject(found)} has ${outputCount} outputs, ${outputCount > 2 ? 'among them' : 'at'} ${places.join(' and ')}.`;
  }
  return `Reordered: ${subject(found)} arrived at ${places[0]}, after ${subject(overtakenBy)} with the same key at ${placeName(overtakenBy.outputs[0]!)}.`;
}
