// The `duplicate` fault: the records of a Produce request are appended twice, as if the application had sent them again.
// Repeating them in a Fetch response would not work, because consumers skip offsets that they have already seen.
import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import type { Crc32c } from '../../kafka/env/codec.ts'
import type { Records, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { produce } from '../../kafka/protocol/messages/00-produce.ts'
import {
  batchCrcIsValid,
  batchHeaderBytes,
  readBatchHeader,
  stampCrc,
  writeBatchHeader,
} from '../../kafka/records/batch-header.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import { decodeReply, type MatchedRequest, type PendingReply, reencodeRequest } from './matched-request.ts'

type Topics = RequestOf<typeof produce>['topicData']

/** Passes a Produce request on to the broker, and then a second one with copies of its records. Returns the reply to the original. */
export function produceTwice(request: MatchedRequest, crc32c: Crc32c): PendingReply {
  const body = request.body as RequestOf<typeof produce>
  // A transactional request is not duplicated, because the copy would survive an abort.
  if (body.transactionalId !== null) return request.passOn(request.frame)
  // `takeHit` counts this request against the fault's `count`, and returns false if that is used up.
  const isHit = request.takeHit()
  if (!isHit) return request.passOn(request.frame)
  // Copy first, because the broker modifies the original batches in place.
  const copies = body.topicData.filter(request.matchesTopic).map(topic => ({
    ...topic,
    partitionData: topic.partitionData.map(({ index, records }) => ({ index, records: withoutProducer(records, crc32c) })),
  }))
  return Promise.resolve(request.passOn(request.frame)).then(async reply => {
    await request.passOn(reencodeRequest(request, { ...body, topicData: filterAccepted(copies, request, reply) }))
    return reply
  })
}

/** Keeps the partitions for which the original request has succeeded. With acks=0 there is no reply, and all are kept. */
function filterAccepted(copies: Topics, request: MatchedRequest, reply: ReplyChunks): Topics {
  if (reply === undefined) return copies
  const { responses } = decodeReply(request, reply) as ResponseOf<typeof produce>
  return copies.map(topic => {
    const partitionResponses = responses.find(
      ({ name, topicId }) => name === topic.name && topicId === topic.topicId,
    )?.partitionResponses
    const acceptedPartitions = new Set(partitionResponses?.filter(it => it.errorCode === 0).map(it => it.index))
    return { ...topic, partitionData: topic.partitionData.filter(({ index }) => acceptedPartitions.has(index)) }
  })
}

/** Removes the producer id and sequence, which would let the broker deduplicate the copy. A corrupt batch stays corrupt. */
function withoutProducer(records: Records | null, crc32c: Crc32c): Records {
  const bytes = joinBytes(records?.chunks ?? [])
  if (bytes.length >= batchHeaderBytes && batchCrcIsValid(bytes, 0, crc32c)) {
    writeBatchHeader(bytes, 0, { ...readBatchHeader(bytes), producerId: -1, producerEpoch: -1, baseSequence: -1 })
    stampCrc(bytes, 0, crc32c)
  }
  return { chunks: [bytes], sizeBytes: bytes.length }
}
