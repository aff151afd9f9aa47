/** The list of subjects. The URL's parameter is `filter`, or else `id` and `subject`, which show one schema. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { SubjectSummary } from '../../public/schemas.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href, setQuery, useRoute, wholeNumberIn } from '../shell/route.ts';
import { formatCount, plural } from '../ui/format.ts';
import { Empty, Page } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { CopyButton } from '../values/controls.tsx';
import { RegisterDialog } from './register-dialog.tsx';
import { isRegistryOff, RegistryLoaded } from './registry-loaded.tsx';
import { SchemaIdView } from './schema-id-view.tsx';
import { TYPE_NAMES } from './schema-lines.ts';

const POLL_INTERVAL_MS = 2000;

const COLUMNS: readonly Column<SubjectSummary>[] = [
  {
    title: 'Subject',
    sortBy: ({ subject }) => subject,
    cell: ({ subject }) => (
      <a href={href(['schemas', subject])}>
        <Text value={subject} />
      </a>
    ),
  },
  { title: 'Type', sortBy: ({ type }) => type, cell: ({ type }) => TYPE_NAMES[type] },
  { title: 'Latest version', isNumeric: true, sortBy: ({ version }) => version, cell: ({ version }) => version },
  { title: 'ID', isNumeric: true, isMinor: true, sortBy: ({ id }) => id, cell: ({ id }) => id },
];

export function SchemasView(): JSX.Element {
  const { query } = useRoute();
  const [id, subject] = [wholeNumberIn(query.get('id')), query.get('subject') ?? ''];
  return id === undefined ? <Subjects /> : <SchemaIdView key={`${id} ${subject}`} id={id} subject={subject} />;
}

function Subjects(): JSX.Element {
  const [isRegistering, setRegistering] = useState(false);
  const polled = usePoll((signal) => call('listSchemas', {}, signal), {
    everyMs: POLL_INTERVAL_MS,
    stopsOn: isRegistryOff,
  });
  return (
    <Page
      title="Schemas"
      summary={Boolean(polled.data?.length) && <code>schema.registry.url={location.origin}</code>}
      actions={
        polled.data && (
          <button type="button" class="primary" onClick={() => setRegistering(true)}>
            Register schema
          </button>
        )
      }
    >
      <RegistryLoaded polled={polled}>
        {(subjects) => (subjects.length > 0 ? <SubjectList subjects={subjects} /> : <NoSubjects />)}
      </RegistryLoaded>
      {isRegistering && <RegisterDialog onClose={() => setRegistering(false)} />}
    </Page>
  );
}

function NoSubjects(): JSX.Element {
  // The address that served the page is known to be reachable from the user's machine.
  const setting = `schema.registry.url=${location.origin}`;
  return (
    <Empty title="No schemas yet">
      <p>A subject appears when a serializer registers its schema. Give your application this setting:</p>
      <p class="registry-setting">
        <code>{setting}</code> <CopyButton text={() => setting} />
      </p>
      <p>
        You can also register a schema here, or start the broker with <code>--schema orders-value=order.avsc</code>.
      </p>
    </Empty>
  );
}

function SubjectList({ subjects }: { subjects: readonly SubjectSummary[] }): JSX.Element {
  const filter = useRoute().query.get('filter') ?? '';
  const wanted = filter.trim().toLowerCase();
  const wantedId = wholeNumberIn(wanted);
  const rows = subjects.filter(
    ({ subject, type, id }) =>
      subject.toLowerCase().includes(wanted) || TYPE_NAMES[type].toLowerCase() === wanted || id === wantedId,
  );
  return (
    <>
      <div class="row">
        <input
          type="search"
          aria-label="Filter subjects"
          placeholder="Filter by name, type or ID"
          value={filter}
          onInput={(event) => setQuery({ filter: event.currentTarget.value })}
        />
        {/* The list knows only the ID of each subject's latest version. */}
        {wantedId !== undefined && <a href={href(['schemas'], { id: wantedId })}>Look up ID {wantedId}</a>}
        <span class="muted end">
          {wanted !== '' && `${formatCount(rows.length)} of `}
          {plural(subjects.length, 'subject')}
        </span>
      </div>
      {rows.length === 0 ? (
        <Empty title="No subject matches the filter">
          <button type="button" class="link" onClick={() => setQuery({ filter: undefined })}>
            Clear the filter
          </button>
        </Empty>
      ) : (
        <div class="subject-list">
          <Table label="Subjects" columns={COLUMNS} rows={rows} keyOf={({ subject }) => subject} />
        </div>
      )}
    </>
  );
}
