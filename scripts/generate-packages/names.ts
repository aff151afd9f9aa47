/** Lists the public names of each language's package in packages/names/, so that a rename shows in a diff. */
import type { Files } from './model.ts';
import { sourcesIn } from './sources.ts';
import { MARK } from './text.ts';

interface Language {
  readonly folder: string;
  readonly file: RegExp;
  /** Matches a line that begins a top-level declaration. Its groups have the name, unless that is private. */
  readonly owner: RegExp;
  /** Matches a public member of the last declaration. */
  readonly member: RegExp;
}

const LANGUAGES: Record<string, Language> = {
  javascript: {
    folder: 'src',
    file: /^src\/(index|toolkit\/public\/[\w.-]+|local\/(broker|fixtures\/fixture|global-setup\/setup)-options)\.ts$/,
    owner: /^export (?:abstract )?(?:class|interface|type) (\w+)|^[a-z]/,
    member: /^ {2}(?:(?:abstract|static|readonly|async|get) )*(?!constructor)(\w+)\??[(<:]/,
  },
  python: {
    folder: 'packages/python/src/ottla',
    file: /(?<!_runtime\/.*)\.py$/,
    owner: /^class ([A-Z]\w*)|^[a-z]/,
    member: /^ {4}(?:(?:async )?def ([a-z]\w*)|([a-z]\w*)(?:: | = ))/,
  },
  java: {
    folder: 'packages/java',
    file: /^packages\/java\/[\w-]+\/src\/main\/(?!.*\/internal\/).*\.java$/,
    owner:
      /^public .*?(?:class|interface|record|enum) (\w+)|^(?:abstract |sealed )?(?:class|interface) (\w+Api)|^[a-z]/,
    // The alternatives are a method or a field, a record's component, an annotation's attribute and an enum's constant.
    member:
      /^ +(?:public|default) (?:.*? )??(\w+)(?:\(| =| \{)|^ {4}[@\w][@\w<>, ]+ (\w+)(?:,|\) \{\}?)$|^ {2}[\w.<>[\]]+ (\w+)\(\)(?: default .*)?;|^ {2}([A-Z_\d]+)[,;(]/,
  },
  go: {
    folder: 'packages/go/ottlatest',
    file: /(?<!_test)\.go$/,
    owner: /^(?:type|func|var|const) ([A-Z]\w*)|^func \(\w+ \*?([A-Z]\w*)\) ([A-Z]\w*)|^(const|var) \(|^[a-z]/,
    member: /^\t([A-Z]\w*) /,
  },
};

const nameIn = (match: RegExpExecArray): string => match.slice(1).filter(Boolean).join('.');

function* namesIn(source: string, { owner, member }: Language): Generator<string> {
  let current = '';
  for (const line of source.split('\n')) {
    const declaration = owner.exec(line);
    if (declaration !== null) current = nameIn(declaration);
    if (current === '') continue;
    const found = declaration ?? member.exec(line);
    if (found !== null) yield found === declaration ? current : `${current}.${nameIn(found)}`;
  }
}

/** `generated` holds the packages' new files, which are not on disk yet. */
export function nameFiles(generated: Files): Files {
  const lists = Object.entries(LANGUAGES).map(([name, language]) => {
    const names = sourcesIn(language.folder, language.file, generated).flatMap((text) => [...namesIn(text, language)]);
    return [`packages/names/${name}.txt`, [`# ${MARK}`, ...new Set(names.sort()), ''].join('\n')];
  });
  return Object.fromEntries(lists);
}
