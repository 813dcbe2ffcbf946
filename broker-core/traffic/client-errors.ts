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
  /** Identical on all brokers. */
  readonly key: string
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
  readonly tally: Tally
  lastMs: number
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

type Fields = Readonly<Record<string, unknown>>

const rowsMax = 2_000
const assignorsMax = 8
/** Limits what one client can add per response, and how many of its errors are watched for a later success. */
const errorsMax = 40
/** Clients back off for at most 30 s, so a later error starts a new streak. */
const streakGapMs = 40_000
const wholeRequest: Outcome = { code: 0, topic: null, groupId: null, partition: null, message: null }

/** Tracks the errors in the responses of all APIs. */
export class ErrorTracker {
  readonly table = new ActivityTable<ErrorRow>(rowsMax)
  readonly #names: TopicNames
  /** The errors of each client that no success has followed yet. */
  readonly #ongoing = new WeakMap<Client, Set<ErrorRow>>()

  constructor(names: TopicNames) {
    this.#names = names
  }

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

  answered(exchange: Exchange, response: unknown, nowMs: number): void {
    const { api, client } = exchange
    if (!client.hasOngoingErrors && !hasError(api, response)) return
    const outcomes: Outcome[] = []
    this.#collect(response, wholeRequest, api !== metadata, outcomes)
    const failures = outcomes.filter(it => it.code !== 0).slice(0, errorsMax)
    this.#endStreaks(exchange, outcomes, failures.length > 0, nowMs)
    for (const failure of failures) this.failed(exchange, failure, nowMs)
  }

  failed(exchange: Omit<Exchange, 'connection'>, failure: Partial<Outcome> & Pick<Outcome, 'code'>, nowMs: number): void {
    const { api, client } = exchange
    const details = this.#describe(exchange, { ...wholeRequest, ...failure })
    const { topic, groupId, transactionalId, batch } = details
    const { identity } = client
    const key = JSON.stringify([identity.key, api.key, failure.code, topic, groupId, transactionalId, batch?.records === 1])
    const row = this.table.get(key) ?? this.table.add(key, newRow(key, exchange, failure.code, details, nowMs))
    const gapMs = nowMs - row.lastMs
    row.streakMs = row.isOngoing && gapMs < streakGapMs ? row.streakMs + Math.max(0, gapMs) : 0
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

  #endStreaks({ api, client, request }: Exchange, outcomes: readonly Outcome[], hasFailed: boolean, nowMs: number): void {
    const ongoing = this.#ongoing.get(client)
    if (ongoing === undefined) return
    const groupId = textOf((request as Fields)['groupId'])
    const hasSucceeded = ({ details, partition }: ErrorRow): boolean => {
      if (groupId !== null && groupId !== details.groupId) return false
      if (details.topic === null) return !hasFailed
      const results = outcomes.filter(it => it.topic === details.topic && it.partition === partition)
      return results.length > 0 && results.every(it => it.code === 0)
    }
    for (const row of ongoing) {
      if (nowMs - row.lastMs < streakGapMs && !(row.api === api.name && hasSucceeded(row))) continue
      row.isOngoing = false
      ongoing.delete(row)
    }
    client.hasOngoingErrors = ongoing.size > 0
  }

  /** Metadata also lists the errors of partitions that the client may never use, so those are left out. */
  #collect(value: unknown, parent: Outcome, withPartitions: boolean, outcomes: Outcome[]): void {
    if (!isStructure(value)) return
    if (Array.isArray(value)) return value.forEach(item => this.#collect(item, parent, withPartitions, outcomes))
    const partition = value['partitionIndex'] ?? value['index']
    const code = value['errorCode'] ?? value['partitionErrorCode']
    const outcome: Outcome = {
      code: typeof code === 'number' ? code : 0,
      topic: this.#topicOf(value) ?? parent.topic,
      groupId: textOf(value['groupId']) ?? parent.groupId,
      partition: typeof partition === 'number' ? partition : parent.partition,
      message: textOf(value['errorMessage']),
    }
    if (outcome.partition !== null && !withPartitions) return
    if (code !== undefined) outcomes.push(outcome)
    for (const field in value) this.#collect(value[field], outcome, withPartitions, outcomes)
  }

  #topicOf({ name, topic, topicName, topicId }: Fields): string | null {
    return (
      textOf(name) ?? textOf(topic) ?? textOf(topicName) ?? (typeof topicId === 'string' ? textOf(this.#names(topicId)) : null)
    )
  }

  #describe({ api, request, version }: Omit<Exchange, 'connection'>, outcome: Outcome): RequestDetails {
    const fields = (request ?? {}) as Fields
    const protocols = (fields['protocols'] ?? []) as readonly { readonly name: string }[]
    return {
      version,
      topic: outcome.topic,
      groupId: outcome.groupId ?? textOf(fields['groupId']),
      transactionalId: textOf(fields['transactionalId']) ?? textOf(fields['v3AndBelowTransactionalId']),
      instanceId: textOf(fields['groupInstanceId']) ?? textOf(fields['instanceId']),
      isMember: textOf(fields['memberId']) !== null,
      assignors: protocols.slice(0, assignorsMax).map(({ name }) => truncateText(name)),
      batch: api === produce && outcome.topic !== null ? this.#batchOf(request as RequestOf<typeof produce>, outcome) : null,
      message: outcome.message,
    }
  }

  #batchOf({ topicData }: RequestOf<typeof produce>, { topic, partition }: Outcome): RequestDetails['batch'] {
    const partitions = topicData.find(it => this.#topicOf({ ...it }) === topic)?.partitionData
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

const textOf = (value: unknown): string | null => (typeof value === 'string' && value !== '' ? truncateText(value) : null)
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
