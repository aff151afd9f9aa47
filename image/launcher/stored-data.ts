/** Checks a data directory without writing to it, so that a refused volume still opens in the image that wrote it. */
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type Settings, settingsIn } from './settings.ts';
import { entriesOf } from './volumes.ts';

/** Returns the reason why this user cannot write the directory or its logs, or null if it can. */
export function accessProblem(directory: string): string | null {
  let existing = resolve(directory);
  while (!existsSync(existing)) existing = dirname(existing);
  const logs = entriesOf(directory).filter((path) => /-\d+$/.test(path));
  const segments = logs.flatMap(entriesOf).filter((path) => path.endsWith('.log'));
  // Segments come first, because their owner is the user that ran the broker.
  for (const path of [...segments, ...new Set(segments.map(dirname)), existing]) {
    try {
      accessSync(path, constants.R_OK | constants.W_OK);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EROFS') {
        return `${directory} is read-only. Mount a writable volume there, or set KAFKA_LOG_DIRS to one.`;
      }
      const [{ uid, gid }, user] = [statSync(path), process.getuid?.()];
      const remedy =
        uid === user
          ? 'Run chmod -R u+rwX on the volume'
          : `Run the container as that owner (user: "${uid}:${gid}" in Compose, or --user ${uid}:${gid}), or run chown -R ${user} on the volume`;
      return `User ${user} cannot store data in ${directory}, because it cannot write to ${path}, which belongs to user ${uid}. Nothing was changed. ${remedy}.`;
    }
  }
  return null;
}

/** Returns the directory's meta.properties, or null if it is not formatted. */
export function storedIdentity(directory: string): Settings | null {
  const path = join(directory, 'meta.properties');
  const stored = existsSync(path) ? settingsIn(path) : null;
  if (stored?.get('version') !== '0') return stored;
  throw new Error(
    `${directory} was written by Apache Kafka in ZooKeeper mode, and its topics cannot be opened without ZooKeeper. ` +
      'Nothing was changed. Mount a new volume to start empty, or migrate the data to KRaft with Apache Kafka 3.9 first.',
  );
}
