// Starts a single broker of any release of Apache Kafka that Ottla can emulate. The jars are downloaded on first use, so a suite checks
// `prepareJava` or `JAVA_REQUIREMENTS` first.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  isBefore,
  LAST_PATCHES,
  type Release,
  usesZooKeeper,
} from '../../../src/releases/emulation/tables/releases.ts';
import { freePort, runOrThrow, startProcess, temporaryFolder } from '../processes.ts';
import { downloadJars, javaArguments, javaFolder } from '../toolchain.ts';
import {
  type BrokerOptions,
  formatArguments,
  type NodePorts,
  type RunningBroker,
  singleNodeProperties,
  startBroker,
} from './brokers.ts';

export type { Release };

export type ReleaseOptions = Omit<BrokerOptions, 'joins' | 'runStorageTool'>;

const LOG4J_1 = { loggerGroup: 'org.slf4j', loggerArtifact: 'slf4j-reload4j', loggerVersion: '1.7.36' };
const LOG4J_2 = {
  loggerGroup: 'org.apache.logging.log4j',
  loggerArtifact: 'log4j-slf4j-impl',
  loggerVersion: '2.26.1',
};

/** Returns the class path of the release's broker, which includes its Java client. */
export function releaseClassPath(release: Release): Promise<string> {
  const kafkaVersion = LAST_PATCHES[release];
  const logger = isBefore(release, '4.0') ? LOG4J_1 : LOG4J_2;
  return downloadJars(`kafka-${kafkaVersion}-jars`, 'pom-release.xml', javaFolder, { kafkaVersion, ...logger });
}

/** Starts the release's last patch as node 1: in KRaft mode from 3.3, and before that with a ZooKeeper that runs until `remove`. */
export async function startRelease(release: Release, options: ReleaseOptions = {}): Promise<RunningBroker> {
  const classPath = await releaseClassPath(release);
  const log4j = `-Dlog4j.configuration=${pathToFileURL(join(javaFolder, 'host', 'log4j.properties'))}`;
  const java = (mainClass: string, args: readonly string[], heap: string | readonly string[] = '256m') => [
    ...(isBefore(release, '4.0') ? [log4j] : []),
    ...javaArguments({ classPath }, heap, mainClass, args),
  ];
  const launch = (propertiesPath: string) =>
    startProcess('java', java('kafka.Kafka', [propertiesPath], options.jvmOptions ?? '512m'), {
      ownSession: options.ownSession === true,
    });

  if (!usesZooKeeper(release)) {
    // The quorum is static, as in the sample configuration of releases before 4.0.
    const isStatic = isBefore(release, '4.0');
    const format = async (propertiesPath: string) => {
      const args = formatArguments(propertiesPath, options).filter((arg) => !isStatic || arg !== '--standalone');
      await runOrThrow('java', java('kafka.tools.StorageTool', args));
    };
    return startBroker('apache', launch, format, options, isStatic ? staticQuorumProperties : singleNodeProperties);
  }

  const zooKeeper = await startZooKeeper(java);
  try {
    const broker = await startBroker(
      'apache',
      launch,
      async () => undefined,
      options,
      (ports, dataPath) => zooKeeperProperties(ports, dataPath, zooKeeper.port),
    );
    const removeBroker = broker.remove;
    return Object.assign(broker, { remove: () => removeBroker().finally(zooKeeper.remove) });
  } catch (error) {
    await zooKeeper.remove();
    throw error;
  }
}

/** Does not wait for the server, because the broker retries its connection. */
async function startZooKeeper(java: (mainClass: string, args: readonly string[]) => string[]) {
  const folder = temporaryFolder('zookeeper');
  const port = await freePort();
  const configPath = join(folder.path, 'zoo.cfg');
  const lines = [
    `dataDir=${folder.path}`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    'admin.enableServer=false',
    'forceSync=no',
  ];
  writeFileSync(configPath, lines.join('\n'));
  const server = startProcess('java', java('org.apache.zookeeper.server.ZooKeeperServerMain', [configPath]));
  return {
    port,
    async remove() {
      await server.stop('SIGKILL');
      folder.remove();
    },
  };
}

function staticQuorumProperties(ports: NodePorts, dataPath: string): Record<string, string> {
  return {
    ...without(singleNodeProperties(ports, dataPath), /^(controller\.quorum|share|group\.consumer)\./),
    'controller.quorum.voters': `1@127.0.0.1:${ports.controller}`,
  };
}

function zooKeeperProperties(ports: NodePorts, dataPath: string, zooKeeperPort: number): Record<string, string> {
  return {
    ...without(staticQuorumProperties(ports, dataPath), /^(process|node|controller)\./),
    'broker.id': '1',
    listeners: `PLAINTEXT://127.0.0.1:${ports.broker}`,
    'zookeeper.connect': `127.0.0.1:${zooKeeperPort}`,
    'zookeeper.connection.timeout.ms': '120000',
  };
}

function without(properties: Record<string, string>, names: RegExp): Record<string, string> {
  return Object.fromEntries(Object.entries(properties).filter(([name]) => !names.test(name)));
}
