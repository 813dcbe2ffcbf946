// Initializes and deletes a share group's state in its partitions. That state, such as the start offset, is stored by the share
// coordinators (`shareStore`), while the group itself lives in one of the group coordinator's shards. This file connects the two.
// A *change* is either an admin request, such as altering offsets or deleting the group, or a *catch-up*. A catch-up initializes newly
// subscribed partitions, and finishes whatever failed earlier.
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { CoordinatorPorts } from '../../ports.ts'
import type { Ticket } from '../../runtime/machine.ts'
import type { StoreAnswer } from '../../share-state/store.ts'
import type { GroupShards } from '../machine.ts'
import type { NamedPartition, ShareRefusal, StartOfPartition, StateOutcome, StatePlan, StatePurpose } from './commands.ts'

/** The number of changes that one group can have queued. Further ones get COORDINATOR_NOT_AVAILABLE. */
const queueLengthMax = 100
/** The number of concurrent calls to the share coordinators for one change. */
const callsMax = 500

/** An error for the whole change, or the share coordinators' response for each partition. */
export type StateResult = ShareRefusal | { readonly error: 'NONE'; readonly answers: ReadonlyMap<NamedPartition, StoreAnswer> }

/** The changes of one group that are waiting or running. */
interface ChangeQueue {
  /** Resolves when the newest change has ended. */
  last: Promise<unknown>
  length: number
  /** Whether a catch-up is waiting to start. */
  hasCatchUp: boolean
}

/** Creates an error result. It can never have the code NONE, which marks a success. */
export const toShareErrorResult = (error: KafkaErrorName): ShareRefusal => ({
  error: error === 'NONE' ? 'UNKNOWN_SERVER_ERROR' : error,
})

/**
 * Changes the state of share partitions in three steps: the group records its plan, the share coordinators carry it out, and the
 * group records what succeeded (SH-10). The changes of one group run one after the other, so that none undoes a later one.
 */
export class StateWork {
  readonly #shards: GroupShards
  readonly #ports: Pick<CoordinatorPorts, 'shareStore'>
  readonly #queuesByGroup = new Map<string, ChangeQueue>()

  constructor(shards: GroupShards, ports: Pick<CoordinatorPorts, 'shareStore'>) {
    this.#shards = shards
    this.#ports = ports
  }

  /** Queues a change behind the group's earlier ones, and resolves with its result. */
  change(groupId: string, purpose: StatePurpose): Promise<StateResult> {
    const queue = this.#queuesByGroup.get(groupId) ?? { last: Promise.resolve(), length: 0, hasCatchUp: false }
    if (queue.length >= queueLengthMax) return Promise.resolve({ error: 'COORDINATOR_NOT_AVAILABLE' })
    this.#queuesByGroup.set(groupId, queue)
    queue.length++
    if (purpose.kind === 'catch-up') queue.hasCatchUp = true
    const pendingResult = queue.last.then(async () => {
      if (purpose.kind === 'catch-up') queue.hasCatchUp = false
      const result = await this.#run(groupId, purpose)
      queue.length--
      if (queue.length === 0) this.#queuesByGroup.delete(groupId)
      return result
    })
    queue.last = pendingResult
    return pendingResult
  }

  /** Queues a catch-up, unless one is already waiting. That one is enough, because it makes its plan only when it starts. */
  catchUp(groupId: string): void {
    if (this.#queuesByGroup.get(groupId)?.hasCatchUp !== true) void this.change(groupId, { kind: 'catch-up' })
  }

  /** Resolves when the changes that were requested so far have ended. */
  async ended(groupId: string): Promise<void> {
    await this.#queuesByGroup.get(groupId)?.last
  }

  async #run(groupId: string, purpose: StatePurpose): Promise<StateResult> {
    // 1. The group records which partitions to initialize and to delete. `ask` sends a command to the group's shard, and resolves with the
    // response to the command's ticket. Its last argument turns an error of the shard, such as NOT_COORDINATOR, into a response.
    const plan = await this.#shards.ask(
      groupId,
      (ticket: Ticket<StatePlan | ShareRefusal>) => ({ kind: 'share-plan', ticket, groupId, purpose }),
      toShareErrorResult,
    )
    if (plan.error !== 'NONE') return plan

    // 2. The share coordinators carry out the plan. If it is empty, there is nothing to record afterwards.
    const answers = await this.#carryOut(groupId, plan)
    if (answers.size === 0) return { error: 'NONE', answers }

    // 3. The group records what has succeeded.
    const outcome = summarizeOutcome(plan, answers)
    const error = await this.#shards.ask<KafkaErrorName>(
      groupId,
      ticket => ({ kind: 'share-done', ticket, groupId, outcome }),
      shardError => shardError,
    )
    return error === 'NONE' ? { error, answers } : { error }
  }

  async #carryOut(groupId: string, { stateEpoch, toInitialize, toDelete }: StatePlan): Promise<Map<NamedPartition, StoreAnswer>> {
    const { shareStore } = this.#ports
    const toStateKey = ({ topicId, partition }: NamedPartition) => ({ groupId, topicId, partition })
    // With the start offset -1, the partition's leader chooses it.
    const initialize = (start: StartOfPartition) =>
      shareStore.initialize(toStateKey(start), { stateEpoch, startOffset: start.startOffset ?? -1 })
    const deleteResponses = await callForEach(toDelete, partition => shareStore.delete(toStateKey(partition)))
    const initializeResponses = await callForEach(toInitialize, initialize)
    return new Map([...deleteResponses, ...initializeResponses])
  }
}

/** Works out which parts of the plan have succeeded, from the share coordinators' response for each partition. */
function summarizeOutcome(plan: StatePlan, responses: ReadonlyMap<NamedPartition, StoreAnswer>): StateOutcome {
  const hasFailed = (partition: NamedPartition) => responses.get(partition)?.error !== 'NONE'

  // A topic's state counts as deleted only if that of all its partitions is.
  const topicIdsToDelete = new Set(plan.toDelete.map(({ topicId }) => topicId))
  const undeletedTopicIds = new Set(plan.toDelete.filter(hasFailed).map(({ topicId }) => topicId))
  const deletedTopicIds = [...topicIdsToDelete].filter(topicId => !undeletedTopicIds.has(topicId))

  // Partitions without an explicit start offset succeed or fail together with their topic. Otherwise a retry would treat the rest of a new
  // topic as partitions that were added later, which start at offset 0 regardless of `share.auto.offset.reset` (SH-06).
  const incompleteTopicIds = new Set(plan.toInitialize.filter(hasFailed).map(({ topicId }) => topicId))
  const initialized = plan.toInitialize.filter(partition =>
    partition.startOffset === undefined ? !incompleteTopicIds.has(partition.topicId) : !hasFailed(partition),
  )
  return { initialized, deletedTopicIds, hasFailures: [...responses.keys()].some(hasFailed) }
}

/** Makes one call for each item, at most `callsMax` at a time, and returns the responses by item. */
export async function callForEach<Item, Answer>(
  items: readonly Item[],
  call: (item: Item) => Promise<Answer>,
): Promise<Map<Item, Answer>> {
  const answers = new Map<Item, Answer>()
  for (let at = 0; at < items.length; at += callsMax) {
    const calls = items.slice(at, at + callsMax).map(async item => [item, await call(item)] as const)
    for (const [item, answer] of await Promise.all(calls)) answers.set(item, answer)
  }
  return answers
}
