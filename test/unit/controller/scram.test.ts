import { pbkdf2Sync } from 'node:crypto';
import { expect, test } from 'vitest';
import { newControlRecord } from '../../../src/controller/control-record.ts';
import { METADATA_VERSION } from '../../../src/metadata/features.ts';
import { newScramCredential, scramMechanisms } from '../../../src/metadata/scram-credential.ts';
import { featureLevelRecord } from '../../../src/wire/schema/feature-level-record.ts';
import { TestController } from './fixture.ts';

const [sha256] = scramMechanisms;
const salt = Buffer.from('salt');
const iterations = 4096;
const upsertion = (name: string) => {
  const saltedPassword = pbkdf2Sync('secret', salt, iterations, sha256!.hashBytes, sha256!.hash);
  return { name, mechanism: sha256!.type, iterations, salt, saltedPassword };
};
const alter = (controller: TestController, ...names: string[]) =>
  controller.run('alterScramCredentials', { deletions: [], upsertions: names.map(upsertion) });

test('a credential stores the derived keys, not the salted password that the client sent', () => {
  const { records, response } = alter(TestController.withBroker(), 'ann');
  const credential = newScramCredential('ann', sha256!, { salt, iterations, password: { text: 'secret' } });
  expect(records).toEqual([['UserScramCredentialRecord', 0, credential]]);
  expect([...response]).toEqual([['ann', { error: 'NONE', message: null }]]);
});

test('an empty salted password is rejected', () => {
  const upsertions = [{ ...upsertion('ann'), saltedPassword: Buffer.alloc(0) }, upsertion('ben')];
  const { records, response } = TestController.withBroker().run('alterScramCredentials', { deletions: [], upsertions });
  expect(records).toMatchObject([['UserScramCredentialRecord', 0, { name: 'ben' }]]);
  expect(response.get('ann')!.error).toBe('UNACCEPTABLE_CREDENTIAL');
});

test('a user who appears twice in a request is not changed, but the other users are', () => {
  const { records, response } = alter(TestController.withBroker(), 'ann', 'ben', 'ann', 'ann');
  expect(records).toMatchObject([['UserScramCredentialRecord', 0, { name: 'ben' }]]);
  expect(response.get('ann')!.error).toBe('DUPLICATE_RESOURCE');
});

test('credentials are rejected if metadata.version does not support SCRAM', () => {
  const controller = TestController.withBroker();
  controller.replay([newControlRecord(featureLevelRecord, 0, { name: METADATA_VERSION, featureLevel: 10 })]);
  const { records, response } = alter(controller, 'ann');
  expect(records).toEqual([]);
  expect(response.get('ann')!.error).toBe('UNSUPPORTED_VERSION');
});
