import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BrokerSettings } from '../../../../src/config/broker-settings.ts';
import { ListenerSettings } from '../../../../src/config/listener-settings.ts';
import { type KeyMaterial, loadKeyMaterial } from '../../../../src/security/tls/key-material.ts';

/** The passwords that generate-fixtures.sh uses. */
export const STORE_PASSWORD = 'store-secret';
export const KEY_PASSWORD = 'key-secret';

export const fixture = (name: string): Buffer => readFileSync(join(import.meta.dirname, 'fixtures', name));
export const pem = (...names: string[]): string => names.map((name) => fixture(name).toString()).join('');

export type Settings = Readonly<Record<string, string>>;

/** Loads the stores of the listener SECURE. A location is the name of a fixture, unless `readFile` is given. */
export function load(settings: Settings, readFile: (path: string) => Buffer = fixture): Promise<KeyMaterial> {
  const required = { 'process.roles': 'broker', 'node.id': '1', 'controller.listener.names': 'CONTROLLER' };
  const broker = new BrokerSettings(new Map(Object.entries({ ...required, ...settings })));
  return loadKeyMaterial(new ListenerSettings(broker, 'SECURE'), readFile);
}

export const keyStore = (location: string, password = STORE_PASSWORD): Settings => ({
  'ssl.keystore.location': location,
  'ssl.keystore.password': password,
});

export const inlineKey = (key: string, chain: string): Settings => ({
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': key,
  'ssl.keystore.certificate.chain': chain,
});

export const PEM_FILES: Settings = {
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.location': 'store.pem',
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': 'store.pem',
};
