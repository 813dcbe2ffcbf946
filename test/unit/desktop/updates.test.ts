import { expect, it } from 'vitest'
import { findOwnAppImage } from '../../../src-main/base/process/installation.ts'
import type { DesktopState } from '../../../src-main/desktop/desktop-state.ts'
import { newUpdates, type Installer, type UpdateParts } from '../../../src-main/desktop/updates.ts'

const dayMs = 86_400_000

/** Version 1.0.0, whose release page has 2.0.0. `done` records its actions and messages. */
function program(changes: Partial<UpdateParts> = {}, faults: Partial<Installer> = {}) {
  const done: string[] = []
  const step = <T>(name: string, result: T) => Promise.resolve(done.push(name)).then(() => result)
  const clock = { nowMs: dayMs }
  const remembered = { looksForVersions: true, lookedForVersionAtMs: 0 } as DesktopState
  const updates = newUpdates({
    version: '1.0.0',
    stateStore: { value: remembered, change: patch => void Object.assign(remembered, patch) },
    notices: { add: (level, title, detail) => void done.push(level === 'error' ? `${title}: ${detail}` : title) },
    nowMs: () => clock.nowMs,
    newestVersion: () => step('ask', '2.0.0'),
    installer: {
      download: () => step('download', '2.0.0'),
      install: () => step('install', () => done.push('restart')),
      ...faults,
    },
    wantsRestart: () => Promise.resolve(true),
    quit(lastStep) {
      done.push('stop')
      lastStep()
    },
    onChange: () => undefined,
    ...changes,
  })
  return { updates, done, clock, remembered }
}

it('announces a version once, downloads it on request, and starts it after the brokers have stopped', async () => {
  const { updates, done, clock } = program()
  await updates.checkIfDue()
  await updates.checkIfDue()
  clock.nowMs += dayMs
  await updates.checkIfDue()
  expect(done.splice(0)).toEqual(['ask', 'Brokerbench 2.0.0 is available', 'ask'])
  await Promise.all([updates.download(), updates.download()])
  expect(done).toEqual(['download', 'install', 'stop', 'restart'])
})

it('keeps a download for later', async () => {
  const { updates, done } = program({ wantsRestart: () => Promise.resolve(false) })
  await updates.check()
  await updates.download()
  expect([done.at(-1), updates.update?.step]).toEqual(['download', 'downloaded'])
  await updates.install()
  expect(done.at(-1)).toBe('restart')
})

it('checks only on request when the daily check is off, and never offers an older version', async () => {
  const { updates, done, remembered } = program({ version: '3.0.0' })
  remembered.looksForVersions = false
  await updates.checkIfDue()
  await updates.check()
  expect(done).toEqual(['ask', 'Brokerbench is up to date'])
})

it('leaves the installation to the user where it cannot be automated', async () => {
  const { updates } = program({ installer: undefined })
  await updates.check()
  expect(updates.update).toEqual({ version: '2.0.0', step: 'manual' })
})

it('stays silent when a daily check fails, and does not count it', async () => {
  const { updates, done, remembered } = program({ newestVersion: () => Promise.reject(new Error('net::ERR_CERT_DATE_INVALID')) })
  await updates.checkIfDue()
  expect([done, remembered.lookedForVersionAtMs]).toEqual([[], 0])
  await updates.check()
  expect(done).toEqual([expect.stringContaining('Could not check for updates: The certificate of the release page has expired')])
})

it.each([
  ['download', 'sha512 checksum mismatch, expected a, got b', ': The download is damaged'],
  ['download', 'Odd\n    at stack', ': Odd. Help'],
  ['install', 'Command pkexec exited with code 126', ': The package could not be installed'],
])('keeps running if the %s fails with %j', async (name, message, said) => {
  const { updates, done } = program({}, { [name]: () => Promise.reject(new Error(message)) })
  await updates.check()
  await updates.download()
  expect(done.at(-1)).toContain(said)
  expect(updates.update?.step).toBe('available')
})

it("does not mistake the parent terminal's AppImage for its own", () => {
  const environment = { APPIMAGE: '/apps/Editor.AppImage', APPDIR: '/mounted' }
  expect(findOwnAppImage(environment, '/opt/Brokerbench/brokerbench')).toBeUndefined()
  expect(findOwnAppImage(environment, '/mounted/brokerbench')).toBe('/apps/Editor.AppImage')
})
