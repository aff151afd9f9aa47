/** Completes a start command with the image's defaults: the address, the properties file, the volume and the ids. */
import { resolve } from 'node:path';
import type { StartCommand } from '../../src/cli/command-line.ts';
import { elementsOf } from '../../src/config/config-value.ts';
import { CLUSTER_ID_VARIABLES } from '../../src/config/containers/image-variables.ts';
import { directoriesOf } from '../../src/node/settings/data-dir.ts';
import { runInitScripts } from './init-scripts.ts';
import { log } from './output.ts';
import { isStockFile, logDirsOf, type Settings, settingsIn, settingsInEnvironment, userFiles } from './settings.ts';
import { accessProblem, storedIdentity } from './stored-data.ts';
import { chooseSafeDirectory, holdsData, ownData, unusedVolumes } from './volumes.ts';

/** This is the default of Apache's image, so a new node can join nodes that it formatted. */
const DEFAULT_CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
/** An edited copy of the image's properties file still names this directory, although the user did not choose it. */
const STOCK_LOG_DIRS = '/tmp/kraft-combined-logs';

export function adaptStart(given: StartCommand): StartCommand {
  const typed = withoutKraftFile(given);
  const command = { ...typed, host: typed.host ?? '0.0.0.0', propertiesFile: chooseFile(typed) };
  const inFile = settingsIn(command.propertiesFile ?? null);
  if (inFile === null || command.managed !== null) return command;
  if (command.ephemeral) {
    for (const path of unusedVolumes([])) log('warn', `the volume at ${path} is not used, because of --ephemeral`);
    runInitScripts();
    return command;
  }
  const direct = settingsInEnvironment();
  if (command.dataDir !== undefined) direct.set('log.dirs', command.dataDir);
  for (const [name, value] of Object.entries(command.config ?? {})) direct.set(name, String(value));
  const settings = new Map([...inFile, ...direct]);

  // A file that the user did not name must not hide the data that Ottla already has.
  const fileYields =
    typed.propertiesFile === undefined && (ownData() !== undefined || logDirsOf(inFile) === STOCK_LOG_DIRS);
  const named = logDirsOf(fileYields ? direct : settings);
  const isCluster = (command.brokers ?? 1) > 1;
  // A cluster refuses KAFKA_LOG_DIRS.
  const setting = isCluster ? '--data-dir=' : undefined;
  if (named === undefined) command.dataDir = chooseSafeDirectory(setting);
  const logDirs =
    named === undefined || named === command.dataDir ? directoriesOf(command.dataDir!) : elementsOf(named);
  const metadataLogDir = settings.get('metadata.log.dir')?.trim();
  const directories = metadataLogDir ? [metadataLogDir, ...logDirs] : logDirs;
  for (const path of unusedVolumes(directories)) {
    const reason = named === undefined && ownData() !== undefined ? 'already holds data' : 'is the data directory';
    log('warn', `the volume at ${path} gets no data, because ${logDirs} ${reason}; set KAFKA_LOG_DIRS to use it`);
  }

  // The first directory has the metadata log. The broker can run while any other directory is offline.
  const [first] = directories;
  if (first === undefined) return command;
  const [formatted] = elementsOf(logDirsOf(inFile) ?? '').filter(holdsData);
  if (formatted !== undefined && !holdsData(first)) {
    log(
      'warn',
      `the data and users in ${formatted} are not used, because ${first} overrides log.dirs in ${command.propertiesFile}; name the same directory in both`,
    );
  }
  const stored = storedIdentity(first);
  const problem = accessProblem(first);
  if (problem !== null) throw new Error(problem);
  if (!holdsData(first)) runInitScripts();
  if (isCluster) return command;
  // A script may have edited a properties file.
  command.propertiesFile ??= chooseFile(typed);
  if (stored !== null) {
    checkClusterId(first, stored);
    command.config = { ...command.config, ...Object.fromEntries(adoptNodeId(first, { stored, settings })) };
  } else if (settings.get('process.roles') && command.from === undefined && clusterIdVariable() === undefined) {
    process.env['CLUSTER_ID'] = DEFAULT_CLUSTER_ID;
  }
  return command;
}

/** Before Kafka 4, config/server.properties was for ZooKeeper, so the image's file does not fit such a command. */
function withoutKraftFile(command: StartCommand): StartCommand {
  const { propertiesFile, config = {} } = command;
  if (propertiesFile === undefined || config['zookeeper.connect'] === undefined) return command;
  return isStockFile(propertiesFile) ? { ...command, propertiesFile: undefined } : command;
}

function chooseFile({ propertiesFile, brokers = 1 }: StartCommand): string | undefined {
  const files = userFiles();
  const chosen = propertiesFile ?? (brokers > 1 ? undefined : files[0]);
  for (const path of files) {
    if (chosen === undefined) log('warn', `${path} is ignored, because --brokers reads no properties file`);
    else if (path === resolve(chosen)) log('info', `reading settings from ${path}`);
    else log('warn', `${path} is ignored, because the settings are read from ${chosen}`);
  }
  return chosen;
}

function clusterIdVariable(): string | undefined {
  return CLUSTER_ID_VARIABLES.find((name) => process.env[name]);
}

function checkClusterId(directory: string, stored: Settings): void {
  const [variable, id] = [clusterIdVariable(), stored.get('cluster.id')];
  if (variable === undefined || id === undefined || process.env[variable] === id) return;
  const conflict = `${directory} belongs to cluster ${id}, but ${variable} is ${process.env[variable]}`;
  if (process.env['OTTLA_IMAGE_KEEPS_CLUSTER_ID'] === undefined) {
    throw new Error(`${conflict}. Nothing was changed. Remove ${variable}, or mount a new volume.`);
  }
  log('warn', `${conflict}; the variable is ignored`);
  process.env[variable] = id;
}

/** Returns the override that gives the node its stored id, if the settings name none. */
function adoptNodeId(directory: string, { stored, settings }: Record<'stored' | 'settings', Settings>): Settings {
  const id = stored.get('node.id');
  const given = Number(settings.get('node.id') ?? settings.get('broker.id') ?? -1);
  if (id === undefined || Number.isNaN(given) || given === Number(id)) return new Map();
  if (given === -1) return new Map([['node.id', id]]);
  throw new Error(
    `${directory} belongs to node ${id}, but this is node ${given}. Nothing was changed. Set the node id to ${id}, or mount a new volume.`,
  );
}
