/** How much memory this process may use before the kernel refuses more, throttles it or kills it. */
import * as fs from 'node:fs';
import { totalmem } from 'node:os';

const NO_LIMIT = Number.POSITIVE_INFINITY;
const CGROUP_V2_ROOT = '/sys/fs/cgroup';
const CGROUP_V1_ROOT = '/sys/fs/cgroup/memory';

/** Returns the content of a file of the kernel, or an empty string if it cannot be read. */
type ReadKernelFile = (path: string) => string;

/** Returns the minimum of the machine's memory and a result of `memoryLimitBytes`. */
export function availableMemoryBytes(limitBytes: number): number {
  return Math.min(totalmem(), limitBytes);
}

/**
 * Returns the lowest limit of the process's cgroup and its ancestors, or the unused part of `ulimit -d` or `ulimit -v`
 * if that is less. Without a limit, the result is huge or infinite.
 */
export function memoryLimitBytes(): number {
  return memoryLimitFrom(readKernelFile, process.constrainedMemory?.() ?? 0);
}

/** `reportedBytes` is the limit that Node.js reports, or 0. It does not cover the ancestors of the cgroup. */
export function memoryLimitFrom(read: ReadKernelFile, reportedBytes: number): number {
  const membership = read('/proc/self/cgroup');
  const v1Path = /^\d+:(?:[^:\n]*,)?memory(?:,[^:\n]*)?:(.*)$/m.exec(membership)?.[1];
  const v1 = ancestry(CGROUP_V1_ROOT, v1Path);
  const v2 = ancestry(CGROUP_V2_ROOT, /^0::(.*)$/m.exec(membership)?.[1]);
  const bytesIn = (path: string): number => Number(read(path)) || NO_LIMIT;
  // A soft limit only decides whose pages are reclaimed first.
  const isSoftLimit = (): boolean =>
    v1.some((cgroup) => bytesIn(`${cgroup}/memory.soft_limit_in_bytes`) === reportedBytes);
  return Math.min(
    reportedBytes === 0 || isSoftLimit() ? NO_LIMIT : reportedBytes,
    // Above memory.high, the kernel throttles the process until it all but stops.
    ...v2.flatMap((cgroup) => [bytesIn(`${cgroup}/memory.max`), bytesIn(`${cgroup}/memory.high`)]),
    cgroupV1Limit(read, v1),
    resourceLimitLeft(read),
  );
}

/** Returns the directories of a cgroup and its ancestors, from the cgroup up. */
function ancestry(root: string, path: string | undefined): string[] {
  const names = path?.split('/').filter((name) => name !== '');
  // The mounted hierarchy does not contain a process that was moved out of its cgroup namespace.
  if (names === undefined || names.includes('..')) return [];
  return [...names.map((_name, up) => [root, ...names.slice(0, names.length - up)].join('/')), root];
}

function cgroupV1Limit(read: ReadKernelFile, cgroups: readonly string[]): number {
  const limits = cgroups.map((cgroup, up) => {
    const bytes = Number(read(`${cgroup}/memory.limit_in_bytes`));
    const isBinding = up === 0 || read(`${cgroup}/memory.use_hierarchy`).trim() !== '0';
    return isBinding ? bytes : 0;
  });
  // A container sees its own cgroup as the root. Only the statistics then show the limits above it.
  const mayBeContainer = cgroups.length === 1 || limits[0] === 0;
  const statistics = mayBeContainer ? read(`${CGROUP_V1_ROOT}/memory.stat`) : '';
  limits.push(Number(/^hierarchical_memory_limit (\d+)/m.exec(statistics)?.[1]));
  return Math.min(...limits.map((bytes) => bytes || NO_LIMIT));
}

/** Thread stacks and heaps count against `ulimit -d` and `ulimit -v` even while they are not resident. */
function resourceLimitLeft(read: ReadKernelFile): number {
  const limits = read('/proc/self/limits');
  const left = (limit: RegExp, usedKib: RegExp): number => {
    const limitBytes = limit.exec(limits)?.[1];
    if (limitBytes === undefined) return NO_LIMIT;
    return Math.max(0, Number(limitBytes) - Number(usedKib.exec(read('/proc/self/status'))?.[1] ?? 0) * 1024);
  };
  return Math.min(
    left(/^Max data size\s+(\d+)/m, /^VmData:\s+(\d+)/m),
    left(/^Max address space\s+(\d+)/m, /^VmSize:\s+(\d+)/m),
  );
}

function readKernelFile(path: string): string {
  try {
    // Every start reads a dozen of these files. Many are missing, and an exception costs more than this check.
    return fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : '';
  } catch {
    return '';
  }
}
