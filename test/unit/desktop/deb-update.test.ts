import { DebUpdater } from 'electron-updater/out/DebUpdater.js'
import { expect, it } from 'vitest'
import { installDeb, type DebCommands } from '../../../src-main/desktop/deb-update.ts'

const logger = { info: () => undefined, warn: () => undefined, error: () => undefined }

/** Lets the library install version 2.0.0 on a system where `dpkg -i` ends with this status. */
function update(dpkgStatus: number, stateAfterwards: string) {
  const asked: string[] = []
  const updater: DebCommands = {
    runCommandWithSudoIfNeeded([program = '']) {
      asked.push(program)
      if (program === 'dpkg' && dpkgStatus !== 0) throw new Error(`Command pkexec exited with code ${dpkgStatus}`)
    },
  }
  const install = () =>
    DebUpdater.installWithCommandRunner('dpkg', 'new.deb', it => updater.runCommandWithSudoIfNeeded(it), logger)
  return { asked, run: () => installDeb(updater, install, '2.0.0', () => stateAfterwards) }
}

it.each([
  [0, ['dpkg']],
  [1, ['dpkg', 'apt-get']],
])('an update succeeds when the new version is installed (dpkg: %i)', (status, programs) => {
  const { asked, run } = update(status, 'installed 2.0.0')
  run()
  expect(asked).toEqual(programs)
})

it.each(['installed 1.0.0', 'unpacked 2.0.0', ''])('an update has failed when apt-get succeeds and dpkg then says %j', state => {
  expect(update(1, state).run).toThrow('could not be installed')
})

it('a cancelled password dialog is not followed by another', () => {
  const { asked, run } = update(126, 'installed 1.0.0')
  expect(run).toThrow('exited with code 126')
  expect(asked).toEqual(['dpkg'])
})
