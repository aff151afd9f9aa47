import { expect, test } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import {
  CONNECTION_SESSIONS_MAX,
  SESSION_PARTITIONS_MAX,
  ShareSessions,
  UNKNOWN_PARTITIONS_MAX,
} from '../../../src/share-delivery/share-sessions.ts';
import type { ConnectionContext } from '../../../src/wire/connection-context.ts';

const newConnection = () => ({}) as ConnectionContext;
const id = (partition: number) => ({ topicId: ZERO_UUID, partition });

test('one connection cannot take all sessions of the broker', () => {
  const sessions = new ShareSessions(CONNECTION_SESSIONS_MAX + 1, () => {});
  const connection = newConnection();
  for (let index = 0; index < CONNECTION_SESSIONS_MAX; index++) sessions.open('g', `m${index}`, connection);
  expect(() => sessions.open('g', 'another', connection)).toThrow(`limited to ${CONNECTION_SESSIONS_MAX} share`);
  expect(sessions.open('g', 'm0', connection).isOpen).toBe(true);
  expect(sessions.open('other', 'm', newConnection()).isOpen).toBe(true);
});

test('the largest session is closed when the sessions hold too many partitions', () => {
  const sessions = new ShareSessions(10, () => {});
  const [large, small] = [sessions.open('a', 'm', newConnection()), sessions.open('b', 'm', newConnection())];
  for (let partition = 0; partition < SESSION_PARTITIONS_MAX; partition++) sessions.add(large, id(partition), true);
  sessions.add(small, id(0), true);
  expect([large.isOpen, small.isOpen, sessions.partitionCount]).toEqual([false, true, 1]);
});

test('partitions that are forgotten or created no longer count as unknown', () => {
  const sessions = new ShareSessions(10, () => {});
  const session = sessions.open('g', 'm', newConnection());
  for (let partition = 0; partition < UNKNOWN_PARTITIONS_MAX; partition++) sessions.add(session, id(partition), false);
  sessions.forget(session, id(0));
  sessions.markKnown(session, [...session.partitions.values()][0]!);
  sessions.add(session, id(-1), false);
  sessions.add(session, id(-2), false);
  expect(() => sessions.add(session, id(-3), false)).toThrow('partitions that do not exist');
  expect(sessions.partitionCount).toBe(0);
});
