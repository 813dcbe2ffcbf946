import { expect, it } from 'vitest'
import { WatchList } from '../../../../broker-core/broker/replication/delayed/watch-list.ts'
import type { Partition } from '../../../../broker-core/broker/replication/partition.ts'
import type { RequestContext } from '../../../../broker-core/broker/server/handler.ts'
import { ShareFetching } from '../../../../broker-core/broker/server/share/share-fetching.ts'
import type { ShareDeps } from '../../../../broker-core/broker/server/share/share-requests.ts'
import type { SharePorts } from '../../../../broker-core/broker/share/deliveries.ts'
import { SharePartitions } from '../../../../broker-core/broker/share/share-partitions.ts'
import { ShareSession } from '../../../../broker-core/broker/share/share-sessions.ts'
import { shareFetch } from '../../../../broker-core/kafka/protocol/messages/78-share-fetch.ts'

it('SH-20: a fetch that waits for the share coordinator is answered when its broker stops leading', async () => {
  let looks = 0
  const clock = {
    monotonicMs() {
      if (++looks > 100) throw new Error('the fetch goes round in circles, and keeps the thread')
      return 0
    },
  }
  const timers = { after: () => () => {} }
  const store = { read: () => new Promise(() => {}) }
  const shares = new SharePartitions({ clock, timers, store } as unknown as SharePorts)
  const replica = {
    topicId: 'id',
    partition: 0,
    watermarkMoved: new WatchList(),
    accessRefusal: () => undefined,
  } as unknown as Partition
  const image = () => ({ topicsById: new Map([['id', { name: 'jobs' }]]) })
  const deps = { clock, timers, shares, image, replicas: { getById: () => replica } } as unknown as ShareDeps
  const caller = { groupId: 'workers', memberId: 'a', clientId: '', context: {} as RequestContext }
  const session = new ShareSession('workers', 'a', 1)
  session.add('id', 0)

  const request = { ...shareFetch.request.zero, maxWaitMs: 500, maxRecords: 10 }
  const fetched = new ShareFetching(deps, caller, session, request).run(Promise.resolve())
  shares.leadershipChanged(replica, false)
  expect(await fetched).toEqual([{ topicId: 'id', partition: 0, error: 'NOT_LEADER_OR_FOLLOWER' }])
})
