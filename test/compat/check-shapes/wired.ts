/** Each recipe runs once lossy and once safe. The lossy ones of the manual are in Node.js, and the safe ones spread over the languages. */
export const WIRED = [
  ...['sink', 'processor', 'endpoint', 'saving-endpoint', 'poison', 'tls', 'redis', 'http'].map(
    (shape) => `node/${shape}/lossy`,
  ),
  'java/sink/safe',
  'python/processor/safe',
  'go/endpoint/safe',
  'go/saving-endpoint/safe',
  'python/poison/safe',
  'node/tls/safe',
  'node/redis/safe',
  'node/http/safe',
];
