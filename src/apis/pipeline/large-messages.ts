/**
 * Decides which requests are decoded, and which responses encoded, in time slices. The generators that do so are slower than the plain
 * codecs, so they are used only for messages that would otherwise block the event loop for several milliseconds.
 */
import { fetchRequest } from '../../wire/schema/fetch.ts';
import { produceRequest } from '../../wire/schema/produce.ts';
import type { RequestUsage } from './request-usage.ts';

const LARGE_REQUEST_BYTES = 128 * 1024;
const LARGE_RESPONSE_ELEMENTS = 2000;

/**
 * Produce and Fetch are large because of their records, which the codecs do not look into. Pipelined Produce requests must also reach
 * their handler in the order of arrival, and a Fetch response refers to memory of the log's tail cache.
 */
export function mayBeTimeSliced(apiKey: number): boolean {
  return apiKey !== produceRequest.apiKey && apiKey !== fetchRequest.apiKey;
}

export function isLargeRequest(usage: RequestUsage): boolean {
  return usage.requestSize >= LARGE_REQUEST_BYTES;
}

/** An estimate that does not walk the response: nested elements show in the request's size, or in what the handler has counted. */
export function isLargeResponse(response: Readonly<Record<string, unknown>>, usage: RequestUsage): boolean {
  if (isLargeRequest(usage) || usage.answeredCount >= LARGE_RESPONSE_ELEMENTS) return true;
  for (const name in response) {
    const value = response[name];
    if (Array.isArray(value) && value.length >= LARGE_RESPONSE_ELEMENTS) return true;
  }
  return false;
}
