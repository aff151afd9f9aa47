/** The values of OTTLA_SHORTCUTS. `minimal` keeps only the visibility of topics and ACLs, and `false` keeps no shortcut. */
const MODES = ['true', 'minimal', 'false'] as const;

export type ShortcutMode = (typeof MODES)[number];

/** Returns null for an invalid value. An unset or empty variable means `true`. */
export function parseShortcutMode(variable = ''): ShortcutMode | null {
  const text = variable.trim().toLowerCase() || 'true';
  return MODES.find((mode) => mode === text) ?? null;
}

/** Returns the line that says that shortcuts are off, or null if they are on. */
export function shortcutModeLine(mode: ShortcutMode): string | null {
  return {
    true: null,
    minimal: 'Shortcuts are off (minimal): clients get the waits and usual errors of a new Kafka.',
    false: "Shortcuts are off (stress test): clients get Kafka's waits, and also its rare errors.",
  }[mode];
}
