import type { JSX } from 'preact';
import { failuresSentence } from '../../client/filter/failures.ts';
import type { FilterFailures } from '../../public/filters.ts';
import { Text } from '../ui/text.tsx';

export function FailuresNote({ failures }: { failures: FilterFailures }): JSX.Element | null {
  const sentence = failuresSentence(failures);
  if (sentence === null) return null;
  return (
    <p class="record-failures muted">
      <Text value={sentence} lengthMax={2000} />
    </p>
  );
}
