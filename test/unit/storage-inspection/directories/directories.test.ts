import { appendFileSync, cpSync, mkdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { DirectoriesItem, DirectoryEntry } from '../../../../src-main/contract/views/directories.ts'
import { classifyEntry, watchDirectories } from '../../../../src-main/storage-inspection/directories/watch-directories.ts'
import { unpackRecording } from '../../../helpers/data/recorded-directories.ts'

const recording = unpackRecording('kafka')
afterAll(() => recording.remove())
const hex = 'a'.repeat(32)
const first = '00000000000000000000'

/** Everything in the directories, read once. */
async function read(
  ...paths: readonly string[]
): Promise<{ last: DirectoriesItem; entryOf: (name: string) => DirectoryEntry | undefined }> {
  const abort = new AbortController()
  const entries: DirectoryEntry[] = []
  const known = paths.map(path => ({ path, isLive: false }))
  for await (const item of watchDirectories(() => known, { nowMs: () => 0, signal: abort.signal })) {
    entries.push(...item.entries)
    if (!item.isComplete) continue
    abort.abort()
    return { last: item, entryOf: name => entries.find(entry => entry.name === name) }
  }
  throw new Error('the directories were not read to the end')
}

describe('a log directory of Apache Kafka', () => {
  it('has no problems after a clean stop, and its sizes are those of its files', async () => {
    const { last, entryOf } = await read(recording.clean)
    expect(last.directories).toMatchObject([{ path: recording.clean, brokerId: 1, problems: [] }])
    expect(last.directories[0]?.readCount).toBe(last.directories[0]?.entryCount)
    const orders = entryOf('orders-1')
    expect(orders).toMatchObject({ kind: 'partition', topic: 'orders', partition: 1, segmentCount: 7, problems: [] })
    expect(orders?.logBytes).toBe(
      [0, 20, 40, 60, 80, 100, 101].reduce(
        (sum, offset) => sum + statSync(join(recording.clean, 'orders-1', `${String(offset).padStart(20, '0')}.log`)).size,
        0,
      ),
    )
    expect(entryOf('__cluster_metadata-0')).toMatchObject({ kind: 'quorum', problems: [] })
    expect(entryOf('meta.properties')).toMatchObject({ kind: 'broker', problems: [] })
  })

  it('is in use or was stopped uncleanly if the clean shutdown file is missing', async () => {
    expect((await read(recording.killed)).last.directories[0]?.problems).toEqual(['unclean'])
  })
})

describe('leftovers and damage', () => {
  const path = `${recording.clean}-damaged`
  beforeAll(() => {
    cpSync(recording.clean, path, { recursive: true })
    cpSync(join(path, 'orders-0'), join(path, `orders-0.${hex}-delete`), { recursive: true })
    cpSync(join(path, 'orders-0'), join(path, `orders-0.${hex}-future`), { recursive: true })
    writeFileSync(join(path, 'orders-0', `${first}.log.deleted`), new Uint8Array(1_000))
    truncateSync(join(path, 'orders-0', '00000000000000000101.index'), 11)
    rmSync(join(path, 'orders-0', `${first}.index`))
    writeFileSync(join(path, 'orders-1', '00000000000000000101.log'), 'a text that somebody saved here')
    writeFileSync(join(path, 'recovery-point-offset-checkpoint'), '0\n7\norders 0')
    for (const folder of ['backup-2024', 'lost+found', 'empty-0']) mkdirSync(join(path, folder))
    writeFileSync(join(path, 'backup-2024', 'notes.txt'), 'notes')
    writeFileSync(join(path, 'core.1234'), 'x')
    appendFileSync(join(path, 'profiles-0', 'notes.txt'), 'x')
  })
  afterAll(() => rmSync(path, { recursive: true, force: true }))

  it('are reported for each entry, and the rest stays readable', async () => {
    const { last, entryOf } = await read(path)
    expect(entryOf(`orders-0.${hex}-delete`)).toMatchObject({ kind: 'deleted', topic: 'orders', partition: 0 })
    expect(entryOf(`orders-0.${hex}-future`)?.kind).toBe('moving')
    expect(entryOf('orders-0')?.leftoverBytes).toBeGreaterThanOrEqual(1_000)
    expect(entryOf('orders-0')?.problems.toSorted()).toEqual(['damaged-index', 'missing-index'])
    expect(entryOf('orders-1')?.problems).toEqual(['not-batches'])
    expect(entryOf('recovery-point-offset-checkpoint')?.problems).toEqual(['damaged-checkpoint'])
    expect(entryOf('empty-0')).toMatchObject({ kind: 'partition', problems: ['no-segments'] })
    expect(entryOf('profiles-0')?.problems).toEqual(['unknown-files'])
    for (const name of ['backup-2024', 'lost+found', 'core.1234'])
      expect(entryOf(name), name).toMatchObject({ kind: 'unknown', topic: null })
    expect(last.isComplete).toBe(true)
  })

  it('include directories of another cluster, and unreadable folders', async () => {
    writeFileSync(join(path, 'meta.properties'), 'version=1\ncluster.id=another\nnode.id=2\n')
    const { last } = await read(recording.clean, path, join(path, 'nowhere'))
    expect(last.directories.map(({ problems }) => problems)).toEqual([[], ['other-cluster'], ['unreadable']])
  })
})

describe('the name of an entry', () => {
  it.each([
    ['a-b-12', true, { kind: 'partition', topic: 'a-b', partition: 12 }],
    [`a.b-1.${hex}-stray`, true, { kind: 'stray', topic: 'a.b', partition: 1 }],
    ['__cluster_metadata-0', true, { kind: 'quorum', topic: null, partition: null }],
    ['cleaner-offset-checkpoint.tmp', false, { kind: 'broker', topic: null, partition: null }],
    ['a-b-12', false, { kind: 'unknown', topic: null, partition: null }],
  ])('classifies %s', (name, isFolder, expected) => {
    expect(classifyEntry(name, isFolder)).toEqual(expected)
  })
})
