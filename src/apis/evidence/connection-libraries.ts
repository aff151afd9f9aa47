/** Remembers the earlier requests of each connection that distinguish kafka-go from kafkajs. */
import { type NonRetryingLibrary, nonRetryingLibraryOf, opensLikeKafkaGo } from '../../base/client-traits.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../wire/schema/api-versions.ts';
import { joinGroupRequest, joinGroupResponse } from '../../wire/schema/join-group.ts';
import { observerOf, type ResponseObserver } from '../events/response-observer.ts';
import type { RequestContext } from '../handler.ts';

export class ConnectionLibraries {
  readonly #openedLikeKafkaGo = new WeakSet<object>();
  readonly #joined = new WeakSet<object>();

  libraryOf(metadata: RequestContext): NonRetryingLibrary | null {
    return nonRetryingLibraryOf(metadata, {
      openedLikeKafkaGo: this.#openedLikeKafkaGo.has(metadata.connection),
      hasJoined: this.#joined.has(metadata.connection),
    });
  }

  /** Unlike a wrapped handler, an observer also sees the ApiVersions requests of an emulated release. */
  observers(): (readonly [number, ResponseObserver])[] {
    return [
      observerOf(apiVersionsRequest, apiVersionsResponse, (_request, _response, context) => {
        if (opensLikeKafkaGo(context)) this.#openedLikeKafkaGo.add(context.connection);
      }),
      observerOf(joinGroupRequest, joinGroupResponse, (_request, _response, context) => {
        this.#joined.add(context.connection);
      }),
    ];
  }
}
