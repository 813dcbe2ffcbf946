// Assigns the tasks of a streams group. Each member is a thread, and the threads of one application instance form a process. The
// `load` of either is the number of tasks that it has been given so far.
import { groupedBy } from '../../../../kafka/base/grouped-by.ts'
import type { TargetAssignment } from '../common/members.ts'
import type { TaskOffsets } from './streams-group.ts'
import { listTasks, taskKey, type TaskRole } from './tasks.ts'

export interface AssignableThread {
  readonly memberId: string
  readonly processId: string
  readonly previousTarget: TargetAssignment
  /** How far the thread's local state stores have got, for each task that it has state for. */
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
  /** The result so far: the partition numbers of the thread's tasks, by role and subtopology (see `taskKey`). */
  readonly target: Map<string, Set<number>>
  load: number
}

interface Task {
  readonly subtopologyId: string
  readonly partition: number
  readonly isStateful: boolean
  /** Best first: the thread that had it as an active task, those that had it as a standby, then others with local state. */
  readonly threadsWithState: Thread[]
  /** The processes that it is assigned to so far, in any role. */
  readonly processes: Set<Process>
}

/** Each task is active on exactly one thread. */
const activeCopies = 1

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
  assignRole('activeTasks', tasks, threads, activeCopies)
  const statefulTasks = tasks.filter(task => task.isStateful)
  // Each standby needs a process of its own, besides the one with the active task.
  const standbyCount = Math.min(standbyReplicas, membersByProcess.size - 1)
  assignRole('standbyTasks', statefulTasks, threads, standbyCount)
  return new Map(threads.map(thread => [thread.memberId, thread.target]))
}

function collectTasks(subtopologies: readonly AssignableSubtopology[], threads: readonly Thread[]): Task[] {
  const tasks = new Map<string, Task[]>()
  for (const subtopology of subtopologies) tasks.set(subtopology.subtopologyId, createTasks(subtopology))
  const previousTasks = threads.map(thread => ({ thread, tasksByRole: listTasks(thread.previousTarget) }))
  for (const role of ['activeTasks', 'standbyTasks'] as const) {
    for (const { thread, tasksByRole } of previousTasks) {
      for (const { subtopologyId, partitions } of tasksByRole[role])
        for (const partition of partitions) tasks.get(subtopologyId)?.[partition]?.threadsWithState.push(thread)
    }
  }
  // Threads that have only reported local state for a task come last, those with the highest offset first.
  const reported = threads.flatMap(thread => thread.taskOffsets.map(it => ({ ...it, thread })))
  for (const { subtopologyId, partition, thread } of reported.sort((a, b) => b.offset - a.offset))
    tasks.get(subtopologyId)?.[partition]?.threadsWithState.push(thread)
  return [...tasks.values()].flat()
}

const createTasks = ({ subtopologyId, taskCount, isStateful }: AssignableSubtopology): Task[] =>
  Array.from({ length: taskCount }, (_, partition) => ({
    subtopologyId,
    partition,
    isStateful,
    threadsWithState: [],
    processes: new Set(),
  }))

/** Decides how many tasks a thread may have: every thread gets its fair share, and the remainder goes to different threads. */
class Quota {
  readonly #fairShare: number
  /** How many more threads may have one task above the fair share. */
  #extraSlots: number

  constructor(threads: readonly Thread[], newTaskCount: number) {
    const totalLoad = threads.reduce((sum, thread) => sum + thread.load, 0) + newTaskCount
    this.#fairShare = Math.floor(totalLoad / threads.length)
    const usedExtraSlots = threads.filter(thread => thread.load > this.#fairShare).length
    this.#extraSlots = (totalLoad % threads.length) - usedExtraSlots
  }

  hasRoom({ load }: Thread): boolean {
    return load < this.#fairShare || (load === this.#fairShare && this.#extraSlots > 0)
  }

  countTask(thread: Thread): void {
    if (thread.load === this.#fairShare) this.#extraSlots--
    thread.load++
    thread.process.load++
  }
}

/** Adds `copies` instances of each task in this role to the threads' `target`, each in a process that does not have the task yet. */
function assignRole(role: TaskRole, tasks: readonly Task[], threads: readonly Thread[], copies: number): void {
  const quota = new Quota(threads, tasks.length * copies)
  // Standbys are assigned second, so `task.processes` already contains the process with the active task.
  const processesNeeded = role === 'activeTasks' ? copies : copies + 1
  const needsCopy = (task: Task): boolean => task.processes.size < processesNeeded
  const assign = (task: Task, thread: Thread): void => {
    quota.countTask(thread)
    task.processes.add(thread.process)
    const key = taskKey(role, task.subtopologyId)
    thread.target.set(key, (thread.target.get(key) ?? new Set<number>()).add(task.partition))
  }
  const assignIfPossible = (task: Task, thread: Thread): void => {
    if (quota.hasRoom(thread) && needsCopy(task) && !task.processes.has(thread.process)) assign(task, thread)
  }
  // Sorted by partition, so that a thread with too many tasks gives up some of each subtopology.
  const interleaved = tasks.toSorted((a, b) => a.partition - b.partition)
  // First, tasks stay with the threads that have them in this role.
  for (const task of interleaved) {
    const key = taskKey(role, task.subtopologyId)
    for (const thread of task.threadsWithState)
      if (thread.previousTarget.get(key)?.has(task.partition) === true) assignIfPossible(task, thread)
  }
  // Then they go to threads that have their state.
  for (const task of interleaved) for (const thread of task.threadsWithState) assignIfPossible(task, thread)
  // The rest go to the least loaded threads.
  for (const task of tasks) {
    while (needsCopy(task)) {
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
