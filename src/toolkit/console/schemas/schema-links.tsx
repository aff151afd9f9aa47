import type { JSX } from 'preact';
import type { RecordSchema, SchemaReference } from '../../public/schemas.ts';
import { usePoll } from '../shell/polling.ts';
import { href } from '../shell/route.ts';
import { Section } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { type SubjectVersion, versionsWithId } from './registry-api.ts';
import { TYPE_NAMES } from './schema-lines.ts';

const VERSION_COLUMN: Column<SubjectVersion> = { title: 'Subject', cell: (row) => <VersionLink {...row} /> };
const REFERENCE_COLUMNS: readonly Column<SchemaReference>[] = [
  {
    title: 'Name',
    cell: ({ name }) => (
      <div class="reference-name">
        <Text value={name} />
      </div>
    ),
  },
  VERSION_COLUMN,
];

function VersionLink({ subject, version }: SubjectVersion): JSX.Element {
  return (
    <a href={href(['schemas', subject], { version })}>
      <Text value={subject} lengthMax={120} />, version {version}
    </a>
  );
}

export function References({ references }: { references: readonly SchemaReference[] }): JSX.Element | null {
  if (references.length === 0) return null;
  return (
    <Section title="References">
      <Table label="References" columns={REFERENCE_COLUMNS} rows={references} keyOf={(row) => JSON.stringify(row)} />
    </Section>
  );
}

export function Versions({ title, rows }: { title: string; rows: readonly SubjectVersion[] }): JSX.Element | null {
  if (rows.length === 0) return null;
  return (
    <Section title={title}>
      <Table label={title} columns={[VERSION_COLUMN]} rows={rows} keyOf={(row) => JSON.stringify(row)} />
    </Section>
  );
}

/** A record names only an ID, which several subjects can share. The link prefers `subject` if that is one of them. */
export function RecordSchemaLink({ schema, subject }: { schema: RecordSchema; subject: string }): JSX.Element {
  const { id, type, message, idIn } = schema;
  const { data } = usePoll((signal) => versionsWithId({ id, subject }, signal), { key: String(id), everyMs: null });
  const found = data?.find((version) => version.subject === subject) ?? (data?.length === 1 ? data[0] : undefined);
  return (
    <p class="schema-link muted">
      {TYPE_NAMES[type]}
      {message !== undefined && <Text value={` ${message}`} />} ·{' '}
      <a href={href(['schemas'], { id, subject })}>ID {id}</a>
      {idIn === 'header' && ', named in a header'}
      {idIn === 'none' && ", named in the topic's settings"}
      {found && ' · '}
      {found && <VersionLink {...found} />}
    </p>
  );
}
