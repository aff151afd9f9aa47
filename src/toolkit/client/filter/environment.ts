/** Parses an expression and checks its types with the CEL library. */
import type { ASTNode, Environment } from '@marcbachmann/cel-js';
import { requireFrom } from '../../../base/require.ts';

type Library = typeof import('@marcbachmann/cel-js');

const TIMESTAMP = 'google.protobuf.Timestamp';
const DURATION = 'google.protobuf.Duration';

export const VARIABLE_TYPES = {
  key: 'dyn',
  value: 'dyn',
  keyText: 'dyn',
  valueText: 'dyn',
  headers: 'map<string, dyn>',
  topic: 'string',
  partition: 'int',
  offset: 'int',
  timestamp: 'int',
  time: TIMESTAMP,
  now: TIMESTAMP,
} as const;

const LIMITS = { maxAstNodes: 1000, maxDepth: 32 };
/** The library's `has` refuses a path with an index, so the check sees a function whose name has the same length. */
export const HAS_ALIAS = '__h';
/** The library cannot check a loop over `[]`, so the check sees a variable. */
const EMPTY_LIST_ALIAS = '__';

/** The signatures of functions.ts and operators.ts that the library lacks. */
const FUNCTIONS = [
  `${HAS_ALIAS}(dyn): bool`,
  'int32(dyn): int',
  'int64(dyn): int',
  'int(uint): int',
  `int(${TIMESTAMP}): int`,
  'matches(string, string): bool',
  `duration(${DURATION}): ${DURATION}`,
  ...[TIMESTAMP, 'double', 'string, string'].map((types) => `timestamp(${types}): ${TIMESTAMP}`),
  ...[TIMESTAMP, DURATION].map((type) => `string(${type}): string`),
];
const OPERATORS = [
  'double % double',
  'string == int',
  'string == double',
  ...['+', '-', '*', '/', '%'].flatMap((name) => [`double ${name} int: double`, `int ${name} double: double`]),
  ...['<', '<=', '>', '>='].flatMap((name) => [
    `bytes ${name} bytes`,
    ...['int', 'double'].flatMap((type) => [`string ${name} ${type}`, `${type} ${name} string`]),
  ]),
];

let language: Environment | undefined;

/** Throws the library's errors. */
export function checkedSyntax(text: string): { root: ASTNode; type: string | undefined } {
  language ??= newLanguage();
  // An environment keeps every type that it has seen.
  const environment = language.clone();
  const root = environment.parse(text).ast;
  const aliased = text.replace(/\bhas(?=\s*\()/g, HAS_ALIAS).replace(/(?<!\w)\[\](?=\.)/g, EMPTY_LIST_ALIAS);
  const { type, error } = environment.check(aliased);
  if (error !== undefined) throw error;
  return { root, type };
}

function newLanguage(): Environment {
  const library = requireFrom(import.meta.url)('@marcbachmann/cel-js') as Library;
  const environment = new library.Environment({ homogeneousAggregateLiterals: false, limits: LIMITS });
  const neverCalled = (): null => null;
  for (const [name, type] of Object.entries(VARIABLE_TYPES)) environment.registerVariable(name, type);
  environment.registerVariable(EMPTY_LIST_ALIAS, 'list<dyn>');
  for (const signature of FUNCTIONS) environment.registerFunction(signature, neverCalled);
  for (const signature of OPERATORS) environment.registerOperator(signature, neverCalled);
  return environment;
}
