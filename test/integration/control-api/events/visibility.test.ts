import { describe, expect, it, onTestFinished } from 'vitest';
import { type BrokerEvent, EventLog } from '../../../../src/base/event-log.ts';
import { text, topicName, unchecked } from '../../../../src/base/event-text.ts';
import { silentLogger } from '../../../../src/base/logger.ts';
import { Broker, connect, type KafkaEvent } from '../../../../src/index.ts';
import { ALL_PERMISSIONS, SUPER_USER_PERMISSIONS } from '../../../../src/security/authorization/permissions.ts';
import { EventView, isVisible } from '../../../../src/toolkit/control-api/events/visibility.ts';
import { askBroker } from '../../../support/clients/streams-member.ts';
import { VirtualTime } from '../../../support/disks/logs.ts';
import { until } from '../../../support/until.ts';
import { wireClient } from '../faults/wire-client.ts';
import { coordinatorOf } from '../reset/clients.ts';

describe('events with an authorizer', () => {
  it('show a reset without the groups that the caller may not describe', async () => {
    let isRestricted = false;
    const broker = await Broker.start({
      port: 0,
      ephemeral: true,
      authorizer: ({ resourceType, resourceName }) =>
        !isRestricted || resourceType === 'CLUSTER' || (resourceType === 'GROUP' && resourceName === 'open'),
    });
    onTestFinished(() => broker.stop());
    const client = await wireClient(broker.bootstrapServers);
    const protocols = [{ name: 'any', metadata: Buffer.alloc(0) }];
    const members = [];
    for (const groupId of ['open', 'secret']) {
      await coordinatorOf(broker.bootstrapServers, groupId);
      const request = { groupId, protocolType: 'other', sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
      const { memberId } = await client.send('JoinGroup', 3, { ...request, protocols });
      members.push({ groupId, memberId });
    }
    await broker.reset();
    for (const member of members) await client.send('LeaveGroup', 2, member);
    await broker.reset();
    isRestricted = true;

    expect((await broker.events({ kind: 'reset' }))[0].message).toContain('Group "secret"');
    const events = await (await connect(broker.bootstrapServers)).events({ kind: 'reset' });
    expect(events[0].message).toMatch(/removed\. Group "open" had members at the previous reset, and has none now\.$/);
    expect(JSON.stringify(events)).not.toContain('secret');
  });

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

describe('the text of an event', () => {
  /** The caller may describe the cluster and the listed names only, as with ACLs for single resources. */
  async function start() {
    const state = { allowed: null as string[] | null };
    const broker = await Broker.start({
      port: 0,
      ephemeral: true,
      topics: [{ name: 'open' }, { name: 'pay_roll', partitions: 3 }],
      config: { 'offsets.topic.num.partitions': 1 },
      authorizer: ({ resourceType, resourceName }) =>
        resourceType === 'CLUSTER' || (state.allowed?.includes(resourceName) ?? true),
    });
    onTestFinished(() => broker.stop());
    const remote = await connect(broker.bootstrapServers);
    const seenWith = (allowed: string[] | null, kind: KafkaEvent['kind']) => {
      state.allowed = allowed;
      return remote.events({ kind });
    };
    return { broker, seenWith };
  }

  it('hides a blocked streams group from a caller that may not describe the topics that block it', async () => {
    const { broker, seenWith } = await start();
    const port = Number(broker.bootstrapServers.split(':')[1]);
    const subtopology = {
      subtopologyId: '0',
      sourceTopics: ['open', 'pay_roll'],
      copartitionGroups: [{ sourceTopics: [0, 1] }],
    };
    const join = {
      ...{ groupId: 'app', memberId: 'm', rebalanceTimeoutMs: 60_000, processId: 'p' },
      ...{ topology: { epoch: 0, subtopologies: [subtopology] }, activeTasks: [], standbyTasks: [], warmupTasks: [] },
    };
    await askBroker(port, 'FindCoordinator', { key: 'app' }, 0);
    await until(
      () => askBroker(port, 'StreamsGroupHeartbeat', join),
      ({ errorCode }) => errorCode === 0,
    );
    const whole = await broker.events({ kind: 'streams-group-blocked' });
    expect(whole).toMatchObject([{ message: expect.stringContaining('pay_roll') }]);
    expect(await seenWith(['app', 'open'], 'streams-group-blocked')).toEqual([]);
    expect(await seenWith(['app', 'open', 'pay_roll'], 'streams-group-blocked')).toEqual(whole);
  });

  it('hides the topic that an error message names', async () => {
    const { broker, seenWith } = await start();
    await expect(broker.createTopic('pay.roll')).rejects.toThrow('pay_roll');
    const seen = await seenWith(['pay.roll'], 'request-rejected');
    expect(seen).toMatchObject([{ topic: 'pay.roll', error: 'INVALID_TOPIC_EXCEPTION' }]);
    expect(JSON.stringify(seen)).not.toContain('pay_roll');
    expect(await seenWith(null, 'request-rejected')).toEqual(await broker.events({ kind: 'request-rejected' }));
  });

  it.each<[string, Partial<BrokerEvent>]>([
    ['a name that is not in the fields', { explanation: text`about ${topicName('secret')}` }],
    ['a plain string', { explanation: 'about secret-0.' }],
    ['the log message', { message: 'about "secret"' }],
    ['a quoted text', { explanation: text`because ${unchecked('{secret=3}')}, it failed` }],
    ['a new field', { fields: { source: { names: ['secret'] } } }],
    ['a text that is cut off', { explanation: `${'a '.repeat(497)}secrets` }],
  ])('does not reveal %s', (_, content) => {
    const time = new VirtualTime();
    const log = new EventLog({ logger: silentLogger, clock: time, timer: time });
    const recorded = log.record({ kind: 'rebalance', message: 'something', fields: {}, ...content });
    const event = { kind: 'rebalance', message: recorded.explanation, details: recorded.fields } as KafkaEvent;
    const allowsSilently = (...[, , name]: string[]) => !['secret', 'secrets'].includes(name!);
    expect(JSON.stringify(event)).toContain('secret');
    expect(
      JSON.stringify(new EventView({ ...SUPER_USER_PERMISSIONS, allowsSilently }).of(event, recorded)),
    ).not.toContain('secret');
  });
});
