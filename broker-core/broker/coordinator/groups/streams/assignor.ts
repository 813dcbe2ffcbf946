// Assigns the tasks of a streams group. Each member is a thread, and the threads of one application instance form a process. The
// `load` of either is the number of tasks that it has been given so far. Ids such as STR-07 refer to docs/rules.
import { groupedBy } from '../../../../kafka/base/grouped-by.ts'
import type { TargetAssignment } from '../common/members.ts'
import type { TaskOffsets } from './streams-group.ts'
import { listTasks, taskKey, type TaskRole } from './tasks.ts'

export interface AssignableThread {
  readonly memberId: string
  readonly processId: string
  /** The tasks that it has before this assignment. */
  readonly present: TargetAssignment
  readonly taskOffsets: TaskOffsets
}

export interface AssignableSubtopology {
  readonly subtopologyId: string
  readonly taskCount: number
  readonly isStateful: boolean
}

interface Process {
  readonly threadCount: number
  load: number
}

interface Thread extends AssignableThread {
  readonly process: Process
  readonly target: Map<string, Set<number>>
  load: number
}

interface Task {
  readonly subtopologyId: string
  readonly partition: number
  readonly isStateful: boolean
  /** The threads that have its state, the most recent first. */
  readonly candidates: Thread[]
  /** The processes that it is assigned to so far, in any role. */
  readonly processes: Set<Process>
}

/**
 * STR-07: the `sticky` assignor. The numbers of active tasks per member differ by at most one. Within that limit, a task stays
 * where it is, or moves to where its state is. A process has each task at most once.
 */
export function assignTasks(
  members: readonly AssignableThread[],
  subtopologies: readonly AssignableSubtopology[],
  standbyReplicas: number,
): ReadonlyMap<string, TargetAssignment> {
  const membersByProcess = groupedBy(members, member => member.processId)
  const threads = [...membersByProcess.values()].flatMap(processMembers => {
    const process: Process = { threadCount: processMembers.length, load: 0 }
    return processMembers.map((member): Thread => ({ ...member, process, target: new Map(), load: 0 }))
  })
  const tasks = collectTasks(subtopologies, threads)
  assignRole('activeTasks', tasks, threads, 1)
  const statefulTasks = tasks.filter(task => task.isStateful)
  assignRole('standbyTasks', statefulTasks, threads, Math.min(standbyReplicas, membersByProcess.size - 1))
  return new Map(threads.map(thread => [thread.memberId, thread.target]))
}

function collectTasks(subtopologies: readonly AssignableSubtopology[], threads: readonly Thread[]): Task[] {
  const tasks = new Map<string, Task[]>()
  for (const { subtopologyId, taskCount, isStateful } of subtopologies) {
    const create = (_: unknown, partition: number): Task => ({
      subtopologyId,
      partition,
      isStateful,
      candidates: [],
      processes: new Set(),
    })
    tasks.set(subtopologyId, Array.from({ length: taskCount }, create))
  }
  const presentTasks = threads.map(thread => ({ thread, tasksByRole: listTasks(thread.present) }))
  for (const role of ['activeTasks', 'standbyTasks'] as const) {
    for (const { thread, tasksByRole } of presentTasks) {
      for (const { subtopologyId, partitions } of tasksByRole[role])
        for (const partition of partitions) tasks.get(subtopologyId)?.[partition]?.candidates.push(thread)
    }
  }
  // Threads that have only reported local state for a task come last, those with the highest offset first.
  const reported = threads.flatMap(thread => thread.taskOffsets.map(it => ({ ...it, thread })))
  for (const { subtopologyId, partition, thread } of reported.sort((a, b) => b.offset - a.offset))
    tasks.get(subtopologyId)?.[partition]?.candidates.push(thread)
  return [...tasks.values()].flat()
}

/** Assigns each task to `copies` more processes. */
function assignRole(role: TaskRole, tasks: readonly Task[], threads: readonly Thread[], copies: number): void {
  // A task with standbys is also on the process that has it as an active task.
  const processCount = copies + (role === 'activeTasks' ? 0 : 1)
  const totalLoad = threads.reduce((sum, thread) => sum + thread.load, tasks.length * copies)
  const fairShare = Math.floor(totalLoad / threads.length)
  /** How many more threads may have one task above the fair share. */
  let extraSlots = (totalLoad % threads.length) - threads.filter(thread => thread.load > fairShare).length
  const assign = (task: Task, thread: Thread): void => {
    if (thread.load === fairShare) extraSlots--
    thread.load++
    thread.process.load++
    task.processes.add(thread.process)
    const key = taskKey(role, task.subtopologyId)
    thread.target.set(key, (thread.target.get(key) ?? new Set<number>()).add(task.partition))
  }
  const assignIfPossible = (task: Task, thread: Thread): void => {
    const hasRoom = thread.load < fairShare || (thread.load === fairShare && extraSlots > 0)
    if (hasRoom && task.processes.size < processCount && !task.processes.has(thread.process)) assign(task, thread)
  }
  // By partition, so that a thread with too many tasks gives up some of each subtopology.
  const interleaved = tasks.toSorted((a, b) => a.partition - b.partition)
  // First, tasks stay with the threads that have them in this role.
  for (const task of interleaved) {
    const key = taskKey(role, task.subtopologyId)
    for (const thread of task.candidates)
      if (thread.present.get(key)?.has(task.partition) === true) assignIfPossible(task, thread)
  }
  // Then they go to threads that have their state.
  for (const task of interleaved) for (const thread of task.candidates) assignIfPossible(task, thread)
  // The rest go to the least loaded threads.
  for (const task of tasks) {
    while (task.processes.size < processCount) {
      const thread = findLeastLoaded(threads, task)
      if (thread === undefined) break
      assign(task, thread)
    }
  }
}

/** A tie goes to the thread that joined last. In a rolling restart the oldest leaves next, so the task would have to move again. */
function findLeastLoaded(threads: readonly Thread[], task: Task): Thread | undefined {
  const processLoad = ({ process }: Thread): number => process.load / process.threadCount
  const compareLoads = (a: Thread, b: Thread): number => a.load - b.load || processLoad(a) - processLoad(b)
  let best: Thread | undefined
  for (const thread of threads) {
    const isAtLeastAsGood = best === undefined || compareLoads(thread, best) <= 0
    if (isAtLeastAsGood && !task.processes.has(thread.process)) best = thread
  }
  return best
}
