/** The view of ACLs, SCRAM users and client quotas. */
import type { JSX } from 'preact';
import { href, useRoute } from '../shell/route.ts';
import { Page, Tabs } from '../ui/layout.tsx';
import { AclsTab } from './acls-tab.tsx';
import { CheckTab } from './check-tab.tsx';
import { QuotasTab } from './quotas-tab.tsx';
import { UsersTab } from './users-tab.tsx';

const TABS = [
  { id: '', title: 'ACLs', Content: AclsTab },
  { id: 'check', title: 'Check access', Content: CheckTab },
  { id: 'users', title: 'Users', Content: UsersTab },
  { id: 'quotas', title: 'Quotas', Content: QuotasTab },
] as const;

export function SecurityView(): JSX.Element {
  const { query } = useRoute();
  const tab = TABS.find(({ id }) => id === query.get('tab')) ?? TABS[0];
  const tabs = TABS.map(({ id, title }) => ({ title, href: href(['security'], { tab: id }) }));
  return (
    <Page title="Security">
      <Tabs tabs={tabs} current={TABS.indexOf(tab)} />
      <tab.Content />
    </Page>
  );
}
