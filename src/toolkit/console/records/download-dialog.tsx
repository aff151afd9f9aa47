import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call } from '../shell/api.ts';
import { Command } from '../ui/command.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { formatCount, plural } from '../ui/format.ts';
import { saveFile } from '../ui/save-file.ts';
import { toast } from '../ui/toast.tsx';
import { consumeArguments, EXPORT_LENGTH_MAX, EXPORT_RECORDS_MAX, type Export, exportRecords } from './export.ts';
import type { Selection } from './feed.ts';

export function DownloadDialog({ selection, onClose }: { selection: Selection; onClose: () => void }): JSX.Element {
  const [progress, setProgress] = useState<Export | null>(null);
  const [closed] = useState(() => new AbortController());
  useEffect(() => () => closed.abort(), []);
  const download = async (): Promise<void> => {
    const result = await exportRecords(selection, (page) => call('exportRecords', page, closed.signal), setProgress);
    saveFile(`${selection.topic}.jsonl`, new Blob([...result.pieces], { type: 'application/jsonl' }));
    toast(summaryOf(result, selection));
  };
  return (
    <Dialog title="Download records" submitLabel="Download" onSubmit={download} onClose={onClose}>
      <p>
        The file has one whole record per line, as JSON, with the oldest first. Records of aborted and open transactions
        are left out. A key or value that has a schema is included both as bytes and in decoded form. The file holds the{' '}
        {selection.order ?? 'newest'} {formatCount(EXPORT_RECORDS_MAX)} records that match the current filters, or about{' '}
        {EXPORT_LENGTH_MAX / 1024 ** 2} MiB if that is less. This command prints them all:
      </p>
      <Command args={consumeArguments(selection)} />
      {progress && (
        <p class="row muted">
          <progress aria-label="Download" value={progress.scanned} max={progress.scanned + progress.remaining} />
          {plural(progress.count, 'record')}
        </p>
      )}
    </Dialog>
  );
}

function summaryOf({ count, isCut, unavailable }: Export, { order }: Selection): string {
  const sentences = [`Downloaded ${plural(count, 'record')}.`];
  if (isCut) sentences.push(`${order === 'oldest' ? 'Newer' : 'Older'} records were left out.`);
  if (unavailable.length > 0) sentences.push(`${plural(unavailable.length, 'partition')} could not be read.`);
  return sentences.join(' ');
}
