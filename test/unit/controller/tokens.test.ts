import { expect, test } from 'vitest';
import { newControlRecord } from '../../../src/controller/control-record.ts';
import { METADATA_VERSION } from '../../../src/metadata/features.ts';
import { featureLevelRecord } from '../../../src/wire/schema/feature-level-record.ts';
import { TestController } from './fixture.ts';

const principals = { owner: 'User:ann', requester: 'User:admin', renewers: ['User:ben'] };
const token = { ...principals, issueTimestamp: 1000, maxTimestamp: 1500, expirationTimestamp: 1100, tokenId: 'one' };

function create(controller: TestController, change: object = {}) {
  const times = { nowMs: 1000, maxLifetimeMs: 500, renewPeriodMs: 100 };
  return controller.run('createToken', { ...principals, ...times, tokenId: 'one', ...change });
}

function withToken(): TestController {
  const controller = TestController.withBroker();
  create(controller);
  return controller;
}

/** Returns the new expiry time, or the error. */
function change(controller: TestController, isRenewal: boolean, user: string, periodMs: number, nowMs = 1050) {
  const { response } = controller.run('changeTokenExpiry', {
    isToken: ({ tokenId }) => tokenId === 'one',
    ...{ principal: `User:${user}`, periodMs, isRenewal, nowMs },
  });
  return typeof response === 'string' ? response : response.expirationTimestamp;
}

test('a new token is stored without its HMAC', () => {
  expect(create(TestController.withBroker())).toEqual({
    records: [['DelegationTokenRecord', 0, token]],
    response: token,
  });
});

test('an unlimited lifetime does not overflow', () => {
  const longest = Number.MAX_SAFE_INTEGER;
  const { response } = create(TestController.withBroker(), { maxLifetimeMs: longest, renewPeriodMs: longest });
  expect(response).toMatchObject({ maxTimestamp: longest, expirationTimestamp: longest });
});

test.each([true, false])(
  'only the owner and the renewers move the expiry, up to the maximum (renewal: %s)',
  (renews) => {
    const controller = withToken();
    expect(change(controller, renews, 'admin', 100)).toBe('DELEGATION_TOKEN_OWNER_MISMATCH');
    expect(change(controller, renews, 'ann', 10)).toBe(1060);
    expect(change(controller, renews, 'ben', Number.MAX_SAFE_INTEGER)).toBe(1500);
  },
);

test('an expired token can only be removed', () => {
  const controller = withToken();
  expect(change(controller, true, 'ann', 100, 1101)).toBe('DELEGATION_TOKEN_EXPIRED');
  expect(change(controller, false, 'ann', 100, 1101)).toBe('DELEGATION_TOKEN_EXPIRED');
  expect(change(controller, true, 'other', 100, 1101)).toBe('DELEGATION_TOKEN_EXPIRED');
  expect(change(controller, false, 'other', -1, 1101)).toBe('DELEGATION_TOKEN_OWNER_MISMATCH');
  expect(change(controller, false, 'ann', -1, 1101)).toBe(1101);
  expect(change(controller, true, 'ann', 100, 1101)).toBe('DELEGATION_TOKEN_NOT_FOUND');
});

test('the periodic check removes the expired tokens only', () => {
  const controller = withToken();
  create(controller, { tokenId: 'two', renewPeriodMs: 101 });
  const removed = [['RemoveDelegationTokenRecord', 0, { tokenId: 'one' }]];
  expect(controller.run('removeExpiredTokens', { nowMs: 1101 })).toEqual({ records: removed, response: false });
  expect(controller.run('removeExpiredTokens', { nowMs: 1101 }).records).toEqual([]);
});

test('tokens need metadata.version 3.6-IV2', () => {
  const controller = TestController.withBroker();
  const setLevel = (featureLevel: number) =>
    controller.replay([newControlRecord(featureLevelRecord, 0, { name: METADATA_VERSION, featureLevel })]);
  setLevel(13);
  expect(create(controller)).toEqual({ records: [], response: 'UNSUPPORTED_VERSION' });
  expect(change(controller, true, 'ann', 100)).toBe('UNSUPPORTED_VERSION');
  setLevel(14);
  expect(create(controller).response).toEqual(token);
});
