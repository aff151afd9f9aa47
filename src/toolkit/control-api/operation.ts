/** The implementation of one operation of the control API. */
import type { GenericSchema, InferOutput } from 'valibot';
import type { ClientSession } from '../client/client-session.ts';
import type { Input, OperationName, Output } from '../public/operations.ts';
import type { Session } from './session.ts';

export interface Operation<Name extends OperationName, Context extends ClientSession = Session> {
  /** Builds the validator of the input. It is a function, so that a broker that never uses it does not pay for it. */
  readonly input: () => GenericSchema & { readonly type: 'strict_object' };
  readonly run: (session: Context, input: Input<Name>) => Promise<Output<Name>>;
}

export type OperationTable<Names extends OperationName, Context extends ClientSession = Session> = {
  readonly [Name in Names]: Operation<Name, Context>;
};

export type Implementations<Context extends ClientSession = Session> = Partial<OperationTable<OperationName, Context>>;

/** Lists the fields of a type at every depth, such as ".to.offset: number". */
// biome-ignore format: Each line is one case.
type Fields<Type, Path extends string = ''> =
  Type extends string ? `${Path}: string` :
  Type extends number ? `${Path}: number` :
  Type extends boolean ? `${Path}: boolean` :
  Type extends Date | null | undefined ? never :
  Type extends readonly (infer Item)[] ? Fields<Item, `${Path}[]`> :
  string extends keyof Type ? never :
  { [Key in keyof Type & string]: `${Path}.${Key}` | Fields<Type[Key], `${Path}.${Key}`> }[keyof Type & string];

/** The implementations check the content of these fields themselves. */
type Unchecked = `.${'records' | 'ids'}[]${string}` | '.schema: string';
type Difference<A, B> = Exclude<Exclude<A, B> | Exclude<B, A>, Unchecked>;
type Matching<Differing> = [Differing] extends [never] ? unknown : { differsFromItsDefinition: Differing };

/** A table satisfies this if it has every operation, and each validator has exactly the fields of its input type. */
export type Complete<Table extends OperationTable<OperationName>> = {
  [Name in OperationName]: Matching<
    Difference<Fields<InferOutput<ReturnType<Table[Name]['input']>>>, Fields<Input<Name>>>
  >;
};
