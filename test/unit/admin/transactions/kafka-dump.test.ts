import { afterAll, describe, expect, it } from 'vitest'
import type { TransactionStep } from '../../../../src-main/contract/views/transactions.ts'
import { fetchTransactionBatches } from '../../../../src-main/admin/transactions/transaction-batches.ts'
import { watchTransactionSteps } from '../../../../src-main/admin/transactions/transaction-steps.ts'
import { openDirectoryCalls } from '../../../helpers/app/directory-calls.ts'
import { dumpedFiles, recordedDump, valuesIn } from '../../../helpers/clients/kafka-dump.ts'
import { unpackRecording } from '../../../helpers/data/recorded-directories.ts'

/** Kafka's numbers for the states of a transaction. */
const states = ['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort', 'CompleteCommit', 'CompleteAbort']

interface DumpedStep {
  readonly producerId: number
  readonly producerEpoch: number
  readonly transactionTimeoutMs: number
  readonly transactionStatus: number
  readonly transactionPartitions: readonly { readonly topic: string; readonly partitionIds: readonly number[] }[] | null
  readonly transactionLastUpdateTimestampMs: number
  readonly transactionStartTimestampMs: number
}

function dumpedStep(line: string): Omit<TransactionStep, 'clientVersion'>[] {
  const [, key, value] = / key: (\{.*\}) payload: (\{.*\})$/.exec(line) ?? []
  if (key === undefined || value === undefined) return []
  const { transactionalId } = (JSON.parse(key) as { data: { transactionalId: string } }).data
  const step = (JSON.parse(value) as { data: DumpedStep }).data
  return [
    {
      transactionalId,
      atMs: step.transactionLastUpdateTimestampMs,
      state: states[step.transactionStatus] ?? '',
      producerId: step.producerId,
      producerEpoch: step.producerEpoch,
      timeoutMs: step.transactionTimeoutMs,
      startedAtMs: step.transactionStartTimestampMs === -1 ? null : step.transactionStartTimestampMs,
      partitions: (step.transactionPartitions ?? []).flatMap(({ topic, partitionIds }) =>
        partitionIds.map(partition => ({ topic, partition })),
      ),
    },
  ]
}

describe.each(['kafka', 'brokerbench'] as const)('transactions in a directory of %s', by => {
  const recording = unpackRecording(by)
  const { client, close } = openDirectoryCalls(recording.clean)
  afterAll(async () => {
    await close()
    recording.remove()
  })
  const dumped = dumpedFiles(recordedDump(by))

  it('every step is the one that Kafka’s dump tool decodes', async () => {
    const lines = dumped.get(`clean/__transaction_state-0/${'0'.repeat(20)}.log`) ?? []
    const theirs = lines.flatMap(dumpedStep)
    expect(theirs.length).toBeGreaterThan(10)
    const stop = new AbortController()
    const steps: TransactionStep[] = []
    for await (const some of watchTransactionSteps(client, { fromMs: 0, signal: stop.signal })) {
      steps.push(...some)
      if (steps.length >= theirs.length) break
    }
    stop.abort()
    expect(steps).toMatchObject(theirs)
  })

  it('the batches and markers of a producer are those that Kafka’s dump tool prints', async () => {
    const partitions = [0, 1].map(partition => ({ topic: 'orders', partition }))
    const producerId = 5
    const theirs = partitions.flatMap(({ partition }) =>
      [...dumped].flatMap(([path, lines]) => {
        if (!path.startsWith(`clean/orders-${partition}/`) || !path.endsWith('.log')) return []
        return lines.flatMap((line, index) => {
          const it = valuesIn(line)
          if (it.baseOffset === undefined || Number(it.producerId) !== producerId) return []
          const kind = it.isControl === 'true' ? valuesIn(lines[index + 1] ?? '').endTxnMarker?.toLowerCase() : 'records'
          return { partition, kind, values: [it.baseOffset, it.count, it.size, it.CreateTime].map(Number) }
        })
      }),
    )
    expect(new Set(theirs.map(it => it.kind))).toEqual(new Set(['records', 'commit', 'abort']))
    const order = { connection: 'opened', producerId, partitions, fromMs: 0 }
    const { batches, isCut } = await fetchTransactionBatches(client, order, new AbortController().signal)
    const ours = batches.map(({ partition, kind, baseOffset, records, bytes, atMs }) => ({
      partition,
      kind,
      values: [baseOffset, records, bytes, atMs],
    }))
    const inOrder = (all: readonly { readonly partition: number; readonly values: readonly number[] }[]) =>
      all.toSorted((a, b) => a.partition - b.partition || (a.values[0] ?? 0) - (b.values[0] ?? 0))
    expect([isCut, inOrder(ours)]).toEqual([false, inOrder(theirs)])
  })
})
