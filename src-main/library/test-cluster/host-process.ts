import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { WorkerOptions } from 'node:worker_threads'

/** The process of the program that calls `startCluster`. */
export interface HostProcess {
  readonly argv: readonly string[]
  readonly execArgv: readonly string[]
  readonly env: Readonly<Record<string, string | undefined>>
  /** The modules of Node itself that have been loaded. */
  readonly moduleLoadList?: readonly string[]
}

/**
 * Returns the options for the cluster's worker threads. By default a thread inherits Node's options, but two of them are harmful there:
 * - With `--input-type`, Node refuses to run a file.
 * - A setup file given with `--import` would start another cluster in every thread.
 * In these cases the thread inherits no options at all. Passing on just the others would fail, because Node rejects V8 and process-wide
 * options for a thread.
 */
export function threadOptions({ execArgv, env }: HostProcess): Pick<WorkerOptions, 'execArgv' | 'env'> {
  const inputTypeOption = /(^|[\s"])--input[-_]type/
  const { NODE_OPTIONS: nodeOptions = '', ...otherVariables } = env
  if (inputTypeOption.test(nodeOptions)) return { execArgv: [], env: otherVariables }
  const hasHarmfulOption = execArgv.some(argument => inputTypeOption.test(argument) || /^--import(=|$)/.test(argument))
  return hasHarmfulOption ? { execArgv: [] } : {}
}

/**
 * Detects node:test, Jest, Vitest and Mocha. Their environment variables alone are not enough, because a script that a test starts
 * inherits them.
 */
export function isTestRun({ argv, execArgv, env, moduleLoadList = [] }: HostProcess, globals: object): boolean {
  const { describe, it } = globals as { describe?: unknown; it?: unknown }
  if (typeof describe === 'function' && typeof it === 'function') return true
  if (execArgv.includes('--test') || moduleLoadList.includes('NativeModule test')) return true
  if ('__vitest_worker__' in globals) return true
  const isMainScriptJestOrVitest = /[\\/](node_modules|\.bin)[\\/]@?(jest|vitest)/.test(argv[1] ?? '')
  return isMainScriptJestOrVitest && (env['JEST_WORKER_ID'] ?? env['VITEST']) !== undefined
}

/** An older version of Node would fail later with a confusing message. */
export function requireSupportedNode(): void {
  const { node } = process.versions
  const [major = 0, minor = 0] = node.split('.').map(Number)
  if (major < 20 || (major === 20 && minor < 19)) throw new Error(`Brokerbench needs Node 20.19 or newer; this is ${node}.`)
}

/**
 * Returns the path of the script that the thread runs. The library is built twice, as `out/main/library.js` and as
 * `out/preload/library.cjs`, and the relative path works from both.
 */
export function findThreadEntry(): string {
  const entry = join(dirname(fileURLToPath(import.meta.url)), '..', 'main', 'cluster-thread.cjs')
  if (!existsSync(entry)) throw new Error(`Brokerbench is not built: ${entry} is missing. In a checkout, run: npm run build`)
  return entry
}
