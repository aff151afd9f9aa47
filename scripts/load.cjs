// Loads the bundle, which holds the library and the CLI, with V8's code cache. Compiling a megabyte of source would
// take longer than the rest of startup. The build copies this file next to the bundle and fills in the bundle's name.
// A process that finds no usable cache writes one when it exits; the build runs such a process. Each Node version and
// platform has its own cache. It is written beside the bundle, or into OTTLA_CACHE_DIR if that is set. If the folder is
// read-only, every start compiles the source.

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

const { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { constants, Script } = require('node:vm');

// The bundle's name, and so the cache's name, contains a content hash. V8 alone would accept the cache of any source of
// the same length.
const name = 'BUNDLE_FILE';
const file = join(__dirname, name);
const cacheName = `${name}.${process.version}-${process.platform}-${process.arch}.cache`;
const userCache = process.env.OTTLA_CACHE_DIR;
const cacheFolder = userCache ? join(userCache, 'code-cache') : __dirname;
const cacheFile = join(cacheFolder, cacheName);

// V8 checks only the header of a cache, and aborts the process on damage after it. A file in the user's cache folder,
// which survives a reinstallation, therefore ends with a CRC-32. A plain start does not pay for loading zlib.
const CRC_BYTES = 4;

function withCrc(data) {
  const bytes = require('node:buffer').Buffer.concat([data], data.length + CRC_BYTES);
  bytes.writeUInt32BE(require('node:zlib').crc32(data), data.length);
  return bytes;
}

function readCache(folder) {
  try {
    const bytes = readFileSync(join(folder, cacheName));
    if (folder === __dirname) return bytes;
    const data = bytes.subarray(0, -CRC_BYTES);
    return require('node:zlib').crc32(data) === bytes.readUInt32BE(data.length) ? data : undefined;
  } catch {
    return undefined;
  }
}

const cachedData = readCache(cacheFolder) ?? readCache(__dirname);
// The bundle is a single function expression in ASCII.
const script = new Script(readFileSync(file, 'latin1'), {
  // The name in stack traces. The cache keeps it, so a full path would be that of the machine where the package was built.
  filename: `ottla/dist/bundle/${name}`,
  cachedData,
  importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
});

if (cachedData === undefined || script.cachedDataRejected) {
  process.once('exit', () => {
    // The cache is renamed into place, because another process may be reading it.
    const written = `${cacheFile}.${process.pid}`;
    try {
      mkdirSync(cacheFolder, { recursive: true });
      try {
        const data = script.createCachedData();
        writeFileSync(written, userCache ? withCrc(data) : data);
        renameSync(written, cacheFile);
      } finally {
        rmSync(written, { force: true });
      }
    } catch {
      // The folder is read-only or is not a folder, which only makes startup slower.
    }
  });
}

script.runInThisContext()(exports, require, module, file, __dirname);

// The bundle runs in the main context, but Jest runs this file and the test in a sandbox that has its own Error class.
// Elsewhere this changes nothing.
Object.setPrototypeOf(exports.OttlaError.prototype, Error.prototype);
