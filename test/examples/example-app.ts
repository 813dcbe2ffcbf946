import { spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { defaultDataDirectory } from '../../src-main/settings/directories.ts'
import { projectFolder, startServe } from '../helpers/app/serve-process.ts'
import { startSampleShop } from './sample-shop.ts'

export interface ExampleApp {
  /** Opens a shell in an empty folder. Its processes end with the current test. */
  openShell(): ExampleShell
  stop(): Promise<void>
}

interface ExampleShell {
  /** Resolves when the script has ended, or with `untilOutput` at its first line of output. Rejects if it fails or finds nothing. */
  run(script: string, options: { readonly untilOutput: boolean }): Promise<string>
}

/** Commands print these with status 0, but an example that does is of no use to its reader. */
const deadEnd = /No scanned record|Not found|Copied 0 records|No known client/

/** What a reader has: a running app with its default data directory. Its ports are not the defaults. */
export async function startExampleApp({ withShop }: { readonly withShop: boolean }): Promise<ExampleApp> {
  const home = mkdtempSync(join(tmpdir(), 'brokerbench-examples-'))
  const env = createEnvironment(home)
  const dataFolder = defaultDataDirectory({ platform: process.platform, home, environment: env })
  const overrides = [
    'offsets.topic.num.partitions=3',
    'transaction.state.log.num.partitions=3',
    'group.initial.rebalance.delay.ms=0',
  ]
  const args = ['--ui-port', '0', '--registry-port', '0', ...overrides.flatMap(it => ['--override', it])]
  const app = await startServe({ dataFolder, args })
  const stop = async () => {
    await app.stop('SIGKILL')
    rmSync(home, { recursive: true, force: true, maxRetries: 5 })
  }
  try {
    if (withShop) await startSampleShop(app)
  } catch (error) {
    await stop()
    throw error
  }
  const ports = app.bootstrap.split(',').map(address => address.split(':')[1])
  const registryPort = /registry=\S+:(\d+)/.exec(app.readyLine)?.[1]
  const withRealPorts = (script: string) =>
    script
      .replaceAll(/(?<=localhost:|127\.0\.0\.1:)909[234]\b/g, port => ports[Number(port) - 9092] ?? port)
      .replaceAll(/(?<=localhost:|127\.0\.0\.1:)8081\b/g, registryPort ?? '')
  return { openShell: () => openShell(mkdtempSync(join(home, 'work-')), env, withRealPorts), stop }
}

function openShell(cwd: string, env: NodeJS.ProcessEnv, withRealPorts: (script: string) => string): ExampleShell {
  const processGroups: number[] = []
  onTestFinished(() => {
    for (const id of processGroups) killGroup(id)
  })
  return {
    run(script, { untilOutput }) {
      const shell = spawn('bash', ['-e', '-c', withRealPorts(script)], {
        cwd,
        env,
        detached: true,
        stdio: ['ignore', 'pipe', 'pipe'],
      })
      if (shell.pid !== undefined) processGroups.push(shell.pid)
      let output = ''
      return new Promise((resolve, reject) => {
        for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (bytes: Buffer) => (output += String(bytes)))
        if (untilOutput) shell.stdout.once('data', () => resolve(output))
        shell.once('error', reject)
        shell.once('close', status => {
          const problem = status === 0 ? deadEnd.exec(output)?.[0] : `status ${status}`
          if (problem === undefined) resolve(output)
          else reject(new Error(`${problem}:\n${script}\n${output}`))
        })
      })
    },
  }
}

function createEnvironment(home: string): NodeJS.ProcessEnv {
  const bin = join(home, 'bin')
  mkdirSync(bin)
  const addCommand = (name: string, body: string) => writeFileSync(join(bin, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 })
  addCommand('brokerbench', `exec "${process.execPath}" "${join(projectFolder, 'src-main/setup/brokerbench.mjs')}" "$@"`)
  // Outside a checkout, the real one would look for the command in npm's registry.
  addCommand('npx', 'exec "$@"')
  const kcat = process.env['BROKERBENCH_KCAT']
  if (kcat?.includes('/') === true) addCommand('kcat', `exec "${kcat}" "$@"`)
  return { HOME: home, LANG: 'C.UTF-8', PATH: [bin, dirname(process.execPath), process.env['PATH']].join(delimiter) }
}

function killGroup(id: number): void {
  try {
    process.kill(-id, 'SIGKILL')
  } catch {
    // All its processes have ended.
  }
}
