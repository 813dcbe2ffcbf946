import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { DiskError } from '../../broker-core/kafka/env/disk.ts'
import { nodeDisk } from '../../broker-core/kafka/env/node/disk/disk.ts'
import { journalHeader } from '../../broker-core/kafka/env/postponed/change-journal.ts'
import type { ClusterShape } from '../../src-main/local-cluster/cluster-shape.ts'
import { openDataDirectory } from '../../src-main/local-cluster/data/data-directory.ts'
import { createHostSnapshots } from '../../src-main/local-cluster/snapshots/host-snapshots.ts'
import { realVolume } from '../../src-main/local-cluster/snapshots/linked-copy.ts'
import { findSnapshot } from '../../src-main/local-cluster/snapshots/saved-snapshots.ts'
import { SnapshotStore } from '../../src-main/local-cluster/snapshots/snapshot-store.ts'
import { finishEarlierRestore, restorePaths } from '../../src-main/local-cluster/snapshots/swap-brokers.ts'
import { type FileRules, reallyIgnoresCase, RuledFolder, ruleSets } from '../helpers/fakes/ruled-folder.ts'

const brokers = ['broker-1', 'broker-2']
const segment = join('orders-0', '00000000000000000000.log')
const noLock = () => ({ release: () => undefined })

/** The files of two brokers that are not running, with the snapshot “seeded”. Their content is “later”, and that of the snapshot “saved”. */
async function openSnapshots(rules?: FileRules) {
  const folder = new RuledFolder(rules)
  const { path } = folder
  const directory = openDataDirectory(path, { brokers: 2 }, noLock, () => undefined)
  const store = new SnapshotStore(directory, Date.now, realVolume, async () => true)
  const shape: ClusterShape = {
    clusterId: '',
    host: '127.0.0.1',
    ports: [],
    controllerPorts: [],
    added: [],
    dataDirectory: path,
    overrides: {},
  }
  const host = { shape, commits: 0, stop: () => Promise.resolve(), commit: () => void (host.commits += 1) }
  const snapshots = createHostSnapshots({
    store: () => Promise.resolve(store),
    brokers: () => [],
    replaceBrokers: (_why, work) => work(host).then(() => []),
  })
  onTestFinished(() => snapshots.settled())
  const write = (text: string) => {
    for (const file of brokers.map(broker => join(path, broker, segment))) {
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, text)
    }
  }
  const save = (name: string, replaces = false) => snapshots.save(name, { replaces })
  write('saved')
  await save('seeded')
  write('later')
  return {
    folder,
    path,
    host,
    snapshots,
    save,
    contents: () => brokers.map(broker => readFileSync(join(path, broker, segment), 'utf8')),
    names: () =>
      store
        .list()
        .map(({ name }) => name)
        .sort(),
    clusterFile: () => readFileSync(join(path, 'cluster.json'), 'utf8'),
  }
}

it('a snapshot has the files as the broker sees them, also while it has postponed a rename', async () => {
  const { snapshots, save, contents, path } = await openSnapshots()
  writeFileSync(join(path, 'broker-1', 'orders-0', '.1f.tmp'), 'newest')
  const change = { id: 0, from: 'orders-0/.1f.tmp', to: `orders-0/${basename(segment)}` }
  const journal = join(path, 'broker-1', '#postponed-changes-1')
  mkdirSync(journal)
  writeFileSync(join(journal, 'leader-epoch-checkpoint'), `${journalHeader}\n${JSON.stringify(change)}\n`)
  await save('postponed')
  await snapshots.restore('postponed')
  expect([contents(), readdirSync(join(path, 'broker-1'))]).toEqual([['newest', 'later'], ['orders-0']])
})

it('saving and restoring sync the copied files before they get their final names', async () => {
  const { snapshots, save, path } = await openSnapshots()
  const synced: string[] = []
  const { open } = nodeDisk
  const openSpy = vi
    .spyOn(nodeDisk, 'open')
    .mockImplementation((file, mode) => ({ ...open(file, mode), syncInBackground: async () => void synced.push(file) }))
  const directorySpy = vi.spyOn(nodeDisk, 'syncDirectory')
  onTestFinished(() => openSpy.mockRestore())
  onTestFinished(() => directorySpy.mockRestore())
  await save('durable')
  expect(synced).toContain(join(`${findSnapshot(path, 'durable').folder}.unfinished`, 'brokers', 'broker-2', segment))
  expect(directorySpy).toHaveBeenCalledWith(join(path, 'snapshots'))
  await snapshots.restore('durable')
  expect(synced).toContain(join(restorePaths(path).incoming, 'broker-2', segment))
})

it.each(Object.entries(ruleSets))('snapshots are saved, replaced, renamed, restored and deleted on %s', async (_name, rules) => {
  const { snapshots, save, contents, names, path } = await openSnapshots(rules)
  await snapshots.rename('seeded', 'Seeded')
  await snapshots.restore('Seeded')
  await save('Seeded', true)
  await snapshots.remove('Before restore 1')
  await snapshots.settled()
  expect([contents(), names()]).toEqual([['saved', 'saved'], ['Seeded']])
  expect(readdirSync(join(path, 'snapshots'))).toHaveLength(1)
})

it('rejects a snapshot name that differs only in case where the file system ignores case', async () => {
  const { snapshots, save, names } = await openSnapshots(ruleSets.macOS)
  const conflict = 'the snapshots “seeded” and “Seeded” differ only in case'
  await save('before restore 1')
  await expect(save('Seeded')).rejects.toThrow(conflict)
  await expect(save('Seeded', true)).rejects.toThrow(conflict)
  await expect(snapshots.rename('before restore 1', 'Seeded')).rejects.toThrow(conflict)
  await snapshots.restore('seeded')
  expect(names()).toEqual(['Before restore 2', 'before restore 1', 'seeded'])
})

it('accepts such a name elsewhere', async ({ skip }) => {
  const { path, save, names } = await openSnapshots()
  skip(reallyIgnoresCase(path), 'needs a case-sensitive file system')
  await save('Seeded')
  expect(names()).toEqual(['Seeded', 'seeded'])
})

it('names both topics if a snapshot from Linux has two that differ only in case', async () => {
  const { path, snapshots, contents } = await openSnapshots(ruleSets.macOS)
  const sizes = join(findSnapshot(path, 'seeded').folder, 'sizes.json')
  writeFileSync(sizes, readFileSync(sizes, 'utf8').replace('broker-2/orders', 'broker-1/Orders'))
  await expect(snapshots.restore('seeded')).rejects.toThrow('the topics “orders” and “Orders” differ only in case')
  expect(contents()).toEqual(['later', 'later'])
})

it.each<[string, (path: string) => string]>([
  ['cluster.json', path => join(path, 'cluster.json')],
  ['a file of the first broker', path => join(path, 'broker-1', segment)],
  ['a file of the second broker', path => join(path, 'broker-2', segment)],
  ['a file of the automatic snapshot', path => join(restorePaths(path).replaced, 'sizes.json')],
  ['a staged file', path => join(restorePaths(path).incoming, 'broker-2', segment)],
  ['the staged cluster.json', path => restorePaths(path).nextClusterFile],
])('a restore changes nothing while %s is locked, and succeeds afterwards', async (_name, fileIn) => {
  const { folder, path, host, snapshots, contents, names, clusterFile } = await openSnapshots()
  const before = clusterFile()
  const unlock = folder.lock(fileIn(path))
  await expect(snapshots.restore('seeded')).rejects.toThrow(/^the snapshot could not be restored: .* is in use .* try again$/)
  expect([contents(), names(), clusterFile(), host.commits]).toEqual([['later', 'later'], ['seeded'], before, 0])
  unlock()
  await snapshots.restore('seeded')
  expect([contents(), names(), host.commits]).toEqual([['saved', 'saved'], ['Before restore 1', 'seeded'], 1])
})

it.each<[string, (path: string) => string]>([
  ['the running cluster', path => join(path, 'broker-1')],
  ['the staged snapshot', path => restorePaths(path).incoming],
])('a restore changes nothing while the metadata log of %s cannot be read', async (_name, folderIn) => {
  const { path, host, snapshots, save, contents } = await openSnapshots()
  mkdirSync(join(path, 'broker-1', '__cluster_metadata-0'))
  writeFileSync(join(path, 'broker-1', '__cluster_metadata-0', 'quorum-state'), '{}')
  await save('with a log')
  const { list } = nodeDisk
  let isLocked = false
  host.stop = async () => void (isLocked = true)
  const spy = vi.spyOn(nodeDisk, 'list').mockImplementation(directory => {
    if (!isLocked || !directory.startsWith(folderIn(path)) || !directory.endsWith('metadata-0')) return list(directory)
    // Only once, so that no later step fails instead.
    isLocked = false
    throw new DiskError('busy', directory, 'EBUSY')
  })
  onTestFinished(() => spy.mockRestore())
  await expect(snapshots.restore('with a log')).rejects.toThrow(
    /^the snapshot could not be restored: .*metadata-0 is in use .* try again$/,
  )
  expect([contents(), host.commits]).toEqual([['later', 'later'], 0])
})

it('the next start completes a restore that could be neither finished nor undone', async () => {
  const { folder, path, host, snapshots, contents, names, clusterFile } = await openSnapshots()
  let unlock = (): void => undefined
  folder.beforeRename = from => {
    if (basename(from) === 'replaced') unlock = folder.lock(join(path, 'cluster.json'))
  }
  await expect(snapshots.restore('seeded')).rejects.toThrow(`the restore is unfinished: ${join(path, 'cluster.json')} is in use`)
  expect(host.commits).toBe(1)
  const start = () => finishEarlierRestore(path, noLock, () => undefined)
  await expect(start()).rejects.toThrow('cluster.json is in use')
  unlock()
  await start()
  expect([contents(), names()]).toEqual([
    ['saved', 'saved'],
    ['Before restore 1', 'seeded'],
  ])
  expect(clusterFile()).not.toContain('restoring')
})

it('a snapshot with a locked file is neither replaced nor deleted, but can be restored', async () => {
  const { folder, path, snapshots, save, contents, names } = await openSnapshots()
  const saved = findSnapshot(path, 'seeded').folder
  folder.lock(join(saved, 'sizes.json'))
  await expect(save('seeded', true)).rejects.toThrow(`the snapshot could not be saved: ${saved} is in use`)
  await expect(snapshots.remove('seeded')).rejects.toThrow(`the snapshot could not be deleted: ${saved} is in use`)
  expect(names()).toEqual(['seeded'])
  await snapshots.restore('seeded')
  expect(contents()).toEqual(['saved', 'saved'])
})

it('a restore changes nothing if the disk fills up after the brokers have stopped', async () => {
  const { folder, path, host, snapshots, contents } = await openSnapshots()
  host.stop = async () => void (folder.isFull = true)
  await expect(snapshots.restore('seeded')).rejects.toThrow('the snapshot could not be restored: the disk is full')
  expect([contents(), host.commits, readdirSync(join(path, 'snapshots')).length]).toEqual([['later', 'later'], 0, 1])
})
