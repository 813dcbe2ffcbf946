import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { freePortRun } from '../system/free-ports.ts'

export const projectFolder = dirname(dirname(dirname(dirname(fileURLToPath(import.meta.url)))))
const readyTimeoutMs = 60_000

export interface ServeProcess {
  readonly bootstrap: string
  /** The address for the browser, with its token. */
  readonly workbench: string
  readonly dataFolder: string
  readonly process: ChildProcess
  readonly readyLine: string
  /** Everything on stderr so far. */
  stderr(): string
  /** Resolves with the exit status. `SIGKILL` simulates a crash. */
  stop(signal?: NodeJS.Signals): Promise<number | null>
}

interface ServeOptions {
  readonly args?: readonly string[]
  readonly nodeArgs?: readonly string[]
  readonly dataFolder?: string
  readonly port?: number
  /** Runs `brokerbench open` on this log directory instead. */
  readonly open?: string
}

/** Starts the built `brokerbench serve` as a user would, on free ports, and with a new data directory unless one is given. */
export async function startServe(options: ServeOptions = {}): Promise<ServeProcess> {
  const dataFolder = options.dataFolder ?? newDataFolder()
  const port = options.port ?? (await freePortRun(3))
  const program = (name: string) => join(projectFolder, 'out', 'main', name)
  const start = options.open === undefined ? [program('serve.js')] : [program('open.js'), options.open]
  const args = [...(options.nodeArgs ?? []), ...start, '--port', String(port), '--data', dataFolder, ...(options.args ?? [])]
  const child = spawn(process.execPath, args, { cwd: projectFolder, stdio: ['ignore', 'pipe', 'pipe'] })
  let stderr = ''
  child.stderr.on('data', (text: Uint8Array) => (stderr += String(text)))
  const exited = new Promise<number | null>(resolve => child.once('exit', resolve))
  const readyLine = await Promise.race([
    firstReadyLine(child),
    exited.then(status => Promise.reject(new Error(`serve ended with status ${status}: ${stderr}`))),
  ])
  return {
    bootstrap: /bootstrap=(\S+)/.exec(readyLine)?.[1] ?? '',
    workbench: /workbench=(\S+)/.exec(readyLine)?.[1] ?? '',
    dataFolder,
    process: child,
    readyLine,
    stderr: () => stderr,
    stop: signal => {
      child.kill(signal ?? 'SIGTERM')
      return exited
    },
  }
}

export const newDataFolder = (): string => mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
export const removeDataFolder = (folder: string): void => rmSync(folder, { recursive: true, force: true })

function firstReadyLine(child: ChildProcess): Promise<string> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('serve printed no ready line')), readyTimeoutMs)
    if (child.stdout === null) throw new Error('serve has no stdout')
    createInterface({ input: child.stdout }).on('line', line => {
      if (!line.startsWith('ready ')) return
      clearTimeout(timer)
      resolve(line)
    })
  })
}
