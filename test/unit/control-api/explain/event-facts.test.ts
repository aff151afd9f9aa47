import { expect, test } from 'vitest';
import { unusualEvents } from '../../../../src/toolkit/control-api/explain/event-facts.ts';
import type { KafkaEvent } from '../../../../src/toolkit/public/events.ts';

function leaderChange(topic: string, cause: string, time: number): KafkaEvent {
  const message = `${topic} ${cause}`;
  const event: Partial<KafkaEvent> = { kind: 'leader-changed', topic, time, count: 1, message, details: { cause } };
  return event as KafkaEvent;
}

test('lists the return of a leader only after a failover of its topic', () => {
  const events = [
    leaderChange('orders', 'replica-returned', 1000),
    leaderChange('orders', 'broker-fenced', 2000),
    leaderChange('orders', 'replica-returned', 3000),
    leaderChange('prices', 'replica-returned', 3000),
  ];
  expect(unusualEvents(events, 10_000, null)[0]?.message).toContain(
    'Latest events: orders broker-fenced (logged 8 s ago); orders replica-returned (logged 7 s ago).',
  );
});
