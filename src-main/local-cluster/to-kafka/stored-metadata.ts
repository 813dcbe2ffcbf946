// Reads and writes the KRaft metadata log on disk, for exporting the local cluster to Apache Kafka.
import type { MembershipChange } from '../../../broker-core/broker/consensus/voter-history.ts'
import type { VoterSet } from '../../../broker-core/broker/consensus/voter-set.ts'
import { metadataVersionOf } from '../../../broker-core/broker/controller/feature-levels.ts'
import { evolveImage } from '../../../broker-core/broker/controller/image-draft.ts'
import { eachImageRecord } from '../../../broker-core/broker/controller/image-records.ts'
import { emptyImage, type MetadataImage } from '../../../broker-core/broker/controller/image.ts'
import { decodeMetadataRecord, encodeMetadataRecord } from '../../../broker-core/broker/controller/metadata-record-codec.ts'
import { openRaftLog } from '../../../broker-core/broker/metadata-log/raft-log.ts'
import { snapshotFiles } from '../../../broker-core/broker/metadata-log/raft-snapshot-files.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'

/** The state at the end of a metadata log. */
export interface StoredMetadata {
  readonly image: MetadataImage
  /** Undefined for static voters (kraft.version 0). */
  readonly voters: VoterSet | undefined
}

/** Replays the latest snapshot and the records after it. Opening a log may repair and so change it, so `directory` must be a copy. */
export function readMetadata(directory: string, clusterId: string, env: Env): StoredMetadata {
  const log = openRaftLog({ directory, disk: env.disk, clock: env.clock, codecs: env, logger: env.logger })
  try {
    const snapshot = log.latestSnapshot()
    const fromOffset = snapshot?.endOffset ?? 0
    const batches = log.readBatches(fromOffset, log.endOffset, Number.POSITIVE_INFINITY)
    const values = [...(snapshot ? log.readSnapshotValues(snapshot) : []), ...batches.flatMap(batch => batch.values)]
    // The control records that set the voters and the `kraft.version`.
    const membership = [
      ...(snapshot ? log.readSnapshotMembership(snapshot) : []),
      ...log.readMembership(fromOffset).map(({ change }) => change),
    ]
    const logEnd = { offset: log.endOffset, epoch: log.lastEpoch }
    return {
      image: evolveImage(emptyImage(clusterId), values.map(decodeMetadataRecord), logEnd),
      voters: membership.findLast(change => change.kind === 'voters')?.voters,
    }
  } finally {
    log.close()
  }
}

/** Returns the log that would win an election, which therefore has every committed record. */
export const pickMostComplete = (copies: readonly StoredMetadata[]): StoredMetadata | undefined =>
  copies.toSorted((a, b) => b.image.epoch - a.image.epoch || b.image.offset - a.image.offset)[0]

/**
 * Writes a metadata log that consists of one snapshot. Kafka's voters contact each other only at the addresses in their log, and need a
 * leader to change those. So every node gets the same snapshot, which already has the new addresses.
 */
export function writeMetadata(directory: string, { image, voters }: StoredMetadata, env: Env): void {
  const metadataVersion = metadataVersionOf(image)
  const values = Array.from(eachImageRecord(image), record => encodeMetadataRecord(record, metadataVersion))
  const membership: MembershipChange[] =
    voters === undefined
      ? []
      : [
          { kind: 'kraft-version', level: 1 },
          { kind: 'voters', voters },
        ]
  env.disk.makeDirectory(directory)
  const content = { values, membership, lastAppendTimeMs: env.clock.nowMs() }
  snapshotFiles(directory, env.disk, env).write({ endOffset: image.offset, epoch: image.epoch }, content)
}
