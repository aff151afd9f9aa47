import type { JSX } from 'preact';
import { Page } from '../ui/layout.tsx';

export function GroupsView(): JSX.Element {
  return <Page title="Groups" />;
}
