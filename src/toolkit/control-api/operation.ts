/** The implementation of one operation of the control API. */
import type { GenericSchema } from 'valibot';
import type { ClientSession } from '../client/client-session.ts';
import type { Input, OperationName, Output } from '../public/operations.ts';
import type { Session } from './session.ts';

export interface Operation<Name extends OperationName, Context extends ClientSession = Session> {
  /** Builds the schema of the input. It is a function, so that a broker that never uses it does not pay for it. */
  readonly input: () => GenericSchema;
  run(session: Context, input: Input<Name>): Promise<Output<Name>>;
}

export type OperationTable<Names extends OperationName, Context extends ClientSession = Session> = {
  readonly [Name in Names]: Operation<Name, Context>;
};
