import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { listCommandSwitches, ownImage, versionOf } from '../../base/process/installation.ts'
import { CommandFailure } from './failure.ts'
import { type CommandIo, OutputClosed } from './io.ts'
import { writeFailure } from '../../base/files/file-errors.ts'

const signalStatus = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129, SIGBREAK: 149 } as const

/** The I/O of the current process. `mainFolder` contains the built entry points. `interruptedStatus` is the exit status after a signal. */
export function processIo(mainFolder: string): CommandIo & { interruptedStatus(): number | undefined } {
  let interrupted: number | undefined
  let canceller: AbortController | undefined
  let failure: Error | undefined
  process.stdout.on('error', error => (failure = outputError(error)))
  // Ignore errors: there is no other place to report them.
  process.stderr.on('error', () => {})
  return {
    write(data) {
      if (failure !== undefined) return Promise.reject(failure)
      // Resolves when the data has been written, so that nothing piles up and errors are noticed.
      return new Promise((resolve, reject) => {
        process.stdout.write(data, error => (error === null || error === undefined ? resolve() : reject(outputError(error))))
      })
    },
    printError: line => void process.stderr.write(`${line}\n`),
    input: process.stdin as AsyncIterable<Uint8Array>,
    isTerminal: process.stdout.isTTY,
    isErrorTerminal: process.stderr.isTTY,
    isInteractive: process.stdout.isTTY && process.stdin.isTTY,
    columns: process.stdout.columns,
    version: versionOf(mainFolder),
    become: (program, words) => becomeProgram(join(mainFolder, `${program}.js`), words),
    program: programOf(process),
    environment: name => process.env[name],
    readFile: readNamedFile,
    get signal() {
      canceller ??= cancelledBySignals(status => (interrupted = status))
      return canceller.signal
    },
    interruptedStatus: () => interrupted,
  }
}

async function becomeProgram(entry: string, words: readonly string[]): Promise<never> {
  process.argv = [process.execPath, entry, ...words]
  await import(/* @vite-ignore */ pathToFileURL(entry).href)
  return new Promise<never>(() => undefined)
}

/**
 * Returns the command that starts this program. An AppImage is started by its own file, because the running executable is in a
 * temporary mount.
 */
export function programOf({ execPath, argv, env, versions, defaultApp, platform }: RunningProgram): readonly string[] {
  const isInstalled = versions['electron'] !== undefined && defaultApp !== true
  if (!isInstalled) return [execPath, argv[1] ?? '']
  return [ownImage(env, execPath) ?? execPath, ...listCommandSwitches(platform)]
}

type RunningProgram = Pick<NodeJS.Process, 'execPath' | 'argv' | 'env' | 'platform'> & {
  readonly versions: Readonly<Record<string, string | undefined>>
  /** Set by Electron when it runs a checkout. */
  readonly defaultApp?: boolean
}

function outputError(error: Error): Error {
  const code = (error as NodeJS.ErrnoException).code
  if (['EPIPE', 'ECONNRESET', 'ERR_STREAM_DESTROYED'].includes(code ?? '')) return new OutputClosed()
  return new CommandFailure(writeFailure(error, 'cannot write the output').message)
}

/** The second signal ends the process immediately. */
function cancelledBySignals(interrupted: (status: number) => void): AbortController {
  const canceller = new AbortController()
  for (const [name, status] of Object.entries(signalStatus)) {
    process.on(name, () => {
      if (canceller.signal.aborted) process.exit(status)
      interrupted(status)
      canceller.abort()
    })
  }
  return canceller
}

const fileProblems: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'it is a folder',
  EACCES: 'this user may not read it',
}

export function readNamedFile(path: string): Uint8Array {
  try {
    return readFileSync(path)
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    throw new CommandFailure(`cannot read ${path}: ${fileProblems[code] ?? message}`)
  }
}
