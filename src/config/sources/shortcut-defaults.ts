/** Applies the switches for shortcuts to the defaults only, so that a setting which the user gave still wins. */
import { parseShortcutMode } from '../shortcut-mode.ts';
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

  const byDefault = parseShortcutMode(variable);
  if (byDefault === null)
    findings.problem(
      `OTTLA_SHORTCUTS is '${variable}', but it must be true or false. It can also be minimal, which is recommended for CI.`,
      [],
    );
  const mode = textOf(SHORTCUTS_ENABLE) ?? byDefault;
  if (mode !== 'false' && mode !== 'minimal') return;
  defaults.set(SHORTCUTS_ENABLE, 'false');
  dropShortcuts(defaults);
  if (mode === 'minimal') defaults.set('ottla.instant.visibility.enable', 'true');
}
