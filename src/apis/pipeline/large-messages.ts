/**
 * Decides which requests are decoded, and which responses are encoded, in time slices. The time-sliced codecs are
 * generators, which are slower than the plain codecs. They are therefore used only for messages that would otherwise
 * block the event loop for several milliseconds.
 */
import { fetchRequest } from '../../wire/schema/fetch.ts';
import { produceRequest } from '../../wire/schema/produce.ts';
import type { RequestUsage } from './request-usage.ts';

const LARGE_REQUEST_BYTES = 128 * 1024;
const LARGE_RESPONSE_ELEMENTS = 2000;

/**
 * Produce and Fetch messages are never decoded or encoded in time slices, for three reasons:
 * 1. Their size comes from records, which the codecs do not parse.
 * 2. Pipelined Produce requests must reach their handler in arrival order.
 * 3. A Fetch response refers to memory in the log's tail cache.
 */
export function mayBeTimeSliced(apiKey: number): boolean {
  return apiKey !== produceRequest.apiKey && apiKey !== fetchRequest.apiKey;
}

export function isLargeRequest(usage: RequestUsage): boolean {
  return usage.requestSize >= LARGE_REQUEST_BYTES;
}

/**
 * Estimates whether a response is large, without traversing it. Only its top-level arrays are measured. The size of the
 * request and the number of entries that the handler has counted serve as estimates for the nested arrays.
 */
export function isLargeResponse(response: Readonly<Record<string, unknown>>, usage: RequestUsage): boolean {
  if (isLargeRequest(usage) || usage.responseEntryCount >= LARGE_RESPONSE_ELEMENTS) return true;
  for (const name in response) {
    const value = response[name];
    if (Array.isArray(value) && value.length >= LARGE_RESPONSE_ELEMENTS) return true;
  }
  return false;
}
