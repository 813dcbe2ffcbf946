// A rate needs two samples. In a large cluster, the groups and topics ("items") take turns being sampled, so the user could wait minutes
// for the first rates. The *warm-up* prevents that: it gives every item a first sample as fast as possible, and a second one 7 s later.
// This file tracks which items still need those samples.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import type { TrackedGroups } from '../groups/tracked-groups.ts'
import { type GroupOrTopic, isGroup } from './batch-builder.ts'

const samplesForRate = 2
/** The delay between a first and a second sample. Most clients commit every 5 s, so a healthy group has committed by then. */
export const secondSampleAfterMs = 7_000

export const hasSamplesForRate = (item: GroupOrTopic): boolean => item.sampleCount >= samplesForRate

interface WarmUpSources {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  readonly clock: Pick<Clock, 'monotonicMs'>
}

export class WarmUp {
  readonly #sources: WarmUpSources
  /** The items that still need a first or second sample. An item that has appeared since `start` is not among them. */
  #waitingItems: readonly GroupOrTopic[] = []

  constructor(sources: WarmUpSources) {
    this.#sources = sources
  }

  get isActive(): boolean {
    return this.#waitingItems.length > 0
  }

  start(): void {
    const { groups, offsets } = this.#sources
    this.#waitingItems = [...groups.all, ...offsets.topics.values()]
  }

  cancel(): void {
    this.#waitingItems = []
  }

  /** Forgets the items that have both samples or no longer exist. The warm-up is over when none is left. */
  dropFinishedItems(): void {
    const { groups, offsets } = this.#sources
    // A group or topic that was recreated is a new object with the same name.
    const exists = (item: GroupOrTopic) =>
      item === (isGroup(item) ? groups.get(item.group) : offsets.topics.get(item.metadata.name))
    this.#waitingItems = this.#waitingItems.filter(item => !hasSamplesForRate(item) && exists(item))
  }

  /** Returns the items without any sample, and once there are none, those whose second sample is due. */
  listDueItems(): GroupOrTopic[] {
    const { clock } = this.#sources
    const unsampledItems = this.#waitingItems.filter(item => item.sampleCount === 0)
    if (unsampledItems.length > 0) return unsampledItems
    const dueItems = this.#waitingItems.filter(item => clock.monotonicMs() - item.sampledAtMs >= secondSampleAfterMs)
    // Groups come first, because reading a group also reads its topics. Groups with the same topic are put together to share its requests.
    const byFirstTopic = groupedBy(dueItems.filter(isGroup), group => group.topics[0])
    const groups = [...byFirstTopic.values()].flat()
    return [...groups, ...dueItems.filter(item => !isGroup(item))]
  }
}
