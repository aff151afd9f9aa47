import type { JSX } from 'preact';
import { Empty } from '../ui/layout.tsx';

export function FirstRecord({ topic }: { topic?: string }): JSX.Element {
  return <Empty title={topic === undefined ? 'No topics yet' : 'No records yet'} />;
}
