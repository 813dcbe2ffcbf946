import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { featureLevelRecord } from '../../kafka/protocol/persisted/metadata/features.ts'
import type { RaftListener } from '../consensus/raft-node.ts'
import { metadataFeature, supportedFeatures } from './feature-levels.ts'
import { decodeMetadataRecord } from './metadata-record-codec.ts'
import { metadataVersions } from './metadata-version.ts'

/** META-12: a feature level of a newer Kafka. The message is one sentence for the user. */
export class NewerLevelError extends Error {
  override readonly name = 'NewerLevelError'
}

/** Throws NewerLevelError. `owner` is what has these levels: a directory, or the cluster. */
export function refuseNewerLevels(levels: ReadonlyMap<string, number>, owner: string): void {
  for (const [name, level] of levels) {
    if (level <= (supportedFeatures.get(name)?.max ?? 0)) continue
    throw new NewerLevelError(
      `${owner} has ${name} ${level}, but this version of Brokerbench ${limitOf(name)}: update Brokerbench`,
    )
  }
}

function limitOf(feature: string): string {
  const max = supportedFeatures.get(feature)?.max
  if (max === undefined) return 'does not know that feature'
  const release = feature === metadataFeature ? ` (${metadataVersions.at(-1)?.name})` : ''
  return `supports it only up to ${max}${release}`
}

/** Notes the levels that these records of the metadata log set. Other records are not decoded: they may be of a newer Kafka. */
export function noteLevels(levels: Map<string, number>, values: Iterable<Uint8Array>): void {
  for (const value of values) {
    // A record begins with the version of its frame and its type, one byte each.
    const record = value[1] === featureLevelRecord.key ? decodeMetadataRecord(value) : undefined
    if (record?.type === 'FeatureLevelRecord') levels.set(record.name, record.featureLevel)
  }
}

/**
 * Stops a node whose cluster has a level that is too new, by throwing NewerLevelError. It must listen before the metadata is
 * loaded. A level may have been lowered again later in the log, so it counts only at the high watermark, or as soon as a
 * record cannot be read.
 */
export function levelGuard(highWatermark: () => number): RaftListener {
  const levels = new Map<string, number>()
  const check = (values: readonly Uint8Array[], isNewest: boolean): void => {
    noteLevels(levels, values)
    try {
      refuseNewerLevels(levels, 'the cluster')
    } catch (error) {
      if (isNewest || !values.every(isReadable)) throw error
    }
  }
  return {
    loadSnapshot(values) {
      levels.clear()
      check(values, false)
    },
    commit: batch => check(batch.values, batch.lastOffset + 1 >= highWatermark()),
    leaderChanged() {},
  }
}

function isReadable(value: Uint8Array): boolean {
  try {
    decodeMetadataRecord(value)
    return true
  } catch (error) {
    if (error instanceof WireFormatError) return false
    throw error
  }
}
