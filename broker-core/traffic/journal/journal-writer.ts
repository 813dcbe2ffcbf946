// While a failure scenario is running, each broker records in a journal what clients produce, fetch and commit, so that the run can be
// judged. This file passes each request and its response to the code that writes the entries for its API.
//
// It also lets the scenario *hold* (freeze) the application's requests, to inject a fault at an exact moment. Example: the scenario waits
// for the event 'before-commit'. The next commit *triggers* the hold, and from then on the requests wait until the scenario ends the hold.
// A request can be held at two points on its way:
//   record the request → hold ('before-…') → serve it → record the response → hold ('after-…') → send the response
import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import type { Env } from '../../kafka/env/env.ts'
import type { Api } from '../../kafka/protocol/api.ts'
import { decodeResponse } from '../../kafka/protocol/frames.ts'
import { heartbeatApis } from '../../kafka/protocol/group-heartbeats.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import { syncGroup } from '../../kafka/protocol/messages/14-sync-group.ts'
import { endTxn } from '../../kafka/protocol/messages/26-end-txn.ts'
import { txnOffsetCommit } from '../../kafka/protocol/messages/28-txn-offset-commit.ts'
import { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../kafka/protocol/messages/79-share-acknowledge.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { Peer } from '../exchange.ts'
import { matchesClient } from '../faults/fault.ts'
import { ClosedByFault, type PendingReply, tryDecodeRequest } from '../faults/matched-request.ts'
import { tryReadHeader } from '../recording/recorded-request.ts'
import { createHeartbeatEntryWriter, writeCommitEntries, writeFetchEntries, writeSyncGroupEntries } from './consumer-entries.ts'
import { Journal } from './journal.ts'
import { writeEndTxnEntry, writeProduceEntries } from './producer-entries.ts'
import { RequestHold } from './request-hold.ts'
import {
  type BrokerJournal,
  createRequestRecorder,
  type JournalLookups,
  type RequestEntries,
  type RequestRecorder,
  type ResponseEffect,
} from './request-recorder.ts'
import { writeAcknowledgementEntries, writeShareFetchEntries } from './share-entries.ts'

type WriterEnv = Pick<Env, 'clock' | 'timers' | 'compression'>

/** A request that is in the journal, and whose response is still to be recorded. */
interface JournaledRequest {
  readonly api: Api
  readonly version: number
  /** Records the response. It also has the request's `event`, such as 'commit', which stands for 'before-commit' and 'after-commit'. */
  readonly entries: RequestEntries<never>
  /** The hashes of its topics, because a scenario may wait for an event in one topic. Recording the response can add more. */
  readonly seenTopics: readonly number[]
  /** True for a request of the application that has an event. Other requests, such as heartbeats, go on during a hold. */
  readonly canBeHeld: boolean
}

/** By API key. Each function adds the entries for a request, and returns how to record the response. Other APIs are not recorded. */
const entryWriters = new Map<number, (request: never, recorder: RequestRecorder) => RequestEntries<never>>([
  [produce.key, writeProduceEntries],
  [fetch.key, writeFetchEntries],
  [offsetCommit.key, writeCommitEntries],
  [txnOffsetCommit.key, writeCommitEntries],
  [endTxn.key, writeEndTxnEntry],
  [syncGroup.key, writeSyncGroupEntries],
  ...Object.values(heartbeatApis).map(api => [api.key, createHeartbeatEntryWriter(api)] as const),
  [shareFetch.key, writeShareFetchEntries],
  [shareAcknowledge.key, writeAcknowledgementEntries],
])

const sizePrefixBytes = 4
/** Without a pattern, `matchesClient` accepts all clients except Brokerbench's own. */
const noPattern = undefined

/** Writes the journal of one broker, and holds requests. It wraps the fault injection, so it sees the same responses as the client. */
export class JournalWriter {
  readonly #broker: BrokerJournal
  readonly #hold: RequestHold
  readonly #env: WriterEnv

  constructor(memory: ArrayBufferLike, brokerId: number, env: WriterEnv) {
    this.#broker = { brokerId, env, journal: new Journal(memory), committedOffsets: new Map() }
    this.#hold = new RequestHold(memory)
    this.#env = env
  }

  /** Takes a request frame without its size prefix. `serve` has the broker process the request, and its response is returned unchanged. */
  handle(frame: Uint8Array, from: Pick<Peer, 'isClosed'>, lookups: JournalLookups, serve: () => PendingReply): PendingReply {
    const request = this.#recordRequest(frame, lookups)
    if (request === undefined) return serve()
    // There is no event 'before-fetch', so a fetch can only be held after it was served.
    const canBeHeldBeforeServing = request.canBeHeld && request.entries.event !== 'fetch'
    if (!canBeHeldBeforeServing) return this.#serveAndRecord(request, from, serve)
    this.#triggerHold('before', request)
    return this.#runAfterHold(() => this.#serveAndRecord(request, from, serve))
  }

  /** Adds the entries for a request. Returns undefined if the request does not belong in the journal. */
  #recordRequest(frame: Uint8Array, lookups: JournalLookups): JournaledRequest | undefined {
    const header = tryReadHeader(frame)
    if (header === undefined) return undefined
    const writeEntries = entryWriters.get(header.apiKey)
    if (writeEntries === undefined || this.#broker.journal.hasOverflowed) return undefined
    const isApplication = matchesClient(noPattern, header.clientId ?? '')
    // Of Brokerbench's own requests, only Produce is recorded.
    if (!isApplication && header.apiKey !== produce.key) return undefined
    const decoded = tryDecodeRequest(frame)
    if (decoded?.kind !== 'request') return undefined
    const recorder = createRequestRecorder(this.#broker, lookups, isApplication)
    const entries = writeEntries(decoded.body as never, recorder)
    const canBeHeld = isApplication && entries.event !== undefined
    return { api: decoded.api, version: header.apiVersion, entries, seenTopics: recorder.seenTopics, canBeHeld }
  }

  #serveAndRecord(request: JournaledRequest, from: Pick<Peer, 'isClosed'>, serve: () => PendingReply): PendingReply {
    const result = serve()
    return result instanceof Promise
      ? result.then(reply => this.#onReply(request, from, reply))
      : this.#onReply(request, from, result)
  }

  /** Records the response, and holds it if the request has taken effect. */
  #onReply(request: JournaledRequest, from: Pick<Peer, 'isClosed'>, reply: ReplyChunks): PendingReply {
    const { event } = request.entries
    // A Produce or Fetch response that cannot reach its client has neither acknowledged nor delivered any records, so it is not recorded.
    // A commit is different: it counts even if its client has disconnected.
    const countsOnlyIfReceived = event === 'produce' || event === 'fetch'
    if (from.isClosed() && countsOnlyIfReceived) return reply
    const { tookEffect, hasAcquiredRecords } = recordReply(request, reply)
    // A ShareFetch that also acknowledges records has the event 'commit', but it is a fetch too.
    if (hasAcquiredRecords) this.#hold.trigger('after-fetch', request.seenTopics)
    if (!request.canBeHeld || !tookEffect) return reply
    this.#triggerHold('after', request)
    return this.#runAfterHold(() => reply)
  }

  /**
   * Starts a hold if the scenario is waiting for this event. A repeated commit, which advances no offset, never starts a hold. It still
   * waits if another request has started one.
   */
  #triggerHold(moment: 'before' | 'after', { entries, seenTopics }: JournaledRequest): void {
    if (!entries.isRepeatedCommit) this.#hold.trigger(`${moment}-${entries.event}`, seenTopics)
  }

  /**
   * Calls `proceed` when the current hold has ended, or at once if there is none. The scenario can also discard the held requests when it
   * ends the hold. The promise then rejects with ClosedByFault, which closes the connection.
   */
  #runAfterHold(proceed: () => PendingReply): PendingReply {
    const released = this.#hold.wait(this.#env.timers)
    if (released === undefined) return proceed()
    return released.then(mayProceed => (mayProceed ? proceed() : Promise.reject(new ClosedByFault())))
  }
}

function recordReply({ api, version, entries }: JournaledRequest, reply: ReplyChunks): ResponseEffect {
  // A Produce request with acks=0 has no reply, and counts as having taken effect.
  if (reply === undefined) return { tookEffect: true }
  const { body } = decodeResponse(api, version, joinBytes(reply).subarray(sizePrefixBytes))
  return entries.recordResponse(body as never)
}
