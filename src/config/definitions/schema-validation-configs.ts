/**
 * The topic configs that make the broker check schema ids. Apache Kafka has none of them, so DescribeConfigs shows them
 * only if they are set. They have Confluent Server's names, so that the same topic definitions work with both.
 * The `ottla` configs check nothing. They tell the toolkit how to decode records that have no schema id.
 */
import { type ConfigTable, key } from '../config-key.ts';

const STRATEGY_PACKAGE = 'io.confluent.kafka.serializers.subject.';

export type SubjectStrategy = 'TopicNameStrategy' | 'RecordNameStrategy' | 'TopicRecordNameStrategy';

function validation(field: string) {
  return key('BOOLEAN', 'false', 'MEDIUM', 'cluster-wide', {
    internal: true,
    acts: true,
    doc: `Rejects a record whose ${field} has no schema id, an unknown one, or one of another subject.`,
  });
}

function strategy(field: string) {
  const names = ['TopicName', 'RecordName', 'TopicRecordName'].map((name) => `${STRATEGY_PACKAGE}${name}Strategy`);
  return key('STRING', names[0]!, 'MEDIUM', 'cluster-wide', {
    valid: `[${names.join(', ')}]`,
    internal: true,
    acts: true,
    doc: `Determines the subjects whose schemas the ${field}s may have.`,
  });
}

function mapping(doc: string) {
  return key('STRING', '', 'MEDIUM', 'cluster-wide', { internal: true, acts: true, doc });
}

export const schemaValidationConfigs = {
  'confluent.key.schema.validation': validation('key'),
  'confluent.key.subject.name.strategy': strategy('key'),
  'confluent.value.schema.validation': validation('value'),
  'confluent.value.subject.name.strategy': strategy('value'),
  'ottla.key.message': mapping('The Protobuf message of the keys.'),
  'ottla.key.schema': mapping('The subject or id for keys that have no schema id.'),
  'ottla.value.message': mapping('The Protobuf message of the values.'),
  'ottla.value.schema': mapping('The subject or id for values that have no schema id.'),
} satisfies ConfigTable;

/** `className` is a valid value of a strategy setting. */
export function strategyOf(className: string): SubjectStrategy {
  return className.slice(STRATEGY_PACKAGE.length) as SubjectStrategy;
}
