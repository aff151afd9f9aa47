import { expect, it } from 'vitest';
import { httpRows } from '../../bench/cost/http-rows.ts';
import { casesOf, isQuick } from '../../bench/cost/row.ts';
import { allRoutes, pathFields } from '../../src/toolkit/control-api/http/routes.ts';

it.each(allRoutes())('the cost table covers every input of the route of %s', (name, route) => {
  const rows = httpRows.filter(({ entry }) => entry === name);
  const limited = rows.flatMap(({ shape, pastLimit }) => (pastLimit === undefined ? [] : [shape])).join('\n');
  expect(limited).toMatch('query');
  expect(limited).toMatch('headers');
  if (pathFields(route).length > 0) expect(limited).toMatch('path');
  if (route.method !== 'GET') expect(limited).toMatch('nest');
  expect(rows.flatMap(casesOf).some(isQuick)).toBe(true);
});

it('every HTTP row of the cost table belongs to a route', () => {
  const names: string[] = allRoutes().map(([name]) => name);
  expect(httpRows.filter(({ entry }) => !names.includes(entry))).toEqual([]);
});
