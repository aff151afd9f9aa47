import type { JSX } from 'preact';
import { Page } from '../ui/layout.tsx';

export function ClientsView(): JSX.Element {
  return <Page title="Clients" />;
}
