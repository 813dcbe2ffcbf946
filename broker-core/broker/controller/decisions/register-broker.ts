// The controller's handling of BrokerRegistration. A request is a first registration, a restart (a registered broker id with a
// new incarnation id), or a repeated registration of the same process. The decision consists of the metadata records to
// append and the response. `state.image` is the current cluster metadata.

import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { isSameEndpoint } from '../../../kafka/env/network.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { brokerRegistration } from '../../../kafka/protocol/messages/62-broker-registration.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { evolveImage } from '../image-draft.ts'
import type { BrokerRegistration } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { supportsLevel } from './features.ts'
import { replyOnly } from './decision.ts'
import { offlineDirectoryRecords, uncleanShutdownRecords, brokerRemovalRecords } from './broker-changes.ts'

type Request = RequestOf<typeof brokerRegistration>
type Response = ResponseOf<typeof brokerRegistration>

/** A new incarnation starts fenced, and its broker epoch is the offset of its record. The same incarnation keeps its epoch. */
export function decideBrokerRegistration(state: ControllerState, request: Request): ControllerDecision<Response> {
  const { image } = state
  if (request.clusterId !== image.clusterId) return reject('INCONSISTENT_CLUSTER_ID')
  if (request.brokerId < 0 || request.incarnationId === zeroUuid || request.listeners.length === 0)
    return reject('INVALID_REQUEST')
  const registered = image.brokers.get(request.brokerId)
  const isRestart = registered !== undefined && registered.incarnationId !== request.incarnationId
  if (isRestart && mayOldProcessBeRunning(state, registered, request)) return reject('DUPLICATE_BROKER_REGISTRATION')
  if (!supportsFinalizedFeatures(state, request)) return reject('UNSUPPORTED_VERSION')
  if (hasDuplicateDirectoryId(state, request)) return reject('INVALID_REGISTRATION')
  const isSameIncarnation = registered !== undefined && !isRestart
  const brokerEpoch = isSameIncarnation ? registered.brokerEpoch : state.nextOffset
  const records: MetadataRecord[] = [
    {
      type: 'RegisterBrokerRecord',
      brokerId: request.brokerId,
      isMigratingZkBroker: false,
      incarnationId: request.incarnationId,
      brokerEpoch,
      endPoints: request.listeners,
      features: request.features,
      rack: request.rack,
      fenced: isSameIncarnation ? registered.fenced : true,
      inControlledShutdown: isSameIncarnation ? registered.inControlledShutdown : false,
      logDirs: request.logDirs,
      cordonedLogDirs: null,
    },
  ]
  const isUncleanStart = !isSameIncarnation && !hasStoppedCleanly(registered, request)
  if (isUncleanStart) records.push(...uncleanShutdownRecords(state, request.brokerId))
  else if (isRestart) records.push(...cleanRestartRecords(state, registered, request))
  return { records, reply: { throttleTimeMs: 0, errorCode: 0, brokerEpoch } }
}

/**
 * A second process with the same broker id must not register while the first one is running. Kafka always waits for the old session
 * to expire. We skip that wait if the request proves that the old process has ended. Equal directory ids would prove nothing,
 * because a copy of the directories has them too.
 */
function mayOldProcessBeRunning(state: ControllerState, registered: BrokerRegistration, request: Request): boolean {
  if (registered.fenced || !state.sessions.hasSession(request.brokerId)) return false
  // The old process must have ended if the new one listens on the same ports, or if this controller is running in the new process.
  const isActiveController = request.incarnationId === state.defaults.ownIncarnationId
  const hasReplacedOldProcess = hasSamePorts(registered, request) || isActiveController
  return !hasReplacedOldProcess
}

/**
 * KIP-966: a broker that has stopped cleanly sends its previous broker epoch. Older request versions lack that field, and count as
 * unclean. So does a broker without a registration: its id may have been unregistered while partitions still relied on its disks.
 */
const hasStoppedCleanly = (registered: BrokerRegistration | undefined, request: Request): boolean =>
  request.previousBrokerEpoch === registered?.brokerEpoch

/**
 * Takes the replicas offline that were in a directory which the broker no longer has (DISK-38). If the previous incarnation was
 * still unfenced, this also removes the broker from its ISRs and leaderships.
 */
function cleanRestartRecords(state: ControllerState, registered: BrokerRegistration, { logDirs }: Request): MetadataRecord[] {
  const reportsDirectories = logDirs.length > 0
  const missingDirectoryIds = reportsDirectories ? registered.logDirectoryIds.filter(id => !logDirs.includes(id)) : []
  const offlineRecords =
    missingDirectoryIds.length === 0 ? [] : offlineDirectoryRecords(state, registered.brokerId, new Set(missingDirectoryIds))
  if (registered.fenced) return offlineRecords
  // The removal must start from the ISRs and leaders that `offlineRecords` leave, so those records are applied to a temporary image.
  const logPosition = { offset: state.image.offset, epoch: state.image.epoch }
  const image = offlineRecords.length === 0 ? state.image : evolveImage(state.image, offlineRecords, logPosition)
  const removalRecords = brokerRemovalRecords({ ...state, image }, registered.brokerId)
  return [...offlineRecords, ...removalRecords]
}

const reject = (error: KafkaErrorName): ControllerDecision<Response> =>
  replyOnly({ throttleTimeMs: 0, errorCode: errorCode(error), brokerEpoch: -1 })

/** Compares only the listeners that are in both the old registration and the request, because a restart may add or remove one. */
function hasSamePorts(registered: BrokerRegistration, request: Request): boolean {
  const commonListeners = request.listeners.filter(({ name }) =>
    registered.endpoints.some(endpoint => endpoint.listener === name),
  )
  return (
    commonListeners.length > 0 &&
    commonListeners.every(listener => registered.endpoints.some(endpoint => isSameEndpoint(endpoint, listener)))
  )
}

/** META-11: a broker that does not support a finalized level could not read the log. */
function supportsFinalizedFeatures(state: ControllerState, request: Request): boolean {
  for (const [name, level] of state.image.features) {
    const supportedRange = request.features.find(feature => feature.name === name)
    // An older broker does not list features that it does not know; only the metadata version is required.
    const isRequired = name === 'metadata.version' && request.features.length > 0
    const isCompatible = supportedRange === undefined ? !isRequired : supportsLevel(supportedRange, level)
    if (!isCompatible) return false
  }
  return true
}

/** KIP-858: a directory id may appear only once in the request, and must not belong to another broker. */
function hasDuplicateDirectoryId(state: ControllerState, request: Request): boolean {
  const directoryIds = new Set(request.logDirs)
  if (directoryIds.size !== request.logDirs.length) return true
  for (const broker of state.image.brokers.values()) {
    if (broker.brokerId !== request.brokerId && broker.logDirectoryIds.some(id => directoryIds.has(id))) return true
  }
  return false
}
