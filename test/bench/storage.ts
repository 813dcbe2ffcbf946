// The log of a partition, beside the bare system calls for the same bytes. The fastest round counts, because noise only ever adds.
import * as fs from 'node:fs'
import { join } from 'node:path'
import { openLogDirectory } from '../../broker-core/broker/storage/log-directory.ts'
import type { PartitionLog } from '../../broker-core/broker/storage/partition-log.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { batchCrcIsValid } from '../../broker-core/kafka/records/batch-header.ts'
import { encodeBatch } from '../../broker-core/kafka/records/batch-writer.ts'
import type { Figures, Run } from './benchmark.d.ts'

const env = nodeEnv()
const recordBytes = 1024
const totalBytes = 256 * 1024 * 1024
const readBytes = 1024 * 1024
const rounds = 4
const topicId = 'abcdefghijklmnopqrstuA'

export const parts = { append: measureAppends, read: measureReads, compaction: measureCompaction, open: measureOpen }

function timeSyncMs(work: () => void): number {
  const startMs = performance.now()
  work()
  return performance.now() - startMs
}

const openDirectory = (path: string, config: Record<string, string> = {}) =>
  openLogDirectory({ path, clusterId: 'bench', nodeId: 1, configOf: () => config }, env)

function createLog(run: Run, config: Record<string, string> = {}) {
  const path = fs.mkdtempSync(join(run.scratch, 'log-'))
  const directory = openDirectory(path, config)
  return { path, directory, log: directory.createLog({ topic: 'bench', partition: 0, topicId, config }) }
}

function append(log: PartitionLog, batches: readonly Uint8Array[]): void {
  for (const batch of batches) log.appendAsLeader(batch, { leaderEpoch: 0, origin: 'client' })
}

/** Each append stamps its own copy of the batch, as it would with bytes from a socket. */
function createBatches(batchKib: number, bytes: number): Uint8Array[] {
  const value = env.random.bytes(recordBytes - 20)
  const records = Array.from({ length: batchKib }, () => ({ timestampMs: Date.now(), key: null, value }))
  const batch = encodeBatch({ records }, env)
  return Array.from({ length: Math.ceil(bytes / batch.length) }, () => batch.slice())
}

/** Every broker has to check the CRC of each batch. */
function timeBareWrite(path: string, batches: readonly Uint8Array[], checksCrc: boolean): number {
  const fd = fs.openSync(path, 'w')
  let position = 0
  const elapsedMs = timeSyncMs(() => {
    for (const batch of batches) {
      if (checksCrc) batchCrcIsValid(batch, 0, env.crc32c)
      position += fs.writeSync(fd, batch, 0, batch.length, position)
    }
  })
  fs.closeSync(fd)
  fs.rmSync(path)
  return elapsedMs
}

function measureAppends(run: Run): Figures {
  const figures: Figures = {}
  for (const kib of [4, 16, 64, 256, 1024]) {
    let [bareMs, withCrcMs, logMs] = [Infinity, Infinity, Infinity]
    for (let round = 0; round < rounds; round++) {
      const { path, directory, log } = createLog(run)
      const batches = createBatches(kib, run.scale(totalBytes))
      bareMs = Math.min(bareMs, timeBareWrite(join(run.scratch, 'bare'), batches, false))
      withCrcMs = Math.min(withCrcMs, timeBareWrite(join(run.scratch, 'bare'), batches, true))
      const elapsedMs = timeSyncMs(() => append(log, batches))
      logMs = Math.min(logMs, elapsedMs)
      directory.abandon()
      fs.rmSync(path, { recursive: true })
    }
    figures[`append ${kib} KiB batches, relative to a bare write and CRC`] = logMs / withCrcMs
    figures[`append ${kib} KiB batches, relative to a bare write`] = logMs / bareMs
  }
  return figures
}

function readLog(log: PartitionLog): void {
  for (let fromOffset = 0; fromOffset < log.logEndOffset; )
    fromOffset = log.read({ fromOffset, maxBytes: readBytes, belowOffset: log.logEndOffset, atLeastOneBatch: true }).nextOffset
}

function readBare(path: string): void {
  const fd = fs.openSync(path, 'r')
  for (let at = 0, read = 1; read > 0; at += read) read = fs.readSync(fd, new Uint8Array(readBytes), 0, readBytes, at)
  fs.closeSync(fd)
}

function measureReads(run: Run): Figures {
  const { path, directory, log } = createLog(run)
  append(log, createBatches(64, run.scale(totalBytes)))
  const { sizeBytes } = log
  const file = join(path, 'bench-0', '00000000000000000000.log')
  const times = Array.from({ length: rounds }, () => ({
    bare: timeSyncMs(() => readBare(file)),
    log: timeSyncMs(() => readLog(log)),
  }))
  const findFastest = (side: 'bare' | 'log') => Math.min(...times.map(round => round[side]))
  directory.abandon()
  const recoveryMs = timeSyncMs(() => openDirectory(path).close(1))
  return {
    'sequential read, relative to bare reads': findFastest('log') / findFastest('bare'),
    'recovery after a kill, MB/s': sizeBytes / 1_000 / recoveryMs,
  }
}

/** Writes every key several times, so that compaction removes most records. */
function measureCompaction(run: Run): Figures {
  const segmentBytes = String(run.scale(16 * 1024 * 1024, 1024 * 1024))
  const config = { 'cleanup.policy': 'compact', 'segment.bytes': segmentBytes, 'min.cleanable.dirty.ratio': '0.01' }
  const { directory, log } = createLog(run, config)
  const value = env.random.bytes(recordBytes - 30)
  let count = 0
  const createRecord = () => ({ timestampMs: Date.now(), key: Buffer.from(`key ${count++ % run.scale(50_000)}`), value })
  while (count * recordBytes < run.scale(totalBytes / 2))
    append(log, [encodeBatch({ records: Array.from({ length: 128 }, createRecord) }, env)])
  log.advanceHighWatermark(log.logEndOffset)
  const { sizeBytes } = log
  const elapsedMs = timeSyncMs(() => directory.runCompaction())
  directory.abandon()
  return { 'compaction, MB/s': sizeBytes / 1_000 / elapsedMs }
}

function measureOpen(run: Run): Figures {
  const count = run.scale(1_000)
  const path = join(run.scratch, 'open')
  const directory = openDirectory(path)
  for (let partition = 0; partition < count; partition++)
    append(directory.createLog({ topic: 'bench', partition, topicId, config: {} }), createBatches(1, 1))
  directory.close(1)
  const [before, startMs] = [process.memoryUsage(), performance.now()]
  const reopened = openDirectory(path)
  const [openMs, after] = [performance.now() - startMs, process.memoryUsage()]
  reopened.abandon()
  const addedBytes = after.heapUsed + after.arrayBuffers - before.heapUsed - before.arrayBuffers
  return { [`open ${count} clean partitions, ms`]: openMs, 'memory of an open partition, KB': addedBytes / 1024 / count }
}
