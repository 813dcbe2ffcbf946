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
 * On Windows, Electron provides `process.stdin` as an already ended stream that cannot be replaced, so `console-producer` and `mcp` would
 * read nothing. This reinitializes the same object as a new stream that reads from `open()`.
 */
export function reopenInput(input: Readable, open: () => Readable = standardInput): void {
  let source: Readable | undefined
  const end = () => input.push(null)
  const read = () => {
    // Windows reports the end of a pipe as an error.
    source ??= open()
      .on('data', chunk => {
        const hasRoom = input.push(chunk)
        if (!hasRoom) source?.pause()
      })
      .once('end', end)
      .once('error', end)
    source.resume()
  }
  Reflect.apply(Readable, input, [{ read }])
}

function standardInput(): Readable {
  try {
    return new Socket({ fd: 0, readable: true, writable: false })
  } catch {
    // Standard input is not a pipe.
    return createReadStream('', { fd: 0 })
  }
}

/** Runs a command that needs no window. Never resolves, so that Electron does not look for a display. */
export async function runWithoutWindow(mainFolder: string, request: Exclude<LaunchRequest, { kind: 'window' }>): Promise<never> {
  if (request.kind === 'help') return end(await formatRequestedHelp('desktop', request.of, process.stdout.columns))
  if (request.kind === 'manual')
    return openRequestedManual('desktop', mainFolder, request.words, process.stdout.isTTY).then(end, fail)
  if (request.kind === 'version') return end(`${versionOf(mainFolder)}\n`)
  // Worker processes run the same executable, so they need the switch as well.
  if (process.argv.includes('--no-sandbox')) process.env['ELECTRON_DISABLE_SANDBOX'] = '1'
  if (process.platform === 'win32') reopenInput(process.stdin)
  const entry = join(mainFolder, `${request.name}.js`)
  process.argv = [process.execPath, entry, ...request.args]
  await import(/* @vite-ignore */ pathToFileURL(entry).href)
  if (request.name === 'format' || request.name === 'export') return process.exit()
  return await new Promise<never>(() => undefined)
}

function fail(error: unknown): never {
  printError(messageOf(error))
  process.exit(1)
}

/** Exits after the text has been written, which takes a moment if the output is a pipe. */
const end = (text: string): Promise<never> =>
  new Promise(() => {
    process.stdout.write(text, () => process.exit(0))
  })
