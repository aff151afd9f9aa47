/** Compiles an expression of the filter language, and evaluates it within the cost limit. */
import { errorMessage } from '../../../base/error-text.ts';
import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import { CostMeter } from './cost-meter.ts';
import { checkedSyntax } from './environment.ts';
import { invalidExpression, reasonOf, UnsupportedExpression } from './expression-errors.ts';
import { Program } from './program.ts';
import type { RecordVariables } from './record-variables.ts';

export const EXPRESSION_LENGTH_MAX = 4000;

/** The result of an evaluation that has no value. */
export class Failure {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

export class Expression {
  readonly #meter = new CostMeter();
  readonly #program: Program;

  /** Throws a TestkitError. */
  constructor(text: string, role: 'filter' | 'column' | 'record ID') {
    if (text.length > EXPRESSION_LENGTH_MAX) {
      throw new TestkitError(
        'OTTLA_INVALID_ARGUMENT',
        `A ${role} can have at most ${EXPRESSION_LENGTH_MAX} characters.`,
      );
    }
    try {
      const { root, type } = checkedSyntax(text);
      if (role === 'filter' && type !== 'bool' && type !== 'dyn') {
        const problem = `It must be true or false, as value.total > 10 is, but its type is ${type}`;
        throw new UnsupportedExpression(problem, root);
      }
      this.#program = new Program(text, root, this.#meter);
    } catch (error) {
      throw invalidExpression(role === 'filter' ? 'The filter' : `The ${role} ${quoted(text)}`, text, error);
    }
  }

  uses(variable: string): boolean {
    return this.#program.variables.has(variable);
  }

  /** Returns a CEL value or a Failure. */
  evaluate(variables: RecordVariables): unknown {
    const result = this.#run(variables);
    // Parsing exact integers takes several times as long, so it is done only if the expression has used one.
    return this.#meter.sawLargeNumber && variables.switchToExactIntegers() ? this.#run(variables) : result;
  }

  #run(variables: RecordVariables): unknown {
    this.#meter.start(variables.size);
    // A missing field is an ordinary outcome, and its stack trace would take longer than reading the record.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
      return this.#program.run(variables);
    } catch (error) {
      return new Failure(reasonOf(errorMessage(error)));
    } finally {
      Error.stackTraceLimit = stackTraceLimit;
    }
  }
}
