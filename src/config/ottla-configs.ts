/**
 * Ottla's own settings. Given the same properties file, Apache Kafka logs a warning about them and starts normally.
 * They are kept out of Kafka's tables, so DescribeConfigs treats them like any other unknown name.
 */
import { type ConfigTable, key } from './config-key.ts';

export const ottlaConfigs = {
  'ottla.ephemeral.max.bytes': key('LONG', null, 'MEDIUM', 'read-only', {
    valid: '[1048576,...]',
    acts: true,
    doc: 'Most data that an ephemeral broker keeps in memory; beyond it producers get KAFKA_STORAGE_ERROR. By default it is derived from the memory available to the process.',
  }),
  'ottla.log.level': key('STRING', 'info', 'MEDIUM', 'read-only', {
    valid: '[trace, debug, info, warn, error]',
    acts: true,
    doc: 'The least severe level that is logged at start. --log-level and KAFKA_LOG4J_ROOT_LOGLEVEL set it.',
  }),
  'ottla.metrics.host': key('STRING', '127.0.0.1', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Address on which metrics and health are served; 0.0.0.0 or :: for every address.',
  }),
  'ottla.metrics.max.group.offsets': key('INT', '20000', 'LOW', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Most committed offsets, of all groups together, that /metrics shows with their lag. ottla_metrics_omitted_groups counts the groups affected.',
  }),
  'ottla.metrics.max.groups': key('INT', '2000', 'LOW', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Most groups whose members, offsets and lag /metrics shows. ottla_metrics_omitted_groups counts the rest.',
  }),
  'ottla.metrics.port': key('INT', null, 'MEDIUM', 'read-only', {
    valid: '[0,...,65535]',
    acts: true,
    doc: 'Port of /metrics, /healthz and /readyz; 0 takes a free one. Nothing is served while it is not set.',
  }),
} satisfies ConfigTable;

export type OttlaConfigName = keyof typeof ottlaConfigs;
