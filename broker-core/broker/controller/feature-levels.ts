import type { FeatureRange, MetadataImage } from './image.ts'
import type { MetadataRecord, RecordFeature } from './metadata-records.ts'
import {
  elrMetadataVersion,
  metadataVersionNamed,
  metadataVersions,
  newestMetadataVersion,
  oldestMetadataVersion,
} from './metadata-version.ts'

interface Feature extends FeatureRange {
  /**
   * The metadata.version from which each level is the default of a new cluster. `[28, 31]` means level 1 from metadata.version 28 on, and
   * level 2 from 31 on. Without this field, a new cluster starts at level 0.
   */
  readonly defaultSince?: readonly number[]
  /** Below this metadata.version only level 0 is possible. */
  readonly needs?: number
}

export const metadataFeature = 'metadata.version'
export const kraftFeature = 'kraft.version'
export const elrFeature = 'eligible.leader.replicas.version'
/** Level 1 has share groups (KIP-932), level 2 their dead-letter topics (KIP-1191). */
const shareFeature = 'share.version'

/**
 * The supported features (KIP-584, KIP-1022) with their ranges of levels. kraft.version is finalized by the quorum, in its own
 * records (KIP-853).
 */
const features: Readonly<Record<string, Feature>> = {
  [metadataFeature]: { min: oldestMetadataVersion, max: newestMetadataVersion },
  [kraftFeature]: { min: 0, max: 1 },
  'group.version': { min: 0, max: 1, defaultSince: [22] },
  'transaction.version': { min: 0, max: 2, defaultSince: [24, 24] },
  [shareFeature]: { min: 0, max: 2, defaultSince: [28, 31] },
  'streams.version': { min: 0, max: 1, defaultSince: [29] },
  [elrFeature]: { min: 0, max: 1, defaultSince: [26], needs: elrMetadataVersion },
}

export const supportedFeatures: ReadonlyMap<string, FeatureRange> = new Map(Object.entries(features))

/** The supported features in the form in which a broker or controller sends them when it registers. */
export const registeredFeatures: readonly RecordFeature[] = Object.entries(features).map(([name, { min, max }]) => ({
  name,
  minSupportedVersion: min,
  maxSupportedVersion: max,
}))

/** Returns the cluster's metadata.version. Until the metadata log has set one, the newest level applies. */
export const metadataVersionOf = ({ features: levels }: Pick<MetadataImage, 'features'>): number =>
  levels.get(metadataFeature) ?? newestMetadataVersion

/** The level of metadata.version that this level of a feature depends on, if any. */
export const requiredMetadataLevel = (feature: string, level: number): number | undefined =>
  level === 0 ? undefined : features[feature]?.needs

/** Why `feature` cannot be set to `level`, in Kafka's words; undefined when the `levels` of the others allow it. */
export function unmetNeed(feature: string, level: number, levels: ReadonlyMap<string, number>): string | undefined {
  const minMetadataLevel = requiredMetadataLevel(feature, level)
  if (minMetadataLevel === undefined || (levels.get(metadataFeature) ?? 0) >= minMetadataLevel) return undefined
  return `${feature} could not be set to ${level} because it depends on ${metadataFeature} level ${minMetadataLevel}`
}

/** The features requested for a new cluster, as for `kafka-storage format`: a release such as `4.1`, and single levels. */
export interface RequestedFeatures {
  readonly release?: string | undefined
  readonly levels?: ReadonlyMap<string, number> | undefined
}

/** The finalized levels of a new cluster, without those at 0. Throws RangeError with the reason when the request is invalid. */
export function newClusterLevels({ release, levels: requested = new Map() }: RequestedFeatures = {}): Map<string, number> {
  const metadataVersion = requested.get(metadataFeature) ?? findReleaseLevel(release)
  const levels = new Map([[metadataFeature, metadataVersion]])
  for (const [name, { defaultSince = [] }] of Object.entries(features)) {
    const defaultLevel = defaultSince.filter(since => metadataVersion >= since).length
    const level = requested.get(name) ?? defaultLevel
    if (name !== metadataFeature && level > 0) levels.set(name, level)
  }
  for (const [name, level] of requested) {
    const problem = findLevelProblem(name, level) ?? unmetNeed(name, level, levels)
    if (problem !== undefined) throw new RangeError(problem)
  }
  return levels
}

function findReleaseLevel(release: string | undefined): number {
  if (release === undefined) return newestMetadataVersion
  const version = metadataVersionNamed(release)
  if (version !== undefined) return version.level
  throw new RangeError(`unknown release version ${release}: there are ${metadataVersions.map(({ name }) => name).join(', ')}`)
}

function findLevelProblem(name: string, level: number): string | undefined {
  const range = supportedFeatures.get(name)
  if (range === undefined) return `unknown feature ${name}: there are ${[...supportedFeatures.keys()].join(', ')}`
  if (name === kraftFeature) return 'kraft.version follows from whether the voters are given when formatting'
  return level >= range.min && level <= range.max
    ? undefined
    : `${name} has levels from ${range.min} to ${range.max}, not ${level}`
}

export const featureRecords = (levels: ReadonlyMap<string, number>): MetadataRecord[] =>
  [...levels].map(([name, featureLevel]) => ({ type: 'FeatureLevelRecord', name, featureLevel }))
