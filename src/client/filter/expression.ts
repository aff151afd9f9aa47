/** Compiles an expression of the filter language, and evaluates it within the cost limit. */
import type { ASTNode, ParseResult } from '@marcbachmann/cel-js';
import { quoted } from '../../base/phrases.ts';
import { compileRe2Search, ExpressionError, type Search } from '../../base/re2.ts';
import { TestkitError } from '../../public/errors.ts';
import { CostMeter } from './cost-meter.ts';
import { meteredEnvironment, userEnvironment } from './environment.ts';
import { failureReason, invalidExpression } from './expression-errors.ts';
import { MeteredSource, UnsupportedExpression } from './metered-source.ts';
import type { RecordVariables } from './record-variables.ts';

export const EXPRESSION_LENGTH_MAX = 4000;
/** The limit on the instructions and the parsing work of an expression's patterns together. */
const PATTERNS_COST_MAX = 10_000;
/** The environment is replaced after this many, which frees the types that it has built for them. */
const DEEP_VALUES_MAX = 2000;

/** The result of an evaluation that has no value. */
export class Failure {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

export class Expression {
  readonly #source: MeteredSource;
  readonly #patterns: readonly Search[];
  readonly #meter = new CostMeter();
  #program: ParseResult;

  /** Throws a TestkitError. */
  constructor(text: string, role: 'filter' | 'column' | 'record ID') {
    if (text.length > EXPRESSION_LENGTH_MAX) {
      throw new TestkitError(
        'OTTLA_INVALID_ARGUMENT',
        `A ${role} can have at most ${EXPRESSION_LENGTH_MAX} characters.`,
      );
    }
    try {
      const parsed = userEnvironment().parse(text);
      const type = checkedType(parsed);
      if (role === 'filter' && type !== 'bool' && type !== 'dyn') {
        const problem = `It must be true or false, as value.total > 10 is, but its type is ${type}`;
        throw new UnsupportedExpression(problem, parsed.ast);
      }
      this.#source = new MeteredSource(text, parsed.ast);
      this.#patterns = compilePatterns(this.#source.patterns);
      this.#program = this.#compile();
    } catch (error) {
      throw invalidExpression(role === 'filter' ? 'The filter' : `The ${role} ${quoted(text)}`, text, error);
    }
  }

  uses(variable: string): boolean {
    return this.#source.identifiers.has(variable);
  }

  /** Returns a CEL value or a Failure. */
  evaluate(variables: RecordVariables): unknown {
    if (this.#meter.deepValues > DEEP_VALUES_MAX) this.#program = this.#compile();
    const result = this.#run(variables);
    // Parsing exact integers takes several times as long, so it is done only if the expression has used one.
    return this.#meter.sawLargeNumber && variables.switchToExactIntegers() ? this.#run(variables) : result;
  }

  #run(variables: RecordVariables): unknown {
    const meter = this.#meter;
    meter.start(variables.size);
    // A missing field is an ordinary outcome, and its stack trace would take longer than reading the record.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
      const value: unknown = this.#program(variables);
      return meter.exceeded === null ? value : new Failure(meter.exceeded.message);
    } catch (error) {
      return new Failure(failureReason(meter.exceeded ?? error, this.#source, variables));
    } finally {
      Error.stackTraceLimit = stackTraceLimit;
    }
  }

  #compile(): ParseResult {
    const { text } = this.#source;
    this.#meter.deepValues = 0;
    const metering = { meter: this.#meter, patterns: this.#patterns, errorSteps: 100 + text.length / 8 };
    const program = meteredEnvironment(metering).parse(text);
    checkedType(program);
    return program;
  }
}

function checkedType(program: ParseResult): string | undefined {
  const { type, error } = program.check();
  if (error !== undefined) throw error;
  return type;
}

function compilePatterns(literals: readonly ASTNode[]): Search[] {
  let cost = 0;
  return literals.map((literal) => {
    try {
      const pattern = compileRe2Search(String(literal.args));
      cost += pattern.cost.size + pattern.cost.parsing;
      if (cost <= PATTERNS_COST_MAX) return pattern;
    } catch (error) {
      if (!(error instanceof ExpressionError)) throw error;
      throw new UnsupportedExpression(`RE2 does not accept the pattern: ${error.message}`, literal);
    }
    throw new UnsupportedExpression(
      `Its patterns can have at most ${PATTERNS_COST_MAX} characters and RE2 instructions`,
      literal,
    );
  });
}
