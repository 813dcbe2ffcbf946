// Start and memory of the packaged app, beside a blank Electron app, and everyday actions in the window.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { findElectron } from '../../src-main/setup/electron-runtime.mjs'
import { findDisplay } from '../setup/requirements.mjs'
import { startDisplay } from '../setup/suites.mjs'
import { startApp, startBlankApp } from './desktop-app.mjs'
import { measureActions } from './desktop/actions.mjs'
import { findMedians, repeat } from '../helpers/benchmarks/measure.mjs'

const say = text => process.stdout.write(`${text}\n`)
/** V8 returns the garbage of the start when a thread has become quiet, or after 100 s. The blank app has none. */
const idleAfterMs = { first: 30_000, ours: 120_000, blank: 10_000 }

export const caption = 'uses a virtual display without a GPU. The actions are on 27 topics with 72,000 records.'
export const parts = { starts, actions: measureActions }

/** Returns functions that start the app and a blank one. Each takes the folder that keeps its files between starts. */
export async function prepare(run) {
  const xvfb = findDisplay()
  const electron = findElectron({ say })
  for (const { reason } of [xvfb, electron]) if (reason) throw new Error(reason)
  let { program } = run.options
  const findProgram = () => (program ??= packageApp(run.checkout, dirname(electron.path), createFolder(run)))
  // Packaging takes longer than the actions, and does not affect them.
  const unpackaged = program === undefined ? [electron.path, run.checkout] : [program]
  const display = xvfb.path && (await startDisplay(xvfb.path))
  run.defer(() => display?.stop())
  const env = display ? { DISPLAY: display.display } : {}
  return {
    startOurs: folder => startApp([findProgram()], folder, env),
    startUnpackaged: (folder, ports) => startApp(unpackaged, folder, env, ports),
    startBlank: folder => startBlankApp(electron.path, join(folder, 'blank'), env),
  }
}

const createFolder = run => mkdtempSync(join(run.scratch, 'desktop-'))

function packageApp(checkout, runtime, folder) {
  const version = readFileSync(join(runtime, 'version'), 'utf8').trim().replace(/^v/, '')
  say(`Packaging with Electron ${version} …`)
  const args = [`-c.electronDist=${runtime}`, `-c.electronVersion=${version}`, `-c.directories.output=${folder}`]
  const script = join(checkout, 'packaging', 'build-installers.mjs')
  const { status, stdout, stderr } = spawnSync(process.execPath, [script, '--linux', 'dir', ...args], { encoding: 'utf8' })
  if (status !== 0) throw new Error(`${stdout}${stderr}`)
  const unpacked = readdirSync(folder).find(name => name.endsWith('-unpacked'))
  return join(folder, unpacked, 'brokerbench')
}

/** A first start has a new profile and a new cluster. Each is followed by a later start with the same files. */
async function starts(run, { startOurs, startBlank }) {
  const rounds = await repeat(run.scale(3), async () => {
    const folder = createFolder(run)
    const first = await leaveIdle(await startOurs(folder), run.scale(idleAfterMs.first))
    // One after the other, because processes that run at the same time would share the memory of Electron's code.
    const blank = await leaveIdle(await startBlank(folder), run.scale(idleAfterMs.blank))
    const ours = await leaveIdle(await startOurs(folder), run.scale(idleAfterMs.ours))
    return {
      'launch until the window appears, s': ours.window.ms / 1_000,
      'first launch until the window appears, s': first.window.ms / 1_000,
      'idle memory, including mapped files, MB': ours.memory.totalMb,
      'idle private memory beyond a blank Electron app, MB': ours.memory.privateMb - blank.memory.privateMb,
    }
  })
  return findMedians(rounds)
}

async function leaveIdle(app, durationMs) {
  await wait(durationMs)
  const memory = app.readMemory()
  await app.quit()
  return { ...app, memory }
}
