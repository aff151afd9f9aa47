/** Writes the table of shortcuts in docs/testing/shortcuts.md from `src/config/shortcuts.ts`. Run `npm run docs`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { SHORTCUTS } from '../src/config/shortcuts.ts';

export const SHORTCUTS_PAGE = 'docs/testing/shortcuts.md';

export function renderShortcuts(): string {
  const rows = SHORTCUTS.map(({ name, on, off, settings = [] }) => {
    const names = settings.map((setting) => `\`${setting}\``).join(', ');
    return `| ${name} | ${on} | ${off} | ${names} |\n`;
  });
  return `| Shortcut | With it | Without it | Settings |\n| --- | --- | --- | --- |\n${rows.join('')}\n`;
}

if (import.meta.main) {
  const page = readFileSync(SHORTCUTS_PAGE, 'utf8');
  writeFileSync(SHORTCUTS_PAGE, page.replace(/^\| Shortcut \|.*\n(\|.*\n)+\n/m, renderShortcuts));
}
