import type { SharePartitionId } from './store.ts'

export const shareStateTopic = '__share_group_state'

/** SH-05: the key for FindCoordinator, whose hash chooses the partition of the topic. */
export const shareKey = ({ groupId, partition, topicId }: SharePartitionId): string => `${groupId}:${topicId}:${partition}`

/** A group id may contain colons. */
export const isShareKey = (key: string): boolean => /\S.*:[\w-]{22}:[+-]?\d{1,10}$/s.test(key.slice(-200))
