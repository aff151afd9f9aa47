import type { JSX } from 'preact';
import { Page } from '../ui/layout.tsx';

export function TopicView({ topic }: { topic: string }): JSX.Element {
  return <Page title={topic} />;
}
