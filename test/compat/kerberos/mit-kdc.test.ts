// Real clients log in to Ottla with tickets from MIT's KDC.

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { startTested } from '../../support/clusters/brokers.ts';
import { propertiesText, type Settings } from '../../support/clusters/secured.ts';
import { freePort, runOrThrow } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { ToolHost } from '../java/tool-host.ts';
import { CLIENTS, expectRoundTrip, java, needed, runKcat, runTool, type Target } from './clients.ts';
import { jvmOptionsFor, kerberizedBroker, keytabLogin } from './kerberized.ts';
import { AES_TYPES, MIT_REALM, type MitKdc, mitEnvironment, startMitKdc } from './mit-kerberos.ts';

const SERVICE = 'kafka/localhost';

describe.skipIf(needed.kind === 'missing')(suiteTitle("Ottla with MIT's KDC", needed), () => {
  let kdc: MitKdc;
  let alice: Omit<Target, 'bootstrap'>;
  let serviceKeytab: string;

  beforeAll(async () => {
    kdc = await startMitKdc();
    const { krb5ConfFile } = kdc;
    serviceKeytab = await kdc.addPrincipals('broker', [SERVICE]);
    const [principal, keytabFile] = [`alice@${MIT_REALM}`, await kdc.addPrincipals('alice', ['alice'])];
    await kdc.admin('modprinc', '+requires_preauth', 'alice');
    const write = (name: string, settings: Settings): string => {
      const path = join(dirname(krb5ConfFile), name);
      const common = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.kerberos.service.name': 'kafka' };
      writeFileSync(path, propertiesText({ ...common, ...settings }));
      return path;
    };
    alice = {
      host: new ToolHost(toolsOf(java), jvmOptionsFor(krb5ConfFile)),
      krb5ConfFile,
      principal,
      keytabFile,
      propertiesFile: write('java.properties', { 'sasl.jaas.config': keytabLogin(principal, keytabFile) }),
      librdkafkaFile: write('kcat.properties', { 'sasl.kerberos.min.time.before.relogin': '0' }),
    };
  });

  afterAll(() => Promise.all([alice?.host.stop(), kdc?.remove()]));

  async function kinit(): Promise<NodeJS.ProcessEnv> {
    const env = mitEnvironment(kdc.krb5ConfFile);
    await runOrThrow('kinit', ['-k', '-t', alice.keytabFile, 'alice'], { env });
    return env;
  }

  async function start(settings: Settings = {}) {
    const files = { krb5ConfFile: kdc.krb5ConfFile, keytabFile: serviceKeytab };
    const broker = await startTested(await kerberizedBroker(files, settings));
    onTestFinished(() => broker.remove());
    return { ...alice, broker, bootstrap: `localhost:${broker.port}`, env: await kinit() };
  }

  test.each(AES_TYPES)('every client produces and consumes with %s', async (type) => {
    await kdc.admin('ktadd', '-k', serviceKeytab, '-e', `${type}:normal`, SERVICE);
    await kdc.admin('setstr', SERVICE, 'session_enctypes', type);
    const target = await start();
    for (const client of CLIENTS) await expectRoundTrip(client, target);
    const tickets = await runOrThrow('klist', ['-e'], { env: target.env });
    expect(tickets.split(SERVICE)[1]).toContain(`(skey, tkt): ${type}, ${type}`);
  });

  test('a rotated key needs no restart, and old tickets work until their key leaves the keytab', async () => {
    const before = await start();
    await expectRoundTrip('kcat', before);
    await kdc.admin('ktadd', '-k', serviceKeytab, SERVICE);
    const after = { ...before, env: await kinit() };
    await expectRoundTrip('kcat', after);
    await expectRoundTrip('kcat', before);
    await kdc.admin('ktremove', '-k', serviceKeytab, SERVICE, 'old');
    await expect(runKcat(before, ['-P', '-t', 'stale'], 'value\n')).rejects.toThrow(/invalid credentials/);
    // MIT leaves holes in the file where the old keys were.
    await before.broker.kill();
    await before.broker.restart();
    await expectRoundTrip('kcat', after);
  });

  test('a Java producer re-authenticates', async () => {
    const metricsPort = await freePort();
    const target = await start({ 'connections.max.reauth.ms': '1500', 'ottla.metrics.port': String(metricsPort) });
    const load = ['--topic', 'logins', '--num-records', '40', '--throughput', '10', '--record-size', '1'];
    expect(await runTool(target, 'kafka-producer-perf-test', load)).toContain('40 records sent');
    const metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
    expect(metrics).toMatch(/_successful_reauthentication_total\{listener="CLIENTS"\} [1-9]/);
    expect(metrics).toMatch(/_failed_reauthentication_total\{listener="CLIENTS"\} 0/);
  });
});
