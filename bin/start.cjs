/**
 * Starts a command from a cached bundle, because Node takes several times as long to load the
 * sources as separate files. This file is CommonJS, so that Node loads no type stripper either.
 *
 * The cache has one entry for each installation and user: a checksum, the bundle, its source map,
 * V8's compiled code, and a stamp of each file that it was made from. The entry is made again when
 * the checksum or a stamp differs. A stamp includes the inode and the ctime, which neither git nor
 * npm preserves. The sources run instead if no bundle can be made, if the cache is not writable, if
 * NODE_DISABLE_COMPILE_CACHE is set, and for `up`, whose server code is left out of the bundle.
 *
 * @typedef {import('../lib/binaries/src/bundle/command.ts').CommandBundle} Bundle
 */
const { accessSync, constants, mkdirSync, readFileSync, statSync } = require('node:fs');
const { SourceMap } = require('node:module');
const { homedir } = require('node:os');
const { dirname, isAbsolute, join } = require('node:path');
const { deserialize, serialize } = require('node:v8');
const { Script } = require('node:vm');
const { crc32, gunzipSync } = require('node:zlib');

const ROOT = dirname(__dirname);
/** A file that changed this recently could change again and keep its stamp. */
const SETTLED_MS = 2_000;

async function main() {
  const [entry] = process.argv.splice(2, 1);
  const isUp = entry === 'main' && process.argv.slice(2).find((it) => it !== '--') === 'up';
  const isBundled = !isUp && !process.env['NODE_DISABLE_COMPILE_CACHE'];
  const bundled = isBundled ? await loadBundle().catch(() => null) : null;
  await (bundled === null ? import(`../cli/src/${entry}.ts`) : bundled.start(entry));
}

async function loadBundle() {
  // As userCacheDir in lib/binaries, which is TypeScript.
  const xdg = process.env['XDG_CACHE_HOME'];
  const base = xdg?.startsWith('/') ? xdg : join(homedir(), '.cache');
  if (!isAbsolute(base)) return null;
  const folder = join(base, 'radondb-mysql', `command-${process.geteuid()}`);
  const path = join(folder, String(crc32(ROOT)));
  const cached = readEntry(path);
  if (cached !== null) return evaluate(cached).exports;

  mkdirSync(dirname(folder), { recursive: true });
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  accessSync(folder, constants.W_OK);
  const { addEntry, bundleCommand } = await import('../lib/binaries/src/bundle/command.ts');
  const bundle = await bundleCommand(ROOT);
  const { script, exports } = evaluate(bundle);
  const stamps = stampsOf(bundle);
  const settledAtMs = performance.timeOrigin - SETTLED_MS;
  if (bundle.inputs.every((it) => statSync(join(ROOT, it)).ctimeMs < settledAtMs)) {
    // After the evaluation, the compiled code includes the functions that it has called.
    const body = serialize({ ...bundle, stamps, cachedData: script.createCachedData() });
    const checksum = Buffer.alloc(4);
    checksum.writeUInt32LE(crc32(body));
    await addEntry(path, Buffer.concat([checksum, body])).catch(() => {});
  }
  return exports;
}

/** @param {string} path @returns {Bundle | null} null unless it is ours, intact and current. */
function readEntry(path) {
  try {
    if ([dirname(path), path].some((it) => statSync(it).uid !== process.geteuid())) return null;
    const file = readFileSync(path);
    if (file.readUInt32LE() !== crc32(file.subarray(4))) return null;
    const entry = deserialize(file.subarray(4));
    return entry.stamps === stampsOf(entry) ? entry : null;
  } catch {
    return null;
  }
}

/** @param {Bundle} bundle */
function stampsOf({ inputs }) {
  const stamps = inputs.map((input) => {
    const { ino, size, ctimeMs } = statSync(`${ROOT}/${input}`);
    return `${ino} ${size} ${ctimeMs}`;
  });
  return [process.version, ROOT, ...stamps].join();
}

/** @param {Bundle & { cachedData?: Buffer }} bundle */
function evaluate({ code, map, cachedData }) {
  const script = new Script(code.toString('latin1'), { filename: 'radondb-bundle', cachedData });
  const bundled = {};
  script.runInThisContext()(bundled, require);
  // Stack traces name the sources. Node's own support would parse the map at every start.
  const format = Error.prepareStackTrace;
  let sourceMap;
  Error.prepareStackTrace = (error, frames) =>
    format(error, frames).replace(/radondb-bundle:(\d+):(\d+)/g, (place, line, column) => {
      sourceMap ??= new SourceMap(JSON.parse(gunzipSync(map).toString()));
      const { fileName, lineNumber, columnNumber } = sourceMap.findOrigin(+line, +column);
      return fileName ? `${join(ROOT, fileName)}:${lineNumber}:${columnNumber}` : place;
    });
  return { script, exports: bundled.exports };
}

// As with a top-level await, a command that is left waiting for nothing does not report success.
process.once('exit', () => {
  process.exitCode ??= 13;
});
void main();
