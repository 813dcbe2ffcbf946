// The controller's decision on an UpdateFeatures request, which changes the levels of features such as `metadata.version`.
// Each update results in either the metadata records to write, or a `Refusal`: an error code with a message.
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { updateFeatures } from '../../../kafka/protocol/messages/57-update-features.ts'
import { elrFeature, kraftFeature, metadataFeature, supportedFeatures, unmetNeed } from '../feature-levels.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import type { FeatureRange } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { losesRecordsBelow } from '../metadata-version.ts'
import { elrConfigRecords, elrEndRecords } from './elr-configs.ts'
import { isRefusal, type Refusal, refusal } from './decision.ts'

type Request = RequestOf<typeof updateFeatures>
type Response = ResponseOf<typeof updateFeatures>
type Update = Request['featureUpdates'][number]

export const supportsLevel = (
  range: { readonly minSupportedVersion: number; readonly maxSupportedVersion: number },
  level: number,
): boolean => level >= range.minSupportedVersion && level <= range.maxSupportedVersion

/** The upgrade types of UpdateFeatures v1. Type 2 is a safe downgrade. */
const upgradeOnly = 1
const unsafeDowngrade = 3

/** UpdateFeatures (57), META-11: if one update is rejected, none is applied, whatever the version of the request. */
export function decideUpdateFeatures(state: ControllerState, request: Request): ControllerDecision<Response> {
  const names = request.featureUpdates.map(update => update.feature)
  const levels = computeResultingLevels(state, request)
  const results = request.featureUpdates.map(update => {
    if (names.filter(name => name === update.feature).length > 1) {
      return refusal('INVALID_REQUEST', `The feature ${update.feature} is named more than once.`)
    }
    return decideUpdate(state, update, levels)
  })
  const firstError = results.find(isRefusal)
  const records = results.flatMap(result => (isRefusal(result) ? [] : result))
  const shouldApply = !request.validateOnly && firstError === undefined
  const kraftVersion = request.featureUpdates.find(update => update.feature === kraftFeature)?.maxVersionLevel
  const upgradesKRaft = shouldApply && kraftVersion !== undefined && kraftVersion !== state.quorum.kraftVersion
  return {
    records: shouldApply ? records : [],
    ...(upgradesKRaft ? { kraftVersion } : {}),
    reply: {
      throttleTimeMs: 0,
      errorCode: firstError === undefined ? 0 : errorCode(firstError.error),
      errorMessage: firstError === undefined ? null : formatRequestError(firstError),
      results: request.featureUpdates.map((update, index) => toFeatureResult(update.feature, results[index], firstError)),
    },
  }
}

/** A feature reports its own error if it has one, and otherwise the error of the feature that made the request fail. */
function toFeatureResult(
  feature: string,
  ownResult: readonly MetadataRecord[] | Refusal | undefined,
  firstError: Refusal | undefined,
) {
  const problem = isRefusal(ownResult) ? ownResult : firstError
  const message = problem === undefined || problem === ownResult ? problem?.message : formatRequestError(problem)
  return { feature, errorCode: problem === undefined ? 0 : errorCode(problem.error), errorMessage: message ?? null }
}

/** Uses Kafka's exact wording, because its CLI prints this message. */
const formatRequestError = (firstError: Refusal): string =>
  `The update failed for all features since the following feature had an error: ${firstError.message}`

/** Returns the levels that all features would have after the request. They are needed because one update may depend on another. */
const computeResultingLevels = (state: ControllerState, { featureUpdates }: Request): ReadonlyMap<string, number> =>
  new Map([...state.image.features, ...featureUpdates.map(update => [update.feature, update.maxVersionLevel] as const)])

function decideUpdate(
  state: ControllerState,
  update: Update,
  levels: ReadonlyMap<string, number>,
): readonly MetadataRecord[] | Refusal {
  const { feature, maxVersionLevel: level } = update
  const currentLevel = feature === kraftFeature ? state.quorum.kraftVersion : (state.image.features.get(feature) ?? 0)
  const invalid = (why: string): Refusal =>
    refusal('INVALID_UPDATE_VERSION', `Invalid update version ${level} for feature ${feature}. ${why}`)
  const unsupported = whyNotSupported(state, feature, level)
  if (unsupported !== undefined) return invalid(unsupported)
  if (level === currentLevel) return []
  // `kraft.version` needs no record here, because the quorum changes it itself when the decision names a `kraftVersion`.
  if (feature === kraftFeature) {
    const why = state.quorum.whyNotUpgraded(level)
    return why === undefined ? [] : invalid(why)
  }
  const upgradeTypeProblem = checkUpgradeType(update, currentLevel)
  if (upgradeTypeProblem !== undefined) return invalid(upgradeTypeProblem)
  const unmetDependency = unmetNeed(feature, level, levels)
  if (unmetDependency !== undefined) return invalid(unmetDependency)
  if (feature === metadataFeature && losesRecordsBelow(currentLevel, level)) return rejectLossyDowngrade(update, currentLevel)
  return [...(feature === elrFeature ? listElrRecords(state, level) : []), createLevelRecord(feature, level)]
}

/** Returns the further records that are needed to turn eligible leader replicas (ELR, KIP-966) on or off. */
const listElrRecords = (state: ControllerState, level: number): MetadataRecord[] =>
  level > 0 ? elrConfigRecords(state) : elrEndRecords(state)

const createLevelRecord = (name: string, featureLevel: number): MetadataRecord => ({
  type: 'FeatureLevelRecord',
  name,
  featureLevel,
})

/** Returns an error message unless this controller, all other controllers and all brokers support the level. */
function whyNotSupported(state: ControllerState, feature: string, level: number): string | undefined {
  const localName = `Local controller ${state.quorum.nodeId}`
  const range = supportedFeatures.get(feature)
  if (level < 0) return 'A feature version level cannot be negative.'
  if (range === undefined) return `${localName} does not support this feature.`
  if (level === 0) return range.min > 0 ? 'The feature cannot be removed.' : undefined
  const nodes: [string, FeatureRange | undefined][] = [
    [localName, range],
    ...[...state.image.controllers.values()].map(node => labelRange('Controller', node.controllerId, node.features.get(feature))),
    ...[...state.image.brokers.values()].map(node => labelRange('Broker', node.brokerId, node.features.get(feature))),
  ]
  for (const [node, { min, max } = unsupportedRange] of nodes) {
    if (max === 0) return `${node} does not support this feature.`
    if (level < min || level > max) return `${node} only supports versions ${min}-${max}`
  }
  return undefined
}

const unsupportedRange: FeatureRange = { min: 0, max: 0 }
const labelRange = (kind: string, id: number, range: FeatureRange | undefined): [string, FeatureRange | undefined] => [
  `${kind} ${id}`,
  range,
]

function checkUpgradeType(update: Update, currentLevel: number): string | undefined {
  const isDowngrade = update.maxVersionLevel < currentLevel
  const isAllowed = update.allowDowngrade || update.upgradeType > upgradeOnly
  if (isDowngrade && !isAllowed)
    return "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade."
  if (!isDowngrade && update.upgradeType > upgradeOnly) return "Can't upgrade with a downgrade type."
  return undefined
}

function rejectLossyDowngrade({ maxVersionLevel, upgradeType }: Update, currentLevel: number): Refusal {
  const why =
    upgradeType === unsafeDowngrade
      ? 'Unsafe metadata downgrade is not supported in this version.'
      : 'Refusing to perform the requested downgrade because it might delete metadata information.'
  return refusal(
    'INVALID_UPDATE_VERSION',
    `Unsupported metadata.version downgrade from ${currentLevel} to ${maxVersionLevel}. ${why}`,
  )
}
