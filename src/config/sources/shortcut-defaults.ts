/** Applies the switches for shortcuts to the defaults only, so that a setting which the user gave still wins. */
import { dropShortcuts } from '../shortcuts.ts';
import type { ConfigFindings, GivenSettings } from './given-settings.ts';

export const SHORTCUTS_ENABLE = 'ottla.shortcuts.enable';

/** `variable` is the value of OTTLA_SHORTCUTS. */
export function applyShortcuts(
  defaults: Map<string, string>,
  given: GivenSettings,
  findings: ConfigFindings,
  variable = '',
): void {
  const textOf = (name: string) => given.get(name)?.text.trim().toLowerCase();
  if (textOf('ottla.short.waits.enable') === 'true')
    defaults.set('ottla.fast.rejoin.enable', 'true').set('ottla.fetch.max.wait.ms', '500');

  const byDefault = variable.trim().toLowerCase() || 'true';
  if (byDefault !== 'true' && byDefault !== 'false')
    findings.problem(`OTTLA_SHORTCUTS is '${variable}', but it must be true or false.`, []);
  if ((textOf(SHORTCUTS_ENABLE) ?? byDefault) !== 'false') return;
  defaults.set(SHORTCUTS_ENABLE, 'false');
  dropShortcuts(defaults);
}
