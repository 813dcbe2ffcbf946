// Runs a command of the CLI as a user would, and measures it.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'

const printUsage = 'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))'

export const startWithRegistry = run => run.startCluster({ args: ['--no-ui', '--registry-port', '0'] })

/** The time includes the start of the command. */
export async function measureCommand(run, { bootstrap, registry }, args, { expectedStatus = 0, env = {} } = {}) {
  const command = [join(run.checkout, 'out', 'main', 'kafka-commands.js'), ...args, '-b', bootstrap, '--registry', registry]
  const options = { env: { ...process.env, ...env } }
  const startMs = performance.now()
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--import', printUsage, ...command], options).catch(
    error => {
      if (error.code !== expectedStatus || error.stdout === '') throw error
      return error
    },
  )
  const seconds = (performance.now() - startMs) / 1_000
  return { stdout, seconds, peakMb: (JSON.parse(stderr.trim().split('\n').at(-1)).maxRSS * 1_024) / 1e6 }
}
