/**
 * The private API through which the control API reaches Ottla brokers in other processes. It travels on the
 * inter-broker listener, so it has that listener's TLS and SASL. ApiVersions does not list it, so that clients and
 * Apache Kafka nodes see only Kafka's APIs.
 */
import { bytes, field, message, string } from '../../../wire/schema.ts';

/** Far above the keys that Apache Kafka assigns. */
export const LINK_API_KEY = 20_308;
/** The operation whose `json` is a Caller and whose `frame` is a Kafka request. */
export const KAFKA_REQUEST = 'request';

export const linkRequest = message({
  name: 'OttlaLinkRequest',
  kind: 'request',
  apiKey: LINK_API_KEY,
  versions: '0',
  flexibleVersions: '0+',
  fields: () => ({
    operation: field(string, '0+'),
    json: field(bytes, '0+'),
    frame: field(bytes, '0+'),
  }),
});

export const linkResponse = message({
  name: 'OttlaLinkResponse',
  kind: 'response',
  apiKey: LINK_API_KEY,
  versions: '0',
  flexibleVersions: '0+',
  fields: () => ({
    /** An OttlaErrorCode, in which case `json` holds the message and the Kafka error. It is empty after a success. */
    code: field(string, '0+'),
    json: field(bytes, '0+'),
    frame: field(bytes, '0+'),
  }),
});

export const NO_FRAME = Buffer.alloc(0);

export function jsonBytes(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value ?? null));
}
