import type { ShareHeartbeat } from './commands.ts'
import { describeShareGroup, shareHeartbeat, type ShareParts } from './members.ts'
import {
  handleAlterShareOffsets,
  handleDeleteShareOffsets,
  describeShareOffsets,
  type ShareTopic,
  type WantedStart,
} from './offsets.ts'

/** The group coordinator's handlers for share group requests, each bound to the dependencies that it needs (`parts`). */
export const shareRequests = (parts: ShareParts) => ({
  shareHeartbeat: (request: ShareHeartbeat) => shareHeartbeat(parts, request),
  describeShareGroup: (groupId: string) => describeShareGroup(parts, groupId),
  describeShareOffsets: (groupId: string, topics: readonly ShareTopic<number>[] | null) =>
    describeShareOffsets(parts, groupId, topics),
  alterShareOffsets: (groupId: string, topics: readonly ShareTopic<WantedStart>[]) =>
    handleAlterShareOffsets(parts, groupId, topics),
  deleteShareOffsets: (groupId: string, topicNames: readonly string[]) => handleDeleteShareOffsets(parts, groupId, topicNames),
})

export type ShareRequests = ReturnType<typeof shareRequests>
