/** Fails some partitions of a Produce, Fetch, ListOffsets, OffsetCommit, ShareFetch or ShareAcknowledge request. */
import type { InjectedErrors, RequestContext } from '../../../apis/handler.ts';
import { type ErrorName, errorCode } from '../../../wire/errors.ts';
import type { listOffsetsResponse } from '../../../wire/schema/list-offsets.ts';
import type { OffsetCommitRequest, offsetCommitResponse } from '../../../wire/schema/offset-commit.ts';
import type { produceResponse } from '../../../wire/schema/produce.ts';
import type { InputOf } from '../../../wire/schema.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import type { ClientRequest, Response } from './client-gate.ts';
import { topicNameOf } from './request-subjects.ts';

/**
 * The errors of a fetch session or a share session are errors of the whole request. A share request that has been applied
 * also fails as a whole, as if its response had been lost.
 */
export function failsByPartition(api: string, error: ErrorName, when: 'before' | 'after' = 'before'): boolean {
  if (api === 'ShareFetch' || api === 'ShareAcknowledge') {
    return when === 'before' && !error.includes('SHARE_SESSION') && error !== 'GROUP_AUTHORIZATION_FAILED';
  }
  if (api === 'Fetch') return !error.includes('FETCH_SESSION');
  return api === 'Produce' || api === 'ListOffsets' || api === 'OffsetCommit';
}

export class PartitionErrors {
  readonly #node: TestkitNode;
  readonly #errors = new Map<string, NonNullable<ReturnType<InjectedErrors>>>();

  constructor(node: TestkitNode) {
    this.#node = node;
  }

  get isEmpty(): boolean {
    return this.#errors.size === 0;
  }

  add(topic: string, partition: number, rejection: { readonly error: ErrorName; readonly message: string }): void {
    this.#errors.set(`${partition} ${topic}`, rejection);
  }

  readonly of: InjectedErrors = (topic, partition) => this.#errors.get(`${partition} ${topic}`);

  /** Calls the handler in such a way that the failed partitions are neither written nor read. */
  serveOthers(api: string, { handler, body }: ClientRequest, context: RequestContext): Response | Promise<Response> {
    switch (api) {
      case 'Produce':
      case 'ShareAcknowledge':
        return handler.handle(body, { ...context, injectedErrors: this.of });
      case 'Fetch':
      case 'ShareFetch':
        // As after a real error, the fetch does not wait for records in other partitions.
        return handler.handle({ ...(body as object), maxWaitMs: 0 }, { ...context, injectedErrors: this.of });
      case 'OffsetCommit':
        return this.#commitOthers({ handler, body, context });
      default:
        return Promise.resolve(handler.handle(body, context)).then((response) => this.writtenOver(api, response));
    }
  }

  /** Returns the response with the errors in place of the real results. Fetch is always served by `serveOthers`. */
  writtenOver(api: string, response: Response): Response {
    if (response === null) return null;
    if (api === 'Produce') {
      const { responses = [], ...rest } = response as InputOf<typeof produceResponse>;
      const topics = responses.map((topic) => ({
        ...topic,
        partitionResponses: topic.partitionResponses?.map((partition) => {
          const { index } = partition;
          const failed = this.#find(topic, index);
          if (failed === undefined) return partition;
          return { index, errorCode: errorCode(failed.error), baseOffset: -1, errorMessage: failed.message };
        }),
      }));
      return { ...rest, responses: topics };
    }
    const { topics = [] } = response as InputOf<typeof listOffsetsResponse>;
    return {
      topics: topics.map((topic) => ({
        ...topic,
        partitions: topic.partitions?.map((partition) => {
          const { partitionIndex } = partition;
          const failed = this.#find(topic, partitionIndex);
          return failed === undefined ? partition : { partitionIndex, errorCode: errorCode(failed.error) };
        }),
      })),
    };
  }

  async #commitOthers({ handler, body, context }: ClientRequest): Promise<Response> {
    const request = body as object as OffsetCommitRequest;
    const others = request.topics.map((topic) => ({
      ...topic,
      partitions: topic.partitions.filter(({ partitionIndex }) => this.#find(topic, partitionIndex) === undefined),
    }));
    const served = (await handler.handle({ ...request, topics: others }, context)) as InputOf<
      typeof offsetCommitResponse
    >;
    // From version 10, the request has only topic IDs, but the handler's result may have the names too.
    const keyOf = (name?: string, topicId?: string) => topicNameOf(name, topicId, this.#node) || topicId;
    const topics = new Map(served.topics?.map((topic) => [keyOf(topic.name, topic.topicId), topic]));
    for (const { name, topicId, partitions } of request.topics) {
      const failed = partitions.flatMap(({ partitionIndex }) => {
        const error = this.#find({ name, topicId }, partitionIndex)?.error;
        return error === undefined ? [] : { partitionIndex, errorCode: errorCode(error) };
      });
      const key = keyOf(name, topicId);
      topics.set(key, { name, topicId, partitions: [...(topics.get(key)?.partitions ?? []), ...failed] });
    }
    return { topics: [...topics.values()] };
  }

  #find(
    { name, topicId }: { readonly name?: string | undefined; readonly topicId?: string | undefined },
    partition = 0,
  ): ReturnType<InjectedErrors> {
    return this.of(topicNameOf(name, topicId, this.#node), partition);
  }
}
