import { describe, expect, test } from 'vitest';
import type { RequestContext } from '../../../src/apis/handler.ts';
import { ClientQuotas } from '../../../src/apis/pipeline/client-quotas.ts';
import { RequestUsage } from '../../../src/apis/pipeline/request-usage.ts';
import type { ClientQuotaImage } from '../../../src/metadata/metadata-image.ts';
import { contextOf } from './api-fakes.ts';

class Fixture {
  nowMs = 1000;
  readonly clock = { nowMs: () => this.nowMs, monotonicMs: () => this.nowMs };
  readonly quotas = new ClientQuotas({
    clock: this.clock,
    window: { sampleCount: 11, sampleMs: 1000 },
    controllerWindow: { sampleCount: 11, sampleMs: 1000 },
  });

  set(...quotas: readonly ClientQuotaImage[]): void {
    this.quotas.update(quotas);
  }

  context(user: string, clientId: string | null): RequestContext {
    return {
      ...contextOf(0, { principal: `User:${user}` }),
      clientId,
      usage: new RequestUsage(100, this.clock),
    };
  }
}

/** `undefined` omits that entity type. */
function quota(user: string | null | undefined, clientId: string | null | undefined, value: number, key: string) {
  const entity: { entityType: string; entityName: string | null }[] = [];
  if (user !== undefined) entity.push({ entityType: 'user', entityName: user });
  if (clientId !== undefined) entity.push({ entityType: 'client-id', entityName: clientId });
  return { entity, values: new Map([[key, value]]) };
}

const fetched = (user: string | null | undefined, clientId: string | null | undefined, value: number) =>
  quota(user, clientId, value, 'consumer_byte_rate');

describe('the quota of a client', () => {
  test('comes from the first of the eight precedence levels that is configured', () => {
    const levels = [
      fetched('u', 'c', 1),
      fetched('u', null, 2),
      fetched('u', undefined, 3),
      fetched(null, 'c', 4),
      fetched(null, null, 5),
      fetched(null, undefined, 6),
      fetched(undefined, 'c', 7),
      fetched(undefined, null, 8),
    ];
    for (let first = 0; first < levels.length; first++) {
      const fixture = new Fixture();
      fixture.set(...levels.slice(first).reverse());
      expect(fixture.quotas.fetchBytesMax(fixture.context('u', 'c'))).toBe((first + 1) * 10);
    }
    const fixture = new Fixture();
    fixture.set(fetched('other', 'c', 1), fetched('u', 'other', 1), fetched(undefined, 'other', 1));
    expect(fixture.quotas.fetchBytesMax(fixture.context('u', 'c'))).toBe(Number.POSITIVE_INFINITY);
  });

  test('without a client id is the user quota', () => {
    const fixture = new Fixture();
    fixture.set(fetched('u', null, 1), fetched('u', undefined, 2), fetched(undefined, null, 3));
    expect(fixture.quotas.fetchBytesMax(fixture.context('u', null))).toBe(20);
    expect(fixture.quotas.fetchBytesMax(fixture.context('nobody', ''))).toBe(Number.POSITIVE_INFINITY);
  });

  test('cannot be evaded by changing the end of a long client id', () => {
    const fixture = new Fixture();
    fixture.set(fetched(undefined, null, 10));
    const long = 'x'.repeat(1000);
    expect(fixture.quotas.chargeFetched(fixture.context('u', `${long}1`), 100)).toBe(0);
    expect(fixture.quotas.chargeFetched(fixture.context('u', `${long}2`), 100)).toBeGreaterThan(0);
    expect(fixture.quotas.chargeFetched(fixture.context('u', 'another'), 100)).toBe(0);
  });

  test('is shared by all clients of a user if set on the user, but not if it is the (user, client id) default', () => {
    const fixture = new Fixture();
    fixture.set(fetched('shared', undefined, 1000), fetched(null, null, 1000));
    expect(fixture.quotas.chargeFetched(fixture.context('shared', 'a'), 10_000)).toBe(0);
    expect(fixture.quotas.chargeFetched(fixture.context('shared', 'b'), 5000)).toBe(5000);
    expect(fixture.quotas.chargeFetched(fixture.context('own', 'a'), 10_000)).toBe(0);
    expect(fixture.quotas.chargeFetched(fixture.context('own', 'b'), 10_000)).toBe(0);
    expect(fixture.quotas.chargeFetched(fixture.context('own', 'a'), 5000)).toBe(5000);
  });

  test('is not confused with that of a similar name', () => {
    const names = ['a', 'a|b', 'a%7Cb', 'a\u0001b', '<', '<default>', '\u0000', '*', 'CN=a,O=b:c', 'ключ'];
    const fixture = new Fixture();
    fixture.set(fetched(null, undefined, 100), ...names.map((name, index) => fetched(name, undefined, index + 1)));
    const limits = [...names, 'other'].map((name) => fixture.quotas.fetchBytesMax(fixture.context(name, 'b|')));
    expect(limits).toEqual([...names.map((_, index) => (index + 1) * 10), 1000]);

    fixture.set(fetched(null, null, 1000));
    expect(fixture.quotas.chargeFetched(fixture.context('a', 'b|c'), 10_000)).toBe(0);
    expect(fixture.quotas.chargeFetched(fixture.context('a|b', 'c'), 10_000)).toBe(0);
  });

  test('with an empty user name is the client id quota', () => {
    const fixture = new Fixture();
    fixture.set(fetched(null, undefined, 1), fetched(undefined, null, 2));
    expect(fixture.quotas.fetchBytesMax(fixture.context('', 'c'))).toBe(20);
  });

  test('counts usage from before the quota was changed', () => {
    const fixture = new Fixture();
    fixture.set(fetched('u', undefined, 1e9));
    expect(fixture.quotas.chargeFetched(fixture.context('u', 'c'), 15_000)).toBe(0);
    fixture.set(fetched('u', undefined, 1000));
    expect(fixture.quotas.chargeFetched(fixture.context('u', 'c'), 0)).toBe(5000);
    fixture.set();
    expect(fixture.quotas.chargeFetched(fixture.context('u', 'c'), 15_000)).toBe(0);
  });

  test('does not count refunded bytes', () => {
    const fixture = new Fixture();
    fixture.set(fetched('u', undefined, 1000));
    const context = fixture.context('u', 'c');
    expect(fixture.quotas.chargeFetched(context, 15_000)).toBe(5000);
    fixture.quotas.refundFetched(context, 15_000);
    expect(fixture.quotas.chargeFetched(context, 10_000)).toBe(0);
  });
});

test('request time is charged once, as a percentage, and throttles for at most one window', () => {
  const fixture = new Fixture();
  fixture.set(quota('u', undefined, 1, 'request_percentage'));
  const context = fixture.context('u', 'c');
  fixture.nowMs += 150;
  // 15% of a second over 10 seconds is 1.5%, and the quota is 1%.
  expect(fixture.quotas.chargeTime(context)).toBe(1000);
  expect(fixture.quotas.chargeTime(context)).toBe(0);
  const waits = fixture.context('u', 'c');
  waits.usage.pause();
  fixture.nowMs += 60_000;
  waits.usage.resume();
  expect(fixture.quotas.chargeTime(waits)).toBe(0);
});

describe('controller mutations (KIP-599)', () => {
  const mutations = quota('u', undefined, 1, 'controller_mutation_rate');

  test('are allowed until the token bucket is negative, and then rejected', () => {
    const fixture = new Fixture();
    fixture.set(mutations);
    const first = fixture.quotas.mutations(fixture.context('u', 'c'), true);
    expect([first.take(11), first.take(5), first.throttleTimeMs()]).toEqual([true, true, 0]);
    expect([first.take(1), first.throttleTimeMs()]).toEqual([false, 5000]);
    fixture.nowMs += 1000;
    expect(first.throttleTimeMs()).toBe(4000);
    fixture.nowMs += 4000;
    expect(fixture.quotas.mutations(fixture.context('u', 'c'), true).take(100)).toBe(true);
    expect(fixture.quotas.mutations(fixture.context('other', 'c'), true).take(100)).toBe(true);
  });

  test('are applied and then throttled if the client does not support THROTTLING_QUOTA_EXCEEDED', () => {
    const fixture = new Fixture();
    fixture.set(mutations);
    const quotaOfRequest = fixture.quotas.mutations(fixture.context('u', 'c'), false);
    expect([quotaOfRequest.take(16), quotaOfRequest.throttleTimeMs()]).toEqual([true, 5000]);
    expect([quotaOfRequest.take(2), quotaOfRequest.throttleTimeMs()]).toEqual([true, 7000]);
  });
});
