import { uuidFromRandom } from '../../../../broker-core/kafka/base/bytes/uuid.ts'

/** All times in the model are milliseconds since the cluster started. They are negative for its past. */
export interface TopicSpec {
  readonly name: string
  readonly partitions: number
  /** For each partition. By default the topic has been idle for an hour. */
  readonly recordsPerSecond?: number
  /** The end offset of each partition when the cluster starts; 1,000 by default. */
  readonly initialEnd?: number
  /** Overrides the two fields above. Record timestamps are derived from it, so it must not decrease over time. */
  readonly end?: (partition: number, atMs: number) => number
  /** The log start offset; 0 by default. */
  readonly start?: (partition: number, atMs: number) => number
  /** Overrides the time of a record, for an `end` that depends on a variable instead of the time. */
  readonly producedAtMs?: (partition: number, offset: number) => number
  readonly configs?: Readonly<Record<string, string>>
}

/**
 * - `caught-up`: never has a lag.
 * - `healthy`: commits periodically, so its lag on a busy topic is a sawtooth.
 * - `falling-behind`: commits periodically, but consumes only 90 % of what is produced.
 * - `stuck`: has members, and never commits.
 * - `abandoned`: is Empty.
 * - `lost-records`: is Empty, and its offsets are below the log start offset, which must therefore be above 0.
 * - `rebalancing`: is Stable for only 5 of every 30 seconds, and commits only then.
 */
export type GroupBehavior = 'caught-up' | 'healthy' | 'falling-behind' | 'stuck' | 'abandoned' | 'lost-records' | 'rebalancing'

export interface GroupSpec {
  readonly name: string
  readonly topics: readonly string[]
  /** `healthy` by default. */
  readonly behavior?: GroupBehavior
  /** 5,000 by default. */
  readonly commitIntervalMs?: number
  /** For each partition: the initial lag of a stuck or abandoned group, or the number of lost records. 500 by default. */
  readonly initialLag?: number
  /** The number of members unless the group is Empty; 1 by default. */
  readonly members?: number
  /** Overrides the offsets of the behavior. -1 means that nothing is committed. */
  readonly committed?: (topic: string, partition: number, atMs: number) => number
  /** Overrides the state of the behavior. */
  readonly state?: (atMs: number) => string
}

export interface ClusterSpec {
  /** 3 by default. Their ids start at 1. */
  readonly brokers?: number
  readonly topics: readonly TopicSpec[]
  readonly groups?: readonly GroupSpec[]
}

export interface ModelTopic extends TopicSpec {
  readonly id: string
  readonly hash: number
}

export interface ModelGroup extends GroupSpec {
  readonly hash: number
}

export interface TrueLag {
  /** Records that the group can still consume. */
  readonly lag: number
  /** Records that retention deleted before the group consumed them. */
  readonly lost: number
}

const hourMs = 3_600_000
/** No record is older than this at the start. */
const historyMs = 24 * hourMs
const rebalanceCycleMs = 30_000

/** The state of a simulated cluster. Offsets are computed from the time, so an unobserved cluster costs nothing. */
export class ClusterModel {
  readonly brokerIds: readonly number[]
  readonly elapsedMs: () => number
  readonly #topics = new Map<string, ModelTopic>()
  readonly #topicsById = new Map<string, ModelTopic>()
  readonly #groups = new Map<string, ModelGroup>()
  readonly #replicaSets: readonly (readonly number[])[]
  #createdTopics = 0

  constructor({ brokers = 3, topics, groups = [] }: ClusterSpec, elapsedMs: () => number) {
    this.elapsedMs = elapsedMs
    this.brokerIds = range(brokers).map(index => index + 1)
    this.#replicaSets = range(brokers).map(first => range(Math.min(3, brokers)).map(index => ((first + index) % brokers) + 1))
    for (const topic of topics) this.setTopic(topic)
    for (const group of groups) this.setGroup(group)
  }

  get topics(): ReadonlyMap<string, ModelTopic> {
    return this.#topics
  }

  get groups(): ReadonlyMap<string, ModelGroup> {
    return this.#groups
  }

  /** Adds a topic, or replaces its definition. It gets a new id only if it did not exist. */
  setTopic(spec: TopicSpec): void {
    const id = this.#topics.get(spec.name)?.id ?? createTopicId(++this.#createdTopics)
    const topic = { ...spec, id, hash: hashText(spec.name) }
    this.#topics.set(spec.name, topic)
    this.#topicsById.set(id, topic)
  }

  removeTopic(name: string): void {
    this.#topicsById.delete(this.#topics.get(name)?.id ?? '')
    this.#topics.delete(name)
  }

  /** Adds a group, or replaces its definition. */
  setGroup(spec: GroupSpec): void {
    this.#groups.set(spec.name, { ...spec, hash: hashText(spec.name) })
  }

  removeGroup(name: string): void {
    this.#groups.delete(name)
  }

  findTopicById(id: string): ModelTopic | undefined {
    return this.#topicsById.get(id)
  }

  /** As in Kafka, a group has no offsets for a deleted topic. */
  listTopics(group: GroupSpec): ModelTopic[] {
    return group.topics.flatMap(name => this.#topics.get(name) ?? [])
  }

  /** The leader comes first. */
  findReplicas(topic: ModelTopic, partition: number): readonly number[] {
    return this.#replicaSets[(topic.hash + partition) % this.brokerIds.length] ?? []
  }

  findCoordinator(group: string): number {
    return (hashText(group) % this.brokerIds.length) + 1
  }

  /** The oracle: what a correct monitor reports for the group at that time. */
  computeLag(name: string, atMs = this.elapsedMs()): TrueLag {
    const group = this.#groups.get(name)
    if (group === undefined) throw new Error(`The model has no group ${name}.`)
    let lag = 0
    let lost = 0
    for (const topic of this.listTopics(group)) {
      for (let partition = 0; partition < topic.partitions; partition++) {
        const committed = computeCommitted(group, topic, partition, atMs)
        if (committed < 0) continue
        const start = computeStart(topic, partition, atMs)
        lag += Math.max(0, computeEnd(topic, partition, atMs) - Math.max(start, committed))
        lost += Math.max(0, start - committed)
      }
    }
    return { lag, lost }
  }
}

export const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

export const computeStart = (topic: TopicSpec, partition: number, atMs: number): number =>
  Math.floor(topic.start?.(partition, atMs) ?? 0)

export function computeEnd(topic: TopicSpec, partition: number, atMs: number): number {
  if (topic.end !== undefined) return Math.max(0, Math.floor(topic.end(partition, atMs)))
  const { recordsPerSecond = 0, initialEnd = 1_000 } = topic
  const added = recordsPerSecond > 0 ? (recordsPerSecond * atMs) / 1_000 : Math.min(0, (atMs + hourMs) / 1_000)
  return Math.max(0, Math.floor(initialEnd + added))
}

/** Returns the first millisecond at which the partition contained the record. */
export function findProducedAtMs(topic: TopicSpec, partition: number, offset: number, nowMs: number): number {
  if (topic.producedAtMs !== undefined) return topic.producedAtMs(partition, offset)
  return findFirst(-historyMs, Math.ceil(nowMs), atMs => computeEnd(topic, partition, atMs) > offset)
}

/** Binary search for the first integer from `low` that matches. Returns `high` if none below it does. */
export function findFirst(low: number, high: number, matches: (value: number) => boolean): number {
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if (matches(middle)) high = middle
    else low = middle + 1
  }
  return low
}

export function computeCommitted(group: ModelGroup, topic: TopicSpec, partition: number, atMs: number): number {
  if (group.committed !== undefined) return Math.floor(group.committed(topic.name, partition, atMs))
  const { behavior = 'healthy', commitIntervalMs = 5_000, initialLag = 500 } = group
  switch (behavior) {
    case 'caught-up':
      return computeEnd(topic, partition, atMs)
    case 'healthy':
      return computeEnd(topic, partition, findCycleStartMs(group, commitIntervalMs, atMs))
    case 'falling-behind':
      return computeEnd(topic, partition, 0.9 * findCycleStartMs(group, commitIntervalMs, atMs) - 60_000)
    case 'rebalancing':
      return computeEnd(topic, partition, findCycleStartMs(group, rebalanceCycleMs, atMs))
    case 'stuck':
    case 'abandoned':
      return Math.max(computeStart(topic, partition, 0), computeEnd(topic, partition, 0) - initialLag)
    case 'lost-records':
      return Math.max(0, computeStart(topic, partition, 0) - initialLag)
  }
}

export function computeState(group: ModelGroup, atMs: number): string {
  if (group.state !== undefined) return group.state(atMs)
  if (group.behavior === 'abandoned' || group.behavior === 'lost-records') return 'Empty'
  if (group.behavior !== 'rebalancing') return 'Stable'
  const phaseMs = atMs - findCycleStartMs(group, rebalanceCycleMs, atMs)
  if (phaseMs < 5_000) return 'Stable'
  return phaseMs < 27_000 ? 'PreparingRebalance' : 'CompletingRebalance'
}

/** The members of a rebalancing group get new ids in each generation. */
export const computeGeneration = (group: ModelGroup, atMs: number): number =>
  group.behavior === 'rebalancing' ? Math.floor((atMs + (group.hash % rebalanceCycleMs)) / rebalanceCycleMs) : 0

/** The result is exactly the same throughout a cycle, even for fractional times. The hash keeps groups from committing in step. */
const findCycleStartMs = (group: ModelGroup, cycleMs: number, atMs: number): number =>
  Math.floor((atMs + group.hash) / cycleMs) * cycleMs - group.hash

/** FNV-1a with a final mix, so that similar names spread evenly. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  return (hash ^ (hash >>> 13)) >>> 0
}

function createTopicId(serial: number): string {
  const words = Uint32Array.of(serial, hashText(`a${serial}`), hashText(`b${serial}`), hashText(`c${serial}`))
  return uuidFromRandom(new Uint8Array(words.buffer))
}
