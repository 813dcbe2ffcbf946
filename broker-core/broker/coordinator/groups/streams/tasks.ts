import type { TopicIdPartitions, Owned, TargetAssignment } from '../common/members.ts'

/**
 * Streams groups reconcile their members with `common/reconcile.ts` (CG-05). In place of a topic id, they use a task key:
 * a role and a subtopology. The partition is the task's number.
 */
export const taskRoles = ['activeTasks', 'standbyTasks', 'warmupTasks'] as const
export type TaskRole = (typeof taskRoles)[number]

export const taskKey = (role: TaskRole, subtopologyId: string): string => `${role}:${subtopologyId}`
export const subtopologyInKey = (key: string): string => key.slice(key.indexOf(':') + 1)

export interface TaskIds {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
}

/** Tasks as messages and records have them. */
export type TaskLists<Ids = TaskIds> = Readonly<Record<TaskRole, readonly Ids[]>>

export const keyTasks = <Ids extends TaskIds>(lists: TaskLists<Ids>): (Ids & TopicIdPartitions)[] =>
  taskRoles.flatMap(role => lists[role].map(ids => ({ ...ids, topicId: taskKey(role, ids.subtopologyId) })))

export function listTasks(tasks: Owned | TargetAssignment): TaskLists {
  const listRole = (role: TaskRole): TaskIds[] =>
    [...tasks]
      .filter(([key]) => key.startsWith(role))
      .map(([key, numbers]) => ({ subtopologyId: subtopologyInKey(key), partitions: [...numbers.keys()].sort((a, b) => a - b) }))
  return { activeTasks: listRole('activeTasks'), standbyTasks: listRole('standbyTasks'), warmupTasks: listRole('warmupTasks') }
}
