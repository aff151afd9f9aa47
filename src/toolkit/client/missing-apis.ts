/** Explains which release a request needs, if a broker has no version of it in common with the client. */

import type { NodeVersionError } from '../../wire/node-client.ts';
import type { MessageSchema } from '../../wire/schema.ts';
import type { TestkitError } from '../public/errors.ts';
import { requestError } from './request-errors.ts';

/** The APIs without a fallback that some release since 2.8 lacks, and the release from which every broker has them. */
export const NEWER_APIS: Readonly<Record<string, { readonly action: string; readonly since: string }>> = {
  ListTransactions: { action: 'list the transactions', since: '3.0' },
  DescribeTransactions: { action: 'look up the transaction', since: '3.0' },
  // ZooKeeper mode has had these two since 2.7.
  DescribeUserScramCredentials: { action: 'list the users', since: '3.5' },
  AlterUserScramCredentials: { action: 'change the user', since: '3.5' },
  ConsumerGroupHeartbeat: { action: 'join a group with group.protocol=consumer', since: '3.7' },
  DescribeShareGroupOffsets: { action: 'read the offsets of a share group', since: '4.1' },
  AlterShareGroupOffsets: { action: 'change the offsets of a share group', since: '4.1' },
};

export function missingApiError(request: MessageSchema, cause: NodeVersionError): TestkitError {
  const api = NEWER_APIS[request.name.replace(/Request$/, '')];
  return api === undefined
    ? requestError('use the broker', 'UNSUPPORTED_VERSION', cause.message)
    : olderReleaseError(api.action, api.since);
}

/** `action` completes the sentence "Could not …". */
export function olderReleaseError(action: string, since: string): TestkitError {
  const advice = `This needs Apache Kafka ${since} or later, and the broker runs or emulates an older release.`;
  return requestError(action, 'UNSUPPORTED_VERSION', advice);
}
