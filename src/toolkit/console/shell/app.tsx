/** The frame around every view: navigation, the state of the connection, and the choice of view. */
import type { JSX } from 'preact';
import { useEffect, useErrorBoundary, useState } from 'preact/hooks';
import { API_ROOT } from '../../control-api/http/routes.ts';
import { ClientsView } from '../clients/clients-view.tsx';
import { ClusterView } from '../cluster/cluster-view.tsx';
import { GroupView } from '../groups/group-view.tsx';
import { GroupsView } from '../groups/groups-view.tsx';
import { OverviewView } from '../overview/overview-view.tsx';
import { SchemasView } from '../schemas/schemas-view.tsx';
import { SubjectView } from '../schemas/subject-view.tsx';
import { SecurityView } from '../security/security-view.tsx';
import { TopicView } from '../topics/topic-view.tsx';
import { TopicsView } from '../topics/topics-view.tsx';
import { Confirmation } from '../ui/confirm.tsx';
import { failureOfClosed, useKeptForDialog } from '../ui/dialog.tsx';
import { Empty, Notice, Page } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { Toast } from '../ui/toast.tsx';
import { hasCode, isReachable } from './api.ts';
import { broker, checkFailure, hasRestarted, watchBroker } from './broker.ts';
import { href, type Route, useRoute } from './route.ts';
import { useStore } from './store.ts';
import { applyTheme, storedTheme, type Theme } from './theme.ts';

const SECTIONS = [
  ['', 'Overview'],
  ['topics', 'Topics'],
  ['groups', 'Groups'],
  ['schemas', 'Schemas'],
  ['clients', 'Clients'],
  ['security', 'Security'],
  ['cluster', 'Cluster'],
] as const;

export function App(): JSX.Element {
  const route = useRoute();
  const index = useStore(broker);
  const [section = '', name] = route.segments;

  // A restart may have replaced all data, so the view starts again with no offsets or history from before it.
  const incarnation = useKeptForDialog(index?.incarnation, (id) => id);

  useEffect(() => void watchBroker(), []);
  useEffect(() => {
    addEventListener('keydown', focusSearch);
    return () => removeEventListener('keydown', focusSearch);
  }, []);

  return (
    <>
      <header class="top">
        <a class="brand" href={href([])}>
          <img src="/console/icon.svg" alt="" width="20" height="20" />
          Ottla
        </a>
        <nav aria-label="Views">
          {SECTIONS.map(([id, title]) => (
            <a key={id} href={href([id])} aria-current={id === section ? 'page' : undefined}>
              {title}
              {id === 'clients' && <span class="minor"> and problems</span>}
            </a>
          ))}
        </nav>
        {index !== null && (
          <span class="identity muted">
            {index.principal !== 'User:ANONYMOUS' && <Text value={`${index.principal} · `} lengthMax={40} />}
            broker {index.nodeId}
            <span class="minor"> · v{index.version}</span>
          </span>
        )}
        <ThemeChoice />
      </header>

      <main>
        <ConnectionNotice />
        <QuorumNotice />
        <FailureNotice />
        {index !== null && <View key={JSON.stringify([incarnation, section, name])} route={route} />}
      </main>
      <Confirmation />
      <Toast />
    </>
  );
}

function View({ route }: { route: Route }): JSX.Element {
  const [failure] = useErrorBoundary((error) => console.error(error));
  if (failure) return <Notice tone="bad">This view failed: {String(failure)}. Reload the page.</Notice>;
  const [section = '', name] = route.segments;
  if (section === '') return <OverviewView />;
  if (section === 'topics') return name ? <TopicView topic={name} /> : <TopicsView />;
  if (section === 'groups') return name === undefined ? <GroupsView /> : <GroupView group={name} />;
  if (section === 'schemas') return name ? <SubjectView subject={name} /> : <SchemasView />;
  if (section === 'clients') return <ClientsView />;
  if (section === 'security') return <SecurityView />;
  if (section === 'cluster') return <ClusterView />;
  return (
    <Page title="Not found">
      <Empty title="There is no such page">
        <a href={href(['topics'])}>Show the topics</a>
      </Empty>
    </Page>
  );
}

function ConnectionNotice(): JSX.Element | null {
  const [reachable, restarted] = [useStore(isReachable), useStore(hasRestarted)];
  const [index, failure] = [useStore(broker), useStore(checkFailure)];
  if (!reachable)
    return <Notice tone="warn">The broker is not responding. The page reconnects when it is back.</Notice>;
  if (index === null && failure !== null) {
    return (
      <Notice tone="bad">
        The console cannot read {API_ROOT}, and keeps trying. A forwarder must pass on every path, and the Host header
        with its port. The error is: <Text value={failure.message} />
      </Notice>
    );
  }
  if (hasCode(failure, 'OTTLA_NOT_AUTHENTICATED')) {
    return (
      <Notice tone="bad">
        The broker no longer accepts this login, so the page shows its last data. Reload it to log in again.
      </Notice>
    );
  }
  if (!restarted) return null;
  return (
    <Notice>
      The broker restarted, and the page has reconnected.{' '}
      <button type="button" class="link" onClick={() => hasRestarted.set(false)}>
        Dismiss
      </button>
    </Notice>
  );
}

function QuorumNotice(): JSX.Element | null {
  const [reachable, index] = [useStore(isReachable), useStore(broker)];
  if (!reachable || index?.hasQuorum !== false) return null;
  return (
    <Notice tone="bad">
      The cluster has no quorum, because a majority of its controllers is down. Leaders and in-sync replicas are the
      last known ones. Records, groups and schemas on the other brokers are unavailable, and nothing can be changed.
    </Notice>
  );
}

function FailureNotice(): JSX.Element | null {
  const message = useStore(failureOfClosed);
  if (message === null) return null;
  return (
    <Notice tone="bad">
      <Text value={message} lengthMax={2000} />{' '}
      <button type="button" class="link" onClick={() => failureOfClosed.set(null)}>
        Dismiss
      </button>
    </Notice>
  );
}

function ThemeChoice(): JSX.Element {
  const [theme, setTheme] = useState(storedTheme);
  const choose = (chosen: Theme): void => {
    applyTheme(chosen);
    setTheme(chosen);
  };
  return (
    <select
      class="quiet"
      aria-label="Theme"
      value={theme}
      onChange={(event) => choose(event.currentTarget.value as Theme)}
    >
      <option value="system">Auto</option>
      <option value="light">Light</option>
      <option value="dark">Dark</option>
    </select>
  );
}

/** The slash key moves the focus to the view's search box. */
function focusSearch(event: KeyboardEvent): void {
  if (event.key !== '/' || (event.target as Element).closest('input, textarea, select, dialog')) return;
  const search = document.querySelector<HTMLInputElement>('main input[type="search"]');
  if (search === null) return;
  event.preventDefault();
  search.focus();
}
