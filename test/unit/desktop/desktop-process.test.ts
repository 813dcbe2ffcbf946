import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { createPrivateDirectory } from '../../../src-main/startup/data-directory.ts'
import { reopenInput } from '../../../src-main/desktop/run-command.ts'
import { usedMemory } from '../../../src-main/desktop/used-memory.ts'

it('commands can read stdin although Electron for Windows has closed it', async () => {
  const input = new Readable()
  input.push(null)
  await new Promise(resolve => setImmediate(resolve))
  const parts = ['a', 'b'.repeat(200_000), 'c']
  reopenInput(input, () => Readable.from(parts.map(part => Buffer.from(part))))
  expect(await text(input)).toBe(parts.join(''))
})

it("the app's memory is the sum of all its processes", async () => {
  const processes = [{ workingSetSize: 9, privateBytes: 2 }, { workingSetSize: 3 }].map(memory => ({ pid: -1, memory }))
  const bytes = usedMemory(
    () => processes as never,
    () => 0,
  )
  await expect.poll(bytes).toBe(5 * 1_024)
})

it.skipIf(process.platform === 'win32')('only its user can read a new data directory', () => {
  const home = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  createPrivateDirectory(join(home, 'share', 'brokerbench'))
  expect(statSync(join(home, 'share', 'brokerbench')).mode & 0o777).toBe(0o700)
})
