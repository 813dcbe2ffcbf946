// Builds the event list in a transaction's details. A span is one transaction from its start to its end. Its `steps` are the state
// changes that the coordinator has logged, each with the partitions that it `added`.
import { partitionName } from '../../common/topics/partition-name.ts'
import type { PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import type { TransactionBatch } from '../../../src-main/contract/views/transactions.ts'
import { texts } from './texts.ts'
import { partitionNames } from './transaction-columns.tsx'
import type { TransactionSpan } from './transaction-spans.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'

const words = texts.detail.steps

export interface SpanEvent {
  readonly key: string
  readonly atMs: number
  readonly text: string
  readonly kind: 'coordinator' | 'records' | 'marker'
  /** The partition that was written to, or null for a coordinator step. */
  readonly partition: string | null
  /** Where the batch starts. */
  readonly position?: PartitionPosition
}

/** Lists everything that happened in a transaction, in order: the coordinator's state changes and the producer's batches. */
export function listSpanEvents(span: TransactionSpan, batches: readonly TransactionBatch[]): SpanEvent[] {
  const coordinatorEvents = [
    { key: 'began', atMs: span.startedAtMs, text: words.began, kind: 'coordinator' as const, partition: null },
    ...listCoordinatorEvents(span),
  ]
  const addedAtMs = new Map(span.steps.flatMap(({ atMs, added }) => added.map(it => [partitionName(it), atMs] as const)))
  const batchEvents = selectSpanBatches(span, batches).map(batch =>
    toBatchEvent(span, batch, addedAtMs.get(partitionName(batch)) ?? span.startedAtMs),
  )
  return [...coordinatorEvents, ...batchEvents].sort((a, b) => a.atMs - b.atMs || getTieBreakRank(a) - getTieBreakRank(b))
}

const listCoordinatorEvents = ({ steps }: TransactionSpan): SpanEvent[] =>
  steps.flatMap(({ state, atMs, added }, index) => {
    const text =
      state === 'Ongoing' ? (added.length === 0 ? undefined : words.added(partitionNames(added))) : describeEndState(state)
    return text === undefined ? [] : [{ key: `step ${index}`, atMs, text, kind: 'coordinator', partition: null }]
  })

function describeEndState(state: string): string | undefined {
  if (state === 'PrepareCommit') return words.prepareCommit
  if (state === 'PrepareAbort') return words.prepareAbort
  return state.startsWith('Complete') ? words.complete : undefined
}

/** A marker can be written shortly after the coordinator has recorded the end of the transaction. */
const markerDelayMaxMs = 1_000

/**
 * Selects the transaction's batches: in each partition, its marker and everything since the previous marker. Record timestamps are of no
 * use here, because producers set them.
 */
export function selectSpanBatches(span: TransactionSpan, batches: readonly TransactionBatch[]): TransactionBatch[] {
  return [...new Set(batches.map(partitionName))].flatMap(name => {
    const partitionBatches = batches.filter(batch => partitionName(batch) === name)
    return selectInPartition(
      span,
      partitionBatches.toSorted((a, b) => a.baseOffset - b.baseOffset),
    )
  })
}

function selectInPartition(
  { decidedAtMs, endedAtMs }: TransactionSpan,
  partitionBatches: readonly TransactionBatch[],
): readonly TransactionBatch[] {
  const isMarker = ({ kind }: TransactionBatch) => kind !== 'records'
  // An open transaction has no marker yet, so its batches are those after the last marker.
  if (decidedAtMs === null) return partitionBatches.slice(partitionBatches.findLastIndex(isMarker) + 1)
  const markerIndex = partitionBatches.findIndex(
    it => isMarker(it) && it.atMs >= decidedAtMs && it.atMs <= (endedAtMs ?? Number.POSITIVE_INFINITY) + markerDelayMaxMs,
  )
  if (markerIndex < 0) return []
  const previousMarkerIndex = partitionBatches.slice(0, markerIndex).findLastIndex(isMarker)
  return partitionBatches.slice(previousMarkerIndex + 1, markerIndex + 1)
}

function toBatchEvent({ decidedAtMs }: TransactionSpan, batch: TransactionBatch, addedAtMs: number): SpanEvent {
  const { kind, records, baseOffset } = batch
  const name = partitionName(batch)
  const position = { topic: batch.topic, partition: batch.partition, offset: baseOffset }
  const text = kind === 'records' ? words.records(records, formatSeekPosition(position)) : words[kind](name)
  // Producers set record timestamps, so clamp each batch between the time its partition was added and the decision.
  const latestMs = decidedAtMs ?? Math.max(batch.atMs, addedAtMs)
  const atMs = kind === 'records' ? Math.min(Math.max(batch.atMs, addedAtMs), latestMs) : batch.atMs
  return { key: `${name} ${baseOffset}`, atMs, text, kind: kind === 'records' ? 'records' : 'marker', partition: name, position }
}

/** The order of events with the same time: began, partitions added, records, the decision to commit or abort, markers, complete. */
const getTieBreakRank = ({ kind, text }: SpanEvent): number => {
  if (text === words.began) return 0
  if (text === words.complete) return 5
  if (kind === 'records') return 2
  if (kind === 'marker') return 4
  return text === words.prepareCommit || text === words.prepareAbort ? 3 : 1
}
