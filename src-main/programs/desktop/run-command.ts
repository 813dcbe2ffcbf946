import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { versionOf } from '../../base/package-version.ts'
import type { ProgramRequest } from './program-request.ts'
import { reopenInput } from './standard-input.ts'

/** Runs a command that needs no window. Never resolves, so that Electron does not look for a display. */
export async function runWithoutWindow(mainFolder: string, request: Exclude<ProgramRequest, { kind: 'window' }>): Promise<never> {
  if (request.kind === 'help') return end(usage)
  if (request.kind === 'version') return end(`${versionOf(mainFolder)}\n`)
  // Its worker processes run the same program, so they need the switch as well.
  if (process.argv.includes('--no-sandbox')) process.env['ELECTRON_DISABLE_SANDBOX'] = '1'
  if (process.platform === 'win32') reopenInput(process.stdin)
  const entry = join(mainFolder, `${request.name}.js`)
  process.argv = [process.execPath, entry, ...request.args]
  await import(/* @vite-ignore */ pathToFileURL(entry).href)
  if (request.name === 'format') return process.exit()
  return await new Promise<never>(() => undefined)
}

/** Exits after the text has been written, which takes a moment if the output is a pipe. */
const end = (text: string): Promise<never> =>
  new Promise(() => {
    process.stdout.write(text, () => process.exit(0))
  })

/** The help text of the installed program. The npm package has a longer one. */
const usage = `usage: brokerbench [--brokers N] [--port P] [--data DIR] [--registry-port P] [--override name=value]…
        the window, with a cluster of its own; where it runs already, it comes to the front

  open HOST:PORT | DIR
        the window on another cluster, or on a log directory (read only)
  serve [--brokers N] [--port P] [--data DIR | --ephemeral] [--ui-port P | --no-ui] [--registry-port P]
        [--override name=value]… [--ready-json]
        the cluster without a window, until it is stopped
  broker --config server.properties
  format --config server.properties --cluster-id ID [--standalone]
        one broker as a process, and its directories
  topics, console-producer, console-consumer, consumer-groups, configs, browse, lag, mcp, …
        Kafka's own commands and a few more; each explains itself with --help
  --version, --help
`
