import * as fs from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { brokerFilesIn, realVolume } from '../../../src-main/local-cluster/snapshots/linked-copy.ts'
import {
  findDamage,
  findDamageOfDirectory,
  writeSizes,
  verifySnapshotFiles,
} from '../../../src-main/local-cluster/snapshots/snapshot-check.ts'
import { batchAt } from '../../helpers/data/slices.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'

/** The second batch is larger than the chunks in which a segment is read. */
const saved = Buffer.concat([batchAt(0, ['a']), batchAt(1, ['b'.repeat(100_000)]), batchAt(2, ['c'])])

async function newSnapshot() {
  const snapshot = newDataFolder()
  onTestFinished(() => removeDataFolder(snapshot))
  const brokers = join(snapshot, 'brokers')
  const segment = join(brokers, 'broker-1/orders-0/00000000000000000000.log')
  const checkpoint = join(dirname(segment), 'leader-epoch-checkpoint')
  const ofCluster = join(snapshot, 'live.log')
  fs.mkdirSync(dirname(segment), { recursive: true })
  fs.writeFileSync(segment, saved)
  fs.writeFileSync(checkpoint, '0\n0\n')
  fs.linkSync(segment, ofCluster)
  await writeSizes(snapshot, brokerFilesIn(brokers))
  return { snapshot, brokers, segment, checkpoint, ofCluster }
}

it("truncates a segment that has grown to its saved size, without changing the cluster's file", async () => {
  const { snapshot, segment, ofCluster } = await newSnapshot()
  fs.appendFileSync(ofCluster, batchAt(3, ['later']))
  expect(() => verifySnapshotFiles(snapshot, { ...realVolume, freeBytes: () => 0 })).toThrow('could not be repaired')
  expect(findDamage(snapshot)).toBeUndefined()
  expect(fs.readFileSync(segment).equals(saved)).toBe(true)
  expect(fs.statSync(ofCluster).size).toBeGreaterThan(saved.length)
})

it.each<[string, (files: Awaited<ReturnType<typeof newSnapshot>>) => void, string]>([
  ['a missing segment', ({ segment }) => fs.rmSync(segment), 'is missing'],
  ['an added segment', ({ segment }) => fs.writeFileSync(segment.replace('0.log', '3.log'), saved), 'was added'],
  ['a rewritten segment', ({ segment }) => fs.writeFileSync(segment, batchAt(0, ['x'.repeat(200_000)])), 'bytes instead of'],
  ['a longer checkpoint', ({ checkpoint }) => fs.appendFileSync(checkpoint, '1 3\n'), 'bytes instead of'],
])('reports %s, even if the snapshot is opened as a log directory', async (_name, change, reason) => {
  const files = await newSnapshot()
  expect(findDamageOfDirectory(files.brokers)).toBeUndefined()
  change(files)
  expect(findDamageOfDirectory(files.brokers)).toContain(reason)
})
