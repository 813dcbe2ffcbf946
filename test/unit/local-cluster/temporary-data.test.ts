import { existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { lockFile } from '../../../broker-core/kafka/env/node/disk/disk-lock.ts'
import { refused } from '../../../src-main/base/failures.ts'
import { removeOrphanedData, startInTemporaryData } from '../../../src-main/local-cluster/data/temporary-data.ts'
import { bulk } from '../../helpers/project/bulk.ts'

function folder(): string {
  const made = mkdtempSync(join(tmpdir(), 'temporary-data-'))
  onTestFinished(() => rmSync(made, { recursive: true, force: true }))
  return made
}

/** Creates the leftovers of a cluster whose process was killed a few minutes ago. */
function leftover(parent: string, name: string): string {
  const path = join(parent, `brokerbench-cluster-${name}`)
  for (const broker of ['broker-1', 'broker-2']) mkdirSync(join(path, broker), { recursive: true })
  for (const lock of ['.lock', 'broker-1/.lock', 'broker-2/.lock']) writeFileSync(join(path, lock), '')
  utimesSync(path, new Date(Date.now() - 300_000), new Date(Date.now() - 300_000))
  return path
}

it('removes what killed clusters left, but nothing that is locked or new', async () => {
  const parent = folder()
  const [forgotten, used] = [leftover(parent, 'forgotten'), leftover(parent, 'used')]
  const young = join(parent, 'brokerbench-cluster-young')
  mkdirSync(young)
  const lock = lockFile(join(used, '.lock'))
  await removeOrphanedData(parent)
  lock?.release()
  expect([forgotten, used, young].map(path => existsSync(path))).toEqual([false, true, true])
})

it('keeps the directory of a cluster that had no file lock, because it may be running in another container', async () => {
  const parent = folder()
  const killed = leftover(parent, 'killed')
  lockFile(join(killed, '.lock'))?.release()
  const older = leftover(parent, 'older')
  writeFileSync(join(older, '.lock'), 'process 1 thread 0\n')
  // The first run must not overwrite the evidence.
  await removeOrphanedData(parent)
  await removeOrphanedData(parent)
  expect([existsSync(killed), existsSync(older)]).toEqual([false, process.platform === 'linux'])
})

it('a new cluster gets its locks while another process cleans up', async () => {
  const parent = folder()
  for (let i = 0; i < bulk(8, 40); i++) leftover(parent, String(i))
  const state = { isDone: false }
  const removing = removeOrphanedData(parent).finally(() => (state.isDone = true))
  const refused: string[] = []
  for (let i = 0; !state.isDone; i++) {
    const path = join(parent, `new-${i}`)
    const lock = lockFile(path)
    if (lock === undefined) refused.push(path)
    lock?.release()
    rmSync(path)
    await setImmediate()
  }
  await removing
  expect(refused).toEqual([])
})

it.each([
  ['a taken port', refused('in use', undefined, 'PORT_UNAVAILABLE'), 5],
  ['another failure', new Error('no space'), 1],
])('a cluster that fails to start because of %s gets its attempts, and leaves no directory', async (_, failure, attempts) => {
  const folders = new Set<string>()
  const starting = startInTemporaryData(({ folder: used }) => {
    folders.add(used)
    return Promise.reject(failure)
  })
  await expect(starting).rejects.toBe(failure)
  expect([folders.size, [...folders].filter(used => existsSync(used))]).toEqual([attempts, []])
})
