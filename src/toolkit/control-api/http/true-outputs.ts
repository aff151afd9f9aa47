/** Lets the compiler compare the generated response schemas with the operations' output types. */
import type { FaultRule } from '../../public/faults.ts';
import type { OperationName, Output } from '../../public/operations.ts';
import type { OUTPUTS, TYPES } from './outputs.generated.ts';

/** A type without its literals and modifiers. An optional field becomes one that may be undefined. */
// biome-ignore format: Each line is one case.
type Shape<Type> =
  Type extends string ? string :
  Type extends boolean ? boolean :
  Type extends readonly (infer Item)[] ? Shape<Item>[] :
  Type extends object ? { [Field in keyof Type & string]: Shape<Type[Field]> } :
  Type;

type Primitives = { string: string; integer: number; number: number; boolean: boolean; null: null };

// biome-ignore format: Each line is one case.
type Described<Schema> =
  Schema extends null ? null :
  Schema extends { $ref: '#/components/schemas/FaultRule' } ? Shape<FaultRule> :
  Schema extends { $ref: `#/components/schemas/${infer Name extends keyof typeof TYPES}` } ? Described<(typeof TYPES)[Name]> :
  Schema extends { anyOf: readonly (infer Choice)[] } ? Described<Choice> :
  Schema extends { items: infer Item } ? Described<Item>[] :
  Schema extends { additionalProperties: infer Value } ? { [field: string]: Described<Value> } :
  Schema extends { properties: infer Fields; required: readonly (infer Present)[] }
    ? { [Field in keyof Fields]: Described<Fields[Field]> | (Field extends Present ? never : undefined) } :
  Schema extends { type: infer Name extends keyof Primitives } ? Primitives[Name] :
  unknown;

type IfSame<A, B> = [A, B] extends [B, A] ? unknown : 'The schema differs from the type. Run npm run generate.';

/** `records` is left out, because its bytes have another form in JSON. */
export type TrueOutputs<Schemas extends Record<OperationName, unknown> = typeof OUTPUTS> = {
  [Name in Exclude<OperationName, 'records'>]: IfSame<Described<Schemas[Name]>, Shape<Output<Name>>>;
};
