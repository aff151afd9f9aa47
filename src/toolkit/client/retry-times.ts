/** How long the client waits for a broker. The times for retries start at a call's first failure. */

/** The default of `request.timeout.ms` in Kafka's clients. */
export const REQUEST_TIMEOUT_MS = 30_000;
/** This is longer than a failover takes. */
export const RETRY_MS = 15_000;
/** This is for work that would be costly to start again. It is the default of `default.api.timeout.ms`. */
export const OUTAGE_MAX_MS = 60_000;
/** Another replica takes over from a failed disk within this time. A disk or a memory limit that is full stays full. */
export const STORAGE_RETRY_MS = 2000;
