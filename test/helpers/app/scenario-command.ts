import { spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'vitest'
import type { Report } from '../../../src-main/chaos/scenarios/report.ts'
import { projectFolder } from './serve-process.ts'

/** kafkajs without idempotence. Its arguments are acks and the key; its values are `payload-1` and so on. */
export const payingProgram = [process.execPath, join(projectFolder, 'test', 'interop', 'kafkajs-payer.mjs')]

/** Copies values under new keys. Its arguments are the input, the output, the group, and optionally `commit-first`. */
export const relayProgram = [process.execPath, join(projectFolder, 'test', 'interop', 'kafkajs-relay.mjs')]

/** Starts the built `brokerbench scenario --json` in a folder of its own. A scenario of several lines is saved there as `mine.yaml`. */
export function startScenario(
  { onTestFinished }: Pick<TestContext, 'onTestFinished'>,
  scenario: string,
  args: readonly string[],
) {
  const folder = mkdtempSync(join(tmpdir(), 'scenario-test-'))
  const temporary = join(folder, 'tmp')
  mkdirSync(temporary)
  writeFileSync(join(folder, 'mine.yaml'), scenario)
  const words = [
    join(projectFolder, 'out', 'main', 'scenario.js'),
    scenario.includes('\n') ? 'mine.yaml' : scenario,
    '--json',
    ...args,
  ]
  const child = spawn(process.execPath, words, { cwd: folder, env: { ...process.env, TMPDIR: temporary } })
  let [stdout, stderr] = ['', '']
  child.stdout.on('data', (text: Uint8Array) => (stdout += String(text)))
  child.stderr.on('data', (text: Uint8Array) => (stderr += String(text)))
  // The application writes to the same stderr, so that closes only when all of its processes have ended.
  const status = new Promise<number | null>(resolve => child.once('close', resolve))
  onTestFinished(() => {
    child.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  })
  return {
    child,
    folder,
    status,
    stderr: () => stderr,
    report: () => JSON.parse(stdout) as Report,
    leftOver: () => readdirSync(temporary),
  }
}
