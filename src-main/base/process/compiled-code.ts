import { createHash, type Hash } from 'node:crypto'
import { accessSync, constants, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { cachedDataVersionTag } from 'node:v8'
import { Script } from 'node:vm'
import { getEnvironmentData } from 'node:worker_threads'
import { discardPathSync, replaceFileSync } from '../files/file-operations.ts'

const digestBytes = 32
const cacheAgeMaxMs = 30 * 24 * 3_600_000

/** Saves the code that V8 has compiled so far for one file, if the folder can be written. */
type Save = () => void

/**
 * Runs a bundled CommonJS file, and the chunks that it requires, with the V8 code caches that an earlier thread or process has saved in
 * `folder`. This saves a third of the CPU time of a broker's start. `onUncached` is called for each file without a usable cache. Returns
 * the file's exports.
 *
 * A cache file starts with a digest of the source and the cached data, since V8 detects neither corruption nor a changed source of the
 * same length. Each combination of V8 version and flags has its own file.
 */
export function runWithCompiledCode(entry: string, folder: string, onUncached: (save: Save) => void): unknown {
  const modules = new Map<string, { exports: unknown }>()
  const requirePackage = createRequire(entry)
  function load(path: string): unknown {
    const loaded = modules.get(path)
    if (loaded !== undefined) return loaded.exports
    const run = compile(path, folder, onUncached)
    const module = { exports: {} }
    modules.set(path, module)
    const require = (name: string): unknown => (name.startsWith('.') ? load(join(dirname(path), name)) : requirePackage(name))
    run(module.exports, require, module, path, dirname(path))
    return module.exports
  }
  return load(entry)
}

/** Runs a bundle of the build folder in this thread, and saves its caches once V8 has compiled what a short run needs. */
export function runBundle(mainFolder: string, name: string): unknown {
  const desktopFolder = getEnvironmentData('compiledFolder') as string | undefined
  const folder = desktopFolder ?? join(mainFolder, '..', 'compiled')
  // Saving takes as long as compiling. The desktop app is rarely killed, so it need not save again and again while it starts.
  const delaysMs = desktopFolder === undefined ? [250, 500, 1_000, 3_000] : [5_000]
  const saves: Save[] = []
  // The caches are most complete when the thread exits. But a killed broker, as in tests, gets no exit event, so save earlier too.
  process.once('exit', () => saves.map(save => save()))
  return runWithCompiledCode(join(mainFolder, name), folder, save => {
    saves.push(save)
    for (const afterMs of delaysMs) setTimeout(save, afterMs).unref()
  })
}

function compile(path: string, folder: string, onUncached: (save: Save) => void) {
  const source = readFileSync(path)
  const saved = join(folder, `${basename(path)}-${cachedDataVersionTag()}`)
  const sourceHash = createHash('sha256').update(source)
  const cachedData = readCompiled(saved, sourceHash)
  const script = new Script(`(function (exports, require, module, __filename, __dirname) {${source.toString()}\n})`, {
    filename: path,
    ...(cachedData && { cachedData }),
  })
  if (cachedData === undefined || script.cachedDataRejected === true) onUncached(() => saveCompiled(saved, sourceHash, script))
  return script.runInThisContext() as (...values: readonly unknown[]) => void
}

function readCompiled(path: string, sourceHash: Hash): Buffer | undefined {
  try {
    const saved = readFileSync(path)
    const data = saved.subarray(digestBytes)
    return digestOf(sourceHash, data).equals(saved.subarray(0, digestBytes)) ? data : undefined
  } catch {
    return undefined
  }
}

function saveCompiled(path: string, sourceHash: Hash, script: Script): void {
  try {
    mkdirSync(dirname(path), { recursive: true })
    accessSync(dirname(path), constants.W_OK)
    const data = script.createCachedData()
    replaceFileSync(path, Buffer.concat([digestOf(sourceHash, data), data]), { mode: 0o666, flush: false, waitMs: 0 })
    discardOldCaches(dirname(path))
  } catch {
    // An installed app often cannot write to its own folder. Each thread then compiles the code itself.
  }
}

/** Chunks get new names with every version of the app. A cache that is deleted although it is still needed is simply saved again. */
function discardOldCaches(folder: string): void {
  for (const path of readdirSync(folder).map(name => join(folder, name)))
    if (Date.now() - statSync(path).mtimeMs > cacheAgeMaxMs) discardPathSync(path, { waitMs: 0 })
}

const digestOf = (sourceHash: Hash, data: Uint8Array): Buffer => sourceHash.copy().update(data).digest()
