import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { unregisterBroker } from '../../../kafka/protocol/messages/64-unregister-broker.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { brokerRemovalRecords } from './broker-changes.ts'
import { replyOnly, refusal, refusalFields } from './decision.ts'

/**
 * UnregisterBroker (64): returns the metadata records to write, and the response. They remove the broker from all ISRs and leaderships,
 * and then its registration. As in Kafka, it stays in the replica lists until the partitions are reassigned.
 */
export function decideUnregisterBroker(
  state: ControllerState,
  request: RequestOf<typeof unregisterBroker>,
): ControllerDecision<ResponseOf<typeof unregisterBroker>> {
  const broker = state.image.brokers.get(request.brokerId)
  if (broker === undefined) {
    return replyOnly({
      throttleTimeMs: 0,
      ...refusalFields(refusal('BROKER_ID_NOT_REGISTERED', `Broker ID ${request.brokerId} is not currently registered`)),
    })
  }
  const { brokerId, brokerEpoch } = broker
  return {
    records: [...brokerRemovalRecords(state, brokerId), { type: 'UnregisterBrokerRecord', brokerId, brokerEpoch }],
    reply: { throttleTimeMs: 0, errorCode: 0, errorMessage: null },
  }
}
