import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import type { Env } from '../../kafka/env/env.ts'
import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { consumerProtocolAssignment } from '../../kafka/protocol/embedded/consumer-protocol.ts'
import { decodeResponse } from '../../kafka/protocol/frames.ts'
import { type HeartbeatApi, heartbeatApis } from '../../kafka/protocol/group-heartbeats.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import { syncGroup } from '../../kafka/protocol/messages/14-sync-group.ts'
import { endTxn } from '../../kafka/protocol/messages/26-end-txn.ts'
import { txnOffsetCommit } from '../../kafka/protocol/messages/28-txn-offset-commit.ts'
import { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../kafka/protocol/messages/79-share-acknowledge.ts'
import { batchBaseTimestamp, batchProducerEpoch, batchProducerId } from '../../kafka/records/batch-header.ts'
import { openRecords } from '../../kafka/records/record-reader.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import { type Peer, resolveTopicName, type TopicNames } from '../exchange.ts'
import { matchesClient } from '../faults/fault.ts'
import { ClosedByFault, type PendingReply, tryDecodeRequest } from '../faults/matched-request.ts'
import { type AssignedTopic, readHeartbeat, type StreamsTopologies } from '../heartbeats.ts'
import { visitSentRanges } from '../record-history/sent-ranges.ts'
import { tryDecode } from '../members.ts'
import { tryReadHeader } from '../recording/recorded-request.ts'
import { checksumOf, emptyEntry, entryKinds, Journal, type JournalEntry, producerOf, recordChecksum } from './journal.ts'
import { RequestHold } from './request-hold.ts'

type WriterEnv = Pick<Env, 'clock' | 'timers' | 'compression'>

/** What the broker knows about the ids in requests. */
interface Lookups {
  readonly topicNames: TopicNames
  readonly topologies?: StreamsTopologies | undefined
}

/** The journal, as one request sees it. */
interface Recorder extends Pick<Lookups, 'topologies'> {
  readonly env: WriterEnv
  readonly journal: Journal
  /** The offsets that this broker has stored during the run, by group, topic and partition. */
  readonly committed: Map<string, number>
  /** Undefined for unknown topics, and for the internal ones of Kafka and the schema registry. */
  topic(name: string, topicId: string): number | undefined
  add(entry: Partial<JournalEntry>): number
}

interface Observation<Response> {
  /** The stem of the request's protocol events, if it can be held. */
  readonly event?: 'produce' | 'commit' | 'fetch' | 'transaction-end' | undefined
  /** A commit that only repeats the stored offsets is held like any other, but is not the event that a fault waits for. */
  readonly isRepetition?: boolean
  /** For a ShareFetch, which can be a commit and a fetch at once: whether its response has records. */
  readonly hasDelivered?: () => boolean
  /** Returns whether the request took effect. */
  answered(response: Response): boolean
}

type Observer<A extends Api> = (request: RequestOf<A>, recorder: Recorder) => Observation<ResponseOf<A>>

const isSameTopic = (a: { name: string; topicId: string }, b: { name: string; topicId: string }): boolean =>
  a.name === '' ? a.topicId === b.topicId : a.name === b.name

function addRecords(
  batch: Uint8Array | undefined,
  common: Partial<JournalEntry>,
  isTransactional: boolean,
  to: Recorder,
): number[] {
  const rows: number[] = []
  if (batch === undefined) return rows
  try {
    const producer = isTransactional ? producerOf(batchProducerId(batch, 0), batchProducerEpoch(batch, 0)) : -1
    for (const records = openRecords(batch, 0, to.env.compression); records.next() && !to.journal.hasOverflowed; ) {
      const key = records.key()
      const timestamp = batchBaseTimestamp(batch, 0) + records.timestampDelta
      rows.push(
        to.add({ ...common, producer, timestamp, checksum: recordChecksum(records), key: key === null ? -1 : checksumOf(key) }),
      )
    }
  } catch {
    // The broker will reject a batch that cannot be decoded.
  }
  return rows
}

const observeProduce: Observer<typeof produce> = ({ topicData, acks, transactionalId }, recorder) => {
  const batches = topicData.flatMap(({ name, topicId, partitionData }) => {
    const topic = recorder.topic(name, topicId)
    if (topic === undefined) return []
    return partitionData.map(({ index: partition, records }) => {
      const rows = addRecords(records?.chunks[0], { topic, partition, acks }, transactionalId !== null, recorder)
      return { name, topicId, partition, rows }
    })
  })
  const answered = ({ responses }: ResponseOf<typeof produce>) => {
    const nowMs = recorder.env.clock.nowMs()
    const codes = batches.map(batch => {
      const result = responses.find(it => isSameTopic(batch, it))?.partitionResponses.find(it => it.index === batch.partition)
      if (result === undefined) return undefined
      const { errorCode, baseOffset } = result
      for (const [delta, row] of batch.rows.entries())
        recorder.journal.answer(row, errorCode, nowMs, errorCode === 0 && baseOffset >= 0 ? baseOffset + delta : undefined)
      return errorCode
    })
    return codes.includes(0)
  }
  return { event: batches.length > 0 ? 'produce' : undefined, answered }
}

function observeCommit(request: RequestOf<typeof offsetCommit | typeof txnOffsetCommit>, recorder: Recorder) {
  const { journal, env, committed } = recorder
  const common = {
    kind: entryKinds.commit,
    group: journal.intern(request.groupId),
    member: request.memberId === '' ? 0 : journal.intern(request.memberId),
    producer: 'producerId' in request ? producerOf(request.producerId, request.producerEpoch) : -1,
  }
  const commits = request.topics.flatMap(({ name, topicId, partitions }) => {
    const topic = recorder.topic(name, topicId)
    if (topic === undefined) return []
    return partitions.map(({ partitionIndex: partition, committedOffset: offset }) => {
      const key = `${common.group} ${topic} ${partition}`
      return { name, topicId, partition, key, offset, row: recorder.add({ ...common, topic, partition, offset }) }
    })
  })
  const answered = ({ topics }: ResponseOf<typeof offsetCommit>) => {
    const codes = commits.map(commit => {
      const result = topics.find(it => isSameTopic(commit, it))?.partitions.find(it => it.partitionIndex === commit.partition)
      if (result !== undefined) journal.answer(commit.row, result.errorCode, env.clock.nowMs())
      if (result?.errorCode === 0) committed.set(commit.key, commit.offset)
      return result?.errorCode
    })
    return codes.includes(0)
  }
  const isRepetition = commits.every(it => it.offset <= (committed.get(it.key) ?? 0))
  return { event: commits.length > 0 ? ('commit' as const) : undefined, isRepetition, answered }
}

const observeEndTxn: Observer<typeof endTxn> = ({ committed, producerId, producerEpoch }, { add, journal, env }) => {
  const kind = committed ? entryKinds.commitTransaction : entryKinds.abortTransaction
  const row = add({ kind, producer: producerOf(producerId, producerEpoch) })
  return {
    event: committed ? 'transaction-end' : undefined,
    answered({ errorCode }) {
      journal.answer(row, errorCode, env.clock.nowMs())
      return errorCode === 0
    },
  }
}

/** A fetch session omits a partition whose offset is unchanged. Its last response was empty then, so the next one begins at that offset. */
const observeFetch: Observer<typeof fetch> = ({ topics }, recorder) => ({
  event: 'fetch',
  answered({ responses }) {
    let hasRecords = false
    for (const { topic: name, topicId, partitions } of responses) {
      const requested = topics.find(it => (name === '' ? it.topicId === topicId : it.topic === name))?.partitions
      for (const { partitionIndex: partition, records } of partitions) {
        if (records === null) continue
        const fetchOffset = requested?.find(it => it.partition === partition)?.fetchOffset ?? -1
        visitSentRanges(records, fetchOffset, ({ firstOffset: offset, recordsEndOffset }) => {
          const topic = recordsEndOffset > offset ? recorder.topic(name, topicId) : undefined
          if (topic === undefined) return
          recorder.add({ kind: entryKinds.fetch, code: 0, topic, partition, offset, count: recordsEndOffset - offset })
          hasRecords = true
        })
      }
    }
    return hasRecords
  },
})

const findAcknowledgeCode = (result: { readonly errorCode: number; readonly acknowledgeErrorCode?: number }): number =>
  result.acknowledgeErrorCode ?? result.errorCode

/** Records each acknowledgement as a commit of the offset after it. */
function observeAcknowledgements(
  { groupId, topics }: RequestOf<typeof shareFetch | typeof shareAcknowledge>,
  recorder: Recorder,
) {
  const { journal, env } = recorder
  const group = journal.intern(groupId ?? '')
  const rows = topics.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition, acknowledgementBatches }) => {
      const last = acknowledgementBatches.at(-1)
      const topic = last && recorder.topic('', topicId)
      if (last === undefined || topic === undefined) return []
      return [
        {
          topicId,
          partition,
          row: recorder.add({ kind: entryKinds.commit, group, topic, partition, offset: last.lastOffset + 1 }),
        },
      ]
    }),
  )
  const answered = ({ errorCode, responses }: ResponseOf<typeof shareFetch | typeof shareAcknowledge>) => {
    const codes = rows.map(({ topicId, partition, row }) => {
      const result = responses.find(it => it.topicId === topicId)?.partitions.find(it => it.partitionIndex === partition)
      const code = result === undefined ? errorCode : findAcknowledgeCode(result)
      journal.answer(row, code, env.clock.nowMs())
      return code
    })
    return codes.includes(0)
  }
  return { event: rows.length > 0 ? ('commit' as const) : undefined, answered }
}

/** Unlike other fetches, these entries have a group. */
const observeShareFetch: Observer<typeof shareFetch> = (request, recorder) => {
  const acknowledgements = observeAcknowledgements(request, recorder)
  const common = { kind: entryKinds.fetch, code: 0, group: recorder.journal.intern(request.groupId ?? '') }
  let hasDelivered = false
  const answered = (response: ResponseOf<typeof shareFetch>) => {
    for (const { topicId, partitions } of response.responses)
      for (const { partitionIndex: partition, acquiredRecords } of partitions)
        for (const { firstOffset: offset, lastOffset } of acquiredRecords) {
          recorder.add({ ...common, topic: recorder.topic('', topicId) ?? 0, partition, offset, count: lastOffset + 1 - offset })
          hasDelivered = true
        }
    return acknowledgements.answered(response) || hasDelivered
  }
  return { event: acknowledgements.event ?? 'fetch', hasDelivered: () => hasDelivered, answered }
}

/** The first entry has no partition, so that an empty assignment is recorded too. */
function addAssignment(
  groupId: string,
  memberId: string,
  topics: readonly AssignedTopic[],
  { add, journal, topic: topicOf }: Recorder,
): boolean {
  const common = { kind: entryKinds.assignment, code: 0, group: journal.intern(groupId), member: journal.intern(memberId) }
  add(common)
  for (const { topic = '', topicId = '', partitions } of topics)
    for (const partition of partitions) add({ ...common, topic: topicOf(topic, topicId) ?? 0, partition })
  return true
}

const observeSync: Observer<typeof syncGroup> = ({ groupId, memberId }, recorder) => ({
  answered: ({ errorCode, assignment }) =>
    errorCode === 0 &&
    addAssignment(groupId, memberId, tryDecode(consumerProtocolAssignment, assignment)?.assignedPartitions ?? [], recorder),
})

const observeHeartbeat =
  (api: HeartbeatApi): Observer<HeartbeatApi> =>
  (request, recorder) => ({
    answered(response) {
      const seen = readHeartbeat(api, request, response, recorder.topologies)
      return seen?.assigned !== undefined && addAssignment(request.groupId, seen.memberId, seen.assigned, recorder)
    },
  })

const observers = new Map<number, (request: never, recorder: Recorder) => Observation<never>>([
  [produce.key, observeProduce],
  [fetch.key, observeFetch],
  [offsetCommit.key, observeCommit],
  [txnOffsetCommit.key, observeCommit],
  [endTxn.key, observeEndTxn],
  [syncGroup.key, observeSync],
  ...Object.values(heartbeatApis).map(api => [api.key, observeHeartbeat(api)] as const),
  [shareFetch.key, observeShareFetch],
  [shareAcknowledge.key, observeAcknowledgements],
])

/** Writes the journal of one broker, and holds requests. It wraps the fault handling, so it sees the same responses as the client. */
export class JournalWriter {
  readonly #journal: Journal
  readonly #hold: RequestHold
  readonly #brokerId: number
  readonly #env: WriterEnv
  readonly #committed = new Map<string, number>()

  constructor(memory: ArrayBufferLike, brokerId: number, env: WriterEnv) {
    this.#journal = new Journal(memory)
    this.#hold = new RequestHold(memory)
    this.#brokerId = brokerId
    this.#env = env
  }

  /** Takes a request frame without its size prefix, and returns the result of `serve`. */
  handle(frame: Uint8Array, from: Pick<Peer, 'isClosed'>, lookups: Lookups, serve: () => PendingReply): PendingReply {
    const header = tryReadHeader(frame)
    const observe = header && observers.get(header.apiKey)
    if (header === undefined || observe === undefined || this.#journal.hasOverflowed) return serve()
    const isApplication = matchesClient(undefined, header.clientId ?? '')
    const decoded = isApplication || header.apiKey === produce.key ? tryDecodeRequest(frame) : undefined
    if (decoded?.kind !== 'request') return serve()
    const topics: number[] = []
    const { event, isRepetition, hasDelivered, answered } = observe(
      decoded.body as never,
      this.#recorder(isApplication, lookups, topics),
    )
    const canHold = isApplication && event !== undefined
    const holdAt = (moment: 'before' | 'after', next: () => PendingReply): PendingReply => {
      if (isRepetition !== true) this.#hold.trigger(`${moment}-${event}`, topics)
      return this.#afterHold(next)
    }
    const respond = (reply: ReplyChunks): PendingReply => {
      // A commit counts even if its client has gone, but a record is acknowledged or delivered only to a client that is there.
      if (from.isClosed() && (event === 'produce' || event === 'fetch')) return reply
      const body = reply && decodeResponse(decoded.api, header.apiVersion, joinBytes(reply).subarray(4)).body
      const tookEffect = body === undefined || answered(body as never)
      if (hasDelivered?.()) this.#hold.trigger('after-fetch', topics)
      return canHold && tookEffect ? holdAt('after', () => reply) : reply
    }
    const proceed = (): PendingReply => {
      const response = serve()
      return response instanceof Promise ? response.then(respond) : respond(response)
    }
    return canHold && event !== 'fetch' ? holdAt('before', proceed) : proceed()
  }

  #afterHold(proceed: () => PendingReply): PendingReply {
    const held = this.#hold.wait(this.#env.timers)
    if (held === undefined) return proceed()
    return held.then(mayProceed => (mayProceed ? proceed() : Promise.reject(new ClosedByFault())))
  }

  /** Collects the topics of its entries in `topics`. */
  #recorder(isApplication: boolean, { topicNames, topologies }: Lookups, topics: number[]): Recorder {
    const journal = this.#journal
    const common = { ...emptyEntry, isApplication: Number(isApplication), broker: this.#brokerId }
    return {
      env: this.#env,
      journal,
      topologies,
      committed: this.#committed,
      topic(name, topicId) {
        const topic = resolveTopicName(name, topicId, topicNames)
        if (topic === undefined || topic.startsWith('_')) return undefined
        topics.push(journal.intern(topic))
        return topics.at(-1)
      },
      add: entry => journal.add({ ...common, ...entry, atMs: this.#env.clock.nowMs() }),
    }
  }
}
