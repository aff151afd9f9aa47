/** Generates docs/reference/operations-reference.md. It shows a method only if the package's source declares it. */
import type { Api, Files, Operation } from './model.ts';
import { methodName } from './python/methods.ts';
import { sourcesIn } from './sources.ts';
import { MARK, wrap } from './text.ts';

/** The files that declare each language's methods, and the pattern that finds their names. */
const LANGUAGES: Record<string, readonly [folder: string, file: RegExp, method: RegExp]> = {
  JavaScript: ['src/toolkit/public', /(testkit|remote|methods[\w.-]*)\.ts$/, /^ {2}(?:async )?(\w+)[(<]/gm],
  Python: ['packages/python/src/ottla/_control', /\.py$/, /^ {4}def ([a-z]\w*)\(/gm],
  Java: ['packages/java/ottla/src/main', /Api\.java$/, /^ {2}(?:default|public) [^(]* (\w+)\(/gm],
  Go: ['packages/go/ottlatest', /(?<!_test)\.go$/, /^func \(\w+ \*Broker\) ([A-Z]\w*)\(/gm],
};

/** Further names of an operation's methods, besides its own and Python's. */
const OTHER_NAMES: Record<string, readonly string[]> = {
  addPartitions: ['increasePartitionsTo'],
  trimTopic: ['emptyTopic'],
  records: ['awaitRecords'],
  readRecord: ['recordAt'],
  abortTransaction: ['abortHangingTransaction'],
  setQuotas: ['removeQuotas'],
  describeFault: ['faultStatus'],
  describeChaos: ['chaosReport'],
  events: ['eventPage'],
};

/** What JavaScript, Python and Java offer in place of a method of the broker. */
const HANDLES: Record<string, readonly string[]> = {
  describeFault: ['fault.hits', 'fault.status', 'fault.status'],
  removeFault: ['fault.remove', 'fault.remove', 'fault.remove'],
  waitForFault: ['fault.hit', 'fault.hit', 'fault.awaitHit'],
  releaseFault: ['fault.release', 'fault.release', 'fault.release'],
  describeChaos: ['chaos.report', 'chaos.report', 'chaos.report'],
  stopChaos: ['chaos.stop', 'chaos.stop', 'chaos.stop'],
};

const INTRODUCTION = `<!-- ${MARK} -->
# Operations reference

This page lists each operation of the control API with its route, its command, and its methods in
[JavaScript](../testing/testing-with-ottla.md), [Python](../start/python.md), [Java](../start/java.md) and [Go](../start/go.md). A method belongs to the broker, unless it starts with
\`fault.\` or \`chaos.\`, which are the handles that \`fault()\` and \`chaos()\` return. A language that is not named has no dedicated method.
In JavaScript, \`kill\`, \`restart\`, \`pause\`, \`isolate\` and \`heal\` belong to \`Cluster\` and \`connect()\`, but not to \`Broker\`.
Inputs have the names and units of the [HTTP API](http-api.md). [Permissions](permissions.md#control-api) lists the ACLs that each route needs.`;

const normalized = (name: string): string => name.replaceAll('_', '').toLowerCase();
const code = (names: readonly (string | undefined)[]): string =>
  names.flatMap((name) => (name ? `\`${name}\`` : [])).join(' and ');

/** `generated` holds the packages' new files, which are not on disk yet. */
export function referenceFiles(api: Api, generated: Files): Files {
  const declared = Object.values(LANGUAGES).map(([folder, file, method]) => {
    const source = sourcesIn(folder, file, generated).join('\n');
    return new Map([...source.matchAll(method)].map(([, name = '']) => [normalized(name), name]));
  });
  const sections = api.operations.map((operation) => section(operation, declared));
  return { 'docs/reference/operations-reference.md': `${[INTRODUCTION, ...sections].join('\n\n')}\n` };
}

function section(operation: Operation, declared: readonly ReadonlyMap<string, string>[]): string {
  const { name, summary, method, path, command } = operation;
  const names = [...new Set([name, methodName(operation), ...(OTHER_NAMES[name] ?? [])].map(normalized))];
  const methods = declared.map((known, index) =>
    code([...names.map((each) => known.get(each)), HANDLES[name]?.[index]]),
  );
  const callers = Object.keys(LANGUAGES).flatMap((language, index) =>
    methods[index] ? `${language} ${methods[index]}` : [],
  );
  if (command) callers.push(`command ${code([command])}`);
  const inputs = operation.inputs.flatMap(({ name, required, description }) => {
    const text = description.replace(/`[^`]*`|([<*])/g, (found, markup) => (markup ? `\\${markup}` : found));
    return wrap(`\`${name}\`${required ? ' (required)' : ''}${text && `: ${text}`}`, '  ', 160)
      .join('\n')
      .replace(' ', '-');
  });
  return [`## ${name}`, `${summary}: \`${method} /api/v1${path}\`.`, `${callers.join(', ')}.`, inputs.join('\n')]
    .join('\n\n')
    .trimEnd();
}
