import manifest from 'ottla/package.json' with { type: 'json' };

/** The Apache Kafka release that Ottla is compatible with. */
export const KAFKA_RELEASE = '4.4';

/** Ottla's own version. */
export const version = manifest.version;
