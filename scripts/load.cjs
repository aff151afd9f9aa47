// Loads the parts of the bundle on first use, each with its own V8 code cache. Compiling the core from source would take
// longer than the rest of startup. The build copies this file next to the bundle and fills in the manifest.
// A process that finds no usable cache writes one when it exits; the build runs such processes. Each Node version and
// platform has its own caches. They are written beside the bundle, or into OTTLA_CACHE_DIR if that is set. If the folder
// is read-only, every start compiles the source.

// This check comes first, and uses old syntax, so that every release of Node.js can run it. It matches `engines` in
// package.json: 21 and early releases of 22 lack `process.getBuiltinModule` and TLS's `allowPartialTrustChain`. Bun and
// Deno report a version of Node.js that says little about them.
const [major, minor] = process.versions.node.split('.').map(Number);
const isSupported = major > 22 || (major === 22 && minor >= 9) || (major === 20 && minor >= 19);
if (!isSupported && process.versions.bun === undefined && process.versions.deno === undefined) {
  const message = `Node.js ${process.versions.node} is not supported. Use 20.19 or a later 20.x, or 22.9 or later.`;
  if (require.main !== module) throw new Error(`Ottla: ${message}`);
  console.error(`ottla: ${message}`);
  process.exit(1);
}

const { Buffer } = require('node:buffer');
const { mkdirSync, openSync, readFileSync, readSync, renameSync, rmSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { constants, Script } = require('node:vm');

// The bundle's name, and so the cache's name, contains a content hash. V8 alone would accept the cache of any source of
// the same length.
const { name, parts } = MANIFEST;
const file = join(__dirname, name);
const cacheName = (part) => `${name}.${part}.${process.version}-${process.platform}-${process.arch}.cache`;
const userCache = process.env.OTTLA_CACHE_DIR;
const cacheFolder = userCache ? join(userCache, 'code-cache') : __dirname;

// V8 checks only the header of a cache, and aborts the process on damage after it. A file in the user's cache folder,
// which survives a reinstallation, therefore ends with a CRC-32. A plain start does not pay for loading zlib.
const CRC_BYTES = 4;

function withCrc(data) {
  const bytes = Buffer.concat([data], data.length + CRC_BYTES);
  bytes.writeUInt32BE(require('node:zlib').crc32(data), data.length);
  return bytes;
}

function readCache(folder, part) {
  try {
    const bytes = readFileSync(join(folder, cacheName(part)));
    if (folder === __dirname) return bytes;
    const data = bytes.subarray(0, -CRC_BYTES);
    return require('node:zlib').crc32(data) === bytes.readUInt32BE(data.length) ? data : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(part, script) {
  const cacheFile = join(cacheFolder, cacheName(part));
  // The cache is renamed into place, because another process may be reading it.
  const written = `${cacheFile}.${process.pid}`;
  try {
    mkdirSync(cacheFolder, { recursive: true });
    try {
      const data = withDefaultFlags(() => script.createCachedData());
      writeFileSync(written, userCache ? withCrc(data) : data);
      renameSync(written, cacheFile);
    } finally {
      rmSync(written, { force: true });
    }
  } catch {
    // The folder is read-only or is not a folder, which only makes startup slower.
  }
}

function withDefaultFlags(action) {
  return exports.withDefaultV8Flags === undefined ? action() : exports.withDefaultV8Flags(action);
}

// The file stays open, so that a part still loads after the installation was upgraded or deleted, or when the process has
// run out of file descriptors.
const descriptor = openSync(file, 'r');

/** A part is a function expression in ASCII. */
function readSource(part) {
  const [offset, length] = parts[part];
  const bytes = Buffer.allocUnsafeSlow(length);
  let cause;
  try {
    if (readSync(descriptor, bytes, 0, length, offset) === length) return bytes.toString('latin1');
  } catch (error) {
    cause = error;
  }
  throw new Error(
    `Ottla cannot load its part "${part}", because ${file} was changed or removed. Reinstall Ottla and restart it.`,
    { cause },
  );
}

const uncached = new Map();

function run(part) {
  const cachedData = (userCache ? readCache(cacheFolder, part) : undefined) ?? readCache(__dirname, part);
  const options = {
    // The name in stack traces. The cache keeps it, so a full path would be that of the machine where the package was built.
    filename: `ottla/dist/bundle/${name}`,
    lineOffset: parts[part][2],
    cachedData,
    importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
  };
  const script = withDefaultFlags(() => new Script(readSource(part), options));
  if (cachedData === undefined || script.cachedDataRejected) {
    if (uncached.size === 0)
      process.once('exit', () => {
        for (const entry of uncached) writeCache(...entry);
      });
    uncached.set(part, script);
  }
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

/** Each of these takes a millisecond or more to load. */
const LAZY_BUILT_IN = /^node:(child_process|crypto|dns|os)$/;

function requireLazily(id) {
  if (id.startsWith('./')) return lazyExports((key) => loadPart(id.slice(2))(key));
  if (LAZY_BUILT_IN.test(id)) return lazyExports((key) => withDefaultFlags(() => process.getBuiltinModule(id))[key]);
  return process.getBuiltinModule(id) ?? require(id);
}

loadPart('entry');
// The build and the tests use this. It is not part of the library.
exports.parts = { names: Object.keys(parts), loaded, load: loadPart };

// The bundle runs in the main context, but Jest runs this file and the test in a sandbox that has its own Error class.
// Elsewhere this changes nothing.
Object.setPrototypeOf(exports.OttlaError.prototype, Error.prototype);
