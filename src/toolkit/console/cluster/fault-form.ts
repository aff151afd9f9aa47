/** Converts the fields of the fault form to a rule, and a rule to phrases. */
import type { FaultRule } from '../../public/faults.ts';
import { formatCount } from '../ui/format.ts';

export const EFFECTS = {
  error: 'Respond with an error',
  disconnect: 'Close the connection',
  delay: 'Delay the request',
  hold: 'Hold the request until it is released',
  count: 'Only count requests',
  full: 'Make the disk full',
  slow: 'Make the disk slow',
} as const;

export const MATCHERS = {
  topic: 'Topic',
  partition: 'Partition',
  group: 'Group',
  transactionalId: 'Transactional ID',
  clientId: 'Client ID',
} as const;
export type Matcher = keyof typeof MATCHERS;

export type FaultForm = Readonly<
  Record<Matcher | 'api' | 'error' | 'delayMs' | 'nodeId' | 'skip' | 'times' | 'when' | 'atRestart', string>
> & {
  readonly effect: keyof typeof EFFECTS;
};

export const INITIAL_FORM: FaultForm = {
  effect: 'error',
  api: 'Produce',
  error: 'NOT_ENOUGH_REPLICAS',
  delayMs: '1000',
  topic: '',
  partition: '',
  group: '',
  transactionalId: '',
  clientId: '',
  nodeId: '',
  skip: '',
  times: '1',
  when: 'before',
  atRestart: 'keep',
};

/** The form keeps the text of hidden fields, so only the given matchers become part of the rule. */
export function ruleOf(form: FaultForm, matchers: readonly Matcher[]): FaultRule {
  const { effect } = form;
  const given = (fields: readonly (keyof FaultForm)[]): FaultRule =>
    Object.fromEntries(
      fields
        .filter((field) => form[field] !== '')
        .map((field) => {
          const isNumber = ['partition', 'nodeId', 'skip', 'times', 'delayMs'].includes(field);
          return [field, isNumber ? Number(form[field]) : form[field]];
        }),
    );
  const ending = form.atRestart === 'end' ? { untilRestart: true } : {};
  if (effect === 'full') return { disk: effect, ...given(['nodeId']), ...ending };
  if (effect === 'slow') return { disk: effect, ...given(['nodeId', 'delayMs']), ...ending };
  const effects = {
    error: given(['error']),
    disconnect: { disconnect: true },
    delay: given(['delayMs']),
    hold: { hold: true },
    count: {},
  };
  return {
    times: 'always',
    ...given(['api', ...matchers, 'nodeId', 'skip', 'times']),
    ...effects[effect],
    ...ending,
    ...(form.when === 'after' && effect !== 'count' ? { when: 'after' } : {}),
  };
}

export function targetOf(rule: FaultRule): string {
  const parts = [
    rule.disk === undefined ? (rule.api ?? 'Any request') : 'Disk',
    ...Object.entries(MATCHERS).flatMap(([matcher, label]) => {
      const value = rule[matcher as Matcher];
      return value === undefined ? [] : `${label[0]!.toLowerCase()}${label.slice(1)} ${value === '' ? '""' : value}`;
    }),
    rule.nodeId !== undefined && `broker ${rule.nodeId}`,
  ];
  return parts.filter(Boolean).join(' · ');
}

export function effectOf({ disk, delayMs, hold, error, disconnect, when, skip, untilRestart }: FaultRule): string {
  const effects = [
    disk,
    delayMs !== undefined && `delay ${formatCount(delayMs)} ms`,
    hold && 'hold',
    error,
    disconnect && 'disconnect',
  ];
  const parts = [
    effects.filter(Boolean).join(', ') || 'count only',
    when === 'after' && 'after the request is applied',
    skip && `skips the first ${formatCount(skip)}`,
    untilRestart && 'until a restart',
  ];
  return parts.filter(Boolean).join(' · ');
}
