import { assert } from '../../base/assert.ts';
import type { MessageSchema } from '../../wire/schema.ts';
import type { Handler } from '../handler.ts';
import type { Api } from './dispatch.ts';

/** Recovers the message types of an API's handler. */
export function handlerOf<Req extends MessageSchema, Res extends MessageSchema>(
  api: Api,
  request: Req,
  response: Res,
): Handler<Req, Res> {
  assert(api.handler.request === request && api.handler.response === response, 'the handler has other messages');
  return api.handler as unknown as Handler<Req, Res>; // The schemas determine the types.
}
