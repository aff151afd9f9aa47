/** Turns a checked syntax tree into closures, which charge the meter for all work that depends on the record. */
import type { ASTNode } from '@marcbachmann/cel-js';
import { compileRe2Search, ExpressionError, matchCost, type Search } from '../../../base/re2.ts';
import type { RecordField } from '../schemas/schema-ids.ts';
import type { CostMeter } from './cost-meter.ts';
import { checkedSyntax, VARIABLE_TYPES } from './environment.ts';
import { UnsupportedExpression } from './expression-errors.ts';
import { BINARY_FUNCTIONS, extraSteps, overloadsOf } from './functions.ts';
import { isInLiteral, missingConversion, OPERATORS } from './operators.ts';
import type { RecordVariables } from './record-variables.ts';
import { fail, itemOf, keysOf, mapKey, TypeName, typeOf, Uint } from './values.ts';

type Run = (record: RecordVariables) => unknown;
interface Local {
  readonly name: string;
  value: unknown;
}

const LOOPS = ['all', 'exists', 'exists_one', 'map', 'filter'];
const GOOGLE = { protobuf: { Timestamp: new TypeName('Timestamp'), Duration: new TypeName('Duration') } };
/** The limit on the instructions and the parsing work of an expression's patterns together. */
const PATTERNS_COST_MAX = 10_000;
const PATTERN_INSTRUCTIONS_PER_STEP = 2;
const IGNORED_ERROR_STEPS = 100;

export class Program {
  readonly run: Run;
  /** The variables that it reads, other than as stored bytes. */
  readonly variables = new Set<string>();
  readonly #source: string;
  readonly #meter: CostMeter;
  readonly #locals: Local[] = [];
  #nodeCount = 0;
  #patternsCost = 0;

  /** Throws UnsupportedExpression. */
  constructor(source: string, root: ASTNode, meter: CostMeter) {
    this.#source = source;
    this.#meter = meter;
    this.run = this.#operand(root);
  }

  #compile(node: ASTNode): Run {
    this.#nodeCount++;
    switch (node.op) {
      case 'value': {
        const value = literal(node.args, this.#source.slice(node.start, node.end));
        return () => value;
      }
      case 'id':
        return this.#identifier(node.args);
      case '.':
      case '[]':
        return this.#access(node, 'read');
      case '.?':
      case '[?]':
        throw new UnsupportedExpression('Optional fields are not supported, so use has()', node);
      case 'list': {
        const items = node.args.map((item) => this.#compile(item));
        return (record) => items.map((item) => item(record));
      }
      case 'map': {
        const entries = node.args.map(([key, item]) => [this.#operand(key), this.#compile(item)] as const);
        return (record) => new Map(entries.map(([key, item]) => [mapKey(key(record)), item(record)]));
      }
      case '?:': {
        const [condition, ifTrue, ifFalse] = node.args.map((each) => this.#compile(each));
        return (record) => (truthOf(condition!(record)) ? ifTrue!(record) : ifFalse!(record));
      }
      case '&&':
      case '||': {
        const sides = node.args.map((side) => this.#compile(side));
        const errorSteps = this.#locals.length > 0 ? IGNORED_ERROR_STEPS : 0;
        return (record) => this.#decide(node.op === '||', sides, (side) => side(record), errorSteps);
      }
      case '!_':
      case '-_':
        return this.#call(node, node.op[0]!, [node.args]);
      case 'call':
        return this.#call(node, ...node.args);
      case 'rcall':
        return this.#call(node, node.args[0], [node.args[1], ...node.args[2]]);
      default:
        return this.#binary(node.op, ...node.args);
    }
  }

  #operand(node: ASTNode, run = this.#compile(node)): Run {
    return (record) => {
      const value = run(record);
      this.#meter.weigh(value);
      return value;
    };
  }

  #identifier(name: string): Run {
    const local = this.#locals.findLast((each) => each.name === name);
    if (local !== undefined) return () => local.value;
    if (Object.hasOwn(VARIABLE_TYPES, name)) {
      this.variables.add(name);
      return (record) => record[name as keyof typeof VARIABLE_TYPES];
    }
    const constant = name === 'google' ? GOOGLE : new TypeName(name === 'null_type' ? 'null' : name);
    return () => constant;
  }

  #isVariable(node: ASTNode, name: string): boolean {
    return node.op === 'id' && node.args === name && !this.#locals.some((local) => local.name === name);
  }

  #fieldOf(node: ASTNode): RecordField | undefined {
    return (['key', 'value'] as const).find((field) => this.#isVariable(node, field));
  }

  #access(node: ASTNode, purpose: 'read' | 'test', from?: Run): Run {
    if (node.op !== '.' && node.op !== '[]')
      throw new UnsupportedExpression('The argument of has() must be a field, as in has(value.total)', node);
    const [owner, name] = node.args;
    const parent = from ?? this.#compile(owner);
    const key = typeof name === 'string' ? () => name : this.#operand(name);
    if (purpose === 'test') return (record) => itemOf(parent(record), key(record)) !== undefined;
    const field = this.#fieldOf(owner);
    const missing = `${this.#source.slice(node.start, node.end)} is missing`;
    return (record) => {
      const item = itemOf(parent(record), key(record));
      return item === undefined ? fail((field && record.whyNoFields(field)) ?? missing) : item;
    };
  }

  /** Reads a key, a value or a header as it is stored, with no detection of a schema, JSON or text. */
  #stored(node: ASTNode): Run {
    const field = this.#fieldOf(node);
    if (field !== undefined) return this.#operand(node, (record) => record.stored[field]);
    const isHeader = (node.op === '.' || node.op === '[]') && this.#isVariable(node.args[0], 'headers');
    return this.#operand(node, isHeader ? this.#access(node, 'read', (record) => record.storedHeaders) : undefined);
  }

  #binary(operator: string, leftNode: ASTNode, rightNode: ASTNode): Run {
    const isEquality = operator === '==' || operator === '!=';
    if (isEquality && (leftNode.args === null || rightNode.args === null)) {
      // A test for a tombstone must also work on data that is too large or cannot be decoded.
      const node = leftNode.args === null ? rightNode : leftNode;
      const [field, run] = [this.#fieldOf(node), this.#compile(node)];
      return (record) => (field ? record.isNull(field) : run(record) === null) === (operator === '==');
    }
    const left = isBytes(rightNode) ? this.#stored(leftNode) : this.#operand(leftNode);
    const right = isBytes(leftNode) && operator !== 'in' ? this.#stored(rightNode) : this.#operand(rightNode);
    const apply = operator === 'in' && rightNode.op === 'list' ? isInLiteral : OPERATORS[operator]!;
    if (!isEquality && operator !== 'in') return (record) => apply(left(record), right(record));
    const [leftField, rightField] = [this.#fieldOf(leftNode), this.#fieldOf(rightNode)];
    return (record) => {
      const [first, second] = [left(record), right(record)];
      const isSearch = !isEquality && Array.isArray(second);
      // Each comparison lists the keys of the maps in the item again.
      if (isSearch && typeof first === 'object') for (const _ of second) this.#meter.weigh(first);
      const other = isSearch ? second[0] : second;
      record.doubt =
        missingConversion(first, other, leftField && record.stored[leftField]) ??
        missingConversion(other, first, rightField && record.stored[rightField]) ??
        record.doubt;
      return apply(first, second);
    };
  }

  #call(node: ASTNode, name: string, args: readonly ASTNode[]): Run {
    if (name === 'has') return this.#access(args[0]!, 'test');
    if (name === 'matches') return this.#matches(args[0]!, args[1]!);
    if (name === 'bind') return this.#bind(args.slice(1));
    if (LOOPS.includes(name)) return this.#loop(name, args);
    const overloads = overloadsOf(name);
    if (overloads.size === 0) throw new UnsupportedExpression(`There is no function ${name}()`, node);
    const isBinary = name in BINARY_FUNCTIONS || (name === 'string' && node.op === 'rcall');
    const operands = args.map((arg, index) => (isBinary && index === 0 ? this.#stored(arg) : this.#operand(arg)));
    const textField = name === 'string' ? this.#fieldOf(args[0]!) : undefined;
    const run: Run = (record) => {
      const values = operands.map((operand) => operand(record));
      if (isBinary && typeof values[0] === 'string') values[0] = Buffer.from(values[0]);
      const types = values.map(typeOf);
      const implementation = overloads.get(types.join()) ?? overloads.get('any');
      if (implementation === undefined) {
        return (textField && record[`${textField}Text`]) ?? fail(noOverload(node, name, types));
      }
      this.#meter.charge(extraSteps(name, lengthOf(values[0]), lengthOf(values[1])));
      return implementation(...(values as never[]));
    };
    let constant: unknown;
    return args.every(({ op }) => op === 'value') ? (record) => (constant ??= run(record)) : run;
  }

  #matches(subject: ASTNode, source: ASTNode): Run {
    const operand = this.#operand(subject);
    const pattern = compilePattern(source);
    this.#patternsCost += pattern.cost.size + pattern.cost.parsing;
    if (this.#patternsCost > PATTERNS_COST_MAX) {
      throw new UnsupportedExpression(
        `Its patterns can have at most ${PATTERNS_COST_MAX} characters and RE2 instructions`,
        source,
      );
    }
    return (record) => {
      const text = operand(record);
      if (typeof text !== 'string') return fail('matches() needs a string');
      this.#meter.charge(matchCost(pattern.cost, text) / PATTERN_INSTRUCTIONS_PER_STEP);
      return pattern.test(text);
    };
  }

  /** Compiles an expression that has one more variable. */
  #body(variable: ASTNode, node: ASTNode): (record: RecordVariables, value: unknown) => unknown {
    const local: Local = { name: String(variable.args), value: null };
    const countBefore = this.#nodeCount;
    this.#locals.push(local);
    const run = this.#compile(node);
    this.#locals.pop();
    const steps = this.#nodeCount - countBefore;
    return (record, value) => {
      this.#meter.charge(steps);
      local.value = value;
      return run(record);
    };
  }

  #bind([variable, initial, scope]: readonly ASTNode[]): Run {
    const [value, body] = [this.#compile(initial!), this.#body(variable!, scope!)];
    return (record) => body(record, value(record));
  }

  #loop(name: string, [subject, variable, ...bodies]: readonly ASTNode[]): Run {
    const range = this.#operand(subject!);
    const [first, second] = bodies.map((body) => this.#body(variable!, body));
    return (record) => {
      const collection = range(record);
      const type = typeOf(collection);
      if (type !== 'list' && type !== 'map') fail(`${name}() needs a list or a map, but got ${type}`);
      const items = Array.isArray(collection) ? collection : keysOf(collection);
      const visit = (item: unknown): unknown => first!(record, item);
      if (name === 'all' || name === 'exists')
        return this.#decide(name === 'exists', items, visit, IGNORED_ERROR_STEPS);
      if (name === 'map' && second === undefined) return items.map(visit);
      const kept = items.filter((item) => truthOf(visit(item)));
      if (name === 'exists_one') return kept.length === 1;
      return second === undefined ? kept : kept.map((item) => second(record, item));
    };
  }

  /** CEL ignores an error if another item gives the decisive result. */
  #decide<Item>(decisive: boolean, items: readonly Item[], test: (item: Item) => unknown, errorSteps: number): boolean {
    let failure: unknown;
    for (const item of items) {
      try {
        if (truthOf(test(item)) === decisive) return decisive;
      } catch (error) {
        // This throws again if the error was the cost limit.
        this.#meter.charge(errorSteps);
        failure ??= error;
      }
    }
    if (failure !== undefined) throw failure;
    return !decisive;
  }
}

function literal(value: unknown, source: string): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (!ArrayBuffer.isView(value)) return new Uint(BigInt(String(value)));
  if (!/\P{ASCII}/u.test(source)) return Buffer.from(value as Uint8Array);
  // The library keeps only the low byte of each character, whereas CEL takes its UTF-8 encoding.
  return Buffer.from(checkedSyntax(Buffer.from(source).toString('latin1')).root.args as Uint8Array);
}

function truthOf(value: unknown): boolean {
  return typeof value === 'boolean'
    ? value
    : fail(`a condition must be true or false, but its type is ${typeOf(value)}`);
}

function isBytes(node: ASTNode): boolean {
  if (node.op === 'list') return node.args.length > 0 && node.args.every(isBytes);
  return node.op === 'call' ? node.args[0] === 'bytes' : ArrayBuffer.isView(node.args);
}

function lengthOf(value: unknown): number {
  return typeof value === 'string' || Array.isArray(value) || Buffer.isBuffer(value) ? value.length : 0;
}

function noOverload({ op }: ASTNode, name: string, types: readonly string[]): string {
  if (op !== 'call' && op !== 'rcall') return `the types do not fit: ${name}${types[0]}`;
  const call = op === 'call' ? `${name}(${types.join(', ')})` : `${types[0]}.${name}(${types.slice(1).join(', ')})`;
  return `there is no function '${call}'${/^map\.\w+\(string\)$/.test(call) ? ', so use valueText or keyText' : ''}`;
}

function compilePattern(node: ASTNode): Search {
  if (node.op !== 'value' || typeof node.args !== 'string') {
    throw new UnsupportedExpression('The pattern of matches() must be a string in quotes', node);
  }
  try {
    return compileRe2Search(node.args);
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    throw new UnsupportedExpression(`RE2 does not accept the pattern: ${error.message}`, node);
  }
}
