/** The file system of an ephemeral node, and the limit on its size. */
import type { Logger } from '../base/logger.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { availableMemoryBytes } from '../io/available-memory.ts';
import { MemoryFileSystem } from '../io/memory-file-system.ts';
import { MemoryLimit } from '../log/directory/memory-limit.ts';
import type { Platform } from './platform.ts';

/** What a broker under load needs beside its data: code, heap, the tail cache, and requests that await collection. */
const WORKING_BYTES = 192 * 1024 * 1024;
const DEFAULT_LIMIT_BYTES_MIN = 16 * 1024 * 1024;

export function newMemoryFileSystem({ clock, nextTurn }: Pick<Platform, 'clock' | 'nextTurn'>): MemoryFileSystem {
  return new MemoryFileSystem({ nowMs: () => clock.nowMs(), nextTurn });
}

/** By default the brokers of a local cluster share half of what is available beyond their working memory. */
export function newMemoryLimit(fileSystem: MemoryFileSystem, config: NodeConfig, logger: Logger): MemoryLimit {
  const defaultBytes = (): number => Math.floor((availableMemoryBytes() / config.clusterSize - WORKING_BYTES) / 2);
  const limitBytes = config.ephemeralMaxBytes ?? Math.max(DEFAULT_LIMIT_BYTES_MIN, defaultBytes());
  return new MemoryLimit({ limitBytes, usedBytes: () => fileSystem.usedBytes, logger });
}
