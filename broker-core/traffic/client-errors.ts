// Records which errors a broker has returned to which clients, so that the diagnosis can explain them. Equal errors share one row.
// A streak is a period in which an error keeps recurring. It ends when the same request succeeds, or when the client stops retrying.
import { errorName, type KafkaErrorName } from '../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../kafka/protocol/api.ts'
import { produce } from '../kafka/protocol/messages/00-produce.ts'
import { fetch } from '../kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../kafka/protocol/messages/03-metadata.ts'
import { batchHeaderBytes, batchRecordCount } from '../kafka/records/batch-header.ts'
import { ActivityTable, truncateText } from './activity-table.ts'
import type { Client } from './clients.ts'
import type { Exchange, TopicNames } from './exchange.ts'
import { type Count, type Scope, Tally } from './tally.ts'

/** What the most recent failed request was about. */
interface RequestDetails {
  readonly version: number
  readonly topic: string | null
  readonly groupId: string | null
  readonly transactionalId: string | null
  readonly instanceId: string | null
  readonly isMember: boolean
  /** The assignors that a JoinGroup request offered. */
  readonly assignors: readonly string[]
  /** The rejected batch of a Produce request. */
  readonly batch: { readonly sizeBytes: number; readonly records: number } | null
  /** The broker's own explanation. */
  readonly message: string | null
}

/** One error that one client received from one API, for one topic or group. */
export interface ClientError extends RequestDetails {
  /** Identifies the error. All brokers use the same key for it. */
  readonly key: string
  /** The key of the client's identity. */
  readonly client: string
  /** Repeated here, so that the error is still reported after its client was evicted from the table of clients. */
  readonly identity: Client['identity']
  readonly api: string
  readonly error: KafkaErrorName
  readonly count: Count
  /** The longest time for which the error recurred without a success in between. */
  readonly persistedMs: number
  /** True if the request has not succeeded since. */
  readonly isOngoing: boolean
}

interface ErrorRow extends Pick<ClientError, 'key' | 'identity' | 'api' | 'error'> {
  details: RequestDetails
  partition: number | null
  /** Counts the occurrences. */
  readonly tally: Tally
  lastMs: number
  /** The length of the latest streak. `persistedMs` is that of the longest. */
  streakMs: number
  persistedMs: number
  isOngoing: boolean
}

/** The result for one part of a response: the whole request, a group, a topic or a partition. */
interface Outcome {
  readonly code: number
  readonly topic: string | null
  readonly groupId: string | null
  readonly partition: number | null
  readonly message: string | null
}

/** A decoded request or response of any API, or a structure within one. */
type Fields = Readonly<Record<string, unknown>>

const rowsMax = 2_000
const assignorsMax = 8
/** Limits what one client can add per response, and how many of its errors are watched for a later success. */
const errorsMax = 40
/** Clients back off for at most 30 s, so a later error starts a new streak. */
const streakGapMs = 40_000
/** An outcome without an error, which is not about a particular topic, group or partition. */
const wholeRequest: Outcome = { code: 0, topic: null, groupId: null, partition: null, message: null }

/** Tracks the errors in the responses of all APIs. */
export class ErrorTracker {
  readonly table = new ActivityTable<ErrorRow>(rowsMax)
  /** Returns the name for a topic id. */
  readonly #findTopicName: TopicNames
  /** The errors of each client that no success has followed yet. */
  readonly #ongoing = new WeakMap<Client, Set<ErrorRow>>()

  constructor(names: TopicNames) {
    this.#findTopicName = names
  }

  /** Lists the errors, either the recent ones or all of them. */
  activity(scope: Scope, nowMs: number): ClientError[] {
    return this.table.rows(scope, nowMs).map(({ key, identity, api, error, details, tally, persistedMs, isOngoing }) => ({
      ...details,
      key,
      client: identity.key,
      identity,
      api,
      error,
      count: tally.count(scope, nowMs),
      persistedMs,
      isOngoing,
    }))
  }

  /** Called for every response. `exchange` has the request, its API and the client that sent it. */
  answered(exchange: Exchange, response: unknown, nowMs: number): void {
    const { api, client } = exchange
    if (!client.hasOngoingErrors && !hasError(api, response)) return
    // Metadata also lists the errors of partitions that the client may never use, so those are left out.
    const outcomes = this.#listOutcomes(response, { withPartitions: api !== metadata })
    const failures = outcomes.filter(it => it.code !== 0).slice(0, errorsMax)
    this.#endStreaks(exchange, outcomes, failures.length > 0, nowMs)
    for (const failure of failures) this.failed(exchange, failure, nowMs)
  }

  /** Counts one occurrence of an error, and starts or extends its streak. */
  failed(exchange: Omit<Exchange, 'connection'>, failure: Partial<Outcome> & Pick<Outcome, 'code'>, nowMs: number): void {
    const { api, client } = exchange
    const details = this.#describeRequest(exchange, { ...wholeRequest, ...failure })
    const { topic, groupId, transactionalId, batch } = details
    const { identity } = client
    // A record that is too large needs a different fix than a batch that is too large, so they get separate rows.
    const isSingleRecord = batch?.records === 1
    const key = JSON.stringify([identity.key, api.key, failure.code, topic, groupId, transactionalId, isSingleRecord])
    const row = this.table.get(key) ?? this.table.add(key, newRow(key, exchange, failure.code, details, nowMs))
    const gapMs = nowMs - row.lastMs
    const continuesStreak = row.isOngoing && gapMs < streakGapMs
    row.streakMs = continuesStreak ? row.streakMs + Math.max(0, gapMs) : 0
    row.persistedMs = Math.max(row.persistedMs, row.streakMs)
    row.details = details
    row.partition = failure.partition ?? null
    row.lastMs = nowMs
    row.tally.add(nowMs)
    client.tallies.errors.add(nowMs)
    const ongoing = this.#ongoing.get(client) ?? new Set()
    if (ongoing.size < errorsMax) this.#ongoing.set(client, ongoing.add(row))
    row.isOngoing = ongoing.has(row)
    client.hasOngoingErrors = true
  }

  /** Ends the streaks of a client's errors that this response shows to be resolved, or that have not recurred for a long time. */
  #endStreaks({ api, client, request }: Exchange, outcomes: readonly Outcome[], hasAnyFailure: boolean, nowMs: number): void {
    const ongoing = this.#ongoing.get(client)
    if (ongoing === undefined) return
    const groupId = toNonEmptyText((request as Fields)['groupId'])
    const hasSucceeded = ({ details, partition }: ErrorRow): boolean => {
      if (groupId !== null && groupId !== details.groupId) return false
      if (details.topic === null) return !hasAnyFailure
      const results = outcomes.filter(it => it.topic === details.topic && it.partition === partition)
      return results.length > 0 && results.every(it => it.code === 0)
    }
    for (const row of ongoing) {
      const isRecent = nowMs - row.lastMs < streakGapMs
      const isResolved = row.api === api.name && hasSucceeded(row)
      if (isRecent && !isResolved) continue
      row.isOngoing = false
      ongoing.delete(row)
    }
    client.hasOngoingErrors = ongoing.size > 0
  }

  #listOutcomes(response: unknown, { withPartitions }: { readonly withPartitions: boolean }): Outcome[] {
    const outcomes: Outcome[] = []
    this.#collectOutcomes(response, wholeRequest, withPartitions, outcomes)
    return outcomes
  }

  /**
   * Walks a response of any API, and appends an entry to `outcomes` for each structure that has an error code field. A structure
   * inherits the topic, group and partition of its parent.
   */
  #collectOutcomes(value: unknown, parent: Outcome, withPartitions: boolean, outcomes: Outcome[]): void {
    if (!isStructure(value)) return
    if (Array.isArray(value)) return value.forEach(item => this.#collectOutcomes(item, parent, withPartitions, outcomes))
    const partition = value['partitionIndex'] ?? value['index']
    const code = value['errorCode'] ?? value['partitionErrorCode']
    const outcome: Outcome = {
      code: typeof code === 'number' ? code : 0,
      topic: this.#findTopic(value) ?? parent.topic,
      groupId: toNonEmptyText(value['groupId']) ?? parent.groupId,
      partition: typeof partition === 'number' ? partition : parent.partition,
      message: toNonEmptyText(value['errorMessage']),
    }
    if (outcome.partition !== null && !withPartitions) return
    if (code !== undefined) outcomes.push(outcome)
    for (const field in value) this.#collectOutcomes(value[field], outcome, withPartitions, outcomes)
  }

  /** Each API has its own field name for the topic. */
  #findTopic({ name, topic, topicName, topicId }: Fields): string | null {
    return (
      toNonEmptyText(name) ??
      toNonEmptyText(topic) ??
      toNonEmptyText(topicName) ??
      (typeof topicId === 'string' ? toNonEmptyText(this.#findTopicName(topicId)) : null)
    )
  }

  #describeRequest({ api, request, version }: Omit<Exchange, 'connection'>, outcome: Outcome): RequestDetails {
    const fields = (request ?? {}) as Fields
    const protocols = (fields['protocols'] ?? []) as readonly { readonly name: string }[]
    return {
      version,
      topic: outcome.topic,
      groupId: outcome.groupId ?? toNonEmptyText(fields['groupId']),
      transactionalId: toNonEmptyText(fields['transactionalId']) ?? toNonEmptyText(fields['v3AndBelowTransactionalId']),
      instanceId: toNonEmptyText(fields['groupInstanceId']) ?? toNonEmptyText(fields['instanceId']),
      isMember: toNonEmptyText(fields['memberId']) !== null,
      assignors: protocols.slice(0, assignorsMax).map(({ name }) => truncateText(name)),
      batch:
        api === produce && outcome.topic !== null ? this.#describeBatch(request as RequestOf<typeof produce>, outcome) : null,
      message: outcome.message,
    }
  }

  #describeBatch({ topicData }: RequestOf<typeof produce>, { topic, partition }: Outcome): RequestDetails['batch'] {
    const partitions = topicData.find(it => this.#findTopic({ ...it }) === topic)?.partitionData
    const batch = partitions?.find(it => it.index === partition)?.records?.chunks[0]
    if (batch === undefined || batch.length < batchHeaderBytes) return null
    return { sizeBytes: batch.length, records: batchRecordCount(batch, 0) }
  }
}

const newRow = (
  key: string,
  { api, client }: Pick<Exchange, 'api' | 'client'>,
  code: number,
  details: RequestDetails,
  lastMs: number,
): ErrorRow => ({
  key,
  identity: client.identity,
  api: api.name,
  error: errorName(code),
  details,
  partition: null,
  tally: new Tally(),
  lastMs,
  streakMs: 0,
  persistedMs: 0,
  isOngoing: false,
})

const toNonEmptyText = (value: unknown): string | null => (typeof value === 'string' && value !== '' ? truncateText(value) : null)
const isStructure = (value: unknown): value is Fields => typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)

/** Produce and Fetch are on the hot path, so they are checked without the generic traversal. */
function hasError(api: Api, response: unknown): boolean {
  if (response === undefined) return false
  if (api === produce) {
    for (const topic of (response as ResponseOf<typeof produce>).responses)
      for (const partition of topic.partitionResponses) if (partition.errorCode !== 0) return true
    return false
  }
  if (api !== fetch) return containsError(response)
  const { errorCode, responses } = response as ResponseOf<typeof fetch>
  for (const topic of responses) for (const partition of topic.partitions) if (partition.errorCode !== 0) return true
  return errorCode !== 0
}

function containsError(value: unknown): boolean {
  if (!isStructure(value)) return false
  if (Array.isArray(value)) return value.some(containsError)
  if (value['errorCode'] || value['partitionErrorCode']) return true
  for (const field in value) if (containsError(value[field])) return true
  return false
}
