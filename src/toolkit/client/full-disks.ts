/** Finds out whether a full disk explains a failure, because most responses have only an error code. */

import { counted } from '../../base/phrases.ts';
import { CLUSTER_RESOURCE_NAME } from '../../security/authorization/acl-types.ts';
import { type Answer, NodeUnavailableError, type SendOptions } from '../../wire/node-client.ts';
import { describeLogDirsRequest, describeLogDirsResponse } from '../../wire/schema/describe-log-dirs.ts';
import type { TestkitError } from '../public/errors.ts';
import { nullIfFailed } from './batches.ts';
import type { BrokerInsight } from './broker-insight.ts';
import { isStorageError } from './request-errors.ts';

export interface FullDisks {
  /** They name the disks and the way out. */
  readonly sentences: string;
  /** Whether every broker has a full disk, so that no other can take over. */
  readonly areAll: boolean;
}

/** The part of `ClusterClient` that this file uses. That class imports this file. */
interface Client {
  readonly insight: BrokerInsight | undefined;
  forLookups(): Client;
  isDenied(operation: 'DESCRIBE', type: 'CLUSTER', name: string): boolean;
  metadata(topics: []): Promise<{ readonly brokers: readonly { readonly nodeId: number }[] }>;
  send(
    nodeId: number,
    exchange: typeof EXCHANGE,
    options: SendOptions<typeof describeLogDirsRequest>,
  ): Promise<Answer<typeof describeLogDirsResponse>>;
}

const EXCHANGE = { request: describeLogDirsRequest, response: describeLogDirsResponse };
/** A coordinator or a controller that cannot write its log returns one of these. */
const INDIRECT_ERRORS = ['COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR', 'REQUEST_TIMED_OUT'];
/** A broker stops writing a little before its disk is full. */
const RESERVE = { fraction: 0.01, bytesMin: 512 * 1024, bytesMax: 64 * 1024 * 1024 } as const;
const LOOKUP_TIMEOUT_MS = 2000;

export function mayBeDueToDisk(failure: TestkitError): boolean {
  return isStorageError(failure) || INDIRECT_ERRORS.includes(failure.kafkaError ?? '');
}

/** A broker holds a request that has no timeout of its own for longer than the client waits. */
export function hasTimedOut({ cause }: TestkitError): boolean {
  return cause instanceof NodeUnavailableError && cause.isRequestTimeout;
}

/** Returns null if no disk is known to be full. */
export async function fullDisks(client: Client): Promise<FullDisks | null> {
  const lookups = client.forLookups();
  const brokers = (await lookups.metadata([]).catch(nullIfFailed))?.brokers ?? [];
  const found = await Promise.all(brokers.map(({ nodeId }) => fullDisk(lookups, nodeId).catch(nullIfFailed)));
  const full = found.filter((each) => each !== null);
  if (full.length === 0) return null;
  return { sentences: full.join(' '), areAll: full.length === found.length };
}

async function fullDisk(client: Client, nodeId: number): Promise<string | null> {
  const fault = (await client.insight?.fullDisk(nodeId)) ?? null;
  if (fault !== null || client.isDenied('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME)) return fault;

  const { body } = await client.send(nodeId, EXCHANGE, { body: { topics: [] }, timeoutMs: LOOKUP_TIMEOUT_MS });
  const full = body.results.find(({ totalBytes, usableBytes }) => {
    const reserve = Math.min(RESERVE.bytesMax, Math.max(RESERVE.bytesMin, totalBytes * RESERVE.fraction));
    return totalBytes > 0 && usableBytes < reserve;
  });
  if (full === undefined) return null;
  return `The disk of broker ${nodeId} is full: ${full.logDir} has ${counted(full.usableBytes, 'byte')} free. Free space there.`;
}

export function filledByFault(faultId: string, nodeId: number): string {
  return `Fault ${faultId} has filled the disk of broker ${nodeId}. Remove the fault to write again.`;
}
