import { describe, expect, it, onTestFinished } from 'vitest';
import { Broker, connect, type KafkaEvent } from '../../../../src/index.ts';
import { ALL_PERMISSIONS, SUPER_USER_PERMISSIONS } from '../../../../src/security/authorization/permissions.ts';
import { isVisible } from '../../../../src/testkit/events/visibility.ts';
import { wireClient } from '../faults/wire-client.ts';

describe('events with an authorizer', () => {
  it('are hidden if the caller may not describe their topic, group or transactional ID', async () => {
    const broker = await Broker.start({
      port: 0,
      ephemeral: true,
      topics: [{ name: 'open' }, { name: 'secret' }],
      authorizer: ({ operation, resourceName }) => operation === 'DESCRIBE' && resourceName !== 'secret',
    });
    onTestFinished(() => broker.stop());
    const client = await wireClient(broker.bootstrapServers);
    for (const name of ['open', 'secret']) {
      await client.produce(name, 'denied');
      await client.send('DeleteGroups', 2, { groupsNames: [name] });
      await client.send('InitProducerId', 2, { transactionalId: name, transactionTimeoutMs: 1000 });
    }
    const remote = await connect(broker.bootstrapServers);
    const subjects = (events: KafkaEvent[]) =>
      events.map(({ details }) => `${details['resourceType']} ${details['resourceName']}`);
    const denials = (name: string) => ['TOPIC', 'GROUP', 'TRANSACTIONAL_ID'].map((type) => `${type} ${name}`);

    expect(subjects(await remote.events({ kind: 'access-denied' }))).toEqual(denials('open'));
    expect(JSON.stringify(await remote.events())).not.toContain('secret');
    expect(await remote.events({ topic: 'secret' })).toEqual([]);
    // Hidden events do not count towards the limit.
    expect(subjects(await remote.events({ limit: 1 }))).toEqual(['TRANSACTIONAL_ID open']);
    // The owner sees everything, and the checks above were not reported as denials.
    expect(subjects(await broker.events({ kind: 'access-denied' }))).toEqual([
      ...denials('open'),
      ...denials('secret'),
    ]);
  });

  it('are hidden if one of several topics is, or if a name was truncated', () => {
    const restricted = { ...SUPER_USER_PERMISSIONS, allowsSilently: (...[, , name]: string[]) => name !== 'secret' };
    const about = (fields: Partial<KafkaEvent>) => ({ details: {}, ...fields }) as KafkaEvent;
    expect(isVisible(about({ topic: 'open', details: { topics: ['open', 'other'] } }), restricted)).toBe(true);
    expect(isVisible(about({ topic: 'open', details: { topics: ['open', 'secret'] } }), restricted)).toBe(false);
    const truncated = about({ group: `${'g'.repeat(500)}…` });
    const callers = [restricted, SUPER_USER_PERMISSIONS, ALL_PERMISSIONS];
    expect(callers.map((permissions) => isVisible(truncated, permissions))).toEqual([false, true, true]);
  });
});
