/** Parses YAML with a limit on its depth, in time and memory that are proportional to its size. */
import {
  type Alias,
  Composer,
  type CST,
  isAlias,
  isCollection,
  isNode,
  isPair,
  Lexer,
  type LineCounter,
  type Node,
  Parser,
} from 'yaml';

/** The library composes collections recursively, and overflows the stack below 1,000 levels. */
export const DEPTH_MAX = 256;
export const TOO_DEEP = `Lists and maps are limited to ${DEPTH_MAX} levels. Put deeper data in a seed or schema file.`;
/** Besides the open collections, the parser's stack holds the document and a scalar. */
const STACK_MAX = DEPTH_MAX + 2;
/** An ordered map is read as the list that it is written as. The library would compare every pair of its keys. */
const PLAIN_LISTS = ['omap', 'pairs'].map((name) => ({ tag: `tag:yaml.org,2002:${name}`, collection: 'seq' as const }));

type Fail = (offset: number, message: string) => never;

export interface YamlDocument {
  readonly root: Node | null;
  /** The library's own lookup scans the whole document for each alias. */
  readonly targets: ReadonlyMap<Alias, Node | undefined>;
}

export function parseYaml(text: string, counter: LineCounter, fail: Fail): YamlDocument {
  const composer = new Composer({ uniqueKeys: false, customTags: (tags) => [...PLAIN_LISTS, ...tags] });
  keepFirstProblem(composer);
  const [document, second] = composer.compose(tokensOf(text, counter, fail), true, text.length);
  const { errors, warnings, contents } = document!;
  const error = errors[0] ?? warnings[0];
  if (error?.code === 'TAB_AS_INDENT') fail(error.pos[0], 'YAML does not allow tabs as indentation. Use spaces.');
  // The library quotes the source after a colon, and that may be a password.
  if (error)
    fail(
      error.pos[0],
      `${error.message.split(': ')[0]}. Check the indentation, and quote text that has special characters.`,
    );
  if (second) fail(second.range[0], 'A second document starts here. Remove the "---".');
  return { root: contents, targets: targetsIn(contents, fail) };
}

/** The library has no option for this, and would build a stack trace for each of a million stray commas. */
function keepFirstProblem(composer: Composer): void {
  const report = composer['onError'];
  let count = 0;
  composer['onError'] = (...problem: unknown[]) => count++ === 0 && report(...problem);
}

function* tokensOf(text: string, counter: LineCounter, fail: Fail): Generator<CST.Token> {
  const parser = new Parser(counter.addNewLine);
  counter.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      yield token;
      if (token.type === 'error') return;
    }
    if (parser.stack.length > STACK_MAX) fail(parser.offset, TOO_DEEP);
  }
  yield* parser.end();
}

function targetsIn(root: Node | null, fail: Fail): Map<Alias, Node | undefined> {
  const anchors = new Map<string, Node>();
  const targets = new Map<Alias, Node | undefined>();
  const visit = (node: unknown, depth: number): void => {
    if (isAlias(node)) targets.set(node, anchors.get(node.source));
    else if (isNode(node) && node.anchor) anchors.set(node.anchor, node);
    if (isPair(node)) for (const part of [node.key, node.value]) visit(part, depth);
    if (!isCollection(node)) return;
    if (depth >= DEPTH_MAX) fail(node.range![0], TOO_DEEP);
    for (const item of node.items) visit(item, depth + 1);
  };
  visit(root, 0);
  return targets;
}
