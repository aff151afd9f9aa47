/** Says whether a principal may do something. The URL holds the query, so that a check can be shared. */
import type { JSX } from 'preact';
import type { AclDecision } from '../../public/security.ts';
import { call } from '../shell/api.ts';
import { usePreview } from '../shell/preview.ts';
import { setQuery, useRoute } from '../shell/route.ts';
import { Field } from '../ui/dialog.tsx';
import { type Binding, VERBATIM } from '../ui/form.ts';
import { Empty, Notice, Section } from '../ui/layout.tsx';
import { Options } from '../ui/options.tsx';
import { Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { ACL_COLUMNS } from './acl-columns.tsx';
import { aclText, labelOf, OPERATIONS, RESOURCE_LABELS, type ResourceType, resourceOf } from './acl-terms.ts';
import { Permitted } from './permitted.tsx';

export function CheckTab(): JSX.Element {
  const { query } = useRoute();
  const bound = (field: string, value = query.get(field) ?? ''): Binding => ({
    value,
    onInput: (event) => setQuery({ [field]: event.currentTarget.value }),
  });

  const [principal, name = '', host] = ['principal', 'name', 'host'].map((field) => query.get(field)?.trim());
  const type = (Object.keys(OPERATIONS) as ResourceType[]).find((each) => each === query.get('type')) ?? 'TOPIC';
  const operation = OPERATIONS[type].find((each) => each === query.get('operation')) ?? OPERATIONS[type][0]!;

  const input =
    principal && (name || type === 'CLUSTER')
      ? { principal, operation, ...resourceOf(type, name), ...(host ? { host } : {}) }
      : null;
  const polled = usePreview(input, (asked, signal) => call('checkAcl', asked, signal));

  return (
    <>
      <div class="card padded fields">
        <Field label="Principal">
          <input {...VERBATIM} {...bound('principal')} />
        </Field>
        <Field label="Resource">
          <select {...bound('type', type)}>
            <Options labels={RESOURCE_LABELS} />
          </select>
        </Field>
        {type !== 'CLUSTER' && (
          <Field label="Name">
            <input {...VERBATIM} {...bound('name')} />
          </Field>
        )}
        <Field label="Operation">
          <select {...bound('operation', operation)}>
            <Options labels={Object.fromEntries(OPERATIONS[type].map((each) => [each, labelOf(each)]))} />
          </select>
        </Field>
        <Field label="Client IP address">
          <input placeholder="127.0.0.1" {...VERBATIM} {...bound('host')} />
        </Field>
      </div>

      <div class="acl-decision" aria-live="polite">
        {input === null ? (
          <Empty title="Enter a user and a resource">
            The check says whether the operation is allowed, and which ACL decides.
          </Empty>
        ) : (
          <Permitted polled={polled} action="check access" permission="Describe">
            {(decision) => <Decision {...decision} />}
          </Permitted>
        )}
      </div>
    </>
  );
}

function Decision({ allowed, message, acl }: AclDecision): JSX.Element {
  return (
    <>
      <Notice tone={allowed ? 'good' : 'bad'}>
        <strong class="toned">{allowed ? 'Allowed.' : 'Denied.'}</strong> <Text value={message} lengthMax={2000} />
      </Notice>
      {acl !== null && (
        <Section title="Deciding ACL">
          <Table label="Deciding ACL" columns={ACL_COLUMNS} rows={[acl]} keyOf={aclText} />
        </Section>
      )}
    </>
  );
}
