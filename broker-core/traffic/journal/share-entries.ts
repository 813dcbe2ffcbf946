// Writes the journal entries for the members of share groups during a failure scenario, in the same terms as for other consumers:
// acquired records count as fetched, and acknowledgements as commits. Example: acknowledging offsets 5 to 9 is a commit of offset 10.
// Each `write…` function is called when a request arrives, and its `recordResponse` when the response is ready. Entries have only
// numbers, so `intern` and `internTopic` turn names into hashes. `internTopic` returns undefined for an unknown or internal topic.
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import type { shareAcknowledge } from '../../kafka/protocol/messages/79-share-acknowledge.ts'
import { entryKinds } from './journal.ts'
import { absentEntryValues, type EntryWriter, type RequestEntries, type RequestRecorder } from './request-recorder.ts'

type AcknowledgingApi = typeof shareFetch | typeof shareAcknowledge

const noError = 0
/** The requests of share groups identify a topic only by its id. */
const noTopicName = ''

/** Records the acknowledgements of a ShareFetch, and the records that it acquires. Unlike other fetch entries, these have a group. */
export const writeShareFetchEntries: EntryWriter<typeof shareFetch> = (request, recorder) => {
  const acknowledgements = writeAcknowledgementEntries(request, recorder)
  const common = { kind: entryKinds.fetch, code: noError, group: recorder.journal.intern(request.groupId ?? '') }
  return {
    event: acknowledgements.event ?? 'fetch',
    recordResponse(response) {
      let hasAcquiredRecords = false
      for (const { topicId, partitions } of response.responses)
        for (const { partitionIndex: partition, acquiredRecords } of partitions)
          for (const { firstOffset: offset, lastOffset } of acquiredRecords) {
            const topic = recorder.internTopic(noTopicName, topicId) ?? absentEntryValues.name
            recorder.add({ ...common, topic, partition, offset, count: lastOffset + 1 - offset })
            hasAcquiredRecords = true
          }
      const { tookEffect: hasAcknowledged } = acknowledgements.recordResponse(response)
      return { tookEffect: hasAcknowledged || hasAcquiredRecords, hasAcquiredRecords }
    },
  }
}

/** Adds one commit for each partition, of the offset after the last acknowledged record. */
export function writeAcknowledgementEntries(
  { groupId, topics }: RequestOf<AcknowledgingApi>,
  recorder: RequestRecorder,
): RequestEntries<ResponseOf<AcknowledgingApi>> {
  const { journal, env } = recorder
  const group = journal.intern(groupId ?? '')
  const commits = topics.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition, acknowledgementBatches }) => {
      const lastBatch = acknowledgementBatches.at(-1)
      if (lastBatch === undefined) return []
      const topic = recorder.internTopic(noTopicName, topicId)
      if (topic === undefined) return []
      const row = recorder.add({ kind: entryKinds.commit, group, topic, partition, offset: lastBatch.lastOffset + 1 })
      return [{ topicId, partition, row }]
    }),
  )
  return {
    event: commits.length > 0 ? 'commit' : undefined,
    recordResponse({ errorCode, responses }) {
      let tookEffect = false
      for (const { topicId, partition, row } of commits) {
        const result = responses.find(it => it.topicId === topicId)?.partitions.find(it => it.partitionIndex === partition)
        const code = result === undefined ? errorCode : findAcknowledgeCode(result)
        journal.answer(row, code, env.clock.nowMs())
        if (code === noError) tookEffect = true
      }
      return { tookEffect }
    },
  }
}

/** A ShareFetch response has a separate field for the acknowledgement's error, because its `errorCode` is that of the fetch. */
function findAcknowledgeCode(result: { readonly errorCode: number; readonly acknowledgeErrorCode?: number }): number {
  return result.acknowledgeErrorCode ?? result.errorCode
}
