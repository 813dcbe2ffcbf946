// Detects a cluster whose feature levels, such as `metadata.version`, are newer than this broker supports.
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { featureLevelRecord } from '../../kafka/protocol/persisted/metadata/features.ts'
import type { RaftListener } from '../consensus/raft-node.ts'
import { metadataFeature, supportedFeatures } from './feature-levels.ts'
import { decodeMetadataRecord } from './metadata-record-codec.ts'
import { metadataVersions } from './metadata-version.ts'

/** META-12: thrown for a feature level that only a newer Kafka supports. The message is one sentence for the user. */
export class NewerLevelError extends Error {
  override readonly name = 'NewerLevelError'
}

/** Throws NewerLevelError if any level is too high. `owner` is the subject of the message: a directory, or "the cluster". */
export function refuseNewerLevels(levels: ReadonlyMap<string, number>, owner: string): void {
  for (const [name, level] of levels) {
    if (level <= (supportedFeatures.get(name)?.max ?? 0)) continue
    throw new NewerLevelError(
      `${owner} has ${name} ${level}, but this version of Brokerbench ${describeLimit(name)}: update Brokerbench`,
    )
  }
}

function describeLimit(feature: string): string {
  const max = supportedFeatures.get(feature)?.max
  if (max === undefined) return 'does not know that feature'
  const release = feature === metadataFeature ? ` (${metadataVersions.at(-1)?.name})` : ''
  return `supports it only up to ${max}${release}`
}

/** Updates `levels` from the feature level records among `values`. Other records are not decoded, because their format may be too new. */
export function noteLevels(levels: Map<string, number>, values: Iterable<Uint8Array>): void {
  for (const value of values) {
    // A record's second byte is its type, which the schema calls `key`.
    const record = value[1] === featureLevelRecord.key ? decodeMetadataRecord(value) : undefined
    if (record?.type === 'FeatureLevelRecord') levels.set(record.name, record.featureLevel)
  }
}

/**
 * Returns a listener for the metadata log that stops the node, by throwing NewerLevelError, if a level is too new. Register it before the
 * listener that loads the metadata. A later record may lower the level again, so the error is held back until the listener has caught up
 * with the high watermark, or meets a record that it cannot decode.
 */
export function levelGuard(highWatermark: () => number): RaftListener {
  const levels = new Map<string, number>()
  const check = (values: readonly Uint8Array[], { isCaughtUp }: { readonly isCaughtUp: boolean }): void => {
    noteLevels(levels, values)
    try {
      refuseNewerLevels(levels, 'the cluster')
    } catch (error) {
      if (isCaughtUp || !values.every(isReadable)) throw error
    }
  }
  return {
    loadSnapshot(values) {
      levels.clear()
      check(values, { isCaughtUp: false })
    },
    commit: batch => check(batch.values, { isCaughtUp: batch.lastOffset + 1 >= highWatermark() }),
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
