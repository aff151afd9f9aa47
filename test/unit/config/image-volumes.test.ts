// The image's choice of a data directory, on made-up mount tables.
import { expect, test, vi } from 'vitest';

const container = vi.hoisted(() => ({ mountinfo: '', files: [] as string[] }));
vi.mock('node:fs', () => ({
  readFileSync: () => container.mountinfo,
  existsSync: (path: string) => path.endsWith('/') || container.files.includes(path),
  readdirSync: () => [],
}));
// The launcher runs only on Linux, whichever system runs this test.
vi.mock('node:path', () => vi.importActual('node:path/posix'));

const [OWN, KAFKA, BITNAMI] = ['/var/lib/ottla/data', '/var/lib/kafka/data', '/bitnami/kafka/data'];
const ANONYMOUS = `/var/lib/docker/volumes/${'a'.repeat(64)}/_data`;
const NAMED = '/var/lib/docker/volumes/app_kafka/_data';

/** `mounts` has the source of each mount point, besides that of the image's own volume. */
async function chosen(mounts: Record<string, string>, withData: string[], setting?: string): Promise<string> {
  const lines = Object.entries({ '/var/lib/ottla': ANONYMOUS, ...mounts });
  container.mountinfo = lines.map(([path, source]) => `1 0 8:1 ${source} ${path} rw - ext4 /dev/sda1 rw`).join('\n');
  container.files = withData.map((directory) => `${directory}/meta.properties`);
  vi.resetModules();
  const { chooseSafeDirectory } = await import('../../../image/launcher/volumes.ts');
  return chooseSafeDirectory(setting);
}

test.each([
  [{ [KAFKA]: NAMED }, [OWN], KAFKA],
  [{ [KAFKA]: '/home/me/data' }, [OWN, KAFKA], KAFKA],
  [{ '/bitnami': NAMED }, [OWN], BITNAMI],
  [{ '/var/lib/kafka': NAMED }, [OWN, '/var/lib/kafka'], '/var/lib/kafka'],
  [{ [KAFKA]: ANONYMOUS, '/bitnami/kafka': NAMED }, [KAFKA], BITNAMI],
])('with the mounts %j and data in %j, the start is refused with both ways on', async (mounts, withData, intended) => {
  await expect(chosen(mounts, withData)).rejects.toThrow(
    `set KAFKA_LOG_DIRS=${intended}. To keep using the anonymous volume, set KAFKA_LOG_DIRS=${withData[0]}.`,
  );
});

test('a cluster is told the flag that it accepts', async () => {
  await expect(chosen({ [KAFKA]: NAMED }, [OWN], '--data-dir=')).rejects.toThrow(`set --data-dir=${KAFKA}.`);
});

test.each([
  [{}, [OWN], OWN],
  [{ [KAFKA]: NAMED }, [], KAFKA],
  [{ [KAFKA]: NAMED }, [KAFKA], KAFKA],
  [{ [KAFKA]: ANONYMOUS }, [OWN], OWN],
  [{ '/samples': NAMED, '/etc/kafka/secrets': NAMED }, [OWN], OWN],
  [{ '/var/lib/ottla': NAMED, [KAFKA]: NAMED }, [OWN], OWN],
])('with the mounts %j and data in %j, the directory is %s', async (mounts, withData, directory) => {
  expect(await chosen(mounts, withData)).toBe(directory);
});
