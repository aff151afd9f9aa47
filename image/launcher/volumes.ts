/** Chooses the data directory from the container's mounts. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const OWN_DIRECTORY = '/var/lib/ottla/data';
/** The data directories of Confluent's, Bitnami's, Apache's and wurstmeister's images. */
const KAFKA_DIRECTORIES = [
  '/var/lib/kafka/data',
  '/bitnami/kafka/data',
  '/tmp/kraft-combined-logs',
  '/tmp/kafka-logs',
  '/kafka/kafka-logs',
];
const USUAL_DIRECTORIES = [OWN_DIRECTORY, ...KAFKA_DIRECTORIES];
const NOT_FOR_DATA =
  /^\/(var\/tmp)?$|^\/(proc|sys|dev|run|etc|usr)(?!.*\/data$)(\/|$)|\/(config|secrets|certs|docker-entrypoint-initdb\.d)(\/|$)/;

interface Volume {
  readonly path: string;
  /** An anonymous volume, such as the one that the Dockerfile declares, does not outlive `docker compose down`. */
  readonly isAnonymous: boolean;
}

/** Returns the mounted folders that may be meant for data, with the innermost first. */
function readVolumes(): Volume[] {
  return readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .flatMap((line) => {
      const [, , , source = '', escaped = '/'] = line.split(' ');
      const path = escaped.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));
      const isScratch = path === '/tmp' && line.includes(' - tmpfs ');
      if (isScratch || NOT_FOR_DATA.test(path) || !existsSync(`${path}/`)) return [];
      // The first form is Docker's and Podman's, and the second is containerd's.
      return [{ path, isAnonymous: /\/[0-9a-f]{64}\/_data$|\/volumes\/[0-9a-f]{64}$/.test(source) }];
    })
    .sort((a, b) => b.path.length - a.path.length);
}

const volumes = readVolumes();
const isInside = (path: string, folder: string): boolean => `${resolve(path)}/`.startsWith(`${folder}/`);
const volumeOf = (directory: string): Volume | undefined => volumes.find(({ path }) => isInside(directory, path));
const isOnUserVolume = (directory: string): boolean => volumeOf(directory)?.isAnonymous === false;
export const holdsData = (directory: string): boolean =>
  ['meta.properties', 'cluster.json'].some((name) => existsSync(join(directory, name)));

/** Also searches the top of the directory's volume, because a volume may have been mounted elsewhere before. */
function dataNear(directory: string): string[] {
  if (holdsData(directory)) return [directory];
  const top = volumeOf(directory)?.path;
  if (top === undefined) return [];
  if (holdsData(top)) return [top];
  // Other folders in these two places may belong to other brokers that share the mount.
  return top === '/tmp' || directory === OWN_DIRECTORY ? [] : entriesOf(top).filter(holdsData);
}

/** A folder that cannot be listed counts as empty. The check of its owner reports it. */
export function entriesOf(folder: string): string[] {
  try {
    return readdirSync(folder).map((name) => join(folder, name));
  } catch {
    return [];
  }
}

/** Returns the directory that already holds data, which is `data` in the working directory or Ottla's default one. */
export function ownData(): string | undefined {
  return [resolve('data'), OWN_DIRECTORY].find(holdsData);
}

export function chooseDirectory(): string {
  const own = ownData();
  if (own !== undefined) return own;
  const found = [...new Set(USUAL_DIRECTORIES.flatMap(dataNear))];
  if (found.length > 1) {
    throw new Error(`${found.join(' and ')} each hold a broker's data. Set KAFKA_LOG_DIRS to the ones to open.`);
  }
  return found[0] ?? USUAL_DIRECTORIES.find(isOnUserVolume) ?? KAFKA_DIRECTORIES.find(volumeOf) ?? OWN_DIRECTORY;
}

/**
 * Like `chooseDirectory`, but throws if a user who has mounted a volume for the data would lose new records on an
 * anonymous one, which Compose keeps when a service is changed. `setting` is the text that precedes a directory's name.
 */
export function chooseSafeDirectory(setting = 'KAFKA_LOG_DIRS='): string {
  const chosen = chooseDirectory();
  const mounted = USUAL_DIRECTORIES.filter(isOnUserVolume);
  if (mounted.length === 0 || volumeOf(chosen)?.isAnonymous !== true) return chosen;
  const intended = mounted.flatMap(dataNear)[0] ?? mounted[0]!;
  throw new Error(
    `${chosen} holds data on an anonymous volume, which Compose does not reuse after "down", so your volume at ` +
      `${volumeOf(intended)!.path} would get no data. Nothing was changed. To use your volume, without the data of the ` +
      `anonymous one, set ${setting}${intended}. To keep using the anonymous volume, set ${setting}${chosen}.`,
  );
}

/** Returns the volumes that look as if they were meant for the data, but hold none of `directories`. */
export function unusedVolumes(directories: readonly string[]): string[] {
  const usual = USUAL_DIRECTORIES.map(volumeOf);
  const isAtRisk = !directories.every(isOnUserVolume);
  return volumes
    .filter((volume) => !directories.some((directory) => volumeOf(directory) === volume))
    .filter((volume) => isAtRisk || usual.includes(volume) || holdsData(volume.path))
    .filter((volume) => volume !== volumeOf(OWN_DIRECTORY) || !volume.isAnonymous || holdsData(OWN_DIRECTORY))
    .map(({ path }) => path);
}
