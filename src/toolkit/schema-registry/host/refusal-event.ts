import type { BrokerEvent } from '../../../base/event-log.ts';
import { text, unchecked } from '../../../base/event-text.ts';
import { counted, quoted } from '../../../base/phrases.ts';
import type { Incompatibility } from '../../schema-formats/parsed-schema.ts';

export interface Refusal {
  readonly subject: string;
  readonly problems: readonly Incompatibility[];
}

export interface RefusedClient {
  /** The owner has no principal and no address. */
  readonly principal?: string;
  readonly clientAddress?: string;
  /** Only the control API has a client ID. */
  readonly clientId?: string;
}

/** A subject and a schema's names often contain a topic's name, so all of them count as unchecked text. */
export function schemaRejected(
  { subject, problems }: Refusal,
  { client, isTopic }: { readonly client: RefusedClient; readonly isTopic: (name: string) => boolean },
): BrokerEvent {
  const [first] = problems;
  const topic = /^(.+)-(?:key|value)$/.exec(subject)?.[1];
  const place = first === undefined || first.path === '' ? '' : ` at ${first.path}`;
  const more = problems.length > 1 ? ` The response lists ${counted(problems.length - 1, 'more problem')}.` : '';
  const cause = first === undefined ? '' : ` It breaks ${first.rule}${place}. ${first.problem} ${first.remedy}${more}`;
  return {
    kind: 'schema-rejected',
    message: 'refused an incompatible schema',
    explanation: text`The registry refused a new version of subject ${unchecked(quoted(subject))}.${unchecked(cause)}`,
    fields: {
      subject,
      topic: topic !== undefined && isTopic(topic) ? topic : undefined,
      field: first?.path,
      rule: first?.rule,
      problem: first?.problem,
      remedy: first?.remedy,
      problems: problems.length,
      clientId: client.clientId,
      principal: client.principal,
      clientAddress: client.clientAddress,
    },
    // A serializer tries again for every record.
    repeatKey: `${first?.rule} ${subject} ${first?.path}`,
  };
}

export function schemaWarning({
  subject,
  problem,
}: {
  readonly subject: string;
  readonly problem: string;
}): BrokerEvent {
  return {
    kind: 'schema-warning',
    message: 'registered a schema that other tools refuse',
    explanation: text`The registry accepted a new version of subject ${unchecked(quoted(subject))}, but ${unchecked(problem)}`,
    fields: { subject, problem },
    repeatKey: `${subject} ${problem}`,
  };
}
