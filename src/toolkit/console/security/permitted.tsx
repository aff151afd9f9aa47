import type { ComponentChildren, JSX } from 'preact';
import { hasCode } from '../shell/api.ts';
import { broker } from '../shell/broker.ts';
import type { Polled } from '../shell/polling.ts';
import { Empty, Loaded } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';

export interface PermittedProps<Data> {
  readonly polled: Polled<Data>;
  /** What the caller is trying to do, such as "see ACLs". */
  readonly action: string;
  /** The permission on the cluster that the poll needs. */
  readonly permission: 'Describe' | 'DescribeConfigs';
  readonly children: (data: Data) => ComponentChildren;
}

/** Shows a poll's data as `Loaded` does, or names the permission that the caller lacks. */
export function Permitted<Data>({ action, permission, ...loaded }: PermittedProps<Data>): JSX.Element {
  if (!hasCode(loaded.polled.error, 'OTTLA_NOT_AUTHORIZED')) return <Loaded {...loaded} />;
  return (
    <Empty title={`You may not ${action}`}>
      <Text value={broker.value?.principal ?? ''} /> needs the {permission} permission on the cluster. Ask an
      administrator for it, or log in as a super user.
    </Empty>
  );
}
