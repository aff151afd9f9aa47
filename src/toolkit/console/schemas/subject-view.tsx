/** One subject. The URL's parameters are `version`, which defaults to the latest, and `compare`, which is another version. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { SchemaDetails } from '../../public/schemas.ts';
import { call, hasCode } from '../shell/api.ts';
import { type Polled, usePoll } from '../shell/polling.ts';
import { href, setQuery, useRoute, wholeNumberIn } from '../shell/route.ts';
import { useGuard, useKeptForDialog } from '../ui/dialog.tsx';
import { formatCount } from '../ui/format.ts';
import { subjectGuard } from '../ui/guards.ts';
import { Badge, Empty, Loaded, Page, Section, Stats } from '../ui/layout.tsx';
import { CopyButton } from '../values/controls.tsx';
import { CompatibilityDialog } from './compatibility-dialog.tsx';
import { DeleteSchemaDialog } from './delete-schema-dialog.tsx';
import { RegisterDialog } from './register-dialog.tsx';
import { isRegistryOff, RegistryLoaded } from './registry-loaded.tsx';
import { readableText, TYPE_NAMES } from './schema-lines.ts';
import { References, Versions } from './schema-links.tsx';
import { SchemaDiff, SchemaText } from './schema-text.tsx';

const POLL_INTERVAL_MS = 2000;

export function SubjectView({ subject }: { subject: string }): JSX.Element {
  const [dialog, setDialog] = useState<'register' | 'compatibility' | 'delete' | null>(null);
  const current = usePoll((signal) => detailsOf({ subject }, signal), {
    everyMs: POLL_INTERVAL_MS,
    stopsOn: isRegistryOff,
  });
  const polled = useKeptForDialog(current, ({ data }) => data?.subject);
  useGuard(polled.data && subjectGuard(polled.data));
  const close = (): void => setDialog(null);

  const actions = polled.data && (
    <>
      <button type="button" class="primary" onClick={() => setDialog('register')}>
        New version
      </button>
      <button type="button" class="danger" onClick={() => setDialog('delete')}>
        Delete
      </button>
    </>
  );

  return (
    <Page title={subject} parent={{ title: 'Schemas', href: href(['schemas']) }} actions={actions}>
      <RegistryLoaded polled={polled}>
        {(latest) =>
          latest === null ? (
            <Empty title="There is no such subject">
              The page shows it as soon as it is registered. <a href={href(['schemas'])}>Show all subjects</a>
            </Empty>
          ) : (
            <>
              <Stats
                items={[
                  ['Versions', formatCount(latest.versions.length)],
                  ['Latest version', latest.version],
                  [
                    'Compatibility',
                    <>
                      {latest.compatibility}{' '}
                      <button type="button" class="link stat-action" onClick={() => setDialog('compatibility')}>
                        Change
                      </button>
                    </>,
                  ],
                ]}
              />
              <VersionBrowser latest={latest} />
              {dialog === 'register' && <RegisterDialog latest={latest} onClose={close} />}
              {dialog === 'compatibility' && <CompatibilityDialog latest={latest} onClose={close} />}
              {dialog === 'delete' && <DeleteSchemaDialog subject={subject} onClose={close} />}
            </>
          )
        }
      </RegistryLoaded>
    </Page>
  );
}

function VersionBrowser({ latest }: { latest: SchemaDetails }): JSX.Element {
  const { subject, versions } = latest;
  const { query } = useRoute();
  const version = wholeNumberIn(query.get('version')) ?? latest.version;
  const requested = wholeNumberIn(query.get('compare'));
  const compared = requested === version ? undefined : requested;

  const [shown, other] = [useVersion(latest, version), useVersion(latest, compared ?? latest.version)];
  const [deleting, setDeleting] = useState<number | null>(null);
  const newestFirst = versions.toReversed();

  return (
    <>
      <div class="row">
        <select
          aria-label="Version"
          value={version}
          onChange={(event) => setQuery({ version: event.currentTarget.value })}
        >
          {(versions.includes(version) ? newestFirst : [version, ...newestFirst]).map((number) => (
            <option key={number} value={number}>
              Version {number}
              {number === latest.version && ' (latest)'}
            </option>
          ))}
        </select>
        {(versions.length > 1 || compared !== undefined) && (
          <select
            aria-label="Compare with"
            value={compared ?? ''}
            onChange={(event) => setQuery({ compare: event.currentTarget.value })}
          >
            <option value="">{compared === undefined ? 'Compare with…' : 'Do not compare'}</option>
            {newestFirst
              .filter((number) => number !== version)
              .map((number) => (
                <option key={number} value={number}>
                  Compare with version {number}
                </option>
              ))}
          </select>
        )}
        {shown.data && (
          <>
            <span class="row schema-facts">
              <Badge>{TYPE_NAMES[shown.data.type]}</Badge>
              <a href={href(['schemas'], { id: shown.data.id, subject })}>ID {shown.data.id}</a>
              {shown.data.guid !== null && <span class="muted minor">GUID {shown.data.guid}</span>}
            </span>
            <button type="button" class="link danger end" onClick={() => setDeleting(version)}>
              Delete version {version}
            </button>
          </>
        )}
      </div>

      <Loaded polled={shown}>
        {(details) =>
          details === null ? (
            <NoVersion version={version} />
          ) : (
            <>
              {compared === undefined ? (
                <Section title="Schema" actions={<CopyButton text={() => readableText(details)} />}>
                  <SchemaText key={details.id} content={details} />
                </Section>
              ) : (
                <Loaded polled={other}>
                  {(found) => (found === null ? <NoVersion version={compared} /> : <Changes pair={[details, found]} />)}
                </Loaded>
              )}
              <References references={details.references} />
              <Versions title="Referenced by" rows={details.referencedBy} />
            </>
          )
        }
      </Loaded>
      {deleting !== null && (
        <DeleteSchemaDialog subject={subject} version={deleting} onClose={() => setDeleting(null)} />
      )}
    </>
  );
}

function Changes({ pair: [a, b] }: { pair: readonly [SchemaDetails, SchemaDetails] }): JSX.Element {
  const [before, after] = a.version < b.version ? [a, b] : [b, a];
  return (
    <Section title={`Changes from version ${before.version} to version ${after.version}`}>
      <SchemaDiff key={`${before.id} ${after.id}`} before={before} after={after} />
    </Section>
  );
}

function NoVersion({ version }: { version: number }): JSX.Element {
  return <Empty title={`This subject has no version ${version}`}>It may have been deleted.</Empty>;
}

/** Polls only for a version that exists and is not the latest, which the page already has. */
function useVersion(latest: SchemaDetails, version: number): Polled<SchemaDetails | null> {
  const isOlder = version !== latest.version && latest.versions.includes(version);
  const polled = usePoll(async (signal) => (isOlder ? detailsOf({ subject: latest.subject, version }, signal) : null), {
    key: isOlder ? String(version) : '',
    everyMs: isOlder ? POLL_INTERVAL_MS : null,
  });
  return isOlder ? polled : { data: version === latest.version ? latest : null, error: undefined };
}

/** Returns null if the subject or the version does not exist. */
async function detailsOf(
  input: { subject: string; version?: number },
  signal: AbortSignal,
): Promise<SchemaDetails | null> {
  try {
    return await call('describeSchema', input, signal);
  } catch (error) {
    if (hasCode(error, 'OTTLA_NOT_FOUND')) return null;
    throw error;
  }
}
