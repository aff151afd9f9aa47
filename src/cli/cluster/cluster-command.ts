/** Runs `ottla --brokers N`: prepares the cluster's directory, starts the supervisor and prints the banner. */

import { resolve } from 'node:path';
import { LoggerLevelTable, leveledLogger } from '../../base/leveled-logger.ts';
import type { Logger } from '../../base/logger.ts';
import { ownCli } from '../../base/own-cli.ts';
import { sleep } from '../../base/sleep.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import { formatEndpoint } from '../../config/listeners.ts';
import { DEFAULT_PORT } from '../../config/sources/developer-profile.ts';
import { givenInEnvironment } from '../../config/sources/environment.ts';
import { MemoryFileSystem } from '../../io/memory-file-system.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { untilCaughtUp } from '../../local/cluster-catch-up.ts';
import { brokerPorts, type ClusterDirectory, refuseMemberSettings } from '../../local/cluster-layout.ts';
import { placeCluster } from '../../local/cluster-placement.ts';
import { inSessionAt, SEEDING_CLIENT_ID } from '../../local/cluster-seeds.ts';
import { createTopicsAt } from '../../local/cluster-topics.ts';
import { saveEphemeralClientFiles } from '../../local/embedded-start.ts';
import { readAcls, readStartup } from '../../local/start/content.ts';
import { reportClusterLinks } from '../../local/start/found-links.ts';
import { foundByMembers } from '../../local/start/found-sources.ts';
import { optionsDigest } from '../../local/start/options-digest.ts';
import type { StartPlan } from '../../local/start/plan.ts';
import { loadPlanConfig } from '../../local/start/plan-config.ts';
import { rejectSeeds } from '../../node/startup-seeds.ts';
import { emulatedRelease } from '../../releases/emulation/emulated-release.ts';
import { loadSeeds } from '../../toolkit/control-api/seeds/load-seeds.ts';
import { SeedJournal } from '../../toolkit/control-api/seeds/seed-journal.ts';
import type { StartupContent } from '../../toolkit/control-api/seeds/startup-schemas.ts';
import { hasSeedingWork, needsRegistry } from '../../toolkit/control-api/seeds/startup-work.ts';
import type { Announce } from '../banner.ts';
import { createLogger } from '../logger.ts';
import { DEFAULT_DATA_DIR, firstAddress, InstanceRecord } from '../running-brokers.ts';
import {
  bootstrapHttpLogin,
  bootstrapProtocol,
  bootstrapServesHttp,
  bootstrapServesRegistry,
  bootstrapUrl,
} from '../start-config.ts';
import { requestChaos } from '../startup-chaos.ts';
import { onStopSignals } from '../stop-signals.ts';
import { sharingWith } from './member-boundaries.ts';
import { copyToMembers } from './member-copy.ts';
import { requestSchemas } from './member-schemas.ts';
import { Supervisor } from './supervisor.ts';

const DEFAULT_HOST = 'localhost';
/**
 * How long startup waits for leftover brokers to exit after their supervisor was killed. It is longer than a broker
 * takes to shut down when no controller is available to approve the shutdown.
 */
const ORPHAN_TIMEOUT_MS = 15_000;
const ORPHAN_POLL_MS = 50;

/**
 * Resolves when all brokers accept requests. A stop signal stops them and then exits the process. Rejects with
 * ClusterError or WantedTopicError.
 */
export async function startCluster(plan: StartPlan, announce: Announce): Promise<void> {
  const { port, host, metricsPort = null, settings: overrides, ephemeral, advertise = null, releaseVersion } = plan;
  const brokers = plan.cluster!.count;
  const variables = givenInEnvironment(process.env);
  refuseMemberSettings(
    brokers,
    [...variables.keys(), ...overrides.keys()],
    (name) => variables.get(name)?.typed ?? name,
  );

  const { config, security, sources } = await loadPlanConfig(plan);
  const emulated = emulatedRelease(config);
  const path = resolve(plan.dataDir ?? DEFAULT_DATA_DIR);
  const pretty = process.stdout.isTTY === true;
  const output = createLogger({ pretty });
  const startup = await readStartup(plan, config, [path], output);
  const acls = readAcls(plan, config);
  const { topics, seeds, from } = startup;

  const advertised =
    advertise === null ? null : brokerPorts(advertise.port, brokers).map((each) => ({ ...advertise, port: each }));

  const levels = new LoggerLevelTable();
  levels.setLevel('root', config.logLevel);
  const logger = leveledLogger(output, levels).child('cluster');
  if (!ephemeral) reportClusterLinks(plan, logger);

  const metricsPorts = metricsPort === null ? null : brokerPorts(metricsPort, brokers);
  const firstPorts = { port: port ?? DEFAULT_PORT, registryPort: config.registry.port };
  // The ports stay reserved for as long as this process runs.
  const { directory, ports, registryPorts } = await placeCluster(firstPorts, {
    fileSystem: ephemeral ? new MemoryFileSystem() : new NodeFileSystem(systemClock),
    path,
    isNamed: !ephemeral && !foundByMembers(plan)?.names.has('log.dirs'),
    brokers,
    topics,
    clusterId: config.clusterId,
    releaseVersion,
    logger,
  });
  await waitForOrphanedBrokers(directory, logger);

  const { clusterId } = directory.layout;
  const listening = ports.map((each) => ({ host: host ?? DEFAULT_HOST, port: each }));
  const record = new InstanceRecord({
    listening,
    securityProtocol: bootstrapProtocol(config),
    dataDirectories: ephemeral ? [] : [path],
    optionsDigest: optionsDigest(plan, sources),
  });
  record.update({
    clusterId,
    caCertificate: security.caCertificate,
    advertised: advertised?.map(formatEndpoint) ?? [],
  });

  const seeding = { seeds, journal: ephemeral ? null : new SeedJournal(new NodeFileSystem(), path), logger };
  const hasContent = hasSeedingWork(seeding) || needsRegistry(startup) || from !== undefined;
  // A client that was waiting for the port could otherwise create one of the topics with the default settings.
  const holdsClients = hasContent || topics.length > 0;

  const supervisor = new Supervisor({
    directory,
    ports,
    host: host ?? DEFAULT_HOST,
    advertised,
    logLevel: config.logLevel.toLowerCase(),
    metricsPorts,
    registryPorts,
    overrides,
    found: foundByMembers(plan),
    security: security.flags,
    kdc: security.kdc,
    startup,
    acls,
    holdsClients,
    ephemeral,
    releaseVersion,
    pretty,
    script: process.argv[1]!,
    onChange: (members) =>
      record.update({
        brokers: members,
        // Ports that the kernel picked are known only after the brokers have started.
        listening: listening.map((address, index) => {
          const served = members[index]?.bootstrapServers ?? null;
          return served === null ? address : { ...address, port: firstAddress(served).port };
        }),
      }),
    onFailure(message) {
      console.error(`ottla: ${message}`);
      process.exit(1);
    },
    timer: systemTimer,
    logger,
  });

  onStopSignals(systemClock, {
    stop(signal) {
      record.update({ state: 'stopping' });
      logger.info('stopping', { signal });
      void supervisor.stop().then(() => {
        directory.close();
        // Like the banner, this line is written at every log level.
        output.child('cluster').info('stopped');
        process.exit(0);
      });
    },
    forceExit: () => void supervisor.kill().finally(() => process.exit(1)),
  });

  let chaosSeed: number | undefined;
  try {
    if (ephemeral) saveEphemeralClientFiles(security, logger);
    else security.save(path, logger);
    ownCli.propertiesFile = security.client?.propertiesFile;
    if (from !== undefined) directory.copyMarker.write();
    await supervisor.start();
    security.saveAddress(supervisor.bootstrapServers, logger);

    const addresses = supervisor.bootstrapServers.split(',').map(firstAddress);
    await createTopicsAt(addresses[0]!, topics, config, { clientId: SEEDING_CLIENT_ID });
    let content: StartupContent = {};
    if (hasContent) {
      await inSessionAt(addresses, config, async (session) => {
        const processOf = (nodeId: number) => supervisor.processOf(nodeId);
        const shareBoundaries = sharingWith(() => ports.map((_, index) => processOf(index + 1)));
        if (from !== undefined) {
          await directory.copyMarker.removeAfter(() => copyToMembers(session, from, { processOf, shareBoundaries }));
        }
        if (needsRegistry(startup)) content = await requestSchemas(processOf(1), ephemeral ? null : path);
        await loadSeeds(session, { ...seeding, seeds: content.seeds ?? seeds, shareBoundaries }).catch(rejectSeeds);
      });
    }

    await untilCaughtUp(() => supervisor.metadataProgress(), { clock: systemClock, timer: systemTimer });
    if (holdsClients) supervisor.admitClients(content);
    chaosSeed = plan.chaos && (await requestChaos(supervisor.processOf(1), plan.chaos));
  } catch (error) {
    await supervisor.stop();
    directory.close();
    directory.undoFirstStart();
    throw error;
  }

  record.update({ state: 'serving' });
  const first = firstAddress(supervisor.bootstrapServers);
  const url = bootstrapUrl(config, formatEndpoint({ ...first, port: registryPorts[0] ?? first.port }));
  logger.info('the cluster serves', {
    bootstrapServers: supervisor.bootstrapServers,
    ...(registryPorts[0] !== undefined && { schemaRegistryUrl: url }),
    clusterId,
  });

  const registryUrl = bootstrapServesRegistry(config) ? url : null;
  const servesHttp = bootstrapServesHttp(config);
  announce(record, {
    isBroker: true,
    servesHttp,
    registryUrl,
    httpLogin: bootstrapHttpLogin(config),
    client: security.client,
    emulated,
    chaosSeed,
    shortcutMode: config.shortcutMode,
  });
}

/**
 * Waits for brokers whose supervisor was killed. They shut down by themselves, but hold their ports until they exit. If
 * a broker is still running at the deadline, startup continues and then fails with an error that names that broker.
 */
async function waitForOrphanedBrokers(directory: ClusterDirectory, logger: Logger): Promise<void> {
  if (!directory.isHeldByMembers) return;
  logger.info('waiting for the brokers of a previous start to shut down');
  const deadlineMs = systemClock.monotonicMs() + ORPHAN_TIMEOUT_MS;
  while (directory.isHeldByMembers && systemClock.monotonicMs() < deadlineMs) {
    await sleep(systemTimer, ORPHAN_POLL_MS);
  }
}
