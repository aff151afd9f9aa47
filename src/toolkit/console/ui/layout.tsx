/** The building blocks of a view. Their styles are in `ui.css`. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { printable } from '../../../base/printable.ts';
import { ApiError, isReachable } from '../shell/api.ts';
import { broker } from '../shell/broker.ts';
import type { Polled } from '../shell/polling.ts';
import { useStore } from '../shell/store.ts';
import { Text } from './text.tsx';

export type Tone = 'neutral' | 'good' | 'warn' | 'bad';
type Children = { children?: ComponentChildren };

export interface PageProps extends Children {
  title: string;
  /** The list that this page belongs to. */
  parent?: { title: string; href: string };
  /** Badges or a short summary, shown after the title. */
  summary?: ComponentChildren;
  actions?: ComponentChildren;
}

export function Page({ title, parent, summary, actions, children }: PageProps): JSX.Element {
  useEffect(() => {
    document.title = `${printable(title)} · Ottla`;
  }, [title]);
  return (
    <>
      <div class="page-head">
        {parent && (
          <a class="parent" href={parent.href}>
            {parent.title}
          </a>
        )}
        <h1>
          <Text value={title} />
        </h1>
        <span class="row muted">{summary}</span>
        <span class="row end">{actions}</span>
      </div>
      {children}
    </>
  );
}

export function Tabs({
  tabs,
  current,
}: {
  tabs: readonly { title: string; href: string }[];
  current: number;
}): JSX.Element {
  return (
    <nav class="tabs" aria-label="Sections">
      {tabs.map(({ title, href }, index) => (
        <a key={href} href={href} aria-current={index === current ? 'page' : undefined}>
          {title}
        </a>
      ))}
    </nav>
  );
}

export function Section({
  title,
  actions,
  children,
}: { title: string; actions?: ComponentChildren } & Children): JSX.Element {
  return (
    <section aria-label={title}>
      <div class="section-head">
        <h2>{title}</h2>
        <span class="row end">{actions}</span>
      </div>
      {children}
    </section>
  );
}

export function Stats({
  items,
}: {
  items: readonly (readonly [label: string, value: ComponentChildren])[];
}): JSX.Element {
  return (
    <dl class="stats">
      {items.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export function Badge({ tone = 'neutral', children }: { tone?: Tone } & Children): JSX.Element {
  return <span class={`badge ${tone}`}>{children}</span>;
}

export function Notice({ tone = 'neutral', children }: { tone?: Tone } & Children): JSX.Element {
  return (
    <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
      {children}
    </div>
  );
}

export function Empty({ title, children }: { title: string } & Children): JSX.Element {
  return (
    <div class="empty">
      <strong>{title}</strong>
      <div class="muted">{children}</div>
    </div>
  );
}

export function ErrorNotice({ error }: { error: Error | undefined }): JSX.Element | null {
  if (error === undefined) return null;
  const isExpected = error instanceof ApiError && ['OTTLA_NOT_AUTHORIZED', 'OTTLA_NOT_ENABLED'].includes(error.code);
  return (
    <Notice tone={isExpected ? 'neutral' : 'bad'}>
      <Text value={error.message} lengthMax={2000} />
    </Notice>
  );
}

/** Shows a poll's data. An error appears above the last data, unless the frame already reports an outage. */
export function Loaded<Data>({
  polled,
  children,
}: {
  polled: Polled<Data>;
  children: (data: Data) => ComponentChildren;
}): JSX.Element {
  const { data, error } = polled;
  const reachable = useStore(isReachable);
  return (
    <>
      {reachable && <ErrorNotice error={error} />}
      {data !== undefined ? children(data) : error === undefined && <Loading />}
    </>
  );
}

export function Loading(): JSX.Element {
  const text = useStore(broker)?.hasQuorum === false ? 'This is unavailable without a quorum.' : 'Loading…';
  return <p class="loading muted">{text}</p>;
}
