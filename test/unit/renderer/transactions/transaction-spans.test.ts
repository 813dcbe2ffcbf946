import { describe, expect, it } from 'vitest'
import type { TransactionBatch, TransactionStep } from '../../../../src-main/contract/views/transactions.ts'
import { selectSpanBatches, listSpanEvents } from '../../../../src-renderer/features/transactions/span-events.ts'
import { layoutLaneBars, buildLanes } from '../../../../src-renderer/features/transactions/lane-bars.ts'
import {
  noSpans,
  appendSteps,
  addListedTransactions,
  type TransactionSpan,
} from '../../../../src-renderer/features/transactions/transaction-spans.ts'

const orders = (...partitions: number[]) => partitions.map(partition => ({ topic: 'orders', partition }))

const step = (state: string, atMs: number, more: Partial<TransactionStep> = {}): TransactionStep => ({
  transactionalId: 'billing',
  state,
  atMs,
  startedAtMs: 1_000,
  producerId: 7,
  producerEpoch: 0,
  timeoutMs: 60_000,
  partitions: orders(0),
  clientVersion: 1,
  ...more,
})
const buildTransactionSpans = (steps: readonly TransactionStep[]) => [...appendSteps(noSpans, steps).byKey.values()]
const spanOf = (...steps: TransactionStep[]): TransactionSpan => buildTransactionSpans(steps)[0] as TransactionSpan

describe('transactions built from coordinator steps', () => {
  it.each([
    ['open', [step('Ongoing', 1_000)], { outcome: 'open', endedAtMs: null, decidedAtMs: null }],
    [
      'committed',
      [
        step('Ongoing', 1_000),
        step('Ongoing', 1_100, { partitions: orders(0, 1) }),
        step('PrepareCommit', 1_200),
        step('CompleteCommit', 1_300),
      ],
      { outcome: 'committed', decidedAtMs: 1_200, endedAtMs: 1_300, partitions: orders(0, 1), reason: null },
    ],
    [
      'committed, with only the last step left after compaction',
      [step('CompleteCommit', 1_300)],
      { outcome: 'committed', startedAtMs: 1_000 },
    ],
    ['aborted by its producer', [step('Ongoing', 1_000), step('PrepareAbort', 1_200)], { outcome: 'aborted', reason: null }],
    [
      'aborted because another producer took over',
      [step('Ongoing', 1_000), step('PrepareAbort', 1_200, { producerEpoch: 1 })],
      { outcome: 'aborted', reason: 'fenced' },
    ],
    [
      'aborted by a producer that gets a new epoch each time',
      [step('Ongoing', 1_000, { clientVersion: 2 }), step('PrepareAbort', 1_200, { producerEpoch: 1, clientVersion: 2 })],
      { outcome: 'aborted', reason: null },
    ],
    [
      'aborted after its timeout',
      [step('Ongoing', 1_000), step('PrepareAbort', 61_500)],
      { outcome: 'aborted', reason: 'timeout' },
    ],
  ])('%s', (_name, steps, expected) => {
    expect(spanOf(...steps)).toMatchObject(expected)
  })

  it('starts a new transaction with each start time, and none for an idle id', () => {
    const steps = [
      step('CompleteCommit', 1_300),
      step('Empty', 1_400, { startedAtMs: null }),
      step('Ongoing', 2_000, { startedAtMs: 2_000 }),
    ]
    expect(buildTransactionSpans(steps).map(it => [it.startedAtMs, it.outcome])).toEqual([
      [1_000, 'committed'],
      [2_000, 'open'],
    ])
  })
})

it('merges transactions that are too close to distinguish, and shows the worst outcome', () => {
  const spans = buildTransactionSpans([
    step('CompleteCommit', 1_010),
    step('CompleteAbort', 1_020, { startedAtMs: 1_015 }),
    step('CompleteCommit', 60_000, { startedAtMs: 50_000 }),
  ])
  const bars = layoutLaneBars(spans, { fromMs: 0, toMs: 100_000 }, 100)
  expect(bars.map(it => [it.spans.length, it.leftPx, it.widthPx, it.outcome])).toEqual([
    [2, 1, expect.closeTo(4.015, 3), 'aborted'],
    [1, 50, 10, 'committed'],
  ])
})

it('includes open transactions that began before the period that was read, without duplicates', () => {
  const row = (transactionalId: string, state: string, startedAtMs: number | null) => ({
    transactionalId,
    state,
    startedAtMs,
    producerId: 7,
    producerEpoch: 0,
    coordinatorId: 1,
    timeoutMs: 60_000,
    partitions: orders(0),
  })
  const rows = [
    row('old', 'Ongoing', 10),
    row('billing', 'Ongoing', 1_000),
    row('done', 'CompleteCommit', 20),
    row('idle', 'Empty', null),
  ]
  const spans = addListedTransactions(buildTransactionSpans([step('Ongoing', 1_000)]), rows)
  expect(spans.map(it => [it.transactionalId, it.outcome, it.steps.length])).toEqual([
    ['old', 'open', 0],
    ['billing', 'open', 1],
  ])
})

it('drops the oldest transactions when there are too many, and remembers until when', () => {
  const steps = [1, 2, 3].map(at => step('Ongoing', at, { startedAtMs: at, partitions: orders(0, 1) }))
  const { byKey, droppedUntilMs } = appendSteps(noSpans, steps, 6)
  expect([[...byKey.values()].map(it => it.startedAtMs), droppedUntilMs]).toEqual([[2, 3], 1])
  expect(appendSteps(noSpans, steps, 9).droppedUntilMs).toBeNull()
})

it('puts long transactions on top, and the selected ID too when there are too many', () => {
  const names = Array.from({ length: 20 }, (_, index) => `id-${String(index).padStart(2, '0')}`)
  const steps = names
    .filter(id => id !== 'id-15')
    .map(transactionalId => step('CompleteCommit', 90_000, { transactionalId, startedAtMs: 89_000 }))
  const long = step('Ongoing', 50_000, { transactionalId: 'id-15', startedAtMs: 50_000 })
  const { lanes, hidden } = buildLanes(buildTransactionSpans([...steps, long]), { fromMs: 0, toMs: 100_000 }, 'id-18')
  expect([lanes.slice(0, 4).map(it => it.id), lanes.length, hidden]).toEqual([['id-18', 'id-15', 'id-00', 'id-01'], 12, 8])
})

describe('the events of a transaction', () => {
  const batch = (baseOffset: number, kind: TransactionBatch['kind'], atMs: number): TransactionBatch => ({
    topic: 'orders',
    partition: 0,
    kind,
    baseOffset,
    records: 2,
    bytes: 90,
    atMs,
  })
  const committed = spanOf(step('Ongoing', 1_000), step('PrepareCommit', 1_200), step('CompleteCommit', 1_300))
  /** Some record timestamps are older than the transaction. */
  const written = [
    batch(0, 'records', 10),
    batch(2, 'commit', 900),
    batch(3, 'records', 20),
    batch(5, 'commit', 1_250),
    batch(6, 'records', 1_100),
  ]

  it('include the records between the previous marker and its own, whatever their timestamps', () => {
    expect(selectSpanBatches(committed, written).map(it => it.baseOffset)).toEqual([3, 5])
    expect(selectSpanBatches(spanOf(step('Ongoing', 1_000)), written).map(it => it.baseOffset)).toEqual([6])
  })

  it('are listed in order', () => {
    expect(listSpanEvents(committed, written).map(it => it.text)).toEqual([
      'Transaction began',
      'Added orders-0',
      '2 records to orders-0 @ 3',
      'Commit decided and logged by the coordinator',
      'Commit marker in orders-0',
      'Complete: all markers are written',
    ])
  })

  it('show records after their partition was added, even if the producer gave them an earlier time', () => {
    const open = spanOf(step('Ongoing', 1_000), step('Ongoing', 1_100, { partitions: orders(0, 1) }))
    const early = { ...batch(6, 'records', 30), partition: 1 }
    expect(listSpanEvents(open, [early]).at(-1)).toMatchObject({ atMs: 1_100, partition: 'orders-1' })
  })
})
