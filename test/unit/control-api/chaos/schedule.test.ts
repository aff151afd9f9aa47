import { expect, test } from 'vitest';
import { Crashes } from '../../../../src/toolkit/control-api/chaos/crashes.ts';
import { allKinds } from '../../../../src/toolkit/control-api/chaos/lanes.ts';
import { Schedule } from '../../../../src/toolkit/control-api/chaos/schedule.ts';
import { Scope } from '../../../../src/toolkit/control-api/chaos/sighting.ts';

/** Returns the faults that hit an application which sends each request every `everyMs`. */
function faultsOf(
  settings,
  { apis = ['Fetch', 'Produce', 'OffsetCommit', 'Heartbeat'], everyMs = 50, forMs = 60_000 } = {},
) {
  const schedule = new Schedule({ seed: 7, kinds: allKinds(), intensity: 'normal', ...settings }, 0);
  const faults = [];
  for (let nowMs = 0; nowMs < forMs; nowMs += everyMs) {
    faults.push(...apis.flatMap((api) => schedule.take(api, api === 'Produce' || api === 'OffsetCommit', nowMs) ?? []));
  }
  return faults;
}

test('a seed determines the schedule, whatever the speed of the client', () => {
  expect(faultsOf({})).toEqual(faultsOf({}));
  expect(faultsOf({ seed: 8 })).not.toEqual(faultsOf({}));
  const at = (everyMs) =>
    faultsOf({ kinds: ['error', 'delay', 'throttle'] }, { apis: ['Produce'], everyMs }).slice(0, 30);
  expect(at(3)).toEqual(at(200));
});

test('every chosen kind occurs, and no other', () => {
  const kindsOf = (faults) => [...new Set(faults.map(({ kind }) => kind))].sort();
  expect(kindsOf(faultsOf({}))).toEqual(allKinds());
  for (const kind of allKinds()) expect(kindsOf(faultsOf({ kinds: [kind] }))).toEqual([kind]);
});

test('gentle chaos spares the first minute, and then hits about every other minute', () => {
  const gentle = { intensity: 'gentle', kinds: allKinds().filter((kind) => kind !== 'crash') };
  expect(faultsOf(gentle)).toEqual([]);
  const { length } = faultsOf(gentle, { everyMs: 1000, forMs: 3_600_000 });
  expect(length).toBeGreaterThan(20);
  expect(length).toBeLessThan(60);
});

test('a request that lacks the narrowed name is in scope if its client has used that name', () => {
  const scope = new Scope({ clientId: null, group: 'billing', topic: null });
  const requests = [
    { clientId: 'a' },
    { clientId: 'a', group: 'billing' },
    { clientId: 'a' },
    { clientId: 'a', group: 'other' },
    { clientId: 'b' },
  ];
  expect(requests.map((request) => scope.includes(request))).toEqual([false, true, true, false, false]);
});

test('a crash moment ends by itself if its caller has gone', () => {
  let nowMs = 0;
  const crashes = new Crashes({ monotonicMs: () => nowMs });
  const offer = () => crashes.offer({}, { onTaken() {}, onFinished() {} });
  offer();
  nowMs += 5000;
  expect(crashes.take()).toBeNull();
  const number = offer();
  expect(crashes.take()).toEqual({ number });
  nowMs += 5000;
  expect([crashes.current, crashes.holdsRequests]).toEqual([number, false]);
  nowMs += 55_000;
  expect(crashes.current).toBeNull();
});
