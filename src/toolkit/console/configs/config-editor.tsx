/** Lists and changes the settings of a topic, a group or a broker. The filter is the `setting` parameter of the URL. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { closestName } from '../../../base/closest-name.ts';
import { usePoll } from '../shell/polling.ts';
import { setQuery, useRoute } from '../shell/route.ts';
import { plural } from '../ui/format.ts';
import { Badge, Empty, Loaded } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { askToRevert, ConfigDialog } from './config-dialog.tsx';
import { type ConfigOwner, readSettings } from './config-owner.ts';
import { isOverride, readableValue, type Setting, shownEntries } from './config-values.ts';

const POLL_INTERVAL_MS = 3000;
const SOURCE_LABELS: Readonly<Record<Setting['source'], string>> = {
  topic: 'This topic',
  group: 'This group',
  broker: 'This broker',
  cluster: 'All brokers',
  startup: 'Startup config',
  default: 'Default',
};

/** The children are shown before the filter. */
export function ConfigEditor({ children, ...owner }: ConfigOwner & { children?: ComponentChildren }): JSX.Element {
  const { type, name } = owner;
  const filter = useRoute().query.get('setting') ?? '';
  const [edited, setEdited] = useState<Setting | null>(null);
  const polled = usePoll((signal) => readSettings(owner, signal), {
    key: `${type} ${name}`,
    everyMs: POLL_INTERVAL_MS,
  });
  const changedCount = polled.data?.filter(({ source }) => source !== 'default').length;

  const columns: Column<Setting>[] = [
    { title: 'Setting', cell: (entry) => <Name entry={entry} /> },
    { title: 'Value', cell: (entry) => <Value entry={entry} /> },
    {
      title: 'Source',
      isMinor: true,
      cell: (entry) =>
        isOverride(entry, type) ? (
          <Badge tone="good">{SOURCE_LABELS[entry.source]}</Badge>
        ) : (
          <span class={entry.source === 'default' ? 'muted' : ''}>{SOURCE_LABELS[entry.source]}</span>
        ),
    },
    {
      title: '',
      cell: (entry) => (
        <span class="config-actions">
          {isOverride(entry, type) && (
            <button
              type="button"
              class="link"
              aria-label={`Revert ${entry.name}`}
              onClick={() => askToRevert(owner, entry)}
            >
              Revert
            </button>
          )}
          {entry.readOnly ? (
            <span class="muted" title="This setting changes only with a restart.">
              Read-only
            </span>
          ) : (
            <button type="button" class="link" aria-label={`Edit ${entry.name}`} onClick={() => setEdited(entry)}>
              Edit
            </button>
          )}
        </span>
      ),
    },
  ];

  return (
    <>
      <div class="row">
        {children}
        <input
          type="search"
          aria-label="Filter settings"
          placeholder="Filter settings"
          value={filter}
          onInput={(event) => setQuery({ setting: event.currentTarget.value })}
        />
        {polled.data && (
          <span class="muted end">
            {plural(polled.data.length, 'setting')}, {changedCount} not at the default
          </span>
        )}
      </div>

      <Loaded polled={polled}>
        {(entries) => {
          const rows = shownEntries(entries, type, filter);
          if (rows.length === 0) return <NoMatch filter={filter} entries={entries} />;
          return (
            <div class="configs">
              <Table label="Settings" columns={columns} rows={rows} keyOf={(entry) => entry.name} />
            </div>
          );
        }}
      </Loaded>
      {edited && <ConfigDialog owner={owner} entry={edited} onClose={() => setEdited(null)} />}
    </>
  );
}

function Name({ entry }: { entry: Setting }): JSX.Element {
  return (
    <>
      <span class={entry.source === 'default' ? 'mono' : 'mono config-changed'}>
        <Text value={entry.name} />
      </span>
      <small class="muted minor">{entry.ignored ? 'It has no effect in Ottla.' : entry.documentation}</small>
    </>
  );
}

function Value({ entry: { name, value, sensitive, source } }: { entry: Setting }): JSX.Element {
  if (sensitive && source !== 'default') return <span class="muted">hidden</span>;
  if (value === null || value === '') return <span class="muted">{value === null ? 'not set' : 'empty'}</span>;
  return (
    <>
      <span class="mono">
        <Text value={value} />
      </span>{' '}
      <span class="muted config-readable">{readableValue(name, value)}</span>
    </>
  );
}

function NoMatch({ filter, entries }: { filter: string; entries: readonly Setting[] }): JSX.Element {
  const nearest = closestName(
    filter.trim(),
    entries.map(({ name }) => name),
  );
  return (
    <Empty title="No setting matches the filter">
      <button type="button" class="link" onClick={() => setQuery({ setting: nearest ?? '' })}>
        {nearest === null ? 'Show all settings' : <Text value={`Did you mean ${nearest}?`} />}
      </button>
    </Empty>
  );
}
