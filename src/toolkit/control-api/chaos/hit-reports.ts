/** Describes a fault that hit, and gives the call that repeats it. */
import { quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import type { ChaosFault } from '../../public/chaos.ts';
import type { FaultRule } from '../../public/faults.ts';
import { requestText } from '../faults/matching.ts';
import type { Step } from './schedule.ts';
import type { Sighting } from './sighting.ts';

export type Hit = Omit<ChaosFault, 'number' | 'time'>;

export function hitWithRule(kind: Hit['kind'], description: string, rule: FaultRule, comment?: string): Hit {
  const fields = Object.entries(rule).map(([name, value]) => `${name}: ${printable(JSON.stringify(value))}`);
  return {
    kind,
    description,
    rule,
    call: `await kafka.fault({ ${fields.join(', ')} });${comment ? ` // ${comment}` : ''}`,
  };
}

/** `matchers` select the request. A rule cannot throttle or expire, so those kinds get the one that looks the same to the client. */
export function requestHit(step: Step, sighting: Sighting, matchers: FaultRule): Hit {
  const { kind, when, error, durationMs } = step;
  const request = requestText(sighting, sighting);
  const rule = { ...matchers, ...(when === 'after' && { when }) };
  const hit = (description: string, effect: FaultRule, comment?: string): Hit =>
    hitWithRule(kind, description, { ...rule, ...effect }, comment);
  if (kind === 'delay') return hit(`Delayed ${request} by ${durationMs} ms.`, { delayMs: durationMs });
  if (kind === 'throttle') return hit(`Throttled ${request} for ${durationMs} ms.`, { delayMs: durationMs });
  if (kind === 'expire-member') {
    return hit(`Expired member ${quoted(sighting.memberId ?? '')} before ${request}.`, { error: 'UNKNOWN_MEMBER_ID' });
  }
  if (kind === 'crash') {
    const description = `A crash ${when === 'after' ? 'after the broker handled' : 'before the broker could apply'} ${request}.`;
    return hit(description, { hold: true, disconnect: true }, 'Crash the application when it hits.');
  }
  const effect = error === undefined ? { disconnect: true } : { error };
  const reaction = error === undefined ? 'closed the connection' : `responded with ${error}`;
  return hit(
    when === 'after' ? `Handled ${request}, but ${reaction}.` : `Dropped ${request}, and ${reaction}.`,
    effect,
  );
}
