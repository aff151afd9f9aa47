import type { JSX } from 'preact';
import { Page } from '../ui/layout.tsx';

export function GroupView({ group }: { group: string }): JSX.Element {
  return <Page title={group} />;
}
