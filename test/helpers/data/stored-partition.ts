import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { openLogDirectory } from '../../../broker-core/broker/storage/directory/log-directory.ts'
import { FailureError } from '../../../src-main/contract/failure.ts'
import type { BatchView } from '../../../src-main/contract/views/storage.ts'
import type { DirectoryCalls } from '../app/directory-calls.ts'

const env = nodeEnv({ logger: { write: () => undefined } })
export const firstMs = 1_700_000_000_000

/** A log directory with the partition `t-0`, which tests copy and damage. */
export interface StoredPartition {
  /** Copies the directory, and returns the path of the copy. */
  copy(): string
  remove(): void
}

/** Writes a partition of several segments with our brokers' storage. The record at offset n is from second n. */
export function writePartition(batches: number): StoredPartition {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  const config = { 'segment.bytes': '2500', 'index.interval.bytes': '300' }
  const path = join(folder, 'sound')
  const directory = openLogDirectory({ path, clusterId: 'c', nodeId: 1, configOf: () => config }, env)
  const log = directory.createLog({ topic: 't', partition: 0, topicId: 'abcdefghijklmnopqrstuA', config })
  for (let index = 0; index < batches; index += 1) {
    const records = Array.from({ length: 1 + (index % 4) }, (_, at) => ({
      timestampMs: firstMs + (log.logEndOffset + at) * 1_000,
      key: null,
      value: new TextEncoder().encode(`value ${log.logEndOffset + at} `.repeat(3)),
    }))
    log.appendAsLeader(encodeBatch({ records }, env), { leaderEpoch: 0, origin: 'client' })
    log.advanceHighWatermark(log.logEndOffset)
  }
  directory.close(1)
  let copies = 0
  return {
    copy() {
      copies += 1
      const target = join(folder, String(copies))
      cpSync(path, target, { recursive: true })
      return target
    },
    remove: () => rmSync(folder, { recursive: true, force: true }),
  }
}

/** Everything that the `storage` calls find in a partition. */
export interface FoundPartition {
  /** Of records that were read, in batches with the right checksum. */
  readonly offsets: readonly number[]
  readonly batches: readonly (BatchView & { readonly segment: number })[]
  /** What is wrong, as the calls say it. */
  readonly problems: readonly string[]
}

/** Asks about all segments and batches. Failures of the contract count as problems; every other error is thrown. */
export async function findAll(directory: DirectoryCalls): Promise<FoundPartition> {
  const partition = { connection: directory.connection, topic: 't', partition: 0 }
  const problems: string[] = []
  const found = { offsets: [] as number[], batches: [] as FoundPartition['batches'][number][], problems }
  const { segments, brokerId } = await directory.call('storage.partition', partition)
  for (const { baseOffset } of segments) {
    const order = { ...partition, broker: brokerId ?? -1, segment: baseOffset }
    try {
      problems.push(...((await directory.call('storage.segment', order)).problems ?? []))
      for (let at = 0; ; ) {
        const { batches } = await directory.call('storage.batches', { ...order, at, count: 20 })
        if (batches.length === 0) break
        for (const batch of batches) {
          found.batches.push({ ...batch, segment: baseOffset })
          if (batch.problem !== undefined) problems.push(batch.problem)
          if (batch.header === null) continue
          const { records, crc } = await directory.call('storage.batch', { ...order, position: batch.position })
          if (crc.stored === crc.computed) found.offsets.push(...records.map(it => it.offset))
        }
        at = Math.max(at + 1, ...batches.map(it => it.position + it.sizeBytes))
      }
    } catch (error) {
      if (!(error instanceof FailureError)) throw error
      problems.push(error.failure.message)
    }
  }
  return found
}
