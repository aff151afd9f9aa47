/**
 * Checks the structure of the source: which folder may import which, restricted modules and calls, import cycles, and the
 * header of each API handler. A folder without a row in the table is an error, so that a new one cannot be forgotten.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';

const root = join(import.meta.dirname, '../..');
const source = join(root, 'src');

/** The domain folders whose service interfaces and related values the API handlers use. */
const DOMAIN = ['raft', 'metadata', 'controller', 'coordinator', 'replication', 'security', 'share-delivery'];
const SERVED = ['base', 'wire', 'config', 'metrics', 'telemetry', ...DOMAIN];
const SCHEMAS = ['schema-formats', 'schema-registry'];

/** The folders that each folder may import, including type-only imports. A folder may always import itself. */
const rules: Record<string, readonly string[]> = {
  base: [],
  wire: ['base'],
  io: ['base'],
  config: ['base'],
  metrics: ['base'],
  telemetry: ['base', 'wire', 'metrics'],
  log: ['base', 'wire', 'io', 'metrics'],
  raft: ['base', 'wire'],
  membership: [],
  metadata: ['base', 'wire'],
  controller: ['base', 'wire', 'metadata', 'metrics'],
  coordinator: ['base', 'wire', 'metadata', 'metrics'],
  security: ['base', 'wire', 'config', 'metadata', 'metrics'],
  replication: ['base', 'wire', 'log', 'metadata', 'metrics'],
  'share-delivery': ['base', 'wire', 'log', 'metadata', 'metrics', 'coordinator', 'replication'],
  quorum: ['base', 'wire', 'io', 'log', 'raft', 'metadata', 'controller'],
  peers: ['base', 'wire', 'net', 'raft', 'metadata', 'controller', 'coordinator', 'replication'],
  workers: ['base', 'io', 'log'],
  apis: [...SERVED, 'peers'],
  'old-clients': [...SERVED, 'apis', 'log'],
  emulation: [...SERVED, 'apis'],
  monitoring: SERVED,
  public: ['base', 'json'],
  json: ['base'],
  'schema-formats': ['base', 'public', 'json'],
  client: ['base', 'wire', 'config', 'coordinator', 'security', 'public', 'json', 'schema-formats'],
  http: ['base', 'wire', 'net', 'security', 'public', 'json'],
  'schema-registry': ['base', 'wire', 'security', 'public', 'json', 'schema-formats', 'client', 'http'],
  'control-api': [...SERVED, 'apis', 'io', 'log', 'net', 'public', 'json', 'client', 'http', ...SCHEMAS],
  console: ['base', 'public', 'json', 'client', 'http', 'control-api'],
  check: ['base', 'net', 'public', 'client', 'control-api'],
  net: ['base', 'wire', 'security', 'metrics'],
};

/** The entry points and the wiring. They may import everything, hold no Kafka rule, and are imported only by each other. */
const composition = new Set(['main.ts', 'index.ts', 'cli', 'local', 'node']);

/** The only files that may import each Node or npm module. Folders end with a slash. */
const restrictedModules: Record<string, readonly string[]> = {
  'node:net': ['net/', 'io/lock-socket.ts', 'io/record-socket.ts'],
  'node:tls': ['net/'],
  'node:dns': ['net/'],
  'node:dns/promises': ['net/'],
  // The codecs read their own WebAssembly files, which are no part of a broker's disk. Nor is the DLL that addons need.
  // The console only shows the import in a code example.
  'node:fs': ['io/', 'cli/', 'base/packages.ts', 'wire/records/wasm-module.ts', 'toolkit/console/topics/snippets.ts'],
  'node:fs/promises': ['io/'],
  'node:http': [
    'node/monitoring/',
    'toolkit/http/',
    'toolkit/control-api/remote/',
    'net/http-get.ts',
    'net/http-post.ts',
  ],
  'node:https': ['toolkit/control-api/remote/', 'net/http-get.ts', 'net/http-post.ts'],
  'node:child_process': ['cli/', 'io/'],
  'node:timers': [],
  'node:timers/promises': ['base/real-timers.ts'],
  pino: ['cli/'],
};

/** Code gets time, randomness and timers through interfaces. Only base/system.ts has the real implementations. */
const forbiddenCalls: readonly RegExp[] = [
  /\bDate\.now\b/,
  /\bnew Date\(\)/,
  /\bperformance\.now\b/,
  /\bMath\.random\b/,
  /\bset(Timeout|Interval)\(/,
  /\bqueueMicrotask\b/,
  /\brandom(Bytes|Int|UUID)\(/,
];
const realOnes = new Set(['base/system.ts', 'base/real-timers.ts']);
const mayCall = new Set([...realOnes, 'main.ts']);

interface Import {
  readonly specifier: string;
  /** A type-only import is erased at run time. */
  readonly typeOnly: boolean;
}

function filesBelow(folder: string): string[] {
  return readdirSync(folder)
    .sort()
    .flatMap((name) => {
      const path = join(folder, name);
      if (statSync(path).isDirectory()) return filesBelow(path);
      return /\.tsx?$/.test(name) ? [path] : [];
    });
}

function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/(^|\s)\/\/.*$/gm, '$1');
}

/** Any mention of a built-in module counts, because `getBuiltinModule` may be given an expression. */
function importsOf(text: string): Import[] {
  const found: Import[] = [];
  const pattern =
    /^(?:import|export)\s+(type\s+)?([^;'"]*?)\s*from\s*'([^']+)'|^import\s+'([^']+)'|(?:\bimport|\brequire|\brequireFrom\([^)]*\))\(\s*'([^']+)'|'(node:[\w/]+)'/gm;
  for (const [, type, names, from, bare, dynamic, builtIn] of withoutComments(text).matchAll(pattern)) {
    const braces = /^\{([\s\S]*)\}$/.exec(names ?? '');
    const typeOnly =
      type !== undefined || (braces !== null && braces[1]!.split(',').every((name) => /^\s*(type\s|$)/.test(name)));
    found.push({ specifier: from ?? bare ?? dynamic ?? builtIn ?? '', typeOnly });
  }
  return found;
}

/** Returns the name of the folder or top-level file below src. The folders of the toolkit, and a few others, have their own rows. */
function folderOf(path: string): string {
  return path
    .replace(/^(toolkit\/|releases\/|metrics\/(?=telemetry\/)|log\/(?=workers\/)|node\/(?=monitoring\/))/, '')
    .split('/')[0]!;
}

interface SourceFile {
  /** The path relative to src, with forward slashes. */
  readonly path: string;
  readonly text: string;
  readonly imports: readonly Import[];
}

const sourcePathOf = (file: string): string => relative(source, file).replaceAll('\\', '/');

const sources: SourceFile[] = filesBelow(source).map((file) => {
  const text = readFileSync(file, 'utf8');
  return { path: sourcePathOf(file), text, imports: importsOf(text) };
});

function target(from: SourceFile, specifier: string): string | null {
  return specifier.startsWith('.') ? sourcePathOf(resolve(source, dirname(from.path), specifier)) : null;
}

function handlerNames(text: string): string[] {
  return [...text.matchAll(/^export (?:function|const) (\w+Handler)\b/gm)].map(([, name]) => name!);
}

const apiTables = sources.filter(({ path }) => path === 'apis/index.ts' || path === 'apis/controller-table.ts');

/** Every file directly in apis/ except the interface and the tables, and any file below it that exports a handler. */
const handlerFiles = sources.filter((file) => {
  if (folderOf(file.path) !== 'apis' || file.path === 'apis/handler.ts' || apiTables.includes(file)) return false;
  return dirname(file.path) === 'apis' || handlerNames(file.text).length > 0;
});

describe('tidy:', () => {
  it('each folder imports only what its row of the table allows', () => {
    const wrong: string[] = [];
    for (const file of sources) {
      const folder = folderOf(file.path);
      if (composition.has(folder)) continue;
      const rule = rules[folder];
      if (rule === undefined) {
        wrong.push(`${file.path}: the folder has no row in the table`);
        continue;
      }
      for (const { specifier } of file.imports) {
        const path = target(file, specifier);
        if (path === null) continue;
        const other = folderOf(path);
        const mayUseSystem =
          realOnes.has(file.path) || /^(log\/workers\/.*-worker|base\/packages)\.ts$/.test(file.path);
        if ((other !== folder && !rule.includes(other)) || (realOnes.has(path) && !mayUseSystem))
          wrong.push(`${file.path} imports ${path}`);
      }
    }
    expect(wrong).toEqual([]);
  });

  it('restricted modules are imported only by their owners', () => {
    const wrong: string[] = [];
    for (const file of sources) {
      for (const { specifier, typeOnly } of file.imports) {
        const owners = restrictedModules[specifier] ?? restrictedModules[`node:${specifier}`];
        if (owners === undefined || typeOnly) continue;
        if (!owners.some((owner) => file.path === owner || (owner.endsWith('/') && file.path.startsWith(owner)))) {
          wrong.push(`${file.path} imports ${specifier}`);
        }
      }
    }
    expect(wrong).toEqual([]);
  });

  it.each([
    "import { get } from 'node:https';",
    "const { get } = require('node:https');",
    "requireFrom(import.meta.url)('node:https');",
    "process.getBuiltinModule(isSecure ? 'node:https' : other);",
  ])('finds the module in %s', (code) => {
    expect(importsOf(code)).toEqual([{ specifier: 'node:https', typeOnly: false }]);
  });

  it('no code uses the clock, randomness or timers directly', () => {
    const wrong: string[] = [];
    for (const file of sources) {
      // The console runs in a browser, outside the simulation.
      if (mayCall.has(file.path) || folderOf(file.path) === 'console') continue;
      const code = withoutComments(file.text);
      for (const call of forbiddenCalls) if (call.test(code)) wrong.push(`${file.path}: ${call.source}`);
    }
    expect(wrong).toEqual([]);
  });

  it('there are no import cycles, not even of types', () => {
    const bySource = new Map(sources.map((file) => [file.path, file]));
    const done = new Set<string>();
    const cycles: string[] = [];
    const visit = (path: string, trail: string[]): void => {
      const start = trail.indexOf(path);
      if (start !== -1) {
        cycles.push([...trail.slice(start), path].join(' -> '));
        return;
      }
      if (done.has(path)) return;
      const file = bySource.get(path);
      for (const { specifier } of file?.imports ?? []) {
        const next = file === undefined ? null : target(file, specifier);
        if (next !== null) visit(next, [...trail, path]);
      }
      done.add(path);
    };
    for (const file of sources) visit(file.path, []);
    expect(cycles).toEqual([]);
  });

  it('apis/index.ts and the public index are the only barrel files', () => {
    const barrels = sources.filter(({ path, text }) => {
      const code = withoutComments(text);
      const passesOn = /^export\s[^;=]*?\sfrom\s/m.test(code) || /^export \* from/m.test(code);
      const declares = /^export (async )?(function|class|const|interface|type \w+.*=|abstract)/m.test(code);
      return passesOn && !declares && path !== 'index.ts' && path !== 'apis/index.ts';
    });
    expect(barrels.map(({ path }) => path)).toEqual([]);
  });

  it('a suggested command is a value, and not text', () => {
    const asText = /(\b([Rr]un|[Uu]se|with|mean): ottla\b|(?<![\w/.-])ottla( [\w-]+)+ \$\{)/;
    const wrong = sources.filter(
      ({ path, text }) => !path.startsWith('cli/completion/') && asText.test(withoutComments(text)),
    );
    expect(wrong.map(({ path }) => path)).toEqual([]);
  });

  it('no leftovers stay in the code', () => {
    const leftover = /\b(FIXME|TODO|XXX)\b/;
    const wrong = sources
      .filter(({ text }) => leftover.test(text) || /@ts-(ignore|nocheck|expect-error)/.test(text))
      .map(({ path }) => path);
    expect(wrong).toEqual([]);
  });

  it("each API handler's header comment gives its key, versions and errors", () => {
    const wrong: string[] = [];
    for (const { path, text } of handlerFiles) {
      const header = /^\/\*\*([\s\S]*?)\*\//.exec(text)?.[1] ?? '';
      if (![/\bkey \d+/, /\bversions? \d+/, /\berrors?\b/i].every((part) => part.test(header))) wrong.push(path);
    }
    expect(wrong).toEqual([]);
  });

  it('each file directly in apis/ exports a handler, and each handler is in a table', () => {
    const table = apiTables.map(({ text }) => text).join('\n');
    const missing: string[] = [];
    for (const { path, text } of handlerFiles) {
      const names = handlerNames(text);
      if (names.length === 0) missing.push(`${path}: no handler is exported`);
      for (const name of names) {
        if (!new RegExp(`(\\b(apiOf|newApi)\\(|\\(\\) =>\\s*)${name}\\b`).test(table)) missing.push(`${path}: ${name}`);
      }
    }
    expect(missing).toEqual([]);
  });
});
