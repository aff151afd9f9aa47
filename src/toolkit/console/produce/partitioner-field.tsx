import type { JSX } from 'preact';
import type { Partitioner } from '../../public/schemas.ts';
import { Field } from '../ui/dialog.tsx';

export interface PartitionerFieldProps {
  /** The default, which follows the topic's keys, is undefined. */
  readonly value: Partitioner | undefined;
  readonly onChange: (value: Partitioner | undefined) => void;
}

export function PartitionerField({ value, onChange }: PartitionerFieldProps): JSX.Element {
  return (
    <Field label="Partitioner" hint="Automatic follows the topic's newest keys, and is java for an empty topic.">
      <select
        value={value ?? ''}
        onChange={(event) => onChange((event.currentTarget.value || undefined) as Partitioner | undefined)}
      >
        <option value="">Automatic</option>
        <option value="java">java (murmur2, as in kafkajs)</option>
        <option value="librdkafka">librdkafka (CRC-32, as in kcat)</option>
        <option value="sarama">sarama (FNV-1a)</option>
      </select>
    </Field>
  );
}
