import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { clearAddressTabs, readAddressTabs } from '../../../src-main/settings/address-tabs.ts'
import { hashAddress, locateWorkspace } from '../../../src-main/settings/workspace-files.ts'
import { openWorkspace } from '../../../src-main/settings/workspace.ts'
import { copyReleasedAppFiles } from '../../helpers/releases/released-app-files.ts'

const address = '127.0.0.1:39417'

function setUp() {
  const data = copyReleasedAppFiles('0.6.0')
  const folder = join(data, 'workspace')
  const originalPath = join(folder, `${hashAddress(address)}-window-1.json`)
  const original = readFileSync(originalPath, 'utf8')
  const options = { isDesktop: true, createReleaseTimeout: () => AbortSignal.abort(), onProblem: expect.fail }
  return {
    folder,
    original,
    originalPath,
    start: () => openWorkspace({ ...locateWorkspace(data, undefined), ...options }),
    read: (...bootstrap: string[]) => readAddressTabs(folder, 'staging', bootstrap),
  }
}

const listTabs = (text: string | null) =>
  (JSON.parse(text ?? '{"tabs":[]}') as { tabs: object[] }).tabs.map(tab => ({ ...tab, id: undefined }))

it('offers the tabs that 0.6.0 saved for an address once, and leaves its file unchanged', async () => {
  const { folder, original, originalPath, read } = setUp()
  expect(await read('127.0.0.1:1')).toBeNull()
  expect(listTabs(await read('other:1', address))).toEqual(listTabs(original.replaceAll(/\bopened\b/g, 'staging')))
  await clearAddressTabs(folder, ['other:1', address])
  expect(await read(address)).toBeNull()
  expect(readFileSync(originalPath, 'utf8')).toBe(original)
})

it('offers no tabs of a connection whose address was edited in 0.6.0', async () => {
  const { original, originalPath, read } = setUp()
  writeFileSync(originalPath, original.replace(address, 'other:1'))
  expect(await read(address)).toBeNull()
})

it.each(['local', 'link'])('moves the tabs of a temporary connection from a %s window to its address', async instance => {
  const { folder, original, start, read } = setUp()
  const window = JSON.parse(original.replaceAll(/\bopened\b/g, 'opened-1')) as object
  const path = join(folder, `${instance}-window-2.json`)
  const text = JSON.stringify({ ...window, temporaryAddresses: { 'opened-1': 'new:1' } })
  // The second round is a start after a crash, in which the window's file was not updated.
  for (const _ of [1, 2]) {
    writeFileSync(path, text)
    await start()
    expect(listTabs(await read('new:1'))).toEqual(listTabs(await read(address)))
    expect(readFileSync(path, 'utf8')).not.toContain('left in 0.6.0')
  }
})

it('neither reads nor changes a newer file', async () => {
  const { folder, read } = setUp()
  const path = join(folder, `${hashAddress(address)}-tabs.json`)
  writeFileSync(path, '{"version":2}')
  expect(await read(address)).toBeNull()
  await clearAddressTabs(folder, [address])
  expect(readFileSync(path, 'utf8')).toBe('{"version":2}')
})
