// Finds and operates the parts of the console's Records view.

import { readFile } from 'node:fs/promises';
import type { Locator, Page } from 'playwright-core';
import { rowsOf } from '../../../support/clients/browser.ts';

export const button = (scope: Page | Locator, name: string) => scope.getByRole('button', { name, exact: true });
export const field = (scope: Page | Locator, name: string) => scope.getByLabel(name, { exact: true });
export const keysOf = (page: Page) => rowsOf(page, 'Records').locator('.record-key');
export const valuesOf = (page: Page) => rowsOf(page, 'Records').locator('.record-value');
export const panelOf = (page: Page) => page.getByRole('complementary', { name: 'Record' });

export async function enter(page: Page, name: string, text: string): Promise<void> {
  await field(page, name).fill(text);
  await field(page, name).press('Enter');
}

export async function downloadedKeys(page: Page): Promise<string[]> {
  await button(page, 'Download').click();
  const downloaded = page.waitForEvent('download');
  await button(page.getByRole('dialog'), 'Download').click();
  const lines = (await readFile(await (await downloaded).path(), 'utf8')).trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line).key);
}

export const START_MS = Date.now() - 3_600_000;

/**
 * Returns the orders from `start` to before `end`, which alternate between three partitions. They are 100 ms apart, but
 * the clock of partition 2 is two seconds behind, and every fifth order is a second late. No two timestamps are equal.
 */
export function orders(start: number, end: number) {
  return Array.from({ length: end - start }, (_, index) => {
    const id = start + index;
    return {
      partition: id % 3,
      timestamp: START_MS + id * 100 - (id % 3 === 2 ? 2050 : 0) - (id % 5 === 1 ? 1020 : 0),
      key: `order-${id}`,
      value: {
        total: id,
        status: id % 4 === 0 ? 'failed' : 'paid',
        customer: { 'first-name': `Ada ${id}` },
        items: [{ quantity: id % 3 }],
      },
      headers: { source: id % 2 === 0 ? 'test' : 'web' },
    };
  });
}

export const orderKeys = (...ids: number[]) => ids.map((id) => `order-${id}`);

/**
 * Returns the keys of records, which are given in the order of their writes, as a merge by timestamp lists them. Each
 * partition keeps its order, so a late record comes directly after its predecessor.
 */
export function oldestFirst(records: readonly { partition: number; timestamp: number; key: string }[]): string[] {
  const latest = new Map<number, number>();
  const placed = records.map(({ partition, timestamp, key }) => {
    const time = Math.max(timestamp, latest.get(partition) ?? 0);
    latest.set(partition, time);
    return { key, time };
  });
  return placed.sort((a, b) => a.time - b.time).map(({ key }) => key);
}
