import { expect, test } from 'vitest';
import { renderFlags } from '../../../scripts/generate-flag-table.ts';

test('docs/reference/flags.md matches the definitions (npm run docs, or run this file with --update)', async () => {
  await expect(renderFlags()).toMatchFileSnapshot('../../../docs/reference/flags.md');
});
