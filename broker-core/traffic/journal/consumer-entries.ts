// While a failure scenario is running, the broker keeps a journal of what clients do. This file writes the entries for what a consumer
// fetches, commits and is assigned. Each `write…` function is called when a request arrives, and the `recordResponse` that it returns is
// called when the response is ready.
// A scenario can also wait for a moment such as "after a commit" to inject a fault. For that purpose, `event` names the kind of request,
// and `tookEffect` says whether at least a part of it has succeeded.
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { consumerProtocolAssignment } from '../../kafka/protocol/embedded/consumer-protocol.ts'
import type { HeartbeatApi } from '../../kafka/protocol/group-heartbeats.ts'
import type { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import type { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import type { syncGroup } from '../../kafka/protocol/messages/14-sync-group.ts'
import type { txnOffsetCommit } from '../../kafka/protocol/messages/28-txn-offset-commit.ts'
import { type AssignedTopic, readHeartbeat } from '../groups/heartbeats.ts'
import { tryDecode } from '../groups/members.ts'
import { visitSentRanges } from '../record-history/sent-ranges.ts'
import { entryKinds, producerOf } from './journal.ts'
import {
  absentEntryValues,
  type EntryWriter,
  findResultOfTopic,
  type RequestEntries,
  type RequestRecorder,
} from './request-recorder.ts'

const noError = 0
/**
 * A fetch session omits a partition whose fetch offset is unchanged. All records in the response then count as delivered: the previous
 * response was empty, so this response begins at the fetch offset.
 */
const unknownFetchOffset = -1

/** Adds an entry for each range of offsets that the response delivers. */
export const writeFetchEntries: EntryWriter<typeof fetch> = ({ topics }, recorder) => ({
  event: 'fetch',
  recordResponse({ responses }) {
    let tookEffect = false
    for (const { topic: name, topicId, partitions } of responses) {
      // Newer versions of Fetch identify a topic by its id, and leave the name empty.
      const requestedPartitions = topics.find(it => (name === '' ? it.topicId === topicId : it.topic === name))?.partitions
      for (const { partitionIndex: partition, records } of partitions) {
        if (records === null) continue
        const fetchOffset = requestedPartitions?.find(it => it.partition === partition)?.fetchOffset ?? unknownFetchOffset
        visitSentRanges(records, fetchOffset, ({ firstOffset: offset, recordsEndOffset }) => {
          const count = recordsEndOffset - offset
          // Entries hold only numbers, so `internTopic` turns the topic into a hash. It returns undefined for unknown and internal topics.
          const topic = count > 0 ? recorder.internTopic(name, topicId) : undefined
          if (topic === undefined) return
          recorder.add({ kind: entryKinds.fetch, code: noError, topic, partition, offset, count })
          tookEffect = true
        })
      }
    }
    return { tookEffect }
  },
})

/** Adds an entry for each partition of an OffsetCommit or a TxnOffsetCommit at once, and fills in its error code from the response. */
export function writeCommitEntries(
  request: RequestOf<typeof offsetCommit | typeof txnOffsetCommit>,
  recorder: RequestRecorder,
): RequestEntries<ResponseOf<typeof offsetCommit>> {
  // `committedOffsets` has the offsets of the successful commits so far, by group, topic and partition. `intern` hashes a name.
  const { journal, env, committedOffsets } = recorder
  const common = {
    kind: entryKinds.commit,
    group: journal.intern(request.groupId),
    member: request.memberId === '' ? absentEntryValues.name : journal.intern(request.memberId),
    producer: 'producerId' in request ? producerOf(request.producerId, request.producerEpoch) : absentEntryValues.producer,
  }
  const commits = request.topics.flatMap(({ name, topicId, partitions }) => {
    const topic = recorder.internTopic(name, topicId)
    if (topic === undefined) return []
    return partitions.map(({ partitionIndex: partition, committedOffset: offset }) => {
      const key = `${common.group} ${topic} ${partition}`
      const journalRow = recorder.add({ ...common, topic, partition, offset })
      return { name, topicId, partition, key, offset, journalRow }
    })
  })
  const advancesOffset = commits.some(it => it.offset > (committedOffsets.get(it.key) ?? 0))
  return {
    event: commits.length > 0 ? 'commit' : undefined,
    // A commit that only repeats earlier offsets is never chosen as the moment for a fault.
    isRepeatedCommit: !advancesOffset,
    recordResponse({ topics }) {
      let tookEffect = false
      for (const commit of commits) {
        const result = findResultOfTopic(topics, commit)?.partitions.find(it => it.partitionIndex === commit.partition)
        if (result === undefined) continue
        journal.answer(commit.journalRow, result.errorCode, env.clock.nowMs())
        if (result.errorCode === noError) {
          committedOffsets.set(commit.key, commit.offset)
          tookEffect = true
        }
      }
      return { tookEffect }
    },
  }
}

/** In the classic protocol, a member gets its assignment from SyncGroup. */
export const writeSyncGroupEntries: EntryWriter<typeof syncGroup> = ({ groupId, memberId }, recorder) => ({
  recordResponse({ errorCode, assignment }) {
    if (errorCode !== noError) return { tookEffect: false }
    const topics = tryDecode(consumerProtocolAssignment, assignment)?.assignedPartitions ?? []
    addAssignment(groupId, memberId, topics, recorder)
    return { tookEffect: true }
  },
})

/** In consumer, share and streams groups, a member gets each new assignment with a heartbeat. Each type has its own heartbeat API. */
export function createHeartbeatEntryWriter(api: HeartbeatApi): EntryWriter<HeartbeatApi> {
  return (request, recorder) => ({
    recordResponse(response) {
      const heartbeat = readHeartbeat(api, request, response, recorder.topologies)
      if (heartbeat?.assigned === undefined) return { tookEffect: false }
      addAssignment(request.groupId, heartbeat.memberId, heartbeat.assigned, recorder)
      return { tookEffect: true }
    },
  })
}

/** Adds one entry without a partition, so that an empty assignment is recorded too, and then one for each partition. */
function addAssignment(groupId: string, memberId: string, topics: readonly AssignedTopic[], recorder: RequestRecorder): void {
  const { add, journal, internTopic } = recorder
  const common = { kind: entryKinds.assignment, code: noError, group: journal.intern(groupId), member: journal.intern(memberId) }
  add(common)
  for (const { topic = '', topicId = '', partitions } of topics)
    for (const partition of partitions)
      add({ ...common, topic: internTopic(topic, topicId) ?? absentEntryValues.name, partition })
}
