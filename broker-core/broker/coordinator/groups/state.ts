import type { ClassicGroup } from './classic/classic-group.ts'
import type { ConsumerGroup } from './consumer/consumer-group.ts'
import { OffsetStore } from './offsets/offset-store.ts'
import type { ShareGroup } from './share/share-group.ts'

export type Group = ClassicGroup | ConsumerGroup | ShareGroup

/** The state of one partition of `__consumer_offsets`. */
export interface GroupsState {
  readonly groups: Map<string, Group>
  readonly offsets: OffsetStore
  /** Streams groups (KIP-1071) are not served. Their ids stay taken, so that Kafka finds their records as it left them. */
  readonly streamsGroupIds: Set<string>
}

export const emptyGroupsState = (): GroupsState => ({ groups: new Map(), offsets: new OffsetStore(), streamsGroupIds: new Set() })

export function classicGroupIn(state: GroupsState, groupId: string): ClassicGroup | undefined {
  const group = state.groups.get(groupId)
  return group?.type === 'classic' ? group : undefined
}

export function consumerGroupIn(state: GroupsState, groupId: string): ConsumerGroup | undefined {
  const group = state.groups.get(groupId)
  return group?.type === 'consumer' ? group : undefined
}

export function shareGroupIn(state: GroupsState, groupId: string): ShareGroup | undefined {
  const group = state.groups.get(groupId)
  return group?.type === 'share' ? group : undefined
}
