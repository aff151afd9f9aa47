// Settings for brokers and JVMs that use an existing KDC.

import type { BrokerOptions } from '../../support/clusters/brokers.ts';
import type { Settings } from '../../support/clusters/secured.ts';
import { freePort } from '../../support/processes.ts';
import { MIT_REALM } from './mit-kerberos.ts';

export const keytabLogin = (principal: string, keytabFile: string) =>
  `com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="${keytabFile}" principal="${principal}";`;

export const jvmOptionsFor = (krb5ConfFile: string) => [
  ...['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx512m'],
  `-Djava.security.krb5.conf=${krb5ConfFile}`,
];

/** Options for either broker. GSSAPI is the default mechanism, for clients and between brokers. */
export async function kerberizedBroker(
  files: { krb5ConfFile: string; keytabFile: string },
  settings: Settings,
): Promise<BrokerOptions> {
  const controller = `127.0.0.1:${await freePort()}`;
  return {
    jvmOptions: jvmOptionsFor(files.krb5ConfFile),
    environment: { KAFKA_OPTS: `-Djava.security.krb5.conf=${files.krb5ConfFile}` },
    properties: {
      listeners: `CLIENTS://127.0.0.1:<port>,CONTROLLER://${controller}`,
      'advertised.listeners': 'CLIENTS://localhost:<port>',
      'controller.quorum.bootstrap.servers': controller,
      'listener.security.protocol.map': 'CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'CLIENTS',
      'sasl.kerberos.service.name': 'kafka',
      'listener.name.clients.gssapi.sasl.jaas.config': keytabLogin(`kafka/localhost@${MIT_REALM}`, files.keytabFile),
      ...settings,
    },
  };
}
