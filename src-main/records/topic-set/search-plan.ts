// Keeps a search within a download budget. See *The plan of a search* in the README of `records`.
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { aroundTimesMax, type PlanRequest } from '../../contract/calls/search.ts'
import { inTopic } from '../../contract/topic-set.ts'
import type { LeftOut, OffsetRange, PlanReport, ScanSize } from '../../contract/views/search.ts'
import { lateMarginMs } from '../../shared/plan-gaps.ts'
import { countOffsets } from '../search/record-selection.ts'
import { type LookupSource, lookUpOffsetsAt, type MeasuredTopic, measureTopics, sampleRecordSize } from './measure-topics.ts'
import {
  chooseAround,
  chooseNewest,
  estimateBytes,
  estimateTimeRangeBytes,
  findFairShare,
  isNotEmpty,
  type PlannedRange,
  subtractRanges,
  sum,
  type Surroundings,
} from './plan-ranges.ts'
import { topicsAtOnceMax } from './selected-topics.ts'
import type { ReadableTopic } from './topic-pass.ts'

const topicBudgetBytes = 12_000_000
const budgetBytesMax = 250_000_000
/** The rest of the budget is for whole batches, of which the plan needs only a part. */
const plannedShare = 0.9
/** A topic is stopped when it has cost this many times its share, because its size was then misjudged. */
const overrunFactorMax = 2
/** Matches that are closer together count as one time. */
const timeBucketMs = 10_000

interface PlannedTopic extends MeasuredTopic {
  readonly isLarge: boolean
  /** The part of `ranges` to read. That of a large topic is provisional until its stage begins. */
  chosen: readonly PlannedRange[]
  isStarted: boolean
  spentBytes: number
  readOffsets: number
}

/** Returns the plan of the topics' selection, if it has one. */
export async function planSearch(topics: readonly ReadableTopic[], source: LookupSource): Promise<SearchPlan | undefined> {
  const request = topics[0]?.selection.plan
  if (request === undefined) return undefined
  const measured = await measureTopics(topics, source, { stopsAfterRange: request.extent !== 'log' })
  const budgetBytes =
    request.extent === 'budget'
      ? (request.bytesMax ?? Math.min(budgetBytesMax, topicBudgetBytes * topics.length))
      : Number.POSITIVE_INFINITY
  // However few offsets a topic has, its records may be large.
  const sampled = await mapConcurrently(measured, topicsAtOnceMax, async topic =>
    !topic.isSizeKnown && Number.isFinite(budgetBytes) ? await sampleRecordSize(topic) : topic,
  )
  const sizes = sampled.map(it => estimateBytes(it.ranges))
  const fairShare = findFairShare(sizes, budgetBytes * plannedShare)
  const shareBytes =
    request.bytesMax === undefined && Number.isFinite(fairShare) ? Math.min(fairShare, topicBudgetBytes) : fairShare
  return new SearchPlan(sampled, { ...request, budgetBytes, shareBytes }, source)
}

/** Estimates what a pass over the topics downloads, with or without a plan. */
export async function measureScan(
  topics: readonly ReadableTopic[],
  plan: SearchPlan | undefined,
  source: LookupSource,
): Promise<ScanSize> {
  if (plan !== undefined) return { offsetCount: countOffsets(plan.listChosen()), bytes: plan.report().plannedBytes }
  const measured = await measureTopics(topics, source, { stopsAfterRange: false })
  const ranges = measured.flatMap(it => it.ranges)
  return {
    offsetCount: countOffsets(ranges),
    bytes: measured.every(it => it.isSizeKnown) ? Math.round(estimateBytes(ranges)) : null,
  }
}

interface Budget extends Pick<PlanRequest, 'aroundMs'> {
  readonly budgetBytes: number
  /** A topic is large if it exceeds this. */
  readonly shareBytes: number
}

/** Hands out the ranges to read in two stages: the small topics, and then parts of the large ones. */
export class SearchPlan {
  readonly #topics: ReadonlyMap<string | undefined, PlannedTopic>
  readonly #budget: Budget
  readonly #source: LookupSource
  /** By bucket, the earliest match. */
  readonly #matchTimes = new Map<number, number>()
  #lastBucket = Number.POSITIVE_INFINITY
  #stage: 'none' | 'small' | 'large' = 'none'
  #spentBytes = 0

  constructor(topics: readonly MeasuredTopic[], budget: Budget, source: LookupSource) {
    const toPlanned = (topic: MeasuredTopic): PlannedTopic => {
      const isLarge = estimateBytes(topic.ranges) > budget.shareBytes
      const chosen = isLarge ? chooseNewest(topic.ranges, budget.shareBytes) : topic.ranges
      return { ...topic, isLarge, chosen, isStarted: false, spentBytes: 0, readOffsets: 0 }
    }
    this.#topics = new Map(topics.map(topic => [topic.selected.label, toPlanned(topic)]))
    this.#budget = budget
    this.#source = source
  }

  /** Whether `noteMatch` can still change what is read. */
  get needsMatches(): boolean {
    return this.#stage === 'small' && this.#list().some(it => it.isLarge)
  }

  /** Each stage must have been read before the next is requested. Returns undefined after the last. */
  async takeStage(): Promise<OffsetRange[] | undefined> {
    if (this.#stage === 'large') return undefined
    const isLarge = this.#stage === 'small'
    const topics = this.#list().filter(it => it.isLarge === isLarge)
    if (isLarge) await this.#chooseAroundMatches(topics)
    this.#stage = isLarge ? 'large' : 'small'
    for (const topic of topics) topic.isStarted = true
    return topics.flatMap(it => it.chosen).flatMap(toOffsetRange)
  }

  /** The ranges that no stage has had so far. */
  listUntaken(): OffsetRange[] {
    return this.#list()
      .flatMap(({ ranges, chosen, late, isStarted }) => [...(isStarted ? subtractRanges(ranges, chosen) : ranges), ...late])
      .flatMap(toOffsetRange)
  }

  /** The ranges of all stages. */
  listChosen(): OffsetRange[] {
    return this.#list().flatMap(it => it.chosen.flatMap(toOffsetRange))
  }

  /** Keeps the earliest times, so that the result does not depend on the order in which the topics respond. */
  noteMatch(timestampMs: number): void {
    const bucket = Math.floor(timestampMs / timeBucketMs)
    if (timestampMs < 0 || bucket > this.#lastBucket) return
    this.#matchTimes.set(bucket, Math.min(timestampMs, this.#matchTimes.get(bucket) ?? timestampMs))
    if (this.#matchTimes.size > aroundTimesMax) this.#matchTimes.delete(Math.max(...this.#matchTimes.keys()))
    if (this.#matchTimes.size === aroundTimesMax) this.#lastBucket = Math.max(...this.#matchTimes.keys())
  }

  noteDownload(label: string | undefined, bytes: number): void {
    this.#get(label).spentBytes += bytes
    this.#spentBytes += bytes
  }

  noteRead(label: string | undefined, offsets: number): void {
    this.#get(label).readOffsets += offsets
  }

  /** Sizes are estimates, so the real download decides when a topic must stop. */
  isOverBudget(label: string | undefined): boolean {
    const { spentBytes, chosen } = this.#get(label)
    const { budgetBytes, shareBytes } = this.#budget
    return this.#spentBytes >= budgetBytes || spentBytes >= overrunFactorMax * Math.max(shareBytes, estimateBytes(chosen))
  }

  report(): PlanReport {
    // A failed topic has a gap of its own.
    const topics = this.#list().filter(it => !it.selected.hasFailed)
    const measureRest = ({ selected, ranges, chosen, readOffsets }: PlannedTopic) => {
      const offsets = countOffsets(ranges)
      const records = offsets - (this.isOverBudget(selected.label) ? readOffsets : countOffsets(chosen))
      return { records, bytes: offsets === 0 ? 0 : (estimateBytes(ranges) * records) / offsets }
    }
    const isSizeKnown = topics.every(it => it.isSizeKnown)
    return {
      partial: sumLeftOut(topics, measureRest),
      late: sumLeftOut(topics, ({ late }) => ({ records: countOffsets(late), bytes: estimateBytes(late) })),
      plannedBytes: isSizeKnown ? Math.round(sum(topics.map(it => estimateBytes(it.chosen)))) : null,
      aroundMs: this.#listTimes(),
    }
  }

  readonly #list = (): PlannedTopic[] => [...this.#topics.values()]
  readonly #get = (label: string | undefined) => this.#topics.get(label) as PlannedTopic

  #listTimes(): number[] {
    const matchTimes = [...this.#matchTimes.values()].sort((a, b) => a - b)
    return [...new Set([...this.#budget.aroundMs, ...matchTimes])].slice(0, aroundTimesMax)
  }

  /** The large topics pool their shares, because the surroundings are cheap in most of them. One without any keeps its newest part. */
  async #chooseAroundMatches(largeTopics: readonly PlannedTopic[]): Promise<void> {
    const { shareBytes } = this.#budget
    const topics = largeTopics.filter(it => estimateTimeRangeBytes(it.ranges) > shareBytes)
    if (topics.length === 0) return
    const selected = topics.map(it => it.selected)
    const lookups = await Promise.all(
      this.#listTimes().map(timeMs =>
        Promise.all([-1, 0, 1].map(side => lookUpOffsetsAt(selected, timeMs + side * lateMarginMs, this.#source))),
      ),
    )
    const candidates = topics
      .map(topic => {
        const getSurroundings = ({ partition, toOffset }: PlannedRange): Surroundings[] =>
          lookups.map(sides => {
            const [before = 0, at = 0, after = 0] = sides.map(find => Math.min(toOffset, find(topic.selected, partition)))
            return [Math.min(before, at), at, Math.max(at, after)]
          })
        const choose = (budgetBytes: number) => chooseAround(topic.ranges, getSurroundings, budgetBytes)
        return { topic, choose, wantedBytes: estimateBytes(choose(Number.POSITIVE_INFINITY)) }
      })
      .filter(it => it.wantedBytes > 0)
    const wanted = candidates.map(it => it.wantedBytes)
    const budgetBytes = findFairShare(wanted, shareBytes * candidates.length)
    for (const { topic, choose } of candidates) topic.chosen = choose(budgetBytes)
  }
}

const toOffsetRange = (range: PlannedRange): OffsetRange[] => {
  const { topic, partition, fromOffset, toOffset } = range
  return isNotEmpty(range) ? [{ ...inTopic(topic), partition, fromOffset, toOffset }] : []
}

function sumLeftOut(
  topics: readonly PlannedTopic[],
  measure: (topic: PlannedTopic) => { readonly records: number; readonly bytes: number },
): LeftOut | null {
  const parts = topics.map(topic => ({ topic, ...measure(topic) })).filter(it => it.records > 0)
  if (parts.length === 0) return null
  return {
    topics: parts.toSorted((a, b) => b.bytes - a.bytes).map(it => it.topic.selected.selection.topic),
    records: sum(parts.map(it => it.records)),
    bytes: parts.every(it => it.topic.isSizeKnown) ? Math.round(sum(parts.map(it => it.bytes))) : null,
  }
}
