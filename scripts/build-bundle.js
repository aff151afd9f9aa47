// Bundles the compiled modules. The library and the CLI become one file with a function for each part, which
// scripts/load.cjs compiles on first use.
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { checkParts, partOf } from './bundle-parts.js';
import { isInstalled } from './is-installed.js';
import { precompiledCodecs } from './precompile-codecs.js';

/**
 * Keeps names and one statement per line, because Node prints the source line of an uncaught error before its stack.
 */
const readable = {
  minify: { compress: { joinVars: false, sequences: false }, mangle: false, codegen: { removeWhitespace: false } },
  comments: false,
};

/**
 * Every start would load these as many small files. They are development dependencies, because users get them inside
 * the bundle.
 */
const BUNDLED_DEPENDENCIES =
  /^(commander|cross-spawn|jose|pino|yaml|crc-32\/crc32c\.js|get-east-asian-width|valibot|@valibot\/to-json-schema|@cfworker\/json-schema|@marcbachmann\/cel-js|@exodus\/bytes\/.*)$/;

/** A virtual module that exports the library, and what the loader needs. */
const ENTRY = 'ottla-bundle';
const LOADER_EXPORTS = [
  'createGlobalSetup',
  'runCommandLine',
  'runRegistryService',
  'runSetupBroker',
  'serveRealm',
  'useKafka',
  'vitestFixtures',
  'withDefaultV8Flags',
];

/**
 * A plain re-export would load a function's part, so those outside the core are wrapped.
 * @param {string} root
 * @returns {import('rolldown').Plugin}
 */
function entryPlugin(root) {
  /** @param {string} name */
  const path = (name) => JSON.stringify(join(root, 'dist/src', name));
  const source = `import * as main from ${path('main.js')};
    import * as realms from ${path('local/caller-realm.js')};
    import * as jest from ${path('local/fixtures/jest.js')};
    import * as vitest from ${path('local/fixtures/vitest.js')};
    import * as setup from ${path('local/global-setup/global-setup.js')};
    import * as setupBroker from ${path('cli/run/setup-broker.js')};
    export * from ${path('index.js')};
    export { withDefaultV8Flags } from ${path('cli/v8-flags.js')};
    export const serveRealm = (library, realm) => realms.serveRealm(library, realm);
    export const useKafka = (hooks, sandbox, options) => jest.useKafka(hooks, sandbox, options);
    export const vitestFixtures = (options) => vitest.vitestFixtures(options);
    export const createGlobalSetup = (script, options) => setup.createGlobalSetup(script, options);
    export const runSetupBroker = () => setupBroker.runSetupBroker();
    export const runCommandLine = (...image) => main.runCommandLine(...image);
    export const runRegistryService = (settings) => main.runRegistryService(settings);`;
  return { name: ENTRY, resolveId: (id) => (id === ENTRY ? id : null), load: (id) => (id === ENTRY ? source : null) };
}

/**
 * Turns the `requireFrom` call for a bundled package into a plain `require`, which rolldown can follow. The package is
 * then part of the bundle, but its modules run only when the call does.
 * @type {import('rolldown').Plugin}
 */
const bundledOnDemand = {
  name: 'bundled-on-demand',
  transform: {
    filter: { code: 'requireFrom(import.meta.url)' },
    handler: (code) =>
      code.replace(/requireFrom\(import\.meta\.url\)\('([^']+)'\)/g, (call, id) =>
        BUNDLED_DEPENDENCIES.test(id) ? `require('${id}')` : call,
      ),
  },
};

const EXPORT =
  /^Object\.defineProperty\(exports, ("[\w$]+"), \{\s+enumerable: !0,\s+get: function\(\) \{\s+return (.+);\s+\}\s+\}\);\n/gm;

/**
 * Replaces a part's getters, of which the core has a thousand, with one function that returns an export by its name.
 * @param {string} code
 * @returns {string}
 */
function withExportReader(code) {
  const cases = [...code.matchAll(EXPORT)].map(([, name, value]) => `case ${name}: return ${value};\n`);
  const rest = code.replace(EXPORT, '');
  const [unknown] = /^(Object\.defineProperty\(exports|exports\.).*/m.exec(rest) ?? [];
  if (unknown !== undefined) throw new Error(`rolldown wrote an export in an unknown form: ${unknown}`);
  return `${rest}return (exportName) => {\nswitch (exportName) {\n${cases.join('')}}\n};`;
}

/**
 * Wraps a CommonJS script in the function that scripts/load.cjs calls, and escapes it to ASCII. V8 can then use the
 * file, read as latin1, without decoding or copying it.
 * @param {string} script
 */
function asFunction(script) {
  const body = script.replace(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return `(function (exports, require, module, __filename, __dirname) {${body}\n});\n`;
}

/**
 * @param {string} root
 * @param {string} bundles
 * @returns {Promise<void>}
 */
export async function buildWorkers(root, bundles) {
  // Worker threads need their own entry files. compaction-thread.ts and recovery-thread.ts expect them next to the
  // bundle.
  const workers = ['compaction-worker', 'recovery-worker'];
  const worker = await rolldown({
    input: Object.fromEntries(workers.map((name) => [name, join(root, 'dist/src/log/workers', `${name}.js`)])),
    platform: 'node',
    // Installed packages stay external, and Node resolves them at run time.
    external: (id) => isInstalled(id) && !BUNDLED_DEPENDENCIES.test(id),
    logLevel: 'warn',
  });
  await worker.write({ dir: bundles, format: 'esm', ...readable });
  await worker.close();
}

/**
 * The manifest has the file's name, and for each part its offset, its length and its first line.
 * @param {string} root
 * @param {string} bundles
 * @returns {Promise<{ manifest: { name: string, parts: Record<string, number[]> }, moduleIds: string[], exports: string[] }>}
 */
export async function buildBundle(root, bundles) {
  const bundle = await rolldown({
    input: { entry: ENTRY },
    plugins: [entryPlugin(root), bundledOnDemand, precompiledCodecs(root)],
    platform: 'node',
    // The dependencies of a bundled package are bundled too.
    external: (id, importer) =>
      isInstalled(id) && id !== ENTRY && !BUNDLED_DEPENDENCIES.test(id) && importer?.includes('node_modules') !== true,
    preserveEntrySignatures: 'allow-extension',
    // Reading a constant then loads no part.
    optimization: { inlineConst: { mode: 'all', pass: 3 } },
    logLevel: 'warn',
  });
  const { output } = await bundle.generate({
    format: 'cjs',
    ...readable,
    minifyInternalExports: false,
    entryFileNames: '[name]',
    chunkFileNames: '[name]',
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [{ debugName: 'parts', name: (id) => (id === ENTRY ? null : partOf(id)) }],
    },
  });
  await bundle.close();
  const chunks = output.filter((each) => each.type === 'chunk');
  /** @type {Record<string, number[]>} */
  const parts = {};
  let [text, lineCount] = ['', 0];
  for (const { fileName, code } of chunks) {
    const part = asFunction(fileName === 'entry' ? code : withExportReader(code));
    parts[fileName] = [text.length, part.length, lineCount];
    text += part;
    lineCount += part.split('\n').length - 1;
  }
  const moduleIds = chunks.flatMap((chunk) => chunk.moduleIds);
  checkParts(moduleIds, Number(parts['core']?.[1]));
  const name = `ottla-${createHash('sha256').update(text).digest('hex').slice(0, 12)}.cjs`;
  writeFileSync(join(bundles, name), text, 'latin1');
  return {
    manifest: { name, parts },
    moduleIds,
    exports: output[0].exports.filter((each) => !LOADER_EXPORTS.includes(each)).sort(),
  };
}
