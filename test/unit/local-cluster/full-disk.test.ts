import { existsSync, linkSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { measureContent } from '../../../src-main/admin/brokers/data-size.ts'
import type { ClusterHost } from '../../../src-main/local-cluster/cluster-host.ts'
import { type DataDirectory, openDataDirectory } from '../../../src-main/local-cluster/data/data-directory.ts'
import { judgeDisk } from '../../../src-main/local-cluster/data/disk-watch.ts'
import { wipeDataDirectory } from '../../../src-main/local-cluster/data/format-cluster.ts'
import { checkDiskSpace } from '../../../src-main/transfer/slices/import/check-import.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'

function createFolder() {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  const write = (parent: string, bytes: number) => {
    mkdirSync(join(folder, parent), { recursive: true })
    writeFileSync(join(folder, parent, '0.log'), new Uint8Array(bytes))
    return join(folder, parent, '0.log')
  }
  return { folder, write }
}

it('a reset works even if there is no room to note that it has begun', async () => {
  const { folder, write } = createFolder()
  const directory = openDataDirectory(folder, { brokers: 1 }, () => ({ release() {} }), expect.unreachable)
  const { clusterId } = directory.file
  const segment = write('broker-1/orders-0', 10)
  const remember: DataDirectory['remember'] = change => {
    if (existsSync(segment)) throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' })
    directory.remember(change)
  }
  await wipeDataDirectory({ ...directory, remember })
  expect([existsSync(segment), directory.file.isResetting, directory.file.clusterId === clusterId]).toEqual([false, false, false])
})

it('a topic counts with all replicas, and a snapshot without what it shares with the brokers', async () => {
  const { folder, write } = createFolder()
  const sharedSegment = write('broker-1/orders-0', 300)
  write('broker-2/orders-1', 50)
  write('broker-1/__cluster_metadata-0', 900)
  write(`broker-1/old-0.${'a'.repeat(32)}-delete`, 900)
  const id = '0123456789abcdef'
  linkSync(sharedSegment, `${write(`snapshots/${id}/brokers/broker-1/orders-0`, 70)}.shared`)
  expect(await measureContent(folder, new AbortController().signal)).toEqual({
    topics: [{ name: 'orders', bytes: 350 }],
    snapshots: [{ name: id, bytes: 70 }],
  })
})

it('an import leaves the reserve free', () => {
  const disk = { freeBytes: 300 * 2 ** 20, reserveBytes: 256 * 2 ** 20 }
  const host = { measureDisk: () => disk, shape: { dataDirectory: '/data' } } as ClusterHost
  checkDiskSpace(host, 44 * 2 ** 20)
  expect(() => checkDiskSpace(host, 45 * 2 ** 20)).toThrow('needs 45 MB for its replicas, but the disk of /data has 44 MB free')
})

it.for([
  [1e9, 199e6, 'low'],
  [1e9, 201e6, 'ok'],
  [4e7, 16e6, 'low'],
] as const)('a disk of %i bytes with %i free is %s', ([totalBytes, freeBytes, level]) => {
  expect(judgeDisk({ totalBytes, freeBytes }, { configuredReserveBytes: 250e6, isTemporary: false }).level).toBe(level)
})
