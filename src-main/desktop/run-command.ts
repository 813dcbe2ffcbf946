// Runs a CLI command, such as `serve` or `topics`, in the desktop app's Electron process without opening a window.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { createReadStream } from 'node:fs'
import { Socket } from 'node:net'
import { Readable } from 'node:stream'
import { versionOf } from '../base/process/installation.ts'
import type { LaunchRequest } from './launch-request.ts'
import { formatRequestedHelp } from '../cli/help.ts'
import { openRequestedManual } from '../cli/manual-help.ts'
import { messageOf, printError } from '../base/process/process-end.ts'

/**
 * Prints the help, the manual or the version, or runs a command. `mainFolder` has the built entry scripts, one for each command.
 * The promise never resolves, because Electron would then continue its startup, which needs a display.
 */
export async function runWithoutWindow(mainFolder: string, request: Exclude<LaunchRequest, { kind: 'window' }>): Promise<never> {
  if (request.kind === 'help') return printAndExit(await formatRequestedHelp('desktop', request.of, process.stdout.columns))
  if (request.kind === 'manual')
    return openRequestedManual('desktop', mainFolder, request.words, process.stdout.isTTY).then(printAndExit, exitWithError)
  if (request.kind === 'version') return printAndExit(`${versionOf(mainFolder)}\n`)
  // Passes `--no-sandbox` on to worker processes, which run the same Electron executable and inherit the environment.
  if (process.argv.includes('--no-sandbox')) process.env['ELECTRON_DISABLE_SANDBOX'] = '1'
  if (process.platform === 'win32') reopenInput(process.stdin)
  // Importing the entry script runs the command, which reads its arguments from `process.argv`.
  const entry = join(mainFolder, `${request.name}.js`)
  process.argv = [process.execPath, entry, ...request.args]
  await import(/* @vite-ignore */ pathToFileURL(entry).href)
  // These two commands are done once the import resolves. The others keep running, and end the process themselves.
  const hasFinished = request.name === 'format' || request.name === 'export'
  if (hasFinished) return process.exit()
  return await new Promise<never>(() => undefined)
}

function exitWithError(error: unknown): never {
  printError(messageOf(error))
  process.exit(1)
}

/** Exits after the text has been written, which takes a moment if the output is a pipe. */
const printAndExit = (text: string): Promise<never> =>
  new Promise(() => {
    process.stdout.write(text, () => process.exit(0))
  })

/**
 * On Windows, Electron's `process.stdin` has already ended, so commands such as `console-producer` would read nothing. The property
 * cannot be replaced either. So this resets the existing object, `input`, and feeds it from the stream that `open` returns.
 */
export function reopenInput(input: Readable, open: () => Readable = openStandardInput): void {
  let source: Readable | undefined
  const endInput = () => input.push(null)
  const read = () => {
    source ??= open()
      .on('data', chunk => {
        const hasRoom = input.push(chunk)
        if (!hasRoom) source?.pause()
      })
      .once('end', endInput)
      // Windows reports the end of a pipe as an error.
      .once('error', endInput)
    source.resume()
  }
  // Runs the constructor of Readable again on the existing object, which resets its state and installs `read`.
  Reflect.apply(Readable, input, [{ read }])
}

function openStandardInput(): Readable {
  try {
    return new Socket({ fd: 0, readable: true, writable: false })
  } catch {
    // Standard input is not a pipe.
    return createReadStream('', { fd: 0 })
  }
}
