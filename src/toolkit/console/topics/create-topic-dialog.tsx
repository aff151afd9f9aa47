import type { JSX } from 'preact';
import { call } from '../shell/api.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { useForm } from '../ui/form.ts';
import { plural } from '../ui/format.ts';
import { toast } from '../ui/toast.tsx';

export function CreateTopicDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [form, bound] = useForm({ name: '', partitions: '', replicas: '', policy: '', configs: '' });
  const create = async (): Promise<void> => {
    const configs = configsOf(form.configs);
    if (form.policy !== '' && (configs['cleanup.policy'] ?? form.policy) !== form.policy)
      throw new Error(
        'The other settings name another cleanup policy. Remove that line, or choose the broker default.',
      );
    const { name, partitionCount } = await call('createTopic', {
      name: form.name.trim(),
      ...(form.partitions === '' ? {} : { partitions: Number(form.partitions) }),
      ...(form.replicas === '' ? {} : { replicas: Number(form.replicas) }),
      configs: { ...(form.policy === '' ? {} : { 'cleanup.policy': form.policy }), ...configs },
    });
    toast(`Created topic ${name} with ${plural(partitionCount, 'partition')}.`);
  };
  return (
    <Dialog title="Create a topic" submitLabel="Create" onSubmit={create} onClose={onClose}>
      <Field label="Name" hint="Letters, digits, periods, underscores and hyphens.">
        <input required spellcheck={false} autocapitalize="off" {...bound('name')} />
      </Field>
      <div class="fields">
        <Field label="Partitions">
          <input type="number" min="1" placeholder="Broker default" {...bound('partitions')} />
        </Field>
        <Field label="Replicas">
          <input type="number" min="1" placeholder="Broker default" {...bound('replicas')} />
        </Field>
        <Field label="Cleanup policy">
          <select {...bound('policy')}>
            <option value="">Broker default</option>
            <option>delete</option>
            <option>compact</option>
            <option>compact,delete</option>
          </select>
        </Field>
      </div>
      <Field label="Other settings" hint="One name=value per line.">
        <textarea rows={3} spellcheck={false} placeholder="retention.ms=86400000" {...bound('configs')} />
      </Field>
    </Dialog>
  );
}

function configsOf(text: string): Record<string, string> {
  const entries = text.split('\n').flatMap((line, index) => {
    if (line.trim() === '') return [];
    const separator = line.indexOf('=');
    if (separator < 1) throw new Error(`Line ${index + 1} of the settings must look like retention.ms=86400000.`);
    return [[line.slice(0, separator).trim(), line.slice(separator + 1).trim()]];
  });
  return Object.fromEntries(entries);
}
