/** The schema that has an ID. Records can still name it after its versions were deleted. */
import type { JSX } from 'preact';
import { usePoll } from '../shell/polling.ts';
import { href } from '../shell/route.ts';
import { Badge, Empty, Notice, Page, Section } from '../ui/layout.tsx';
import { CopyButton } from '../values/controls.tsx';
import { type SchemaId, schemaWithId, versionsWithId } from './registry-api.ts';
import { RegistryLoaded } from './registry-loaded.tsx';
import { readableText, TYPE_NAMES } from './schema-lines.ts';
import { References, Versions } from './schema-links.tsx';
import { SchemaText } from './schema-text.tsx';

export function SchemaIdView({ id, subject }: SchemaId): JSX.Element {
  const polled = usePoll(
    async (signal) => {
      const content = await schemaWithId({ id, subject }, signal);
      return content && { content, versions: await versionsWithId({ id, subject }, signal) };
    },
    { everyMs: null },
  );
  return (
    <Page
      title={`ID ${id}`}
      parent={{ title: 'Schemas', href: href(['schemas']) }}
      summary={polled.data && <Badge>{TYPE_NAMES[polled.data.content.type]}</Badge>}
    >
      <RegistryLoaded polled={polled}>
        {(found) =>
          found === null ? (
            <Empty title="No schema has this ID">It may belong to another registry, or was deleted permanently.</Empty>
          ) : (
            <>
              {found.versions.length === 0 && (
                <Notice>All versions with this schema were deleted. Its records can still be decoded.</Notice>
              )}
              <Versions title="Registered as" rows={found.versions} />
              <Section title="Schema" actions={<CopyButton text={() => readableText(found.content)} />}>
                <SchemaText content={found.content} />
              </Section>
              <References references={found.content.references} />
            </>
          )
        }
      </RegistryLoaded>
    </Page>
  );
}
