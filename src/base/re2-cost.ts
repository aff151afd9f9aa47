/**
 * Estimates what an RE2 expression costs, without compiling it. The scan must split the expression as RE2's parser does,
 * or a quotation or a character class could hide the rest. It does not validate, because the parser does that.
 *
 * The weights come from measurements of RE2JS. One unit of compilation takes up to about 5 µs, and one unit of matching
 * up to about 0.1 µs.
 */

export interface ExpressionCost {
  /** The approximate number of instructions, with counted repetitions expanded. */
  readonly size: number;
  /** The work of parsing, in units of one literal character. */
  readonly parsing: number;
  /**
   * An upper bound on the instructions that can be active at every character of a text. It leaves out those at a fixed
   * distance from the start, because they run only once.
   */
  readonly width: number;
}

/** A character, class, repetition or group. */
interface Item {
  size: number;
  /** The item's width if it starts at a fixed position. */
  width: number;
  /** The item's width if it can start anywhere. */
  floatingWidth: number;
  /** Whether the item can match texts of different lengths. */
  isVariable: boolean;
}

interface Group extends Item {
  /** Whether the current alternative contains a variable item so far. */
  isFloating: boolean;
}

const ESCAPE = String.raw`\\(?:[pPx]\{[^{}]*\}|x[\da-fA-F]{2}|[0-7]{1,3}|[pP]?.)`;
const TOKEN = new RegExp(
  String.raw`\\Q.*?(?:\\E|$)|${ESCAPE}|\(\?[imsU-]*[:)]|\(\?P?<\w*>|\{(?:0|[1-9]\d{0,3})(?:,(?:0|[1-9]\d{0,3})?)?\}\??|[*+?]\??|.`,
  'suy',
);
/** A named class, a class escape, or a character with the optional end of its range. */
const CLASS_TOKEN = new RegExp(
  String.raw`(\[:\^?[a-z]{1,6}:\]|\\[dDsSwW]|(?=\\[pP])${ESCAPE})|(${ESCAPE}|.)(?:-(?!\])(${ESCAPE}|.))?`,
  'suy',
);

const UNICODE_CLASS_PARSING = 80;
const UNICODE_CLASS_SIZE = 10;
/** Each copy of a class is scanned before the first match, so a class with many ranges counts as several instructions. */
const RANGES_PER_INSTRUCTION = 70;
/** Case folding visits every code point of a range, unless the range includes all code points that have a case. */
const FOLDED_CODE_POINTS_PER_UNIT = 50;
const [FIRST_FOLDED, LAST_FOLDED] = [0x41, 0x1e943];
const FOLDED_CLASS_PARSING = 6;
/** After `[:`, the parser searches the rest of the expression for `:]`. */
const NAMED_CLASS_PARSING = 50;
/** The parser copies an item once for each group around it. */
const GROUPS_PER_UNIT = 30;

export function estimateCost(expression: string): ExpressionCost {
  return new Estimator(expression).run();
}

class Estimator {
  readonly #expression: string;
  #position = 0;
  #parsing = 0;
  /** Once set, this stays set, which can only overestimate. */
  #foldsCase = false;
  readonly #outer: Group[] = [];
  #group = newGroup(0);
  /** The last item, which is added to its group once no repetition can follow. */
  #last: Item | null = null;
  /** The first character of the current run of literals, in lower case. */
  #runStart: string | null = null;

  constructor(expression: string) {
    this.#expression = expression;
  }

  run(): ExpressionCost {
    while (this.#position < this.#expression.length) this.#scan(this.#next(TOKEN)[0]);
    while (this.#outer.length > 0) this.#closeGroup();
    this.#add(null);
    return { size: this.#group.size, parsing: this.#parsing, width: this.#group.width };
  }

  #next(pattern: RegExp): RegExpExecArray {
    pattern.lastIndex = this.#position;
    const match = pattern.exec(this.#expression)!; // Both patterns accept any character.
    this.#position += match[0].length;
    return match;
  }

  #scan(token: string): void {
    const first = token[0]!;
    if (first === '(') this.#openGroup(token);
    else if (first === ')') this.#closeGroup();
    else if (first === '|') this.#alternate();
    else if (first === '[') this.#addAtom(this.#scanClass());
    else if ('*+?'.includes(first) || (first === '{' && token !== '{')) this.#repeat(token);
    else if (token.startsWith('\\Q'))
      for (const literal of token.slice(2).replace(/\\E$/, '')) this.#addLiteral(literal);
    else if (/^\\[\da-z]/i.test(token)) this.#addAtom(this.#namedClassSize(token));
    else if ('.^$'.includes(first)) this.#addAtom(1);
    else this.#addLiteral(first === '\\' ? token.slice(1) : token);
  }

  #openGroup(token: string): void {
    if (/^\(\?[msU]*i/.test(token)) this.#foldsCase = true;
    // A repetition after `(?i)` still applies to the item before it.
    if (token.endsWith(')')) return;
    this.#add(null);
    this.#outer.push(this.#group);
    this.#group = newGroup(token.endsWith(':') ? 0 : 2);
  }

  #closeGroup(): void {
    this.#add(null);
    const outer = this.#outer.pop();
    if (outer === undefined) return;
    this.#last = this.#group;
    this.#group = outer;
  }

  #alternate(): void {
    this.#add({ size: 1, width: 0, floatingWidth: 1, isVariable: true });
    this.#add(null);
    this.#group.isFloating = false;
  }

  #repeat(token: string): void {
    const item = this.#last;
    if (item === null) return;
    const [, least = '1', comma = ',', most = ''] = /^\{(\d+)(,|)(\d*)/.exec(token) ?? [];
    const copies = Math.max(1, Number(least), Number(most));
    const branches = comma === '' ? 0 : Math.max(1, copies - Number(least));
    const isVariable = item.isVariable || branches > 0;
    // The cap keeps deeply nested repetitions finite.
    const floatingWidth = Math.min(Math.max(1, item.floatingWidth) * copies + branches, Number.MAX_SAFE_INTEGER);
    const size = Math.min(item.size * copies + branches, Number.MAX_SAFE_INTEGER);
    this.#last = { size, width: isVariable ? floatingWidth : 0, floatingWidth, isVariable };
    this.#runStart = null;
    this.#parsing++;
  }

  /** Several attempts can be inside one run of literals only where its first character occurs again. */
  #addLiteral(literal: string): void {
    const lowerCase = literal.toLowerCase();
    const runStart = this.#runStart;
    const isAscii = literal < '\x80';
    const floatingWidth = runStart === null || runStart === lowerCase || !isAscii ? 1 : 0;
    this.#add({ size: 1, width: 0, floatingWidth, isVariable: false });
    this.#runStart = isAscii ? (runStart ?? lowerCase) : null;
  }

  #addAtom(size: number): void {
    this.#parsing++;
    this.#add({ size, width: 0, floatingWidth: 1, isVariable: false });
  }

  #add(next: Item | null): void {
    const [group, item] = [this.#group, this.#last];
    this.#last = next;
    this.#runStart = null;
    if (item === null) return;
    this.#parsing += 1 + this.#outer.length / GROUPS_PER_UNIT;
    group.size += item.size;
    group.width += group.isFloating ? item.floatingWidth : item.width;
    group.floatingWidth += item.floatingWidth;
    group.isVariable ||= item.isVariable;
    group.isFloating ||= item.isVariable;
  }

  /** Scans a class after its opening bracket, and returns its size. A closing bracket is a literal if it comes first. */
  #scanClass(): number {
    const expression = this.#expression;
    if (expression[this.#position] === '^') this.#position++;
    const start = this.#position;
    let size = 1;
    while (this.#position < expression.length && (expression[this.#position] !== ']' || this.#position === start)) {
      if (expression.startsWith('[:', this.#position)) this.#parsing += NAMED_CLASS_PARSING;
      const [, named, low, high] = this.#next(CLASS_TOKEN);
      this.#parsing++;
      size += named === undefined ? 1 / RANGES_PER_INSTRUCTION : this.#namedClassSize(named) - 1;
      if (this.#foldsCase && low !== undefined && high !== undefined) {
        this.#parsing += foldedCount(codePointOf(low), codePointOf(high)) / FOLDED_CODE_POINTS_PER_UNIT;
      }
    }
    this.#position++;
    return Math.floor(size);
  }

  #namedClassSize(token: string): number {
    if (this.#foldsCase) this.#parsing += FOLDED_CLASS_PARSING;
    if (!/^\\p/i.test(token)) return 1;
    this.#parsing += UNICODE_CLASS_PARSING;
    return UNICODE_CLASS_SIZE;
  }
}

function newGroup(size: number): Group {
  return { size, width: 0, floatingWidth: size, isVariable: false, isFloating: false };
}

function foldedCount(low: number, high: number): number {
  if (low <= FIRST_FOLDED && high >= LAST_FOLDED) return 0;
  return Math.max(0, Math.min(high, LAST_FOLDED) - Math.max(low, FIRST_FOLDED));
}

/** Takes a character or an escape. An escape such as `\n` stands for a control character, for which 0 is close enough. */
function codePointOf(text: string): number {
  if (text.length < 2 || text[0] !== '\\') return text.codePointAt(0)!;
  if (text[1] === 'x') return Number.parseInt(text.replace(/[\\x{}]/g, ''), 16) || 0;
  if (/^\\\d/.test(text)) return Number.parseInt(text.slice(1), 8) || 0;
  return /^\\[a-z]/.test(text) ? 0 : text.codePointAt(1)!;
}
