/** Finds the error codes at every level of a response, for the error metrics of each API. */
import type { Fields, MessageSchema, Type } from '../../wire/schema.ts';

/** Calls `count` with each error code in a response. An omitted field counts as NONE, its default. */
export type ErrorCodes = (response: object, count: (code: number) => void) => void;

interface Branch {
  readonly field: string;
  readonly isArray: boolean;
  readonly errors: Errors;
}

interface Errors {
  readonly hasCode: boolean;
  readonly branches: readonly Branch[];
}

export function errorCodesOf(schema: MessageSchema): ErrorCodes {
  /** The value is undefined until it is computed on first use. */
  let errors: Errors | null | undefined;
  return (response, count) => {
    if (errors === undefined) errors = errorsIn(schema.fields);
    if (errors !== null) visit(errors, response as Readonly<Record<string, unknown>>, count);
  };
}

function errorsIn(fields: Fields): Errors | null {
  const branches: Branch[] = [];
  for (const [field, { type }] of Object.entries(fields)) {
    const isArray = type.kind === 'array';
    const inner: Type = isArray ? type.element : type;
    const errors = inner.kind === 'struct' ? errorsIn(inner.fields) : null;
    if (errors !== null) branches.push({ field, isArray, errors });
  }
  const hasCode = fields['errorCode'] !== undefined;
  return hasCode || branches.length > 0 ? { hasCode, branches } : null;
}

function visit(errors: Errors, value: Readonly<Record<string, unknown>>, count: (code: number) => void): void {
  if (errors.hasCode) count(typeof value['errorCode'] === 'number' ? value['errorCode'] : 0);
  for (const { field, isArray, errors: inner } of errors.branches) {
    const child = value[field];
    if (child === null || child === undefined) continue;
    // The schema determines whether the field is an array or a struct, so the casts are safe.
    if (isArray)
      for (const element of child as readonly Readonly<Record<string, unknown>>[]) visit(inner, element, count);
    else visit(inner, child as Readonly<Record<string, unknown>>, count);
  }
}
