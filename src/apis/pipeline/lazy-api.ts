/** An API whose handler is created by its first request. Most brokers serve only a dozen of their APIs. */
import { assert } from '../../base/assert.ts';
import type { MessageSchema } from '../../wire/schema.ts';
import type { Handler } from '../handler.ts';
import { type Api, apiOf, stableVersions } from './dispatch.ts';

/** ApiVersions is built from `request` alone, so a handler with its own `versions` or `advertised` needs `apiOf`. */
export function lazyApi<Req extends MessageSchema, Res extends MessageSchema>(
  request: Req,
  create: () => Handler<Req, Res>,
): Api {
  const versions = stableVersions(request);
  let created: Api | undefined;
  const api = (): Api => {
    if (created !== undefined) return created;
    const handler = create();
    assert(
      handler.request === request && (handler.versions ?? handler.advertised) === undefined,
      'a lazy API has the versions of its request',
    );
    created = apiOf(handler);
    return created;
  };
  return {
    apiKey: request.apiKey!, // Every request has a key.
    name: request.name.replace(/Request$/, ''),
    request,
    versions,
    advertised: versions,
    get access() {
      return api().access;
    },
    get handler() {
      return api().handler;
    },
    serve: (reader, context, dependencies) => api().serve(reader, context, dependencies),
  };
}
