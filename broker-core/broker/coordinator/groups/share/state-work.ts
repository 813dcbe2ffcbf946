import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { CoordinatorPorts } from '../../ports.ts'
import type { Ticket } from '../../runtime/machine.ts'
import type { StoreAnswer } from '../../share-state/store.ts'
import type { GroupShards } from '../machine.ts'
import type { NamedPartition, ShareRefusal, StartOfPartition, StatePlan, StatePurpose } from './commands.ts'

/** Changes of one group that wait for their turn. Further ones get COORDINATOR_NOT_AVAILABLE. */
const waitingMax = 100
/** Calls to the share coordinators that one change has under way. */
const callsMax = 500

export type StateResult = ShareRefusal | { readonly error: 'NONE'; readonly answers: ReadonlyMap<NamedPartition, StoreAnswer> }

interface Line {
  last: Promise<unknown>
  length: number
  hasCatchUp: boolean
}

export const shareRefusal = (error: KafkaErrorName): ShareRefusal => ({
  error: error === 'NONE' ? 'UNKNOWN_SERVER_ERROR' : error,
})

/**
 * Changes the state of share partitions in three steps: the group notes its plan, the share coordinators carry it out, and the
 * group notes what succeeded (SH-10). The changes of one group run one after the other, so that none undoes a later one.
 */
export class StateWork {
  readonly #shards: GroupShards
  readonly #ports: Pick<CoordinatorPorts, 'shareStore'>
  readonly #lines = new Map<string, Line>()

  constructor(shards: GroupShards, ports: Pick<CoordinatorPorts, 'shareStore'>) {
    this.#shards = shards
    this.#ports = ports
  }

  change(groupId: string, purpose: StatePurpose): Promise<StateResult> {
    const line = this.#lines.get(groupId) ?? { last: Promise.resolve(), length: 0, hasCatchUp: false }
    if (line.length >= waitingMax) return Promise.resolve({ error: 'COORDINATOR_NOT_AVAILABLE' })
    this.#lines.set(groupId, line)
    line.length++
    if (purpose.kind === 'catch-up') line.hasCatchUp = true
    const result = line.last.then(async () => {
      if (purpose.kind === 'catch-up') line.hasCatchUp = false
      const outcome = await this.#run(groupId, purpose)
      if (--line.length === 0) this.#lines.delete(groupId)
      return outcome
    })
    line.last = result
    return result
  }

  /** A catch-up that is still queued also covers the work that has become necessary since it was requested. */
  catchUp(groupId: string): void {
    if (this.#lines.get(groupId)?.hasCatchUp !== true) void this.change(groupId, { kind: 'catch-up' })
  }

  /** Resolves when the changes that were asked for so far have ended. */
  async ended(groupId: string): Promise<void> {
    await this.#lines.get(groupId)?.last
  }

  async #run(groupId: string, purpose: StatePurpose): Promise<StateResult> {
    const plan = await this.#shards.ask(
      groupId,
      (ticket: Ticket<StatePlan | ShareRefusal>) => ({ kind: 'share-plan', ticket, groupId, purpose }),
      shareRefusal,
    )
    if (plan.error !== 'NONE') return plan
    const answers = await this.#carryOut(groupId, plan)
    if (answers.size === 0) return { error: 'NONE', answers }
    const hasFailed = (partition: NamedPartition) => answers.get(partition)?.error !== 'NONE'
    const undeleted = new Set(plan.toDelete.filter(hasFailed).map(({ topicId }) => topicId))
    // The partitions of a new topic succeed or fail together. Otherwise a retry would treat the rest as added partitions (SH-06).
    const incompleteTopicIds = new Set(plan.toInitialize.filter(hasFailed).map(({ topicId }) => topicId))
    const isInitialized = (start: StartOfPartition) =>
      start.startOffset === undefined ? !incompleteTopicIds.has(start.topicId) : !hasFailed(start)
    const outcome = {
      initialized: plan.toInitialize.filter(isInitialized),
      deletedTopicIds: [...new Set(plan.toDelete.map(({ topicId }) => topicId))].filter(topicId => !undeleted.has(topicId)),
      hasFailures: [...answers.keys()].some(hasFailed),
    }
    const error = await this.#shards.ask<KafkaErrorName>(
      groupId,
      ticket => ({ kind: 'share-done', ticket, groupId, outcome }),
      refusal => refusal,
    )
    return error === 'NONE' ? { error, answers } : { error }
  }

  async #carryOut(groupId: string, { stateEpoch, toInitialize, toDelete }: StatePlan): Promise<Map<NamedPartition, StoreAnswer>> {
    const { shareStore } = this.#ports
    const idOf = ({ topicId, partition }: NamedPartition) => ({ groupId, topicId, partition })
    const initialize = (start: StartOfPartition) =>
      shareStore.initialize(idOf(start), { stateEpoch, startOffset: start.startOffset ?? -1 })
    const deleted = await answersFor(toDelete, partition => shareStore.delete(idOf(partition)))
    return new Map([...deleted, ...(await answersFor(toInitialize, initialize))])
  }
}

/** Asks about each item, a limited number at a time. */
export async function answersFor<Item, Answer>(
  items: readonly Item[],
  ask: (item: Item) => Promise<Answer>,
): Promise<Map<Item, Answer>> {
  const answers = new Map<Item, Answer>()
  for (let at = 0; at < items.length; at += callsMax) {
    const some = items.slice(at, at + callsMax).map(async item => [item, await ask(item)] as const)
    for (const [item, answer] of await Promise.all(some)) answers.set(item, answer)
  }
  return answers
}
