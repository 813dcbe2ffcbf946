import { expect, it, onTestFinished } from 'vitest'
import { describeTransactions } from '../../../../broker-core/kafka/protocol/messages/65-describe-transactions.ts'
import { listTransactions } from '../../../../broker-core/kafka/protocol/messages/66-list-transactions.ts'
import { TransactionPoll } from '../../../../src-main/monitoring/timeline/transaction-poll.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'

const { signal } = new AbortController()
const nowMs = 1_000_000

/** All ids are always in a transaction, but only that of the last one is old. */
async function startPoll(count: number) {
  const cluster = await scriptedCluster(1)
  const ids = Array.from({ length: count }, (_, index) => `id-${String(index).padStart(5, '0')}`)
  const describe = (transactionalId: string) => ({
    errorCode: 0,
    transactionalId,
    transactionState: 'Ongoing',
    transactionTimeoutMs: 900_000,
    transactionStartTimeMs: transactionalId === ids.at(-1) ? 0 : nowMs,
    producerId: 1,
    producerEpoch: 0,
    topics: [],
  })
  cluster.answer(listTransactions, ({ durationFilter }) => ({
    ...listTransactions.response.zero,
    transactionStates: (durationFilter < 0 ? ids : ids.slice(-1)).map(describe),
  }))
  cluster.answer(describeTransactions, body => ({ throttleTimeMs: 0, transactionStates: body.transactionalIds.map(describe) }))
  const client = cluster.client()
  onTestFinished(() => client.close())
  return { cluster, poll: new TransactionPoll(client), lastId: ids.at(-1) }
}

it.for([3, 2_000])('finds the long transaction among %d ids, with one description for each poll', async count => {
  const { cluster, poll, lastId } = await startPoll(count)
  expect(await poll.run(nowMs, signal)).toEqual([])
  expect(await poll.run(nowMs, signal)).toMatchObject([{ event: { transactionalId: lastId, isOpen: true } }])
  expect(cluster.count(describeTransactions)).toBe(2)
})

it('pauses longer after a large listing, and reports the length of a turn', async () => {
  const { poll } = await startPoll(2_000)
  await poll.run(nowMs, signal)
  expect(poll.intervalMs).toBeGreaterThan(50_000)
  await poll.run(nowMs, signal)
  expect(poll.intervalMs).toBe(15_000)
  expect(poll.turnMs).toBeGreaterThan(40 * 15_000)
})
