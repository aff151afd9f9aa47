/**
 * The rows of the cost table for the HTTP API. A row's entry is the name of its operation in `ROUTES`. Every route gets
 * the same awkward URLs, headers and bodies, and then the rows for its own fields and results.
 */

import { inputValidator } from '../../src/toolkit/client/checked-input.ts';
import { bodyBytesMax } from '../../src/toolkit/control-api/http/request-handler.ts';
import {
  BODY_LIMITS,
  DELIVERY_BODY_LIMITS,
  QUERY_PARAMETERS_MAX,
} from '../../src/toolkit/control-api/http/request-input.ts';
import { isInQuery, pathFields, ROUTES, type Route } from '../../src/toolkit/control-api/http/routes.ts';
import { OPERATIONS } from '../../src/toolkit/control-api/operations.ts';
import type { OperationName } from '../../src/toolkit/public/operations.ts';
import { type HttpCall, items, send, worstOf } from './http-calls.ts';
import { filterRows } from './http-filter-rows.ts';
import { recordRows } from './http-record-rows.ts';
import { resultRows } from './http-result-rows.ts';
import { schemaRows } from './http-schema-rows.ts';
import { securityRows } from './http-security-rows.ts';
import type { BrokerSetup, CostRow } from './row.ts';

const broker: BrokerSetup = { args: ['--topic', 'orders'] };
const HEAD_LIMIT = { pastLimit: 64 * 1024, limit: /65536 bytes|at most \d+/ };

type Shape = Omit<CostRow, 'entry' | 'run'> & { readonly calls: (size: number) => readonly HttpCall[] };

/**
 * The routes that the table covers. Before you add one, give it rows in `http-result-rows.ts` if its cost grows with the broker's data. The
 * coverage test fails for a route that is not listed.
 */
const COVERED: readonly OperationName[] = [
  'listTopics',
  'createTopic',
  'describeTopic',
  'deleteTopic',
  'records',
  'produce',
  'browseRecords',
  'tailRecords',
  'exportRecords',
  'readRecord',
  'topicStatistics',
  'listSchemas',
  'describeSchema',
  'schemaExample',
  'topicSchemas',
  'registerSchema',
  'deleteSubject',
  'checkSchema',
  'setCompatibility',
  'listGroups',
  'groupOverviews',
  'describeGroup',
  'deleteGroup',
  'seekGroup',
  'expireMember',
  'wait',
  'describeCluster',
  'listPartitions',
  'topicConfigs',
  'setTopicConfigs',
  'brokerConfigs',
  'setBrokerConfigs',
  'killBroker',
  'restartBroker',
  'pauseBroker',
  'isolateBroker',
  'healBroker',
  'recover',
  'faultChoices',
  'listFaults',
  'addFault',
  'verifyFaults',
  'clearFaults',
  'describeFault',
  'removeFault',
  'waitForFault',
  'releaseFault',
  'advance',
  'snapshot',
  'listSnapshots',
  'exportSnapshot',
  'deleteSnapshot',
  'reset',
  'listClients',
  'events',
  'addPartitions',
  'trimTopic',
  'copyRecords',
  'groupConfigs',
  'setGroupConfigs',
  'listTransactions',
  'abortTransaction',
  'listAcls',
  'addAcls',
  'removeAcls',
  'checkAcl',
  'listUsers',
  'isStartupUser',
  'setUser',
  'deleteUser',
  'listQuotas',
  'setQuotas',
  'startChaos',
  'chaosStatus',
  'describeChaos',
  'stopChaos',
  'waitForCrash',
  'finishCrash',
  'verifyDelivery',
  'advice',
  'explain',
  'mark',
  'report',
  'overview',
  'kdc',
  'changeKdc',
  'logins',
  'changeLogins',
];

/** Values that pass the checks of a required field, so that the field under test reaches its operation. */
const REQUIRED: { readonly [Name in OperationName]?: Readonly<Record<string, string | number | object>> } = {
  createTopic: { name: 'orders' },
  tailRecords: { position: Buffer.from('["",[null,null]]').toString('base64url') },
  readRecord: { partition: 0, offset: 0 },
  registerSchema: { schema: '"int"' },
  checkSchema: { schema: '"int"' },
  setCompatibility: { level: 'NONE' },
  seekGroup: { to: 'earliest' },
  wait: { timeoutMs: 0 },
  trimTopic: { to: 'latest' },
  copyRecords: { to: 'copies' },
  checkAcl: { principal: 'bob', operation: 'READ', topic: 'orders' },
  finishCrash: { number: 1 },
  verifyDelivery: { from: 'orders', ids: [] },
  setUser: { password: 'secret' },
  setQuotas: { user: 'bob', quotas: { producer_byte_rate: 1024 } },
};

function fieldsOf(name: OperationName, route: Route): string[] {
  const { entries = {} } = inputValidator(OPERATIONS[name]) as { entries?: object };
  return Object.keys(entries).filter((field) => !pathFields(route).includes(field));
}

function urlShapes(name: OperationName, route: Route): Shape[] {
  // The unknown field ends the call before it changes anything.
  const query = 'unknown';
  const shapes: Shape[] = [
    {
      shape: 'distinct and repeated query parameters',
      usual: QUERY_PARAMETERS_MAX / 10,
      pastLimit: QUERY_PARAMETERS_MAX + 1,
      limit: /100 parameters/,
      calls: (size) => [
        { query: items(size, (index) => `p${index}`, '&') },
        { query: items(size, () => 'kind=a', '&') },
      ],
    },
    {
      shape: 'long and many headers',
      usual: 6000,
      ...HEAD_LIMIT,
      calls: (size) => [
        ...['host', 'origin', 'accept', 'content-type', 'content-encoding', 'authorization'].map((header) => ({
          query,
          headers: { [header]: `${'[ '.repeat(size / 2)}:` },
        })),
        { query, headers: Object.fromEntries(Array.from({ length: size / 8 }, (_, index) => [`h${index}`, 'value'])) },
      ],
    },
  ];
  const inPath = pathFields(route);
  if (inPath.length > 0) {
    const body = route.method === 'POST' ? REQUIRED[name] : undefined;
    shapes.push({
      shape: 'long path segments',
      usual: 3000,
      ...HEAD_LIMIT,
      calls: (size) =>
        inPath.flatMap((field) =>
          ['1'.repeat(size), '%01'.repeat(size / 3), '/'.repeat(size)].map((text) => ({
            fields: { [field]: text },
            body,
          })),
        ),
    });
  }
  const fields = fieldsOf(name, route).filter((field) => isInQuery(route, field));
  if (fields.length > 0) {
    const queryWith = (field: string, text: string): string =>
      Object.entries({ ...REQUIRED[name], [field]: text })
        .map((pair) => pair.join('='))
        .join('&');
    shapes.push({
      shape: 'a long text in each query parameter',
      usual: 6000,
      ...HEAD_LIMIT,
      calls: (size) =>
        fields.flatMap((field) =>
          ['1'.repeat(size), '%01'.repeat(size / 3)].map((text) => ({
            query: queryWith(field, text),
            body: route.bodyField && [],
          })),
        ),
    });
  }
  return shapes;
}

function bodyShapes(name: OperationName, route: Route): Shape[] {
  if (route.method === 'GET' || name === 'produce') return [];
  const { valuesMax } = name === 'verifyDelivery' ? DELIVERY_BODY_LIMITS : BODY_LIMITS;
  const inEachField = (...sources: string[]): HttpCall[] =>
    [...fieldsOf(name, route), 'unknown'].flatMap((field) =>
      sources.map((source) => ({ body: JSON.stringify({ ...REQUIRED[name], [field]: '?' }).replace('"?"', source) })),
    );
  return [
    {
      shape: 'deep nesting in each field',
      usual: 3,
      pastLimit: BODY_LIMITS.depthMax,
      limit: /32 levels|at most \d+/,
      calls: (size) =>
        inEachField(`${'['.repeat(size)}${']'.repeat(size)}`, `${'{"a":'.repeat(size)}1${'}'.repeat(size)}`),
    },
    {
      shape: 'a wide array or object in each field',
      usual: Math.floor(valuesMax / 10) - 1,
      pastLimit: valuesMax,
      limit: /\d+ values|at most \d+/,
      calls: (size) =>
        inEachField(
          `[${items(size, () => '{}')}]`,
          `{${items(size, (index) => `"retention.ms${index}":1`)}}`,
          `{${items(size, (index) => `"${index}":[]`)}}`,
        ),
    },
    {
      shape: 'a long text in each field',
      usual: 100_000,
      pastLimit: bodyBytesMax(name),
      limit: /\d MiB|at most \d+/,
      calls: (size) =>
        inEachField(
          `"${'1'.repeat(size)}"`,
          `"${'1s'.repeat(size / 2)}"`,
          `{"${'a'.repeat(size)}":1}`,
          // This is a deeply nested cursor.
          `"${Buffer.from('['.repeat((size * 3) / 4)).toString('base64url')}"`,
        ),
    },
  ];
}

/** All routes share the code that refuses these shapes, so `npm test` checks the limits on a few of them. */
const SAMPLE: readonly OperationName[] = ['events', 'deleteGroup', 'setTopicConfigs'];

const routeRows = COVERED.flatMap((entry) =>
  [...urlShapes(entry, ROUTES[entry]), ...bodyShapes(entry, ROUTES[entry])].map(
    ({ calls, ...shape }): CostRow => ({
      entry,
      broker,
      quick: SAMPLE.includes(entry) ? ['tenfold', 'pastLimit'] : shape.shape.includes('headers') ? [] : ['usual'],
      ...shape,
      async run(context, size) {
        const outcomes = [];
        for (const call of calls(size)) outcomes.push(await send(context.broker, entry, call));
        const isPastLimit = size === shape.pastLimit;
        const served = outcomes.find(({ kind }) => kind === 'served');
        return isPastLimit && served !== undefined ? served : worstOf(outcomes);
      },
    }),
  ),
);

export const httpRows: readonly CostRow[] = [
  ...routeRows,
  ...recordRows,
  ...resultRows,
  ...schemaRows,
  ...filterRows,
  ...securityRows,
];
