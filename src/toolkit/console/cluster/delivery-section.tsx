import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { DeliveryCheck, DeliveryGuarantee, DeliveryReport } from '../../public/delivery.ts';
import { call, hasCode } from '../shell/api.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { useForm, VERBATIM } from '../ui/form.ts';
import { formatCount, plural } from '../ui/format.ts';
import { Notice, Section } from '../ui/layout.tsx';
import { Options } from '../ui/options.tsx';
import { Text } from '../ui/text.tsx';

const GUARANTEES: Readonly<Record<DeliveryGuarantee, string>> = {
  'at-least-once': 'At least once',
  'exactly-once': 'Exactly once',
};
const INITIAL_FORM = {
  from: '',
  to: '',
  guarantee: 'at-least-once' as DeliveryGuarantee,
  id: '',
  outputId: '',
  filter: '',
};
const LINE_LENGTH_MAX = 2000;

function checkOf({ from, to, guarantee, id, outputId, filter }: typeof INITIAL_FORM): DeliveryCheck {
  const names = (text: string): string[] => text.split(/[\s,]+/).filter((name) => name !== '');
  return {
    from: names(from),
    to: names(to),
    guarantee,
    ...(id.trim() !== '' && { id: { expression: id } }),
    ...(outputId.trim() !== '' && { outputId: { expression: outputId } }),
    ...(filter.trim() !== '' && { filter }),
  };
}

function summaryOf({ inputs, outputs, repeated, unmatched, notes }: DeliveryReport): string {
  const summary = `The guarantee holds for ${plural(inputs, 'input')} and ${plural(outputs, 'output')}: ${formatCount(repeated)} repeated, ${formatCount(unmatched)} without an input.`;
  return [summary, ...notes].join('\n');
}

export function DeliverySection(): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  // The form outlives the dialog, because a check is usually repeated.
  const [form, bound] = useForm(INITIAL_FORM);
  const [result, setResult] = useState<{ holds: boolean; text: string } | null>(null);

  const verify = async (): Promise<void> => {
    setResult(null);
    try {
      setResult({ holds: true, text: summaryOf(await call('verifyDelivery', checkOf(form))) });
    } catch (error) {
      if (!hasCode(error, 'OTTLA_DELIVERY_VIOLATED')) throw error;
      setResult({ holds: false, text: (error as Error).message });
    }
  };

  return (
    <Section title="Delivery">
      <div class="card padded control">
        <p>Compare an application's output with its input, and find lost, repeated and reordered records.</p>
        <button type="button" onClick={() => setAsking(true)}>
          Verify delivery
        </button>
      </div>

      {result !== null && (
        <Notice tone={result.holds ? 'good' : 'bad'}>
          {result.text.split('\n').map((line, index) => (
            <span key={index} class="delivery-line">
              <Text value={line} lengthMax={LINE_LENGTH_MAX} />
            </span>
          ))}
        </Notice>
      )}

      {isAsking && (
        <Dialog title="Verify delivery" submitLabel="Verify" onSubmit={verify} onClose={() => setAsking(false)}>
          <div class="fields">
            <Field label="Input topics">
              <input required {...VERBATIM} {...bound('from')} />
            </Field>
            <Field label="Output topics">
              <input required {...VERBATIM} {...bound('to')} />
            </Field>
            <Field label="Guarantee">
              <select {...bound('guarantee')}>
                <Options labels={GUARANTEES} />
              </select>
            </Field>
          </div>
          <div class="fields">
            <Field label="Input ID" hint="Such as value.id or headers.id.">
              <input placeholder="The key" {...VERBATIM} {...bound('id')} />
            </Field>
            <Field label="Output ID">
              <input placeholder="As for the input" {...VERBATIM} {...bound('outputId')} />
            </Field>
          </div>
          <Field label="Filter" hint="Only the inputs that match must have an output.">
            <input placeholder="All inputs" {...VERBATIM} {...bound('filter')} />
          </Field>
        </Dialog>
      )}
    </Section>
  );
}
