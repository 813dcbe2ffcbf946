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
import { offlineDirectoryRecords, uncleanShutdownRecords, withoutBroker } from './broker-changes.ts'

type Request = RequestOf<typeof brokerRegistration>
type Response = ResponseOf<typeof brokerRegistration>

/**
 * BrokerRegistration (62): a new incarnation starts fenced, with the offset of its record as epoch. The same incarnation keeps
 * its epoch.
 */
export function decideBrokerRegistration(state: ControllerState, request: Request): ControllerDecision<Response> {
  const { image } = state
  if (request.clusterId !== image.clusterId) return refuse('INCONSISTENT_CLUSTER_ID')
  if (request.brokerId < 0 || request.incarnationId === zeroUuid || request.listeners.length === 0)
    return refuse('INVALID_REQUEST')
  const known = image.brokers.get(request.brokerId)
  const isRestart = known !== undefined && known.incarnationId !== request.incarnationId
  // A second process with the same id must not register while the first one is alive. But if it has the same ports, or is the
  // active controller itself, the first one must have ended. Then it need not wait for the old session to expire (in Kafka it does).
  // The same directory ids prove nothing, because a copy of the directories has them too.
  const mayBeAlive = isRestart && !known.fenced && state.sessions.hasSession(request.brokerId)
  if (mayBeAlive && !hasSamePorts(known, request) && request.incarnationId !== state.defaults.ownIncarnationId)
    return refuse('DUPLICATE_BROKER_REGISTRATION')
  if (!supportsFinalized(state, request)) return refuse('UNSUPPORTED_VERSION')
  if (hasForeignDirectory(state, request)) return refuse('INVALID_REGISTRATION')
  const isSame = known !== undefined && !isRestart
  const brokerEpoch = isSame ? known.brokerEpoch : state.nextOffset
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
      fenced: isSame ? known.fenced : true,
      inControlledShutdown: isSame ? known.inControlledShutdown : false,
      logDirs: request.logDirs,
      cordonedLogDirs: null,
    },
  ]
  // KIP-966: only a broker that names its last epoch stopped cleanly. Older request versions cannot name it and count as unclean.
  // So does a broker that was unregistered, because partitions may still rely on the old disks with its id.
  if (!isSame && request.previousBrokerEpoch !== known?.brokerEpoch)
    records.push(...uncleanShutdownRecords(state, request.brokerId))
  else if (isRestart) records.push(...cleanRestartRecords(state, known, request))
  return { records, reply: { throttleTimeMs: 0, errorCode: 0, brokerEpoch } }
}

/**
 * DISK-38: replicas in a directory that the broker no longer has will be created again elsewhere; until then they cannot be read.
 */
function cleanRestartRecords(state: ControllerState, known: BrokerRegistration, { logDirs }: Request): MetadataRecord[] {
  const missing = known.logDirectoryIds.filter(id => logDirs.length > 0 && !logDirs.includes(id))
  const lost = missing.length === 0 ? [] : offlineDirectoryRecords(state, known.brokerId, new Set(missing))
  if (known.fenced) return lost
  const image = lost.length === 0 ? state.image : evolveImage(state.image, lost, state.image)
  return [...lost, ...withoutBroker({ ...state, image }, known.brokerId)]
}

const refuse = (error: KafkaErrorName): ControllerDecision<Response> =>
  replyOnly({ throttleTimeMs: 0, errorCode: errorCode(error), brokerEpoch: -1 })

/** Compares the listeners that both have, because a restart may add or remove one. */
function hasSamePorts(known: BrokerRegistration, request: Request): boolean {
  const shared = request.listeners.filter(({ name }) => known.endpoints.some(endpoint => endpoint.listener === name))
  return shared.length > 0 && shared.every(listener => known.endpoints.some(endpoint => isSameEndpoint(endpoint, listener)))
}

/** META-11: a broker that does not support a finalized level could not read the log. */
function supportsFinalized(state: ControllerState, request: Request): boolean {
  for (const [name, level] of state.image.features) {
    const supported = request.features.find(feature => feature.name === name)
    // An older broker does not list features that it does not know; only the metadata version is required.
    const isRequired = name === 'metadata.version' && request.features.length > 0
    const isCompatible = supported === undefined ? !isRequired : supportsLevel(supported, level)
    if (!isCompatible) return false
  }
  return true
}

/** KIP-858: a directory id belongs to one broker. */
function hasForeignDirectory(state: ControllerState, request: Request): boolean {
  const own = new Set(request.logDirs)
  if (own.size !== request.logDirs.length) return true
  for (const broker of state.image.brokers.values()) {
    if (broker.brokerId !== request.brokerId && broker.logDirectoryIds.some(id => own.has(id))) return true
  }
  return false
}
