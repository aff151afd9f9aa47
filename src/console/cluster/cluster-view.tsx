import type { JSX } from 'preact';
import { Page } from '../ui/layout.tsx';

export function ClusterView(): JSX.Element {
  return <Page title="Cluster" />;
}
