import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { doubtAbout } from '../../control-api/security/acl-mistakes.ts';
import type { Acl, AclRule } from '../../public/security.ts';
import { call } from '../shell/api.ts';
import { Dialog, Field, STAY_OPEN } from '../ui/dialog.tsx';
import { useForm, VERBATIM } from '../ui/form.ts';
import { plural } from '../ui/format.ts';
import { Notice } from '../ui/layout.tsx';
import { Options } from '../ui/options.tsx';
import { toast } from '../ui/toast.tsx';
import { aclText, labelOf, OPERATIONS, RESOURCE_LABELS, type ResourceType, resourceOf } from './acl-terms.ts';

const ACCESS_LABELS = {
  producer: 'Producer',
  consumer: 'Consumer',
  ALLOW: 'Allow operations',
  DENY: 'Deny operations',
};
const PATTERN_LABELS = { LITERAL: 'Exact name', PREFIXED: 'Prefix' };

const EMPTY_FORM = {
  principal: '',
  host: '',
  access: 'producer' as keyof typeof ACCESS_LABELS,
  patternType: 'LITERAL' as Acl['patternType'],
  resourceType: 'TOPIC' as ResourceType,
  name: '',
  group: '',
  transactionalId: '',
};

export function AclDialog({ existing, onClose }: { existing: readonly Acl[]; onClose: () => void }): JSX.Element {
  const [form, bound] = useForm(EMPTY_FORM);
  const [checked, setChecked] = useState<readonly Acl['operation'][]>([]);
  const [questioned, setQuestioned] = useState<string | null>(null);
  const doubt = doubtAbout(form.principal.trim());
  const isQuestioned = questioned === form.principal;
  const isShortcut = form.access === 'producer' || form.access === 'consumer';
  const hasName = isShortcut || form.resourceType !== 'CLUSTER';
  const offered = ['ALL', ...OPERATIONS[form.resourceType]] as const;

  const toggle = (operation: Acl['operation']): void =>
    setChecked((last) => (last.includes(operation) ? last.filter((each) => each !== operation) : [...last, operation]));

  const add = async (): Promise<unknown> => {
    if (doubt !== null && !isQuestioned) {
      setQuestioned(form.principal);
      return STAY_OPEN;
    }
    const operations = offered.filter((operation) => checked.includes(operation));
    const known = new Set(existing.map(aclText));
    const rule = ruleOf(form, operations);
    // The broker's refusal would name the CLI's flag.
    if (
      [rule.topic, rule.group, rule.transactionalId, rule.resourceName].some(
        (name) => name?.includes('*') && (name !== '*' || rule.patternType === 'PREFIXED'),
      )
    )
      throw new Error('A * is a wildcard only as a whole exact name. Remove it, and match by Prefix.');
    const acls = await call('addAcls', { acls: [rule] });
    const knownCount = acls.filter((acl) => known.has(aclText(acl))).length;
    return toast(
      `Added ${plural(acls.length - knownCount, 'ACL')}.${knownCount > 0 ? ` ${knownCount} existed already.` : ''}`,
    );
  };

  return (
    <Dialog title="Add ACLs" submitLabel={isQuestioned ? 'Add anyway' : 'Add'} onSubmit={add} onClose={onClose}>
      <div class="fields">
        <Field label="Principal" hint="A user's name, or User:* for everyone.">
          <input required {...VERBATIM} {...bound('principal')} />
        </Field>
        <Field label="Access">
          <select {...bound('access')}>
            <Options labels={ACCESS_LABELS} />
          </select>
        </Field>
      </div>

      <div class="fields">
        {isShortcut ? (
          <Field
            label="Topic"
            hint={form.access === 'producer' ? 'Allows Write, Describe and Create.' : 'Allows Read and Describe.'}
          >
            <input required {...VERBATIM} {...bound('name')} />
          </Field>
        ) : (
          <Field label="Resource">
            <select {...bound('resourceType')}>
              <Options labels={RESOURCE_LABELS} />
            </select>
          </Field>
        )}
        {form.access === 'producer' && (
          <Field label="Transactional ID" hint="Allows Write and Describe.">
            <input placeholder="Optional" {...VERBATIM} {...bound('transactionalId')} />
          </Field>
        )}
        {form.access === 'consumer' && (
          <Field label="Group" hint="Allows Read.">
            <input required {...VERBATIM} {...bound('group')} />
          </Field>
        )}
        {!isShortcut && hasName && (
          <Field label="Name">
            <input required {...VERBATIM} {...bound('name')} />
          </Field>
        )}
      </div>

      {!isShortcut && (
        <fieldset class="acl-operations">
          <legend>Operations</legend>
          {offered.map((operation) => (
            <label key={operation} class="row">
              <input type="checkbox" checked={checked.includes(operation)} onChange={() => toggle(operation)} />
              {labelOf(operation)}
            </label>
          ))}
        </fieldset>
      )}

      <div class="fields">
        {hasName && (
          <Field
            label="Match by"
            hint={
              form.patternType === 'LITERAL' ? 'The name * matches all.' : 'Each name above is a prefix, without *.'
            }
          >
            <select {...bound('patternType')}>
              <Options labels={PATTERN_LABELS} />
            </select>
          </Field>
        )}
        <Field label="Client IP address">
          <input placeholder="Any" {...VERBATIM} {...bound('host')} />
        </Field>
      </div>
      {isQuestioned && <Notice tone="warn">{doubt} The ACLs may have no effect.</Notice>}
    </Dialog>
  );
}

/** Leaves out the fields that are hidden, which keep what was typed into them. */
function ruleOf(form: typeof EMPTY_FORM, operations: readonly Acl['operation'][]): AclRule {
  const { access, patternType, resourceType } = form;
  const [name, transactionalId] = [form.name.trim(), form.transactionalId.trim()];
  const rule = { principal: form.principal.trim(), host: form.host.trim() || '*', patternType };
  if (access === 'consumer') return { ...rule, consumer: true, topic: name, group: form.group.trim() };
  if (access === 'producer')
    return { ...rule, producer: true, topic: name, ...(transactionalId !== '' && { transactionalId }) };
  if (operations.length === 0) throw new Error('Choose at least one operation.');
  return {
    ...rule,
    ...resourceOf(resourceType, name),
    ...(resourceType === 'CLUSTER' && { patternType: 'LITERAL' }),
    permission: access,
    operations,
  };
}
