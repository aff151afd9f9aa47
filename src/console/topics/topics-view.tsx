import type { JSX } from 'preact';
import { Page } from '../ui/layout.tsx';

export function TopicsView(): JSX.Element {
  return <Page title="Topics" />;
}
