import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { confirm } from '../ui/confirm.tsx';
import { Dialog, Field } from '../ui/dialog.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';
import { type ConfigOwner, changeSetting } from './config-owner.ts';
import { choicesOf, readableValue, type Setting } from './config-values.ts';

/** Lowering these settings or changing the policy makes the broker delete records. */
const DELETES_RECORDS = /^(log\.)?(retention\.|cleanup\.policy)/;

export function ConfigDialog({
  owner,
  entry,
  onClose,
}: {
  owner: ConfigOwner;
  entry: Setting;
  onClose: () => void;
}): JSX.Element {
  const choices = choicesOf(entry);
  const [value, setValue] = useState(entry.value ?? choices?.[0] ?? '');
  const [isForAll, setForAll] = useState(!entry.perBroker && entry.source !== 'broker');

  const save = async (): Promise<void> => {
    await changeSetting(owner, { setting: entry.name, value, isForAll });
    toast(`Changed ${entry.name}.`);
  };

  const hints = [
    entry.sensitive ? 'The current value is hidden' : readableValue(entry.name, value.trim()),
    choices === null && entry.validValues !== null && `Allowed: ${entry.validValues}`,
    entry.defaultValue && `Kafka's default: ${entry.defaultValue}`,
  ];

  return (
    <Dialog title={entry.name} submitLabel="Save" onSubmit={save} onClose={onClose}>
      <p class="muted">
        {entry.documentation} {entry.ignored && 'Ottla accepts this setting, but it has no effect.'}{' '}
        {DELETES_RECORDS.test(entry.name) && 'A change can delete existing records.'}
      </p>
      <div class="config-form">
        <Field label="Value" hint={hints.filter(Boolean).join(' · ')}>
          {choices === null ? (
            <input
              class="mono"
              {...(entry.sensitive ? { type: 'password' as const } : { type: 'text' as const })}
              autocomplete="off"
              spellcheck={false}
              required={entry.sensitive}
              value={value}
              onInput={(event) => setValue(event.currentTarget.value)}
            />
          ) : (
            <select value={value} onChange={(event) => setValue(event.currentTarget.value)}>
              {[...new Set([...choices, value])].map((choice) => (
                <option key={choice}>{choice}</option>
              ))}
            </select>
          )}
        </Field>
        {owner.type === 'broker' && (
          <Field label="Apply to" hint={scopeHint(entry, owner.name, isForAll)}>
            <select value={String(isForAll)} onChange={(event) => setForAll(event.currentTarget.value === 'true')}>
              {!entry.perBroker && <option value="true">All brokers</option>}
              <option value="false">Broker {owner.name} only</option>
            </select>
          </Field>
        )}
      </div>
    </Dialog>
  );
}

function scopeHint({ perBroker, source }: Setting, broker: string, isForAll: boolean): string {
  if (perBroker) return 'This setting is changed for one broker at a time.';
  if (!isForAll) return 'It overrides a value for all brokers.';
  return source === 'broker'
    ? `Broker ${broker} keeps its own value until you revert that.`
    : 'A broker with its own value keeps it.';
}

export function askToRevert(owner: ConfigOwner, { name, source, inheritedValue, sensitive }: Setting): void {
  const place = source === 'cluster' ? 'all brokers' : `${owner.type} ${owner.name}`;
  const readable = readableValue(name, inheritedValue);
  confirm({
    title: `Revert ${name}?`,
    consequence: (
      <>
        The value for <Text value={place} /> is removed.{' '}
        {inheritedValue !== null && inheritedValue !== '' && (
          <>
            The setting returns to <Text value={readable ? `${inheritedValue} (${readable})` : inheritedValue} />.{' '}
          </>
        )}
        {sensitive && 'It is hidden, so it cannot be restored from here. '}
        {DELETES_RECORDS.test(name) && 'This can delete existing records.'}
      </>
    ),
    submitLabel: 'Revert',
    async action() {
      await changeSetting(owner, { setting: name, value: null, isForAll: source === 'cluster' });
      toast(`Reverted ${name}.`);
    },
  });
}
