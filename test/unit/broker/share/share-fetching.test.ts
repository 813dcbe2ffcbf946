import { expect, it } from 'vitest'
import { WatchList } from '../../../../broker-core/broker/replication/delayed/watch-list.ts'
import type { Partition } from '../../../../broker-core/broker/replication/partition.ts'
import type { RequestContext } from '../../../../broker-core/broker/server/handler.ts'
import { ShareFetching } from '../../../../broker-core/broker/server/share/share-fetching.ts'
import type { ShareDeps } from '../../../../broker-core/broker/server/share/share-requests.ts'
import type { GivenUp } from '../../../../broker-core/broker/share/dead-letter-port.ts'
import type { SharePorts } from '../../../../broker-core/broker/share/deliveries.ts'
import { SharePartitions } from '../../../../broker-core/broker/share/share-partitions.ts'
import { ShareSession } from '../../../../broker-core/broker/share/share-sessions.ts'
import type { StoreAnswer } from '../../../../broker-core/broker/coordinator/share-state/store.ts'
import { shareFetch } from '../../../../broker-core/kafka/protocol/messages/78-share-fetch.ts'
import { batchOf } from '../../../helpers/clients/broker-requests.ts'

const settings = { lockDurationMs: 30_000, deliveryCountLimit: 5, recordLocksMax: 100, offsetReset: 'earliest', mayRenew: true }
const loaded = { error: 'NONE', stateEpoch: 1, startOffset: 0, stateBatches: [] }

/** A leader of a partition with one batch. The test decides what the share coordinator and the dead letter topic answer. */
function scene(read: () => Promise<unknown> = () => Promise.resolve(loaded), values = ['job']) {
  const outside = { write: 'NONE' as StoreAnswer['error'], deadLetter: 'written', timers: new Map<() => void, number>() }
  let looks = 0
  const monotonicMs = () => {
    if (++looks > 100) throw new Error('the fetch goes round in circles, and keeps the thread')
    return 0
  }
  const after = (delayMs: number, callback: () => void) => {
    outside.timers.set(callback, delayMs)
    return () => outside.timers.delete(callback)
  }
  const time = { clock: { monotonicMs }, timers: { after } }
  const store = { read, write: () => Promise.resolve({ error: outside.write }) }
  const deadLetterCalls: number[][] = []
  const deadLetters = {
    areKeptBy: () => true,
    /** A batch has room for two ranges. */
    write(_id: unknown, ranges: readonly GivenUp[]) {
      deadLetterCalls.push(ranges.map(range => range.firstOffset))
      return Promise.resolve({ status: outside.deadLetter, lastOffset: ranges.slice(0, 2).at(-1)?.lastOffset })
    },
  }
  const shares = new SharePartitions({ ...time, store, deadLetters, settingsOf: () => settings } as unknown as SharePorts)
  const replica = leaderWith(values)
  const image = () => ({ topicsById: new Map([['id', { name: 'jobs' }]]) })
  const deps = { ...time, shares, image, maxBytes: 1e6, replicas: { getById: () => replica } } as unknown as ShareDeps
  const caller = { groupId: 'workers', memberId: 'a', clientId: '', context: {} as RequestContext }
  const session = new ShareSession('workers', 'a', 1)
  session.add('id', 0)
  const request = { ...shareFetch.request.zero, maxWaitMs: 500, maxRecords: 10 }
  const fetch = () => new ShareFetching(deps, caller, session, request).run(Promise.resolve())
  return { outside, shares, replica, caller, fetch, deadLetterCalls }
}

function leaderWith(values: string[]): Partition {
  const batch = batchOf(values)
  return {
    topicId: 'id',
    partition: 0,
    log: { logStartOffset: 0, highWatermark: values.length },
    watermarkMoved: new WatchList(),
    accessRefusal: () => undefined,
    read: () => ({ chunks: [batch], sizeBytes: batch.length, firstBatchBaseOffset: 0, nextOffset: values.length }),
  } as unknown as Partition
}

it('SH-20: a fetch that waits for the share coordinator is answered when its broker stops leading', async () => {
  const { fetch, replica, shares } = scene(() => new Promise(() => {}))
  const fetched = fetch()
  shares.leadershipChanged(replica, false)
  expect(await fetched).toEqual([{ topicId: 'id', partition: 0, error: 'NOT_LEADER_OR_FOLLOWER' }])
})

it.each(['FENCED_LEADER_EPOCH', 'COORDINATOR_NOT_AVAILABLE'] as const)(
  'SH-22: after %s no record is sent, and no delivery is counted',
  async error => {
    const { fetch, outside } = scene()
    outside.write = error
    expect(await fetch()).toEqual([])
    outside.write = 'NONE'
    expect((await fetch())[0]?.acquisition?.ranges).toEqual([{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }])
  },
)

it('SH-07: the start offset waits for a dead letter that cannot be written yet', async () => {
  const { caller, fetch, outside, replica, shares } = scene()
  const seen = () => shares.inFlight({}).map(({ dropped, startOffset }) => [startOffset, dropped[0]?.deadLetter])
  const retry = () => [...outside.timers].find(([, delayMs]) => delayMs < settings.lockDurationMs)?.[0]
  await fetch()
  outside.deadLetter = 'later'
  await shares.find('workers', replica)?.deliveries?.acknowledge(caller, [{ firstOffset: 0, lastOffset: 0, type: 'reject' }])
  await expect.poll(retry).toBeDefined()
  expect(seen()).toEqual([[0, 'waiting']])
  outside.deadLetter = 'written'
  retry()?.()
  await expect.poll(seen).toEqual([[1, 'written']])
})

it('SH-07: rejected records that are not adjacent are written together, and each only once', async () => {
  const { caller, deadLetterCalls, fetch, replica, shares } = scene(undefined, ['a', 'b', 'c', 'd', 'e'])
  await fetch()
  const types = ['reject', 'accept', 'reject', 'accept', 'reject'] as const
  const acknowledgements = types.map((type, offset) => ({ firstOffset: offset, lastOffset: offset, type }))
  await shares.find('workers', replica)?.deliveries?.acknowledge(caller, acknowledgements)
  await expect.poll(() => shares.inFlight({})[0]?.startOffset).toBe(5)
  expect(deadLetterCalls).toEqual([[0, 2, 4], [4]])
})
