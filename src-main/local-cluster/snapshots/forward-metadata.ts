import { existsSync, writeFileSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import type { RaftLog } from '../../../broker-core/broker/consensus/ports.ts'
import { metadataVersionOf } from '../../../broker-core/broker/controller/feature-levels.ts'
import { evolveImage } from '../../../broker-core/broker/controller/image-draft.ts'
import { eachImageRecord } from '../../../broker-core/broker/controller/image-records.ts'
import { emptyImage, type MetadataImage, scramKey } from '../../../broker-core/broker/controller/image.ts'
import { decodeMetadataRecord, encodeMetadataRecords } from '../../../broker-core/broker/controller/metadata-record-codec.ts'
import type { MetadataRecord } from '../../../broker-core/broker/controller/metadata-records.ts'
import { openRaftLog } from '../../../broker-core/broker/metadata-log/raft-log.ts'
import { encodePartitionOffsets } from '../../../broker-core/broker/storage/directory/checkpoints.ts'
import { metadataDirectoryName } from '../../../broker-core/broker/storage/directory/directory-opening.ts'
import { restoredEpochsName } from '../../../broker-core/broker/storage/directory/offset-checkpoints.ts'
import { isBusy } from '../../../broker-core/kafka/env/disk.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { removePath, retryWhileLocked } from '../../base/files/file-operations.ts'
import { brokerFoldersIn } from './linked-copy.ts'

const batchRecordsMax = 1_000

/** The content of a metadata log, including uncommitted records. */
interface Stored {
  readonly image: MetadataImage
  /** Across all partitions, including deleted ones. */
  readonly highestLeaderEpoch: number
}

/**
 * Appends to the metadata log in `incoming` the values that a restore must not roll back, taken from the stopped brokers in `present`:
 * - leader epochs, because clients ignore a leader whose epoch is lower than one that they have seen;
 * - the next producer id, because running producers keep their ids;
 * - the passwords of `users`, because the client files have the current ones.
 */
export async function forwardMetadata(incoming: string, present: string, users: readonly string[]): Promise<void> {
  const newest = newestLogIn(incoming)
  if (newest === undefined) return
  const now = storedIfReadable(present)
  const records = withLog(newest, log => {
    const then = storedIn(log)
    const forward = forwardRecords(then, now ?? then, users)
    const values = encodeMetadataRecords(forward, metadataVersionOf(then.image))
    for (let at = 0; at < values.length; at += batchRecordsMax)
      log.appendValues(values.slice(at, at + batchRecordsMax), log.lastEpoch)
    return forward
  })
  // Every broker gets the same log and no stored vote, so any election winner has these records.
  await removePath(join(newest, 'quorum-state'))
  const epochs = encodePartitionOffsets(
    records.flatMap(it =>
      it.type === 'PartitionRecord' ? { topic: it.topicId, partition: it.partitionId, offset: it.leaderEpoch } : [],
    ),
  )
  for (const broker of brokerFoldersIn(incoming)) {
    writeFileSync(join(incoming, broker, restoredEpochsName), epochs)
    const own = join(incoming, broker, metadataDirectoryName)
    if (own === newest) continue
    await removePath(own, { recursive: true })
    await retryWhileLocked(() => cp(newest, own, { recursive: true }))
  }
}

function forwardRecords(then: Stored, now: Stored, users: readonly string[]): MetadataRecord[] {
  const leaderEpoch = Math.max(then.highestLeaderEpoch, now.highestLeaderEpoch) + 1
  const records = [...eachImageRecord(then.image)].flatMap((record): MetadataRecord[] =>
    record.type === 'PartitionRecord' ? [{ ...record, leaderEpoch, partitionEpoch: record.partitionEpoch + 1 }] : [],
  )
  // A cluster that has never run gets its first records from its controller.
  if (then.image.features.size === 0) return records
  const { nextProducerId, scramCredentials } = now.image
  if (nextProducerId > then.image.nextProducerId)
    records.push({ type: 'ProducerIdsRecord', brokerId: -1, brokerEpoch: -1, nextProducerId })
  for (const credential of scramCredentials.values())
    if (users.includes(credential.name) && then.image.scramCredentials.has(scramKey(credential.name, credential.mechanism)))
      records.push({ type: 'UserScramCredentialRecord', ...credential })
  return records
}

/** A damaged cluster is a good reason for a restore, so it must not prevent one. A locked log can be read later. */
function storedIfReadable(folder: string): Stored | undefined {
  try {
    const newest = newestLogIn(folder)
    return newest === undefined ? undefined : withLog(newest, storedIn)
  } catch (error) {
    if (isBusy(error)) throw error
    return undefined
  }
}

/** Picks the most up-to-date log by Raft's election rule, so it has every committed record. */
function newestLogIn(folder: string): string | undefined {
  const paths = brokerFoldersIn(folder).map(broker => join(folder, broker, metadataDirectoryName))
  const ends = paths.filter(existsSync).map(path => withLog(path, ({ lastEpoch, endOffset }) => ({ path, lastEpoch, endOffset })))
  return ends.sort((a, b) => b.lastEpoch - a.lastEpoch || b.endOffset - a.endOffset)[0]?.path
}

function withLog<T>(directory: string, use: (log: RaftLog) => T): T {
  const env = nodeEnv({ logger: { write: () => undefined } })
  // No sync is needed: these files are copies, or their broker has already synced them.
  const disk = { ...env.disk, syncDirectory: () => undefined }
  const log = openRaftLog({ directory, disk, clock: env.clock, codecs: env, logger: env.logger })
  try {
    return use(log)
  } finally {
    log.close()
  }
}

function storedIn(log: RaftLog): Stored {
  const start = log.latestSnapshot()
  const batches = log.readBatches(start?.endOffset ?? 0, log.endOffset, Number.POSITIVE_INFINITY)
  const values = [...(start === undefined ? [] : log.readSnapshotValues(start)), ...batches.flatMap(batch => batch.values)]
  const records = values.map(decodeMetadataRecord)
  const position = { offset: log.endOffset, epoch: log.lastEpoch }
  const withDeleted = records.filter(record => record.type !== 'RemoveTopicRecord')
  let highestLeaderEpoch = 0
  for (const topic of evolveImage(emptyImage(''), withDeleted, position).topicsById.values())
    for (const { leaderEpoch } of topic.partitions) highestLeaderEpoch = Math.max(highestLeaderEpoch, leaderEpoch)
  return { image: evolveImage(emptyImage(''), records, position), highestLeaderEpoch }
}
