/** One whole record, next to the list. */
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { BrowsedRecord, Content, RecordAddress } from '../../public/browse.ts';
import type { RecordPosition } from '../../public/records.ts';
import { ProduceDialog } from '../produce/produce-dialog.tsx';
import { RecordSchemaLink } from '../schemas/schema-links.tsx';
import { call, isPermanent } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href, setQuery } from '../shell/route.ts';
import { formatBytes, formatCount } from '../ui/format.ts';
import { Loaded, Notice } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { BinaryChoice } from '../values/binary-choice.tsx';
import { ColumnButton, type ColumnChoice } from '../values/controls.tsx';
import { headerPath } from '../values/field-paths.ts';
import { ValueView } from '../values/value-view.tsx';
import { bytesOf, decodedOf, lineOf } from './content.ts';
import { withColumnToggled, withFormat } from './display.ts';
import { addressOf } from './feed.ts';
import { Marks, timeOf } from './record-list.tsx';
import type { DisplayProps } from './use-display.ts';

export interface RecordPanelProps extends DisplayProps {
  readonly topic: string;
  readonly partitionCount: number;
  readonly address: RecordAddress;
  readonly onClose: () => void;
}

const HEADERS_PER_STEP = 50;
/** A longer header value gets a viewer of its own. */
const INLINE_HEADER_BYTES_MAX = 120;

export function RecordPanel({ topic, partitionCount, address, onClose, ...shown }: RecordPanelProps): JSX.Element {
  // A stored record never changes, so a refresh keeps the first result, and with it what the user has expanded.
  const [loaded] = useState<{ record?: RecordForms }>({});
  const polled = usePoll(async (signal) => (loaded.record ??= await readForms(topic, address, signal)), {
    everyMs: loaded.record === undefined ? 2000 : null,
    stopsOn: isPermanent,
  });
  return (
    <aside class="card record-panel" aria-label="Record">
      <div class="row">
        <h2>
          Partition {address.partition}, offset {address.offset}
        </h2>
        <button type="button" class="end" onClick={onClose}>
          Close
        </button>
      </div>
      <Loaded polled={polled}>
        {(forms) => <Details topic={topic} partitionCount={partitionCount} {...forms} {...shown} />}
      </Loaded>
    </aside>
  );
}

interface RecordForms {
  readonly record: BrowsedRecord;
  /** Has Avro's times as text. It is never resent, because a union might store that text as a string. */
  readonly formatted: BrowsedRecord | undefined;
}

async function readForms(topic: string, address: RecordAddress, signal: AbortSignal): Promise<RecordForms> {
  const input = { topic, ...address, decode: true };
  const record = await call('readRecord', input, signal);
  const hasAvro = [record.key, record.value].some((content) => decodedOf(content)?.schema.type === 'AVRO');
  return { record, formatted: hasAvro ? await call('readRecord', { ...input, formatTimes: true }, signal) : undefined };
}

type DetailsProps = DisplayProps & RecordForms & Pick<RecordPanelProps, 'topic' | 'partitionCount'>;

function Details({ topic, partitionCount, record, formatted, ...shown }: DetailsProps): JSX.Element {
  const [isResending, setResending] = useState(false);
  const [resent, setResent] = useState<RecordPosition | null>(null);
  const [headerLimit, setHeaderLimit] = useState(HEADERS_PER_STEP);

  const { key, value, headers } = useMemo(
    () => ({
      key: bytesOf(record.key),
      value: bytesOf(record.value),
      headers: record.headers.map((header) => [header.name, bytesOf(header.value)] as const),
    }),
    [record],
  );
  const marked = useTransactionOutcome(topic, record);

  return (
    <>
      <p class="row">
        <span class="muted" title={`Timestamp ${record.exactTimestamp ?? record.timestamp}`}>
          {timeOf(record)} · {formatBytes(record.size)}
        </span>
        <Marks record={marked} />
        <button
          type="button"
          class="end"
          disabled={record.truncated || marked.transaction !== undefined}
          title={marked.transaction && `Resending a record of an ${marked.transaction} transaction would commit it.`}
          onClick={() => setResending(true)}
        >
          Edit and resend
        </button>
      </p>
      {record.truncated && <Notice>This record is too large to load completely, so it cannot be resent here.</Notice>}
      {resent && (
        <Notice>
          Resent to partition {resent.partition}
          {resent.topic !== topic && ` of ${resent.topic}`} at offset {resent.offset}.{' '}
          {resent.topic === topic ? (
            <button type="button" class="link" onClick={() => setQuery({ record: addressOf(resent) })}>
              Open the new record
            </button>
          ) : (
            <a href={href(['topics', resent.topic], { record: addressOf(resent) })}>Open the new record</a>
          )}
        </Notice>
      )}

      <section aria-label="Value">
        <h3>Value</h3>
        <Part
          content={record.value}
          formatted={formatted?.value}
          bytes={value}
          topic={topic}
          part="value"
          {...shown}
          nullLabel="Null, which marks the key as deleted"
        />
      </section>

      <section aria-label="Key">
        <h3>Key</h3>
        <Part
          content={record.key}
          formatted={formatted?.key}
          bytes={key}
          topic={topic}
          part="key"
          {...shown}
          nullLabel="No key"
        />
      </section>

      {record.headerCount > 0 && (
        <section aria-label="Headers">
          <h3>Headers ({formatCount(record.headerCount)})</h3>
          <dl class="record-headers">
            {headers.slice(0, headerLimit).map(([name, bytes], index) => (
              <Header key={index} name={name} content={record.headers[index]!.value} bytes={bytes} {...shown} />
            ))}
          </dl>
          {headers.length > headerLimit && (
            <button type="button" class="link" onClick={() => setHeaderLimit(headerLimit + HEADERS_PER_STEP)}>
              Show more headers
            </button>
          )}
        </section>
      )}

      {isResending && (
        <ProduceDialog
          topic={topic}
          partitionCount={partitionCount}
          initial={{
            key,
            value,
            decodedKey: decodedOf(record.key),
            decodedValue: decodedOf(record.value),
            headers,
            partition: record.partition,
          }}
          onProduced={setResent}
          onClose={() => setResending(false)}
        />
      )}
    </>
  );
}

interface FieldProps extends DisplayProps {
  readonly content: Content | null;
  readonly bytes: Uint8Array | null;
}

function Header({ name, content, bytes, display, onDisplay }: FieldProps & { name: string }): JSX.Element {
  const path = headerPath(name);
  const format = display.formats.get(path);
  return (
    <div>
      <dt class="mono muted">
        <Text value={name} />
      </dt>
      <dd class="row">
        {content === null ? (
          <span class="muted">null</span>
        ) : content.size > INLINE_HEADER_BYTES_MAX ? (
          <ValueView bytes={bytes} size={content.size} />
        ) : (
          <bdi class="mono">{lineOf(content, format)}</bdi>
        )}
        {bytes && bytes.length <= INLINE_HEADER_BYTES_MAX && (
          <BinaryChoice
            label={`Read ${name} as`}
            bytes={bytes}
            format={format}
            onChoose={(chosen) => onDisplay(withFormat(display, path, chosen))}
          />
        )}
        <ColumnButton path={path} columns={columnChoiceOf({ display, onDisplay })} />
      </dd>
    </div>
  );
}

function columnChoiceOf({ display, onDisplay }: DisplayProps): ColumnChoice {
  return { chosen: display.columns, onToggle: (path) => onDisplay(withColumnToggled(display, path)) };
}

interface PartProps extends FieldProps {
  readonly topic: string;
  readonly part: 'key' | 'value';
  readonly nullLabel: string;
  readonly formatted: Content | null | undefined;
}

function Part({ content, formatted, bytes, topic, part, nullLabel, display, onDisplay }: PartProps): JSX.Element {
  const format = display.formats.get(part);
  const json = content?.decodedJson;
  const formattedJson = decodedOf(formatted ?? null)?.json;
  const decoded =
    json === undefined ? undefined : { json, formattedJson, isPrefix: content?.decodedTruncated === true };
  return (
    <>
      {content?.schema && <RecordSchemaLink schema={content.schema} subject={`${topic}-${part}`} />}
      {content?.decodeError !== undefined && format === undefined && (
        <Notice tone="warn">
          Not decoded: <Text value={content.decodeError} lengthMax={2000} />
        </Notice>
      )}
      <ValueView
        bytes={bytes}
        size={content?.size}
        nullLabel={nullLabel}
        decoded={decoded}
        binary={{
          label: `Read the ${part} as`,
          format,
          onChoose: (chosen) => onDisplay(withFormat(display, part, chosen)),
        }}
        columns={{ root: part, ...columnChoiceOf({ display, onDisplay }) }}
      />
    </>
  );
}

/** Follows an open transaction until it ends, without downloading the record's content again. */
function useTransactionOutcome(topic: string, record: BrowsedRecord): BrowsedRecord {
  const { partition, offset, transaction: _, ...content } = record;
  const [latest, setLatest] = useState(record);
  const isOpen = latest.transaction === 'open';
  usePoll(
    async (signal) => {
      if (isOpen) setLatest(await call('readRecord', { topic, partition, offset, maxBytes: 0 }, signal));
    },
    { everyMs: isOpen ? 1000 : null, stopsOn: isPermanent },
  );
  return { partition, offset, ...content, ...(latest.transaction && { transaction: latest.transaction }) };
}
