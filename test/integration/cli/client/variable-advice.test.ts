// A registry in a container has variables and no flags, so its connection errors must name no flag.
import { expect, it, onTestFinished } from 'vitest';
import { systemClock as clock, systemTimer as timer } from '../../../../src/base/system.ts';
import { loadClientProperties } from '../../../../src/cli/client/connection/client-properties.ts';
import * as advice from '../../../../src/cli/client/connection/connection-advice.ts';
import { SocketBrokers } from '../../../../src/cli/client/connection/socket-brokers.ts';
import { Broker } from '../../../../src/index.ts';
import { ClusterClient } from '../../../../src/toolkit/client/cluster-client.ts';

const VARIABLES = 'SCHEMA_REGISTRY_KAFKASTORE_*';
const LOGIN = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.username': 'bob', 'sasl.password': 'secret' };

function load(settings: Record<string, string>) {
  const source = { propertiesFile: VARIABLES, isFromVariables: true, settings: new Map(Object.entries(settings)) };
  return loadClientProperties({ ...source, bootstrap: null, security: {} }, {});
}

it.each([
  [{ 'security.protocol': 'TLS' }, 'security.protocol is not valid.'],
  [{ 'security.protocol': 'SASL_SSL' }, 'There is no login. Set sasl.jaas.config or sasl.username.'],
  [{ ...LOGIN, 'sasl.password': '' }, 'sasl.username has no password. Set sasl.password.'],
  [{ ...LOGIN, 'sasl.mechanism': 'GSSAPI' }, 'Kerberos (GSSAPI) is not supported. Set sasl.mechanism to'],
])('names the variables if they are %o', async (settings, problem) => {
  const { message } = await load(settings).catch((error) => error);
  expect(message.startsWith(`${VARIABLES}: ${problem}`), message).toBe(true);
  expect(message).not.toContain('--');
});

it('advises only variables after every kind of refusal', async () => {
  const failure = { layer: 'sasl', address: { host: 'kafka', port: 9092 }, reason: '' } as const;
  const refusals = [undefined, [], ['GSSAPI']].flatMap((enabled) =>
    [true, false].map((isPlainWithheld) => ({ ...failure, enabled, isPlainWithheld })),
  );
  for (const settings of [LOGIN, { ...LOGIN, 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'PLAIN' }]) {
    const properties = await load(settings);
    for (const sentence of [
      advice.tlsSwitchAdvice(properties),
      advice.missingLoginAdvice(properties),
      advice.refusedCertificateAdvice(properties),
      advice.untrustedBrokerAdvice(properties),
      ...refusals.map((refusal) => advice.refusedLoginAdvice(properties, refusal)),
    ]) {
      expect(sentence).toContain(VARIABLES);
      expect(sentence).not.toContain('--');
    }
  }
});

it('names the variables if a broker requires a login, or has stopped', async () => {
  const broker = await Broker.start({ port: 0, ephemeral: true, users: [{ username: 'bob', password: 'secret' }] });
  onTestFinished(() => broker.stop());
  const address = broker.bootstrapServers;
  const properties = await load({ 'bootstrap.servers': address });
  const connect = () => {
    const brokers = new SocketBrokers({ bootstrap: properties.bootstrap, properties, clientId: 'test', onFatal() {} });
    onTestFinished(() => brokers.close());
    return new ClusterClient({ clock, timer, signal: AbortSignal.timeout(20_000), brokers }).metadata([]);
  };
  await expect(connect()).rejects.toThrow(`). Set security.protocol=SASL_PLAINTEXT in ${VARIABLES}.`);
  await broker.stop();
  await expect(connect()).rejects.toThrow(`Nothing is listening at ${address}. Check the address in ${VARIABLES}.`);
});
