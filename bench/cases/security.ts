// Compares producing and consuming over SASL_SSL with Apache Kafka, and measures what 10,000 ACLs add to a Produce request. Each broker
// keeps a plaintext listener for the setup. The measured client is the user alice, who is not a super user.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import {
  ACL_SETTINGS,
  javaSecurity,
  propertiesText,
  saslSettings,
  sharedCertificates,
  tlsSettings,
} from '../../test/support/clusters/secured.ts';
import { freePort, temporaryFolder } from '../../test/support/processes.ts';
import { type BenchOptions, type BenchRow, type BenchSize, median } from '../harness/bench.ts';
import { type RunClient, runWarm } from '../harness/java-clients.ts';
import { createTopic, request, waitForEnd } from '../harness/log-data.ts';
import { noteRaw } from '../harness/raw.ts';
import { alternate, cpuSecondsOf, rowOf, type ServerKind, startServer } from '../harness/side-by-side.ts';
import { untilIdle } from '../harness/watch.ts';
import { consumeRecords } from './consume.ts';
import { produceRecords } from './produce.ts';

type Protocol = 'SASL_SSL' | 'SASL_PLAINTEXT';

interface SecuredBroker {
  readonly broker: RunningBroker;
  readonly bootstrap: string;
}

const RECORD_BYTES = 1024;
const ACL_COUNT = 10_000;
const ACLS_PER_REQUEST = 1000;
const GIGABYTE = 1e9;
const WARM_UP_RUNS: Readonly<Record<BenchSize, number>> = { smoke: 0, quick: 2, full: 3 };
const RUNS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 5, full: 9 };
const RECORDS: Readonly<Record<BenchSize, number>> = { smoke: 1000, quick: 200_000, full: 400_000 };
/** With one record in each request, authorization has its largest share of the work. */
const SINGLE_RECORD_REQUESTS: Readonly<Record<BenchSize, number>> = { smoke: 500, quick: 25_000, full: 120_000 };

const batched = { recordBytes: RECORD_BYTES, acks: 'all', batchBytes: 16_384, compression: 'none' } as const;
const unbatched = { ...batched, recordBytes: 100, batchBytes: 0 } as const;

const [TOPIC, GROUP] = [2, 3];
const [LITERAL, PREFIXED] = [3, 4];
const [READ, WRITE] = [3, 4];
const ALLOW = 3;

function acl(user: string, operation: number, resourceType: number, resourcePatternType: number, resourceName: string) {
  const principal = `User:${user}`;
  return { principal, host: '*', operation, permissionType: ALLOW, resourceType, resourcePatternType, resourceName };
}

/** Alice's own ACLs, and those of a hundred other users, half of them prefixed, on names that share a prefix with her topics. */
function allAcls(): ReturnType<typeof acl>[] {
  const own = [
    acl('alice', WRITE, TOPIC, PREFIXED, 'orders-'),
    acl('alice', READ, TOPIC, PREFIXED, 'orders-'),
    acl('alice', READ, GROUP, LITERAL, '*'),
  ];
  const others = Array.from({ length: ACL_COUNT - own.length }, (_, i) =>
    acl(`user-${i % 100}`, WRITE, TOPIC, i % 2 === 0 ? LITERAL : PREFIXED, `orders-${i}`),
  );
  return [...others, ...own];
}

async function startSecured(kind: ServerKind, protocol: Protocol, hasAcls: boolean): Promise<SecuredBroker> {
  const bootstrap = `127.0.0.1:${await freePort()}`;
  const controller = `127.0.0.1:${await freePort()}`;
  const listeners = `PLAINTEXT://127.0.0.1:<port>,CONTROLLER://${controller},SECURE://${bootstrap}`;
  const properties = {
    listeners,
    'advertised.listeners': listeners,
    'controller.quorum.bootstrap.servers': controller,
    'listener.security.protocol.map': `PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURE:${protocol}`,
    ...tlsSettings(await sharedCertificates()),
    ...saslSettings(['SECURE']),
    ...(hasAcls ? { ...ACL_SETTINGS, 'super.users': 'User:ANONYMOUS' } : {}),
  };
  const broker = await startServer(kind, properties, { isProbed: false });
  try {
    const acls = hasAcls ? allAcls() : [];
    for (let start = 0; start < acls.length; start += ACLS_PER_REQUEST) {
      await request(broker, 'CreateAcls', 3, { creations: acls.slice(start, start + ACLS_PER_REQUEST) });
    }
    // A broker that knows the topic has also applied the ACLs, which precede it in the metadata log.
    await createTopic(broker, 'orders-new', {});
    await waitForEnd(broker, 'orders-new');
  } catch (error) {
    await broker.remove();
    throw error;
  }
  return { broker, bootstrap };
}

/** Calls `use` with a client that logs in as alice, and a function that starts brokers. The brokers are removed afterwards. */
async function withAlice(
  protocol: Protocol,
  use: (run: RunClient, start: (kind: ServerKind, hasAcls: boolean) => Promise<SecuredBroker>) => Promise<BenchRow[]>,
): Promise<BenchRow[]> {
  const folder = temporaryFolder('bench-security');
  const path = join(folder.path, 'client.properties');
  writeFileSync(path, propertiesText({ ...(await javaSecurity('alice')), 'security.protocol': protocol }));
  const started: RunningBroker[] = [];
  try {
    return await use(
      (mainClass, args, expectedMs) => runWarm(mainClass, ['--command-config', path, ...args], expectedMs),
      async (kind, hasAcls) => {
        const secured = await startSecured(kind, protocol, hasAcls);
        started.push(secured.broker);
        return secured;
      },
    );
  } finally {
    for (const broker of started) await broker.remove();
    folder.remove();
  }
}

/** Returns the rate that `work` reports and the broker's CPU time in seconds. */
async function measured({ broker }: SecuredBroker, work: () => Promise<number>) {
  await untilIdle(broker.pid);
  const { result, seconds } = await cpuSecondsOf(broker.pid, work);
  return { rate: result, seconds };
}

function overSaslSsl(size: BenchSize): Promise<BenchRow[]> {
  return withAlice('SASL_SSL', async (run, start) => {
    const records = RECORDS[size];
    const servers = new Map<ServerKind, SecuredBroker>();
    const compare = async (name: string, count: number, work: (bootstrap: string) => Promise<number>) => {
      const once = async (kind: ServerKind) => {
        const server = servers.get(kind) ?? (await start(kind, true));
        servers.set(kind, server);
        const { rate, seconds } = await measured(server, () => work(server.bootstrap));
        return { rate, cpu: (seconds * GIGABYTE) / (count * RECORD_BYTES) };
      };
      await alternate(WARM_UP_RUNS[size], once);
      const samples = await alternate(RUNS[size], once);
      return [
        rowOf(samples, 'rate', { name, unit: 'records/s', targetAtLeast: 1 }),
        rowOf(samples, 'cpu', { name: `${name}: broker CPU`, unit: 's/GB' }),
      ];
    };
    const consumed = records * Math.min(3, RUNS[size]);
    return [
      ...(await compare('produce 1 KiB over SASL_SSL', records, (bootstrap) =>
        produceRecords(bootstrap, 'orders-new', batched, { records, run }),
      )),
      ...(await compare('consume 1 KiB over SASL_SSL', consumed, (bootstrap) =>
        consumeRecords(bootstrap, 'orders-new', consumed, run),
      )),
    ];
  });
}

/** Compares two Ottla brokers without TLS, whose cost would hide that of the authorizer. */
function costOfAcls(size: BenchSize): Promise<BenchRow[]> {
  return withAlice('SASL_PLAINTEXT', async (run, start) => {
    const records = SINGLE_RECORD_REQUESTS[size];
    const [open, guarded] = [await start('ottla', false), await start('ottla', true)];
    const cpuOf = async (server: SecuredBroker): Promise<number> =>
      (await measured(server, () => produceRecords(server.bootstrap, 'orders-new', unbatched, { records, run })))
        .seconds;
    const ratios: number[] = [];
    for (let round = -WARM_UP_RUNS[size]; round < RUNS[size]; round++) {
      const [without, withAcls] = [await cpuOf(open), await cpuOf(guarded)];
      noteRaw(`round ${round}: ${without} s of CPU without an authorizer, ${withAcls} s with ACLs`);
      if (round >= 0) ratios.push(withAcls / without);
    }
    const name = 'one-record Produce: CPU time with 10,000 ACLs, relative to none';
    return [{ name, value: median(ratios), unit: '×', target: 1.05 }];
  });
}

export async function benchSecurity({ size }: BenchOptions): Promise<BenchRow[]> {
  return [...(await overSaslSsl(size)), ...(await costOfAcls(size))];
}
