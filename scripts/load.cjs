// Loads the parts of the bundle on first use, each with its own V8 code cache. Compiling the core from source would take
// longer than the rest of startup. The build copies this file next to the bundle and fills in the manifest.
// A process that finds no usable cache writes one. docs/internals/performance.md says when and where.

// This check comes first, and uses old syntax, so that every release of Node.js can run it. It matches `engines` in
// package.json. Bun and Deno report a version of Node.js that says little about them.
const isSupported = Number.parseInt(process.versions.node, 10) >= 26;
if (!isSupported && process.versions.bun === undefined && process.versions.deno === undefined) {
  const message = `Node.js ${process.versions.node} is not supported. Use Node.js 26 or later.`;
  if (require.main !== module) throw new Error(`Ottla: ${message}`);
  console.error(`ottla: ${message}`);
  process.exit(1);
}

/** A bundler copies this file into its output, but not the files beside it. */
function movedError(cause) {
  const message =
    'Ottla cannot find its own files. If this program was bundled, keep the package "ottla" external, as with ' +
    'serverExternalPackages in Next.js, externals in webpack, --external in esbuild or ssr.external in Vite. Otherwise, reinstall Ottla.';
  return Object.assign(new Error(message, cause && { cause }), { code: 'OTTLA_START_FAILED' });
}

// A bundle that is an ES module may lack `__dirname` or `require`.
if (typeof __dirname === 'undefined') throw movedError();
try {
  require('node:buffer');
} catch (error) {
  throw movedError(error);
}

const { Buffer } = require('node:buffer');
const fs = process.getBuiltinModule('node:fs');
// A test may replace this function later, and count its calls.
const { readFileSync } = fs;
const { dirname, isAbsolute, join } = require('node:path');
const { constants, Script } = require('node:vm');

// The bundle's name, and so the cache's name, contains a content hash. V8 alone would accept the cache of any source of
// the same length.
const { name, parts } = MANIFEST;
const file = join(__dirname, name);

/**
 * A part must still load after the installation was upgraded or deleted, or when the process has run out of file
 * descriptors. The CLI keeps the file open. The library reads it whole, because a test may mock the file system.
 */
function openSource() {
  try {
    return require.main === module ? fs.openSync(file, 'r') : readFileSync(file);
  } catch (error) {
    throw error.code === 'ENOENT' ? movedError(error) : error;
  }
}

// Jest evaluates this file once per test file, in a sandbox whose `process` is a copy that never emits `exit`. What must
// exist only once is therefore kept on the real one.
const probe = new Script('process');
const realProcess = probe.runInThisContext();
const stateKey = Symbol.for(file);
if (realProcess[stateKey] === undefined) {
  const value = {
    source: openSource(),
    /** The compiled script of each part. */
    scripts: new Map(),
    /** The parts whose caches this process may improve, with the size of the cache that exists. */
    savedBytes: new Map(),
  };
  Object.defineProperty(realProcess, stateKey, { value });
}
const { source, scripts, savedBytes } = realProcess[stateKey];

/**
 * Returns the bytes of a cache's header that depend on V8's flags and build. Processes that differ in them would otherwise
 * keep replacing each other's caches. `v8.cachedDataVersionTag` also depends on the CPU, and its module is slow to load.
 */
function engineTag() {
  try {
    return probe.createCachedData().toString('hex', 12, 20);
  } catch {
    return 'unknown';
  }
}

const tag = engineTag();
const cacheName = (part) => `${name}.${part}.${process.version}-${process.platform}-${process.arch}-${tag}.cache`;
const chosenFolder = process.env.OTTLA_CACHE_DIR ? join(process.env.OTTLA_CACHE_DIR, 'code-cache') : undefined;

/** Returns the folder for a read-only installation. It throws if the user has none. */
function fallbackFolder() {
  const { HOME = '', LOCALAPPDATA = '', XDG_CACHE_HOME } = process.env;
  const inHome = join(HOME, process.platform === 'darwin' ? 'Library/Caches' : '.cache');
  const base = process.platform === 'win32' ? LOCALAPPDATA : XDG_CACHE_HOME || inHome;
  if (!isAbsolute(base)) throw new Error('The user has no cache folder.');
  return join(base, 'ottla', 'code-cache');
}

/** A cache is executable code, and the home folder of a container's user may be /tmp. */
function checkPrivate({ uid, gid, mode }, isAncestor = false) {
  if (process.platform === 'win32') return;
  const user = realProcess.geteuid();
  // Many systems give each user a group with the same ID, and a umask that lets it write.
  const isWritable = (mode & (user !== 0 && gid === user ? 0o002 : 0o022)) !== 0;
  // In a sticky folder, such as /tmp, nobody can replace another user's entries.
  if ((uid === user || uid === 0) && (!isWritable || (isAncestor && (mode & 0o1000) !== 0))) return;
  throw new Error('Other users can change the cache.');
}

/** Returns the real path of a folder. It throws if others can change that folder, or replace it through an ancestor. */
function privateFolder(folder) {
  const real = fs.realpathSync.native(folder);
  for (let path = real; path !== dirname(path); path = dirname(path)) checkPrivate(fs.statSync(path), path !== real);
  return real;
}

// V8 checks only the header of a cache, and aborts the process on damage after it. A file outside the installation,
// which survives a reinstallation, therefore ends with a CRC-32. A plain start does not pay for loading zlib.
const CRC_BYTES = 4;
const crc32 = (data) => process.getBuiltinModule('node:zlib').crc32(data);

function withCrc(data) {
  const bytes = Buffer.concat([data], data.length + CRC_BYTES);
  bytes.writeUInt32BE(crc32(data), data.length);
  return bytes;
}

function readInstalledCache(part) {
  try {
    return readFileSync(join(__dirname, cacheName(part)));
  } catch {
    return undefined;
  }
}

function readUserCache(part) {
  let opened;
  try {
    const folder = chosenFolder ?? fallbackFolder();
    // A packaged runtime usually has no file here, and an exception is slower than this check.
    if (!fs.existsSync(join(folder, cacheName(part)))) return undefined;
    opened = fs.openSync(join(privateFolder(folder), cacheName(part)), 'r');
    checkPrivate(fs.fstatSync(opened));
    const bytes = readFileSync(opened);
    const data = bytes.subarray(0, -CRC_BYTES);
    return crc32(data) === bytes.readUInt32BE(data.length) ? data : undefined;
  } catch {
    return undefined;
  } finally {
    if (opened !== undefined) fs.closeSync(opened);
  }
}

/**
 * A cache holds only the functions that had run when it was written. The core's is about half as large as its source after
 * `--version`, and about as large after a broker's start.
 */
const WARM_CORE_BYTES = 0.72 * parts.core[1];
const isThin = (part, data) => part === 'core' && data.length < WARM_CORE_BYTES;

function readCache(part) {
  if (chosenFolder !== undefined) return readUserCache(part) ?? readInstalledCache(part);
  const installed = readInstalledCache(part);
  return installed === undefined || isThin(part, installed) ? (readUserCache(part) ?? installed) : installed;
}

/** The cache is renamed into place, because another process or thread may be reading or writing it. */
function replaceCache(folder, part, bytes) {
  const path = join(folder, cacheName(part));
  const written = `${path}.${process.pid}-${realProcess.hrtime.bigint()}`;
  try {
    fs.writeFileSync(written, bytes, { flag: 'wx', mode: 0o644 });
    fs.renameSync(written, path);
  } finally {
    fs.rmSync(written, { force: true });
  }
}

function writeCache(part, data) {
  if (chosenFolder === undefined) {
    try {
      return replaceCache(__dirname, part, data);
    } catch (error) {
      if (!['EACCES', 'EPERM', 'EROFS'].includes(error.code)) throw error;
    }
  }
  const folder = chosenFolder ?? fallbackFolder();
  fs.mkdirSync(folder, { recursive: true, mode: 0o755 });
  replaceCache(privateFolder(folder), part, withCrc(data));
}

/** A cache is written again only if it has grown by this factor. */
const MIN_GROWTH = 1.05;
const SAVE_DELAY_MS = 2000;

function saveCache(part) {
  try {
    // The program may have changed V8's flags, and the next start would reject such a cache.
    const data = withDefaultFlags(() => (engineTag() === tag ? scripts.get(part).createCachedData() : undefined));
    if (data === undefined || data.length < savedBytes.get(part) * MIN_GROWTH) return;
    savedBytes.set(part, data.length);
    writeCache(part, data);
  } catch {
    // No folder is writable, which only makes startup slower.
  }
}

function saveCaches() {
  for (const part of savedBytes.keys()) saveCache(part);
}

function saveLater(part, existingBytes) {
  if (savedBytes.size === 0) realProcess.once('exit', saveCaches);
  savedBytes.set(part, existingBytes);
  // A process that is killed never emits `exit`.
  process.getBuiltinModule('node:timers').setTimeout(saveCache, SAVE_DELAY_MS, part).unref();
}

/** A test runner may kill its worker right after a short test, before any timer fires. */
function saveAfterFirstStart({ Broker }) {
  const { start } = Broker;
  let isSaved = false;
  Broker.start = (options) =>
    start.call(Broker, options).then((broker) => {
      if (!isSaved) saveCaches();
      isSaved = true;
      return broker;
    });
}

function withDefaultFlags(action) {
  return exports.withDefaultV8Flags === undefined ? action() : exports.withDefaultV8Flags(action);
}

/** A part is a function expression in ASCII. */
function readSource(part) {
  const [offset, length] = parts[part];
  if (typeof source !== 'number') return source.toString('latin1', offset, offset + length);
  const bytes = Buffer.allocUnsafeSlow(length);
  let cause;
  try {
    if (fs.readSync(source, bytes, 0, length, offset) === length) return bytes.toString('latin1');
  } catch (error) {
    cause = error;
  }
  throw new Error(
    `Ottla cannot load its part "${part}", because ${file} was changed or removed. Reinstall Ottla and restart it.`,
    { cause },
  );
}

function compile(part) {
  const cachedData = readCache(part);
  const options = {
    // The name in stack traces. The cache keeps it, so a full path would be that of the machine where the package was built.
    filename: `ottla/dist/bundle/${name}`,
    lineOffset: parts[part][2],
    cachedData,
    importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
  };
  const script = withDefaultFlags(() => new Script(readSource(part), options));
  scripts.set(part, script);
  if (cachedData === undefined || script.cachedDataRejected) saveLater(part, 0);
  // The run that left a thin cache of the core also left thin caches of the other parts that it loaded.
  else if (isThin(part, cachedData) || savedBytes.has('core')) saveLater(part, cachedData.length);
  return script;
}

function run(part) {
  const script = scripts.get(part) ?? compile(part);
  return script.runInThisContext()(exports, requireLazily, module, file, __dirname);
}

/** By part, the function that returns an export, or null while the part's top-level code runs. */
const loaded = new Map();

function loadPart(part) {
  if (loaded.get(part) === null)
    throw new Error(`Top-level code uses the part "${part}" while that part loads. See bundle-parts.js.`);
  if (!loaded.has(part)) {
    loaded.set(part, null);
    try {
      loaded.set(part, run(part));
    } finally {
      if (loaded.get(part) === null) loaded.delete(part);
    }
  }
  return loaded.get(part);
}

/** Returns an object that gets each property from `read` once, and then holds it as an ordinary property. */
function lazyExports(read) {
  const get = (_target, key, object) => Object.defineProperty(object, key, { value: read(key) })[key];
  return Object.create(new Proxy({}, { get }));
}

/** Each of these takes a millisecond or more to load. Only pino's own streams, which Ottla never creates, need `assert`. */
const LAZY_BUILT_IN = /^(node:(child_process|crypto|dns|os)|assert)$/;

/** Reads a property on every use, because a test may have replaced it with a stub that it later restores. */
function lazyBuiltIn(id) {
  let builtIn;
  const get = (_target, key) => {
    if (builtIn === undefined) builtIn = withDefaultFlags(() => process.getBuiltinModule(id));
    return builtIn[key];
  };
  return Object.create(new Proxy({}, { get }));
}

function requireLazily(id) {
  if (id.startsWith('./')) return lazyExports((key) => loadPart(id.slice(2))(key));
  if (LAZY_BUILT_IN.test(id)) return lazyBuiltIn(id);
  return process.getBuiltinModule(id) ?? require(id);
}

loadPart('entry');
if (savedBytes.get('core') < WARM_CORE_BYTES) saveAfterFirstStart(exports);
// The build and the tests use this. It is not part of the library.
exports.parts = { names: Object.keys(parts), loaded, load: loadPart };

// The bundle runs in the main realm, but a test runner may run this file and the test in a sandbox.
if (!(probe instanceof Object)) exports.serveRealm(exports, globalThis);
