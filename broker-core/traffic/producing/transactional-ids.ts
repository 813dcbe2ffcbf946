// Tracks transactional producers from their requests and responses: when each instance got its epoch, and when one was fenced. This
// reveals two producers that share a transactional id. Example: instance A *claims* the id with InitProducerId, and gets epoch 5. Instance
// B claims the same id, and gets epoch 6. A's next request is rejected with PRODUCER_FENCED, which is recorded as a *fencing* of epoch 5.
// The table has one row for each client and transactional id.
// Its counts can be read for a scope, which is either the last few seconds (`recent`) or `all` time.
import { errorCode } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { initProducerId } from '../../kafka/protocol/messages/22-init-producer-id.ts'
import { addPartitionsToTxn } from '../../kafka/protocol/messages/24-add-partitions-to-txn.ts'
import { addOffsetsToTxn } from '../../kafka/protocol/messages/25-add-offsets-to-txn.ts'
import { endTxn } from '../../kafka/protocol/messages/26-end-txn.ts'
import { batchHeaderBytes, batchProducerEpoch, batchProducerId } from '../../kafka/records/batch-header.ts'
import type { Client } from '../clients.ts'
import { type Connection, type Exchange, observe, type ApiObserver } from '../exchange.ts'
import { ActivityTable } from '../activity-table.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from '../tally.ts'

/** `inits` counts InitProducerId requests, and `fenced` the requests that were rejected as fenced. */
const countNames = ['inits', 'fenced'] as const

/** A client that has claimed a transactional id with InitProducerId, or that was fenced. */
export interface TransactionalIdActivity {
  readonly client: string
  readonly transactionalId: string
  readonly lastMs: number
  readonly isConnected: boolean
  /** The producer's `transaction.timeout.ms`. Null if this broker has not seen its InitProducerId. */
  readonly timeoutMs: number | null
  readonly counts: Counts<(typeof countNames)[number]>
  /** The most recent epochs that were assigned to new instances, whatever the scope. Epoch bumps of a running instance are not included. */
  readonly claims: readonly EpochUse[]
  /**
   * The most recent times at which a new instance had to wait for an open transaction to be aborted. The coordinator fences the old
   * producer at that time, before it assigns an epoch to the new instance.
   */
  readonly abortsMs: readonly number[]
  /** The most recent epochs that were rejected as fenced. */
  readonly fencings: readonly EpochUse[]
}

interface EpochUse {
  readonly producerId: number
  readonly producerEpoch: number
  readonly atMs: number
}

type ProducerIdentity = Omit<EpochUse, 'atMs'> & { readonly transactionalId: string | null }

interface TransactionalIdRow {
  readonly client: Client
  readonly transactionalId: string
  /** The connection of the most recent InitProducerId. Null if this broker has only fenced the producer. */
  connection: Connection | null
  timeoutMs: number | null
  lastMs: number
  readonly tallies: Tallies<(typeof countNames)[number]>
  claims: readonly EpochUse[]
  abortsMs: readonly number[]
  fencings: readonly EpochUse[]
}

const rowsMax = 10_000
/** The length limit of `claims`, `abortsMs` and `fencings`. */
const epochsMax = 8
const fencedCodes = [errorCode('PRODUCER_FENCED'), errorCode('INVALID_PRODUCER_EPOCH')]
const concurrentTransactions = errorCode('CONCURRENT_TRANSACTIONS')
const isFenced = (result: { readonly errorCode: number } | undefined): boolean => fencedCodes.includes(result?.errorCode ?? 0)

export class TransactionalIdTracker {
  readonly table = new ActivityTable<TransactionalIdRow>(rowsMax)
  readonly observers: readonly ApiObserver[] = [
    observe(initProducerId, { answered: (...args) => this.#onInitProducerId(...args) }),
    observe(produce, { answered: (...args) => this.#onProduce(...args) }),
    observe(addPartitionsToTxn, { answered: (...args) => this.#onAddPartitions(...args) }),
    observe(addOffsetsToTxn, {
      answered: (exchange, response, nowMs) => {
        if (isFenced(response)) this.#recordFencing(exchange, exchange.request, nowMs)
      },
    }),
    observe(endTxn, {
      // Only a fenced commit counts. An instance that is fenced while it aborts, as during its shutdown, has lost nothing.
      answered: (exchange, response, nowMs) => {
        if (isFenced(response) && exchange.request.committed) this.#recordFencing(exchange, exchange.request, nowMs)
      },
    }),
  ]

  /** The scope `recent` lists the producers that were active recently or are still connected. */
  activity(scope: Scope, nowMs: number): TransactionalIdActivity[] {
    return this.table.rows(scope, nowMs, isConnected).map(row => {
      const counts = readCounts(row.tallies, scope, nowMs)
      return {
        client: row.client.identity.key,
        transactionalId: row.transactionalId,
        lastMs: row.lastMs,
        isConnected: isConnected(row),
        timeoutMs: row.timeoutMs,
        counts,
        claims: row.claims,
        abortsMs: row.abortsMs,
        // Only the newest fencings fall into the scope: as many as were counted in it.
        fencings: counts.fenced.total === 0 ? [] : row.fencings.slice(-counts.fenced.total),
      }
    })
  }

  /** Returns the transactional ids of connected producers. */
  connected(): string[] {
    const connectedRows = this.table.allRows().filter(isConnected)
    return [...new Set(connectedRows.map(row => row.transactionalId))]
  }

  /** Resets the counters. Connected producers are kept, because they send InitProducerId only once. */
  resetCounts(): void {
    for (const row of this.table.allRows())
      if (isConnected(row)) Object.assign(row.tallies, newTallies(countNames))
      else this.table.delete(toRowKey(row.client, row.transactionalId))
  }

  #onInitProducerId(
    exchange: Exchange<typeof initProducerId>,
    response: ResponseOf<typeof initProducerId> | undefined,
    nowMs: number,
  ): void {
    const { client, connection, request } = exchange
    if (request.transactionalId === null) return
    const row = this.#touchRow(client, request.transactionalId, nowMs)
    row.connection = connection
    row.timeoutMs = request.transactionTimeoutMs
    row.tallies.inits.add(nowMs)
    // A running instance sends its producer id to bump its epoch. A new instance sends -1.
    const isNewInstance = request.producerId < 0
    if (isNewInstance && response !== undefined) recordClaim(row, response, nowMs)
  }

  #onProduce(exchange: Exchange<typeof produce>, response: ResponseOf<typeof produce> | undefined, nowMs: number): void {
    const { topicData, transactionalId } = exchange.request
    if (transactionalId === null || response === undefined) return
    const hasFencedPartition = response.responses.some(it => it.partitionResponses.some(isFenced))
    if (!hasFencedPartition) return
    // The producer id and epoch are not fields of the request, but of each batch header.
    const batch = topicData[0]?.partitionData[0]?.records?.chunks[0]
    if (batch === undefined || batch.length < batchHeaderBytes) return
    const identity = { transactionalId, producerId: batchProducerId(batch, 0), producerEpoch: batchProducerEpoch(batch, 0) }
    this.#recordFencing(exchange, identity, nowMs)
  }

  #onAddPartitions(
    exchange: Exchange<typeof addPartitionsToTxn>,
    response: ResponseOf<typeof addPartitionsToTxn> | undefined,
    nowMs: number,
  ): void {
    // Producers send at most version 3 of this request. Later versions are sent only by brokers.
    const results = response?.resultsByTopicV3AndBelow.flatMap(it => it.resultsByPartition) ?? []
    if (!results.some(it => fencedCodes.includes(it.partitionErrorCode))) return
    const { v3AndBelowProducerEpoch: producerEpoch, v3AndBelowProducerId: producerId } = exchange.request
    this.#recordFencing(
      exchange,
      { transactionalId: exchange.request.v3AndBelowTransactionalId, producerId, producerEpoch },
      nowMs,
    )
  }

  /** Ignores a request that was still in flight when its producer disconnected, because that is no evidence of a second instance. */
  #recordFencing({ client, connection }: Exchange, identity: ProducerIdentity, nowMs: number): void {
    if (identity.transactionalId === null || connection.closedMs !== null) return
    const row = this.#touchRow(client, identity.transactionalId, nowMs)
    row.tallies.fenced.add(nowMs)
    row.fencings = appendEpoch(row.fencings, identity, nowMs)
  }

  /** Finds or creates a row, and updates the time of its last use. */
  #touchRow(client: Client, transactionalId: string, nowMs: number): TransactionalIdRow {
    const key = toRowKey(client, transactionalId)
    const row = this.table.get(key) ?? this.table.add(key, newRow(client, transactionalId, nowMs))
    row.lastMs = nowMs
    return row
  }
}

/** Records the response to the InitProducerId of a new instance. */
function recordClaim(row: TransactionalIdRow, response: ResponseOf<typeof initProducerId>, nowMs: number): void {
  if (response.errorCode === 0) {
    row.claims = appendEpoch(row.claims, response, nowMs)
  } else if (response.errorCode === concurrentTransactions && !isWaitingForAbort(row)) {
    // The new instance retries until the old instance's open transaction is aborted. Only its first attempt is recorded.
    row.abortsMs = [...row.abortsMs, nowMs].slice(-epochsMax)
  }
}

/** Whether a new instance has begun to wait for an abort, and has not been assigned an epoch since. */
function isWaitingForAbort({ abortsMs, claims }: TransactionalIdRow): boolean {
  const lastAbortMs = abortsMs.at(-1)
  if (lastAbortMs === undefined) return false
  const lastClaim = claims.at(-1)
  return lastClaim === undefined || lastAbortMs > lastClaim.atMs
}

const toRowKey = (client: Client, transactionalId: string): string => `${client.id} ${transactionalId}`
const isConnected = (row: TransactionalIdRow): boolean => row.connection !== null && row.connection.closedMs === null

const appendEpoch = (
  uses: readonly EpochUse[],
  { producerEpoch, producerId }: Omit<EpochUse, 'atMs'>,
  atMs: number,
): EpochUse[] => [...uses, { producerId, producerEpoch, atMs }].slice(-epochsMax)

const newRow = (client: Client, transactionalId: string, lastMs: number): TransactionalIdRow => ({
  client,
  transactionalId,
  connection: null,
  timeoutMs: null,
  lastMs,
  tallies: newTallies(countNames),
  claims: [],
  abortsMs: [],
  fencings: [],
})
