// While a failure scenario is running, the journal records what clients produce, fetch and commit, so that the run can be judged.
// All fields of an entry are numbers: `journal.intern` turns a name into its hash. `add` returns the entry's row, and `journal.answer`
// later fills in the response. Each API has an observer, which adds the entries for a request and its response.
// A scenario can also *hold* (freeze) the application's requests at an event such as 'before-commit', to inject a fault at that moment.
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
  /** Returns the hash of a topic, given its name, or '' and its id. Undefined for unknown and internal topics, which are not recorded. */
  topic(name: string, topicId: string): number | undefined
  /** Adds an entry, and returns its row. */
  add(entry: Partial<JournalEntry>): number
}

interface Observation<Response> {
  /** Set if the request can be held. For example, 'commit' stands for the events 'before-commit' and 'after-commit'. */
  readonly event?: 'produce' | 'commit' | 'fetch' | 'transaction-end' | undefined
  /** True for a commit that advances no offset. It never starts a hold, but is held like any other request once one has started. */
  readonly isRepetition?: boolean
  /** For a ShareFetch, which can be a commit and a fetch at once: whether its response has records. */
  readonly hasDelivered?: () => boolean
  /** Records the response, and returns whether the request took effect. */
  answered(response: Response): boolean
}

type Observer<A extends Api> = (request: RequestOf<A>, recorder: Recorder) => Observation<ResponseOf<A>>

const noError = 0
/** The values of an entry's fields that don't apply. */
const noProducer = -1
const noKey = -1
const noName = 0
const sizePrefixBytes = 4

/** Newer API versions identify a topic by its id, and leave its name empty. */
const isSameTopic = (a: { name: string; topicId: string }, b: { name: string; topicId: string }): boolean =>
  a.name === '' ? a.topicId === b.topicId : a.name === b.name

/** Adds an entry for each record of a produced batch, and returns their rows. */
function addRecords(
  batch: Uint8Array | undefined,
  common: Partial<JournalEntry>,
  isTransactional: boolean,
  recorder: Recorder,
): number[] {
  const rows: number[] = []
  if (batch === undefined) return rows
  try {
    const producer = isTransactional ? producerOf(batchProducerId(batch, 0), batchProducerEpoch(batch, 0)) : noProducer
    for (const records = openRecords(batch, 0, recorder.env.compression); records.next() && !recorder.journal.hasOverflowed; ) {
      const key = records.key()
      const timestamp = batchBaseTimestamp(batch, 0) + records.timestampDelta
      rows.push(
        recorder.add({
          ...common,
          producer,
          timestamp,
          checksum: recordChecksum(records),
          key: key === null ? noKey : checksumOf(key),
        }),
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
        recorder.journal.answer(row, errorCode, nowMs, errorCode === noError && baseOffset >= 0 ? baseOffset + delta : undefined)
      return errorCode
    })
    return codes.includes(noError)
  }
  return { event: batches.length > 0 ? 'produce' : undefined, answered }
}

function observeCommit(request: RequestOf<typeof offsetCommit | typeof txnOffsetCommit>, recorder: Recorder) {
  const { journal, env, committed } = recorder
  const common = {
    kind: entryKinds.commit,
    group: journal.intern(request.groupId),
    member: request.memberId === '' ? noName : journal.intern(request.memberId),
    producer: 'producerId' in request ? producerOf(request.producerId, request.producerEpoch) : noProducer,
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
      if (result?.errorCode === noError) committed.set(commit.key, commit.offset)
      return result?.errorCode
    })
    return codes.includes(noError)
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
      return errorCode === noError
    },
  }
}

/** Adds an entry for each range of offsets that the response delivers. */
const observeFetch: Observer<typeof fetch> = ({ topics }, recorder) => ({
  event: 'fetch',
  answered({ responses }) {
    let hasRecords = false
    for (const { topic: name, topicId, partitions } of responses) {
      const requested = topics.find(it => (name === '' ? it.topicId === topicId : it.topic === name))?.partitions
      for (const { partitionIndex: partition, records } of partitions) {
        if (records === null) continue
        // -1 means unknown, and then the whole response counts. That happens when a fetch session omits a partition whose offset is
        // unchanged. Its previous response was empty, so this one begins at that offset.
        const fetchOffset = requested?.find(it => it.partition === partition)?.fetchOffset ?? -1
        visitSentRanges(records, fetchOffset, ({ firstOffset: offset, recordsEndOffset }) => {
          const topic = recordsEndOffset > offset ? recorder.topic(name, topicId) : undefined
          if (topic === undefined) return
          recorder.add({ kind: entryKinds.fetch, code: noError, topic, partition, offset, count: recordsEndOffset - offset })
          hasRecords = true
        })
      }
    }
    return hasRecords
  },
})

const findAcknowledgeCode = (result: { readonly errorCode: number; readonly acknowledgeErrorCode?: number }): number =>
  result.acknowledgeErrorCode ?? result.errorCode

/** Records a share consumer's acknowledgements as one commit for each partition, of the offset after the last acknowledged one. */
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
    return codes.includes(noError)
  }
  return { event: rows.length > 0 ? ('commit' as const) : undefined, answered }
}

/** Records the acknowledgements of a ShareFetch, and the records that it acquires. Unlike other fetch entries, these have a group. */
const observeShareFetch: Observer<typeof shareFetch> = (request, recorder) => {
  const acknowledgements = observeAcknowledgements(request, recorder)
  const common = { kind: entryKinds.fetch, code: noError, group: recorder.journal.intern(request.groupId ?? '') }
  let hasDelivered = false
  const answered = (response: ResponseOf<typeof shareFetch>) => {
    for (const { topicId, partitions } of response.responses)
      for (const { partitionIndex: partition, acquiredRecords } of partitions)
        for (const { firstOffset: offset, lastOffset } of acquiredRecords) {
          recorder.add({
            ...common,
            topic: recorder.topic('', topicId) ?? noName,
            partition,
            offset,
            count: lastOffset + 1 - offset,
          })
          hasDelivered = true
        }
    return acknowledgements.answered(response) || hasDelivered
  }
  return { event: acknowledgements.event ?? 'fetch', hasDelivered: () => hasDelivered, answered }
}

/** Adds one entry without a partition, so that an empty assignment is recorded too, and then one for each partition. Returns true. */
function addAssignment(
  groupId: string,
  memberId: string,
  topics: readonly AssignedTopic[],
  { add, journal, topic: internTopic }: Recorder,
): boolean {
  const common = { kind: entryKinds.assignment, code: noError, group: journal.intern(groupId), member: journal.intern(memberId) }
  add(common)
  for (const { topic = '', topicId = '', partitions } of topics)
    for (const partition of partitions) add({ ...common, topic: internTopic(topic, topicId) ?? noName, partition })
  return true
}

const observeSync: Observer<typeof syncGroup> = ({ groupId, memberId }, recorder) => ({
  answered: ({ errorCode, assignment }) =>
    errorCode === noError &&
    addAssignment(groupId, memberId, tryDecode(consumerProtocolAssignment, assignment)?.assignedPartitions ?? [], recorder),
})

const observeHeartbeat =
  (api: HeartbeatApi): Observer<HeartbeatApi> =>
  (request, recorder) => ({
    answered(response) {
      const heartbeat = readHeartbeat(api, request, response, recorder.topologies)
      return heartbeat?.assigned !== undefined && addAssignment(request.groupId, heartbeat.memberId, heartbeat.assigned, recorder)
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

/** Writes the journal of one broker, and holds requests. It wraps the fault injection, so it sees the same responses as the client. */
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
    // Without a pattern, all clients match except Brokerbench's own. Of those, only the Produce requests are recorded.
    const noPattern = undefined
    const isApplication = matchesClient(noPattern, header.clientId ?? '')
    const decoded = isApplication || header.apiKey === produce.key ? tryDecodeRequest(frame) : undefined
    if (decoded?.kind !== 'request') return serve()
    // The recorder adds the hash of each topic that the observer looks up, because a hold may be limited to one topic.
    const seenTopics: number[] = []
    const recorder = this.#createRecorder(isApplication, lookups, seenTopics)
    const { event, isRepetition, hasDelivered, answered: recordResponse } = observe(decoded.body as never, recorder)
    const canHold = isApplication && event !== undefined
    // `trigger` starts a hold if the scenario is waiting for this event. `next` runs once no hold is active.
    const triggerAndHold = (moment: 'before' | 'after', next: () => PendingReply): PendingReply => {
      if (isRepetition !== true) this.#hold.trigger(`${moment}-${event}`, seenTopics)
      return this.#runAfterHold(next)
    }
    const respond = (reply: ReplyChunks): PendingReply => {
      // A commit counts even if its client has gone, but a record is acknowledged or delivered only to a client that is there.
      if (from.isClosed() && (event === 'produce' || event === 'fetch')) return reply
      // A Produce request with acks=0 has no reply, and counts as having taken effect.
      const body = reply && decodeResponse(decoded.api, header.apiVersion, joinBytes(reply).subarray(sizePrefixBytes)).body
      const tookEffect = body === undefined || recordResponse(body as never)
      if (hasDelivered?.()) this.#hold.trigger('after-fetch', seenTopics)
      return canHold && tookEffect ? triggerAndHold('after', () => reply) : reply
    }
    const proceed = (): PendingReply => {
      const response = serve()
      return response instanceof Promise ? response.then(respond) : respond(response)
    }
    // A fetch can only be held after it was served.
    return canHold && event !== 'fetch' ? triggerAndHold('before', proceed) : proceed()
  }

  /** When the scenario ends a hold, it either lets the held requests proceed, or discards them by closing their connections. */
  #runAfterHold(proceed: () => PendingReply): PendingReply {
    const released = this.#hold.wait(this.#env.timers)
    if (released === undefined) return proceed()
    return released.then(mayProceed => (mayProceed ? proceed() : Promise.reject(new ClosedByFault())))
  }

  /** The recorder appends the hash of each topic that it resolves to `seenTopics`. */
  #createRecorder(isApplication: boolean, { topicNames, topologies }: Lookups, seenTopics: number[]): Recorder {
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
        seenTopics.push(journal.intern(topic))
        return seenTopics.at(-1)
      },
      add: entry => journal.add({ ...common, ...entry, atMs: this.#env.clock.nowMs() }),
    }
  }
}
