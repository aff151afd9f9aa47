import type { JSX } from 'preact';
import type { Partitioner } from '../../public/schemas.ts';
import { Field } from '../ui/dialog.tsx';

export interface PartitionerFieldProps {
  /** The default, which is Java's, is undefined. */
  readonly value: Partitioner | undefined;
  readonly onChange: (value: Partitioner | undefined) => void;
}

export function PartitionerField({ value, onChange }: PartitionerFieldProps): JSX.Element {
  return (
    <Field
      label="Partitioner"
      hint="Choose the client of the topic's other producers, so that a key stays in one partition."
    >
      <select
        value={value ?? ''}
        onChange={(event) => onChange((event.currentTarget.value || undefined) as Partitioner | undefined)}
      >
        <option value="">java (murmur2, as in kafkajs)</option>
        <option value="librdkafka">librdkafka (CRC-32, as in kcat)</option>
        <option value="sarama">sarama (FNV-1a)</option>
      </select>
    </Field>
  );
}
