/** A request can fail for thousands of items, and building an event for each costs far more than the request itself. */
export const EVENTS_PER_REQUEST_MAX = 100;

const counts = new WeakMap<object, number>();

/** Counts one more failed item of a request, and returns whether it still gets an event. */
export function mayReportItem(request: object): boolean {
  const count = counts.get(request) ?? 0;
  counts.set(request, count + 1);
  return count < EVENTS_PER_REQUEST_MAX;
}
