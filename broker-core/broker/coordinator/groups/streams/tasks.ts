// Streams groups (KIP-1071) reuse the reconciliation code of consumer groups, which assigns partitions by topic id. So tasks are passed
// to it with a "task key" in place of the topic id. For example, the active task 0_2 is partition 2 of the key `activeTasks:0`.
import type { TopicIdPartitions, Owned, TargetAssignment } from '../common/members.ts'

export const taskRoles = ['activeTasks', 'standbyTasks', 'warmupTasks'] as const
export type TaskRole = (typeof taskRoles)[number]

export const taskKey = (role: TaskRole, subtopologyId: string): string => `${role}:${subtopologyId}`
export const subtopologyInKey = (key: string): string => key.slice(key.indexOf(':') + 1)

export interface TaskIds {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
}

/** Tasks as they appear in requests, responses and log records: one list for each role. */
export type TaskLists<Ids = TaskIds> = Readonly<Record<TaskRole, readonly Ids[]>>

/** Flattens the lists, and gives each entry its task key as `topicId`. */
export const toKeyedTasks = <Ids extends TaskIds>(lists: TaskLists<Ids>): (Ids & TopicIdPartitions)[] =>
  taskRoles.flatMap(role => lists[role].map(ids => ({ ...ids, topicId: taskKey(role, ids.subtopologyId) })))

/** The reverse of `toKeyedTasks`: converts an assignment, which maps task keys to partitions, to one list for each role. */
export function listTasks(tasks: Owned | TargetAssignment): TaskLists {
  const listRole = (role: TaskRole): TaskIds[] =>
    [...tasks]
      .filter(([key]) => key.startsWith(role))
      .map(([key, partitions]) => ({
        subtopologyId: subtopologyInKey(key),
        partitions: [...partitions.keys()].sort((a, b) => a - b),
      }))
  return { activeTasks: listRole('activeTasks'), standbyTasks: listRole('standbyTasks'), warmupTasks: listRole('warmupTasks') }
}
