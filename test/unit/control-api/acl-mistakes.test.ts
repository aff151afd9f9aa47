import { expect, it } from 'vitest';
import { certainMistake } from '../../../src/toolkit/control-api/security/acl-mistakes.ts';
import type { Acl } from '../../../src/toolkit/public/security.ts';

const mistakeOf = (principal: string) =>
  certainMistake([{ principal, resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as Acl]);

it("refuses a * in a user's name, but accepts the wildcard and a wildcard certificate", () => {
  expect(mistakeOf('User:svc-*')).toContain('is not a wildcard');
  expect(mistakeOf('User:*')).toBeNull();
  expect(mistakeOf('User:CN=*.example.com')).toBeNull();
});

it('refuses a list of principals, but accepts a name with a comma', () => {
  expect(mistakeOf('User:bob, User:carol')).toContain('not a list');
  expect(mistakeOf('User:Doe, John')).toBeNull();
});
