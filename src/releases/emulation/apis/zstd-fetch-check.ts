/** Before Kafka 4.0, a consumer that predates zstd cannot fetch from a topic with `compression.type=zstd` (KIP-110). */
import type { InjectedErrors } from '../../../apis/handler.ts';
import { type Api, apiOf } from '../../../apis/pipeline/dispatch.ts';
import type { PartitionLookup } from '../../../replication/partition-lookup.ts';

const FIRST_VERSION_WITH_ZSTD = 10;
const REJECTION = { error: 'UNSUPPORTED_COMPRESSION_TYPE', message: 'zstd needs Fetch v10 or later.' } as const;

export function withZstdCheck({ handler }: Api, partitions: PartitionLookup): Api {
  const rejectionOf: InjectedErrors = (topic, index) => {
    const partition = partitions.find(topic, index);
    return typeof partition !== 'string' && partition.log.config.compressionType === 'zstd' ? REJECTION : undefined;
  };
  return apiOf({
    ...handler,
    handle(request, context) {
      if (context.apiVersion >= FIRST_VERSION_WITH_ZSTD) return handler.handle(request, context);
      const injectedErrors: InjectedErrors = (topic, index) =>
        context.injectedErrors?.(topic, index) ?? rejectionOf(topic, index);
      return handler.handle(request, { ...context, injectedErrors });
    },
  });
}
