// Speeds up the start of threads and processes by keeping V8's compiled code on disk (its code cache). To apply those caches, this file
// has its own small CommonJS loader for the app's bundles.
import { createHash, type Hash } from 'node:crypto'
import { accessSync, constants, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { cachedDataVersionTag } from 'node:v8'
import { Script } from 'node:vm'
import { getEnvironmentData } from 'node:worker_threads'
import { discardPathSync, replaceFileSync } from '../files/file-operations.ts'
import { isDevelopmentBuild } from './development.ts'

const digestBytes = 32
const cacheAgeMaxMs = 30 * 24 * 3_600_000

/** Saves the code that V8 has compiled so far for one file, if the folder can be written. */
type SaveCache = () => void

/**
 * Runs a bundled CommonJS file, and the chunks that it requires, with the V8 code caches that an earlier thread or process has saved in
 * `folder`. This saves a third of the CPU time of a broker's start. `onUncached` is called for each file without a usable cache. Returns
 * the file's exports.
 *
 * A cache file starts with a digest of the source and the cached data, since V8 detects neither corruption nor a changed source of the
 * same length. Each combination of V8 version and flags has its own file.
 */
export function runWithCompiledCode(entry: string, folder: string, onUncached: (save: SaveCache) => void): unknown {
  const modules = new Map<string, { exports: unknown }>()
  const requirePackage = createRequire(entry)
  // Node applies source maps only to the modules that it loads itself.
  if (isDevelopmentBuild) return requirePackage(entry)
  function load(path: string): unknown {
    const loadedModule = modules.get(path)
    if (loadedModule !== undefined) return loadedModule.exports
    const runModule = compile(path, folder, onUncached)
    const module = { exports: {} }
    modules.set(path, module)
    const require = (name: string): unknown => (name.startsWith('.') ? load(join(dirname(path), name)) : requirePackage(name))
    runModule(module.exports, require, module, path, dirname(path))
    return module.exports
  }
  return load(entry)
}

interface BundleOptions {
  /** Other threads are about to run the same bundle. The desktop app then also saves missing caches as soon as it has loaded. */
  readonly isShared?: boolean
}

/** Runs the bundle `name` of the build folder `mainFolder` in this thread. Saves missing caches shortly after the start, and at exit. */
export function runBundle(mainFolder: string, name: string, { isShared = false }: BundleOptions = {}): unknown {
  // Only the desktop app sets this cache folder. Otherwise, the caches are kept next to the build folder.
  const desktopFolder = getEnvironmentData('compiledFolder') as string | undefined
  const folder = desktopFolder ?? join(mainFolder, '..', 'compiled')
  // V8 compiles lazily, so a later save holds more code. But a killed process, such as a broker in a test, never reaches its exit
  // event, so the caches are also saved after these delays. Saving is slow and the desktop app is rarely killed, so it has only one.
  const saveDelaysMs = desktopFolder === undefined ? [250, 500, 1_000, 3_000] : [5_000]
  const cacheSavers: SaveCache[] = []
  process.once('exit', () => cacheSavers.map(save => save()))
  const exports = runWithCompiledCode(join(mainFolder, name), folder, save => {
    cacheSavers.push(save)
    for (const afterMs of saveDelaysMs) setTimeout(save, afterMs).unref()
  })
  if (isShared && desktopFolder !== undefined) for (const save of cacheSavers) save()
  return exports
}

/** Compiles a file, with its cache if there is one. Returns the module as a function, wrapped in the same way as by Node's own loader. */
function compile(path: string, folder: string, onUncached: (save: SaveCache) => void) {
  const source = readFileSync(path)
  // The flags may have changed by the time the cache is saved.
  const findCachePath = () => join(folder, `${basename(path)}-${cachedDataVersionTag()}`)
  const sourceHash = createHash('sha256').update(source)
  const cachedData = readCache(findCachePath(), sourceHash)
  const script = new Script(`(function (exports, require, module, __filename, __dirname) {${source.toString()}\n})`, {
    filename: path,
    ...(cachedData && { cachedData }),
  })
  if (cachedData === undefined || script.cachedDataRejected === true)
    onUncached(() => saveCache(findCachePath(), sourceHash, script))
  return script.runInThisContext() as (...values: readonly unknown[]) => void
}

/** Returns undefined if the cache is missing, corrupt or made from another source. */
function readCache(path: string, sourceHash: Hash): Buffer | undefined {
  try {
    const saved = readFileSync(path)
    const data = saved.subarray(digestBytes)
    return computeDigest(sourceHash, data).equals(saved.subarray(0, digestBytes)) ? data : undefined
  } catch {
    return undefined
  }
}

function saveCache(path: string, sourceHash: Hash, script: Script): void {
  try {
    mkdirSync(dirname(path), { recursive: true })
    accessSync(dirname(path), constants.W_OK)
    const data = script.createCachedData()
    replaceFileSync(path, Buffer.concat([computeDigest(sourceHash, data), data]), { mode: 0o666, flush: false, waitMs: 0 })
    discardOldCaches(dirname(path))
  } catch {
    // An installed app often cannot write to its own folder. Each thread then compiles the code itself.
  }
}

/**
 * Deletes the caches that are older than 30 days. They would pile up, because chunks get new names with every version of the app. A
 * deleted cache that is still needed is simply saved again.
 */
function discardOldCaches(folder: string): void {
  for (const path of readdirSync(folder).map(name => join(folder, name)))
    if (Date.now() - statSync(path).mtimeMs > cacheAgeMaxMs) discardPathSync(path, { waitMs: 0 })
}

const computeDigest = (sourceHash: Hash, data: Uint8Array): Buffer => sourceHash.copy().update(data).digest()
