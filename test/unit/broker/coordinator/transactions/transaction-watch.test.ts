import { describe, expect, it } from 'vitest'
import { add, end, id, init, later, now, createTransactionFixture, type TransactionFixture } from './transaction-fixture.ts'

const reported = ({ logged }: TransactionFixture, event: string): Record<string, unknown>[] =>
  logged.filter(line => line.startsWith(`info ${event} `)).map(line => JSON.parse(line.slice(`info ${event} `.length)))

async function transaction(at: TransactionFixture, committed = true, lastsMs = 0): Promise<void> {
  const producer = await now(at, init(at))
  await now(at, add(at, producer))
  await at.time.advance(lastsMs)
  await now(at, end(at, producer, committed))
  await at.time.settle()
}

describe('how transactions end', () => {
  it('counts ordinary ones and reports the sum every few seconds, also of the last ones', async () => {
    const at = await createTransactionFixture()
    for (let i = 0; i < 30; i++) await transaction(at, i % 3 !== 0)
    expect(reported(at, 'transaction.counted')).toEqual([])
    await at.time.advance(30_000)
    expect(reported(at, 'transaction.counted')).toMatchObject([{ transactionalId: id, committed: 20, aborted: 10 }])
    expect(reported(at, 'transaction.ended')).toEqual([])
  })

  it('reports one that lasted long, with its topics', async () => {
    const at = await createTransactionFixture()
    await transaction(at, true, 12_000)
    expect(reported(at, 'transaction.ended')).toMatchObject([
      { transactionalId: id, isCommitted: true, lastedMs: 12_000, topics: 'orders' },
    ])
  })

  it('reports one that is open for long while it is', async () => {
    const at = await createTransactionFixture()
    const producer = await now(at, init(at))
    await now(at, add(at, producer))
    await at.time.advance(9_000)
    expect(reported(at, 'transaction.lasts')).toEqual([])
    await at.time.advance(20_000)
    expect(reported(at, 'transaction.lasts')).toMatchObject([{ transactionalId: id, topics: 'orders' }])
    await now(at, end(at, producer, true))
    await at.time.settle()
    expect(reported(at, 'transaction.ended')).toMatchObject([{ transactionalId: id, isCommitted: true }])
    await at.time.advance(30_000)
    expect(reported(at, 'transaction.lasts')).toHaveLength(1)
  })

  it('says why the coordinator aborted one: a timeout, or a new producer', async () => {
    const at = await createTransactionFixture()
    await now(at, add(at, await now(at, init(at, undefined, { timeoutMs: 5_000 }))))
    await at.time.advance(20_000)
    await now(at, add(at, await now(at, init(at))))
    await later(at, init(at))
    expect(reported(at, 'transaction.ended')).toMatchObject([
      { isCommitted: false, why: 'timed-out', timeoutMs: 5_000 },
      { isCommitted: false, why: 'fenced' },
    ])
  })

  it('reports at most 20 unusual ones in a few seconds, and counts the others', async () => {
    const at = await createTransactionFixture()
    for (let i = 0; i < 25; i++) {
      await now(at, add(at, await now(at, init(at))))
      await later(at, init(at), 10)
    }
    await at.time.advance(30_000)
    expect(reported(at, 'transaction.ended')).toHaveLength(20)
    expect(reported(at, 'transaction.counted')).toMatchObject([{ aborted: 5 }])
  })
})
