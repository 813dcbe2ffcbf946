import { execFile, spawn, type SpawnOptions } from 'node:child_process'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import type * as client from '../../../broker-core/client/node/index.ts'

type Place = Pick<SpawnOptions, 'cwd' | 'env' | 'shell' | 'timeout'>

/** Resolves with the output of a program that ends with status 0. Otherwise rejects with all that it has printed. */
export async function run(program: string, args: readonly string[], place: Place = {}): Promise<string> {
  try {
    return (await promisify(execFile)(program, args, { maxBuffer: 50_000_000, timeout: 200_000, ...place })).stdout
  } catch (error) {
    const { message, stdout = '' } = error as Error & { stdout?: string }
    throw new Error(`${message}\n${stdout}`, { cause: error })
  }
}

export function npm(args: readonly string[], cwd: string): Promise<string> {
  if (process.platform !== 'win32') return run('npm', args, { cwd })
  return run(
    'npm.cmd',
    args.map(argument => `"${argument}"`),
    { cwd, shell: true },
  )
}

/** A program that runs until it is stopped. */
export interface Running {
  /** Rejects if the program ends without one. */
  readonly firstLine: Promise<string>
  stop(): Promise<void>
}

export function start(program: string, args: readonly string[], place: Place = {}): Running {
  const child = spawn(program, args, { ...place, stdio: ['pipe', 'pipe', 'pipe'] })
  const ended = new Promise<number | null>(resolve => child.once('close', resolve))
  let complaints = ''
  child.stderr.on('data', text => (complaints += String(text)))
  const firstLine = new Promise<string>((resolve, reject) => {
    createInterface({ input: child.stdout }).once('line', resolve)
    void ended.then(status => reject(new Error(`${args.join(' ')} ended with ${status}: ${complaints}`)))
  })
  firstLine.catch(() => undefined)
  return {
    firstLine,
    async stop() {
      child.kill()
      await ended
    },
  }
}

/** A built Brokerbench, in a checkout or in `node_modules`, and the Node that runs it. */
export interface Installation {
  readonly folder: string
  readonly node: string
  readonly env: NodeJS.ProcessEnv
}

export const commandOf = ({ folder }: Installation): string => join(folder, 'src-main', 'setup', 'brokerbench.mjs')

/** Its built client, which loads much faster than the sources. */
export const loadClient = ({ folder }: Installation): typeof client =>
  createRequire(import.meta.url)(join(folder, 'out', 'preload', 'client.cjs')) as typeof client

/** Runs one of its commands to the end. */
export const runCommand = (installation: Installation, args: readonly string[]): Promise<string> =>
  run(installation.node, [commandOf(installation), ...args], { env: installation.env })

export interface Served {
  /** The fields of the `ready` line. */
  readonly ready: { readonly bootstrap: string; readonly workbench: string; readonly registry?: string; readonly secure?: string }
  stop(): Promise<void>
}

const quickStart = [
  'offsets.topic.num.partitions=1',
  'transaction.state.log.num.partitions=1',
  'group.initial.rebalance.delay.ms=0',
]
/** One broker on free ports. */
export const smallClusterFlags = [
  '--brokers',
  '1',
  '--port',
  '0',
  '--ui-port',
  '0',
  ...quickStart.flatMap(it => ['--override', it]),
]

export const serve = (installation: Installation, args: readonly string[]): Promise<Served> =>
  startServer(installation, ['serve', ...smallClusterFlags, ...args])

/** Runs a command that prints a `ready` line. */
export async function startServer(installation: Installation, args: readonly string[]): Promise<Served> {
  const { firstLine, stop } = start(installation.node, [commandOf(installation), ...args], { env: installation.env })
  const fields = [...(await firstLine).matchAll(/ (\w+)=(\S+)/g)].map(([, name, value]) => [name, value])
  return { ready: Object.fromEntries(fields) as Served['ready'], stop }
}
