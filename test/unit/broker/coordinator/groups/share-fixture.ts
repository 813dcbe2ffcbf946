import type { GroupSettings } from '../../../../../broker-core/broker/coordinator/groups/settings.ts'
import type { ShareHeartbeat } from '../../../../../broker-core/broker/coordinator/groups/share/commands.ts'
import type { SharePartitionId, ShareStateStore } from '../../../../../broker-core/broker/coordinator/share-state/store.ts'
import { createGroupFixture, type GroupFixture, groupId, now } from './group-fixture.ts'

const keyOf = ({ topicId, partition }: SharePartitionId): string => `${topicId.replace(/x*A$/, '')}-${partition}`
const unavailable = { error: 'COORDINATOR_NOT_AVAILABLE' } as const

/** The share coordinators of one group. States are named like `orders-0`. */
class FakeShareStore implements ShareStateStore {
  readonly states = new Map<string, { stateEpoch: number; startOffset: number; deliveryCompleteCount: number }>()
  /** Calls for these fail. */
  readonly failing = new Set<string>()
  /** Changes wait for it. */
  gate: Promise<void> = Promise.resolve()

  async initialize(id: SharePartitionId, start: { stateEpoch: number; startOffset: number }) {
    await this.gate
    if (this.failing.has(keyOf(id))) return unavailable
    if (start.stateEpoch <= (this.states.get(keyOf(id))?.stateEpoch ?? -1)) return { error: 'FENCED_STATE_EPOCH' } as const
    this.states.set(keyOf(id), { ...start, deliveryCompleteCount: start.startOffset < 0 ? -1 : 0 })
    return { error: 'NONE' } as const
  }

  async delete(id: SharePartitionId) {
    await this.gate
    if (this.failing.has(keyOf(id))) return unavailable
    this.states.delete(keyOf(id))
    return { error: 'NONE' } as const
  }

  async summary(id: SharePartitionId) {
    if (this.failing.has(keyOf(id))) return unavailable
    const state = this.states.get(keyOf(id)) ?? { stateEpoch: 0, startOffset: -1, deliveryCompleteCount: -1 }
    return { error: 'NONE', leaderEpoch: 0, ...state } as const
  }

  read = () => Promise.reject(new Error('only leaders of partitions read'))
  write = () => Promise.reject(new Error('only leaders of partitions write'))
}

export type ShareFixture = GroupFixture & {
  readonly store: FakeShareStore
  /** The ends of partitions, the same in all topics. */
  readonly ends: Map<number, number>
}

/** With the topic `orders` of three partitions. */
export async function createShareFixture(settings: Partial<GroupSettings> = {}): Promise<ShareFixture> {
  const store = new FakeShareStore()
  const ends = new Map<number, number>()
  const at = await createGroupFixture(settings, { shareStore: store, partitionEnds: async () => ends })
  at.metadata.features.set('share.version', 1)
  at.metadata.put('orders', 3)
  return Object.assign(at, { store, ends })
}

export const shareRequest = (wishes: Partial<ShareHeartbeat>): ShareHeartbeat => ({
  caller: { clientId: 'client', clientHost: '/127.0.0.1', apiVersion: 1 },
  groupId,
  memberId: 'm1',
  memberEpoch: 0,
  rackId: null,
  subscribedTopicNames: (wishes.memberEpoch ?? 0) === 0 ? ['orders'] : null,
  ...wishes,
})

export const shareBeat = (at: GroupFixture, wishes: Partial<ShareHeartbeat> = {}) =>
  now(at, at.coordinator.shareHeartbeat(shareRequest(wishes)))

/** A member that takes what it is given. */
export class Worker {
  readonly #at: GroupFixture
  readonly #memberId: string
  epoch = 0
  /** Like `orders-0`. */
  partitions: string[] = []

  constructor(at: GroupFixture, memberId = 'm1') {
    this.#at = at
    this.#memberId = memberId
  }

  async beat(wishes: Partial<ShareHeartbeat> = {}) {
    const reply = await shareBeat(this.#at, { memberId: this.#memberId, memberEpoch: this.epoch, ...wishes })
    if (reply.error === 'NONE') this.epoch = Math.max(reply.memberEpoch, 0)
    const named = reply.assignment?.flatMap(({ topicId, partitions }) =>
      partitions.map(partition => keyOf({ groupId, topicId, partition })),
    )
    this.partitions = named?.toSorted() ?? this.partitions
    return reply
  }

  leave() {
    return this.beat({ memberEpoch: -1 })
  }
}
