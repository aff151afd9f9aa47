import type { JSX } from 'preact';
import { broker } from '../shell/broker.ts';
import { useStore } from '../shell/store.ts';
import { Text } from './text.tsx';

/** Follows the text of an empty list, which may be empty only because the authorizer hides its items. */
export function PrincipalNote(): JSX.Element | null {
  const principal = useStore(broker)?.principal ?? 'User:ANONYMOUS';
  if (principal === 'User:ANONYMOUS') return null;
  return (
    <div>
      Only what <Text value={principal} /> may see is listed.
    </div>
  );
}
