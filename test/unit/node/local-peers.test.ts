import dns from 'node:dns';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ownAddressLookup } from '../../../src/node/local-peers.ts';

function resolveTo(...addresses: string[]) {
  const found = addresses.map((address) => ({ address, family: 4 }));
  const system = vi.spyOn(dns, 'lookup').mockImplementation((_host, _options, callback) => callback(null, found));
  onTestFinished(() => system.mockRestore());
  const lookup = ownAddressLookup('0.0.0.0');
  const resolve = () => new Promise((done) => lookup('laptop', {}, (_error, address) => done(address)));
  return { system, resolve };
}

test('skips an address that the machine no longer has', async () => {
  expect(await resolveTo('203.0.113.9', '127.0.1.1').resolve()).toBe('127.0.1.1');
});

test('uses 127.0.0.1 for a name without such an address, and does not resolve it again', async () => {
  const { system, resolve } = resolveTo('203.0.113.9');
  expect([await resolve(), await resolve()]).toEqual(['127.0.0.1', '127.0.0.1']);
  expect(system).toHaveBeenCalledOnce();
});
