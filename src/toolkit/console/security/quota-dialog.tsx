import type { JSX } from 'preact';
import type { ClientQuota } from '../../public/security.ts';
import { call } from '../shell/api.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { useForm, VERBATIM } from '../ui/form.ts';
import { Options } from '../ui/options.tsx';
import { toast } from '../ui/toast.tsx';
import { CLIENT_LIMITS, ENTITY_LABELS, type EntityField, entityOf, entityText, IP_LIMITS } from './quota-terms.ts';

const SCOPE_LABELS = { ...ENTITY_LABELS, both: 'User and client ID' };

/** Edits a quota, or adds one if none is given. */
export function QuotaDialog({
  quota,
  existing,
  onClose,
}: {
  quota?: ClientQuota;
  existing: readonly ClientQuota[];
  onClose: () => void;
}): JSX.Element {
  const initial = Object.fromEntries(
    Object.keys({ ...CLIENT_LIMITS, ...IP_LIMITS }).map((name) => [name, String(quota?.quotas[name] ?? '')]),
  );
  const [limits, boundLimit] = useForm(initial);
  const [form, bound] = useForm({ scope: 'user' as keyof typeof SCOPE_LABELS, user: '', clientId: '', ip: '' });

  const fields: EntityField[] = form.scope === 'both' ? ['user', 'clientId'] : [form.scope];
  const entity = quota ? entityOf(quota) : Object.fromEntries(fields.map((field) => [field, form[field].trim()]));
  const units = 'ip' in entity ? IP_LIMITS : CLIENT_LIMITS;

  const exists = async (): Promise<boolean> =>
    (await call('listQuotas', {})).some((each) => entityText(each) === entityText(entity));
  const save = async (): Promise<void> => {
    // Only the changes are sent, so that an empty field cannot remove a limit that this form has not shown.
    const changed = Object.keys(units).filter((name) => limits[name] !== initial[name]);
    if (changed.length === 0 && quota === undefined) throw new Error('Enter at least one limit.');
    if (changed.length === 0) return;
    const name = entityText(entity);
    if (
      quota === undefined &&
      existing.some((each) => entityText(each) === name && changed.some((key) => key in each.quotas))
    )
      throw new Error(`There is such a limit for ${name} already. Change it in the list.`);
    const quotas = Object.fromEntries(changed.map((name) => [name, limits[name] === '' ? null : Number(limits[name])]));
    await call('setQuotas', { ...entity, quotas });
    toast('Saved the quota.');
  };

  return (
    <Dialog
      title={quota ? `Quota of ${entityText(quota)}` : 'Add a quota'}
      guard={quota && { name: 'The quota', isUnchanged: exists }}
      submitLabel="Save"
      onSubmit={save}
      onClose={onClose}
    >
      {quota === undefined && (
        <div class="fields">
          <Field label="Applies to">
            <select {...bound('scope')}>
              <Options labels={SCOPE_LABELS} />
            </select>
          </Field>
          {fields.map((field) => (
            <Field key={field} label={ENTITY_LABELS[field]} hint="<default> covers all that have no quota.">
              <input required {...VERBATIM} {...bound(field)} />
            </Field>
          ))}
        </div>
      )}
      <div class="fields quota-limits">
        {Object.entries(units).map(([name, unit]) => (
          <Field key={name} label={name} hint={unit}>
            <input type="number" min={0} step="any" placeholder="Not set" {...boundLimit(name)} />
          </Field>
        ))}
      </div>
    </Dialog>
  );
}
