import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { allocateProducerIds } from '../../../kafka/protocol/messages/67-allocate-producer-ids.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { replyOnly, brokerEpochProblem } from './decision.ts'

/** A broker gets this many producer ids at a time, which it then hands out to producers (IDEM-01). */
const blockSize = 1000

/** AllocateProducerIds (67): gives a broker the next block of ids. The metadata record ensures that no block is given out twice. */
export function decideAllocateProducerIds(
  state: ControllerState,
  request: RequestOf<typeof allocateProducerIds>,
): ControllerDecision<ResponseOf<typeof allocateProducerIds>> {
  const { brokerId, brokerEpoch } = request
  const problem = brokerEpochProblem(state.image, brokerId, brokerEpoch)
  if (problem !== undefined)
    return replyOnly({ throttleTimeMs: 0, errorCode: errorCode(problem), producerIdStart: 0, producerIdLen: 0 })
  const start = state.image.nextProducerId
  return {
    records: [{ type: 'ProducerIdsRecord', brokerId, brokerEpoch, nextProducerId: start + blockSize }],
    reply: { throttleTimeMs: 0, errorCode: 0, producerIdStart: start, producerIdLen: blockSize },
  }
}
