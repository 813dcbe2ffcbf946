import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { brokerHeartbeat } from '../../../kafka/protocol/messages/63-broker-heartbeat.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { metadataVersionOf } from '../feature-levels.ts'
import { evolveImage } from '../image-draft.ts'
import type { BrokerRegistration } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import {
  controlledShutdownRecords,
  fenceRecords,
  hasLeaderships,
  offlineDirectoryRecords,
  registrationChange,
  unfenceRecords,
} from './broker-changes.ts'
import { uncleanRecoveryRecords } from './unclean-recovery.ts'
import { readLogEnds } from '../log-end-reports.ts'
import { cordonMetadataVersion } from '../metadata-version.ts'
import { replyOnly, brokerEpochProblem } from './decision.ts'

type Request = RequestOf<typeof brokerHeartbeat>
type Response = ResponseOf<typeof brokerHeartbeat>

type BrokerControlState = 'fenced' | 'unfenced' | 'controlled-shutdown' | 'shutdown-now'

/** The present state of a broker according to the log. */
const getControlState = (broker: BrokerRegistration): BrokerControlState => {
  if (broker.fenced) return 'fenced'
  return broker.inControlledShutdown ? 'controlled-shutdown' : 'unfenced'
}

/** KIP-631: the next state of a broker after this heartbeat. */
export function nextControlState(state: ControllerState, broker: BrokerRegistration, request: Request): BrokerControlState {
  const mayShutDown = (): boolean => {
    if (hasLeaderships(state, broker.brokerId)) return false
    const decidedAt = state.sessions.shutdownOffset(broker.brokerId)
    return decidedAt === undefined || decidedAt <= state.sessions.lowestActiveOffset()
  }
  switch (getControlState(broker)) {
    case 'fenced':
      if (request.wantShutDown) return 'shutdown-now'
      // REPL-19: the broker was silent since its controlled shutdown began. Whatever this late heartbeat says, it is about to
      // stop and must not lead.
      if (broker.inControlledShutdown) return 'fenced'
      return request.wantFence || request.currentMetadataOffset < broker.brokerEpoch ? 'fenced' : 'unfenced'
    case 'unfenced':
      if (request.wantFence) return request.wantShutDown ? 'shutdown-now' : 'fenced'
      return request.wantShutDown ? 'controlled-shutdown' : 'unfenced'
    case 'controlled-shutdown':
      return mayShutDown() ? 'shutdown-now' : 'controlled-shutdown'
    case 'shutdown-now':
      return 'shutdown-now'
  }
}

/** BrokerHeartbeat (63). REPL-19 and REPL-20. */
export function decideBrokerHeartbeat(state: ControllerState, request: Request): ControllerDecision<Response> {
  const problem = brokerEpochProblem(state.image, request.brokerId, request.brokerEpoch)
  const broker = state.image.brokers.get(request.brokerId)
  if (problem !== undefined || broker === undefined) {
    const error = problem ?? 'BROKER_ID_NOT_REGISTERED'
    return replyOnly({ throttleTimeMs: 0, errorCode: errorCode(error), isCaughtUp: false, isFenced: true, shouldShutDown: false })
  }
  const before = getControlState(broker)
  const next = nextControlState(state, broker, request)
  const directoryChanges = directoryRecords(state, broker, request)
  // A broker that is unfenced by the same heartbeat must not lead replicas in a directory that just failed.
  const withDirectories = applyRecords(state, directoryChanges)
  const stateChanges = transitionRecords(withDirectories, broker, before, next)
  const reports = readLogEnds(request)
  // LEAD-07: a broker that never reports its log ends, such as Apache Kafka, is considered for unclean recovery when it is unfenced.
  const isUnfencing = before === 'fenced' && next === 'unfenced'
  const mayRecover = reports === undefined ? isUnfencing : reports.length > 0
  const elections = mayRecover
    ? uncleanRecoveryRecords(applyRecords(withDirectories, stateChanges), broker.brokerId, reports)
    : []
  return {
    records: [...directoryChanges, ...stateChanges, ...elections],
    reply: {
      throttleTimeMs: 0,
      errorCode: 0,
      isCaughtUp: request.currentMetadataOffset >= broker.brokerEpoch,
      isFenced: next === 'fenced' || (next === 'shutdown-now' && before === 'fenced'),
      shouldShutDown: next === 'shutdown-now',
    },
  }
}

const applyRecords = (state: ControllerState, records: readonly MetadataRecord[]): ControllerState =>
  records.length === 0 ? state : { ...state, image: evolveImage(state.image, records, state.image) }

function transitionRecords(
  state: ControllerState,
  broker: BrokerRegistration,
  before: BrokerControlState,
  next: BrokerControlState,
): MetadataRecord[] {
  if (next === 'controlled-shutdown') return controlledShutdownRecords(state, broker)
  if (before === next) return []
  if (next === 'unfenced') return unfenceRecords(state, broker)
  // A broker that may stop is fenced at once, so that no client is sent to it.
  return before === 'fenced' ? [] : fenceRecords(state, broker)
}

/** KIP-858 and KIP-1066: replicas in offline directories leave their ISRs; cordoned directories get no new replicas. */
function directoryRecords(state: ControllerState, broker: BrokerRegistration, request: Request): MetadataRecord[] {
  const records: MetadataRecord[] = []
  const online = broker.logDirectoryIds.filter(id => !request.offlineLogDirs.includes(id))
  if (online.length < broker.logDirectoryIds.length && online.length > 0) {
    records.push(registrationChange(broker, { logDirs: online }))
    records.push(...offlineDirectoryRecords(state, broker.brokerId, new Set(request.offlineLogDirs)))
  }
  const cordoned = request.cordonedLogDirs
  if (
    cordoned !== null &&
    metadataVersionOf(state.image) >= cordonMetadataVersion &&
    cordoned.join() !== broker.cordonedLogDirectoryIds.join()
  ) {
    records.push(registrationChange(broker, { cordonedLogDirs: cordoned }))
  }
  return records
}
