import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { FaultChoices } from '../../public/cluster.ts';
import { call } from '../shell/api.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { toast } from '../ui/toast.tsx';
import { EFFECTS, type FaultForm, INITIAL_FORM, MATCHERS, type Matcher, ruleOf } from './fault-form.ts';

export interface FaultDialogProps {
  readonly choices: FaultChoices;
  /** The running brokers. */
  readonly nodeIds: readonly number[];
  readonly onClose: () => void;
}

const REGISTRY_STATUSES = ['503', '500', '502', '504', '429'];

export function FaultDialog({ choices, nodeIds, onClose }: FaultDialogProps): JSX.Element {
  const [entered, setForm] = useState(INITIAL_FORM);
  const isRegistry = entered.api === 'SchemaRegistry';
  const errors = isRegistry ? REGISTRY_STATUSES : choices.errors;
  const defaultError = isRegistry ? '503' : INITIAL_FORM.error;
  const form = errors.includes(entered.error) ? entered : { ...entered, error: defaultError };

  const bound = (field: keyof FaultForm) => ({
    value: form[field],
    onInput({ currentTarget: { value } }: { currentTarget: { value: string } }) {
      setForm((last) => ({ ...last, [field]: value }));
    },
  });

  const { effect } = form;
  const isDisk = effect === 'full' || effect === 'slow';
  const supported = choices.apis.find(({ name }) => name === form.api)?.matchers;
  const matchers = (Object.keys(MATCHERS) as Matcher[]).filter(
    (matcher) => (matcher === 'clientId' && !isRegistry) || supported === undefined || supported.includes(matcher),
  );

  const add = async (): Promise<void> => {
    await call('addFault', ruleOf(form, matchers));
    toast('Added the fault.');
  };

  return (
    <Dialog title="Add a fault" submitLabel="Add" onSubmit={add} onClose={onClose}>
      <div class="fields fault-fields">
        <Field label="Effect">
          <select {...bound('effect')}>
            {Object.entries(EFFECTS).map(([id, label]) => (
              <option key={id} value={id}>
                {label}
              </option>
            ))}
          </select>
        </Field>
        {effect === 'error' && (
          <Field label="Error">
            <select {...bound('error')}>
              {errors.map((name) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </Field>
        )}
        {(effect === 'delay' || effect === 'slow') && (
          <Field label="Delay in ms">
            <input type="number" min={0} required {...bound('delayMs')} />
          </Field>
        )}
      </div>

      <div class="fields">
        {!isDisk && (
          <Field label="API">
            <select {...bound('api')}>
              <option value="">Any</option>
              {choices.apis.map(({ name }) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </Field>
        )}
        {(isDisk ? [] : matchers).map((matcher) => (
          <Field key={matcher} label={MATCHERS[matcher]}>
            {matcher === 'partition' ? (
              <input type="number" min={0} placeholder="Any" {...bound(matcher)} />
            ) : (
              <input placeholder="Any" spellcheck={false} autocapitalize="off" {...bound(matcher)} />
            )}
          </Field>
        ))}
        {nodeIds.length > 1 && (
          <Field label="Broker">
            <select {...bound('nodeId')}>
              <option value="">All</option>
              {nodeIds.map((nodeId) => (
                <option key={nodeId}>{nodeId}</option>
              ))}
            </select>
          </Field>
        )}
        <Field label="At a restart">
          <select {...bound('atRestart')}>
            <option value="keep">Keep the fault</option>
            <option value="end">End it there</option>
          </select>
        </Field>
      </div>

      {isDisk ? (
        <p class="muted">A disk fault affects all writes of records, including replication, until it is removed.</p>
      ) : (
        <div class="fields">
          <Field label="Times" hint="Leave empty for always.">
            <input type="number" min={1} placeholder="Always" {...bound('times')} />
          </Field>
          <Field label="Skip" hint="Requests to let through first.">
            <input type="number" min={0} placeholder="0" {...bound('skip')} />
          </Field>
          {effect !== 'count' && (
            <Field label="When">
              <select {...bound('when')}>
                <option value="before">Before it is applied</option>
                <option value="after">After it is applied</option>
              </select>
            </Field>
          )}
        </div>
      )}
    </Dialog>
  );
}
