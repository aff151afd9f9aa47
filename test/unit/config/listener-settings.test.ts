import { expect, test } from 'vitest';
import { ListenerSettings } from '../../../src/config/listener-settings.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';

const broker = loadNodeConfig({
  file: [
    'ssl.keystore.type=PEM',
    'ssl.client.auth=requested',
    'listener.name.outer.ssl.client.auth=required',
    'listener.name.outer.connections.max.reauth.ms=1000',
    'listener.name.outer.plain.connections.max.reauth.ms=2000',
  ].join('\n'),
});

test('a listener overrides single settings and inherits the others', () => {
  const outer = new ListenerSettings(broker, 'OUTER');
  expect(outer.text('ssl.client.auth')).toBe('required');
  expect(outer.nameAsSet('ssl.client.auth')).toBe('listener.name.outer.ssl.client.auth');
  expect(outer.text('ssl.keystore.type')).toBe('PEM');
  expect(outer.isPrefixed('ssl.keystore.type')).toBe(false);
  expect(new ListenerSettings(broker, 'INNER').text('ssl.client.auth')).toBe('requested');
});

test("a mechanism's setting overrides its listener's", () => {
  expect(new ListenerSettings(broker, 'OUTER', 'PLAIN').number('connections.max.reauth.ms')).toBe(2000);
  expect(new ListenerSettings(broker, 'OUTER', 'SCRAM-SHA-256').number('connections.max.reauth.ms')).toBe(1000);
});
