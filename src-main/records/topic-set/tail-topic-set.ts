// A *tail* is the live view of one topic or a topic set. Its topics share one long poll per broker, and their matches are merged into one item every 100 ms.
import type { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { pause } from '../../../broker-core/client/cancel.ts'
import { computeFetchWaitMs, type Subscription } from '../../../broker-core/client/reading/tail-subscription.ts'
import { toFailure } from '../../base/failures.ts'
import { type Coverage, fullCoverage, type Gap, isFailedRead, listGaps } from '../../contract/coverage.ts'
import { compareTopicNames, inTopic } from '../../contract/topic-set.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { Explained, SetTailItem, TailRows, TopicPosition } from '../../contract/views/search.ts'
import { newDecoding } from '../../formats/decoders/decoding.ts'
import { createGap, toCoverage } from '../../shared/gaps.ts'
import { formatTermShare, listHintMessages } from '../../shared/query/explanation.ts'
import { plural } from '../../shared/text/numbers.ts'
import { toReadGap } from '../reading/partition-gaps.ts'
import type { MergedRecord } from '../reading/merge.ts'
import { TopicReader } from '../reading/topic-reader.ts'
import { createEventLoopPause } from '../search/event-loop-pause.ts'
import { outlastsWorker } from '../../shared/resumable-tail.ts'
import { combineSummaries, type SearchSummary } from '../search/topic-search.ts'
import { forkSignal } from './selected-topics.ts'
import { TailBacklog } from './tail-backlog.ts'
import { discoverTopics, resolveTailStarts } from './tail-starts.ts'
import { createTailSearch, sendIntervalMs, type SetTailContext, TailedTopic } from './tailed-topic.ts'

/** Every item repeats the gaps, and one broker's failure can affect thousands of topics. */
const gapsMax = 200
/** Collecting the gaps visits every topic, so a larger set does it less often. */
const noticeIntervalPerTopicMs = 0.5
/** The longest that sampling a topic's usual formats delays the rows of all topics. */
const formatsTimeoutMs = 500
/** How often the gaps are collected while nothing arrives, to notice a partition that has gone silent. */
const idleCheckMs = 1_000
/** These concern single partitions, and are only gaps. */
const partitionErrors: ReadonlySet<string> = new Set(['LEADER_NOT_AVAILABLE', 'THROTTLING_QUOTA_EXCEEDED'])

/** Each tail has its own connections, because a long poll delays all later requests on the same connection. */
let tailCount = 0

/** A `SetTailItem` whose matches are not yet rows. Each topic's are in the order of their arrival. */
type MatchesItem =
  | Exclude<SetTailItem, TailRows>
  | (Omit<TailRows, 'rows'> & {
      readonly matches: readonly { readonly topic: TailedTopic; readonly shown: readonly MergedRecord[] }[]
    })

export async function* tailTopicSet(context: SetTailContext): AsyncGenerator<SetTailItem, void> {
  for await (const item of tailMatches(context)) {
    if (item.kind !== 'rows') {
      yield item
      continue
    }
    const { matches, ...rest } = item
    const eventLoopPause = createEventLoopPause(context.client.env.clock)
    const rows: RecordRow[] = []
    for (const { topic, shown } of matches) rows.push(...(await topic.createRows(shown, eventLoopPause)))
    yield { ...rest, rows: rows.sort(byTime) }
  }
}

export async function* tailMatches(context: SetTailContext): AsyncGenerator<MatchesItem, void> {
  const stop = new AbortController()
  const signal = forkSignal(AbortSignal.any([context.signal, stop.signal]))
  const tail = new SetTail({ ...context, signal })
  const starts = await resolveTailStarts(context)
  yield { kind: 'ready', from: starts }
  tail.follow(starts).catch((error: unknown) => stop.abort(error))
  try {
    while (!signal.aborted) {
      yield* tail.takeItems()
      await pause(context.client.env.timers, tail.isCatchingUp ? 0 : sendIntervalMs)
    }
    if (!context.signal.aborted) stop.signal.throwIfAborted()
  } finally {
    stop.abort()
  }
}

class SetTail {
  readonly #context: SetTailContext
  readonly #backlog: TailBacklog<TailedTopic>
  readonly #topics = new Map<string, TailedTopic>()
  readonly #topicErrors = new Map<string, Gap>()
  /** The gaps that remain from before a topic was recreated. */
  readonly #earlierGaps = new Map<string, readonly Gap[]>()
  readonly #skippedCounts = new Map<string, number>()
  readonly #unsentPositions = new Map<string, TopicPosition>()
  readonly #loadingFormats = new Set<TailedTopic>()
  /** Explains the query until a topic has records. */
  readonly #emptySummary: SearchSummary
  #notices: Explained & { readonly coverage: Coverage }
  #noticesText = ''
  #noticesAtMs = Number.NEGATIVE_INFINITY
  #failure: MatchesItem | undefined
  #seenTotal = 0

  constructor(context: SetTailContext) {
    this.#context = context
    this.#backlog = new TailBacklog(context)
    const search = createTailSearch('', newDecoding({ topic: '', key: 'auto', value: 'auto' }), context)
    this.#emptySummary = search.summarize({ isDone: false })
    this.#notices = { coverage: fullCoverage, explanation: this.#emptySummary.explanation }
  }

  get isCatchingUp(): boolean {
    return this.#context.isLossless === true && this.#backlog.hasRows
  }

  /** Fetches until the signal aborts. */
  async follow(starts: readonly TopicPosition[]): Promise<void> {
    const { client, request, signal, isLossless = false } = this.#context
    const muted = new Set(request.muted)
    let partitionCount = 0
    tailCount += 1
    const onError = (error: KafkaClientError) => {
      const { message, retriable = false } = toFailure(error)
      this.#failure = { kind: 'failure', message, retriable }
    }
    const onTopicError = (error: KafkaClientError) => {
      if (!request.isInSet && !partitionErrors.has(error.code)) onError(error)
    }
    const subscription: Subscription = {
      starts: starts.filter(it => !muted.has(it.topic)),
      partitions: request.partitions,
      listTopics: async () => (await discoverTopics(this.#context)).filter(topic => !muted.has(topic)),
      onStart: (start, isRecreated) => {
        if (isRecreated) this.#noteRecreated(start)
        const topic = new TailedTopic(start, this.#context, this.#backlog)
        this.#topics.set(start.topic, topic)
        partitionCount += topic.partitions.length
        // While fetching is paused, every leader would seem silent. One that really is fails its request in the end.
        if (!isLossless) topic.reader.expectResponses(topic.partitions, () => computeFetchWaitMs(partitionCount))
      },
      onTopicError: (topic, error) => {
        if (error === undefined) this.#topicErrors.delete(topic)
        else this.#topicErrors.set(topic, toReadGap(error, []))
        if (error !== undefined) onTopicError(error)
      },
    }
    await TopicReader.followTopics(
      { client, isolation: request.isolation, findReader: topic => this.#topics.get(topic)?.reader },
      {
        positions: [],
        subscription,
        connectionName: `tail-${tailCount}`,
        signal,
        onUnreadable: (_, error) => onTopicError(error),
      },
      batches => this.#topics.get(batches.topic)?.receive(batches),
      onError,
    )
  }

  async *takeItems(): AsyncGenerator<MatchesItem, void> {
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) yield failure
    const { heldBytes } = this.#backlog
    const parts = this.#backlog.takeEach((topic, rowsMax) => ({ topic, ...topic.take(rowsMax) }))
    for (const { topic, position, seen, shown } of parts) {
      const { name } = topic
      if (this.#topics.get(name) === topic) this.#unsentPositions.set(name, position)
      if (seen > shown.length) this.#skippedCounts.set(name, (this.#skippedCounts.get(name) ?? 0) + seen - shown.length)
    }
    const seen = parts.reduce((sum, it) => sum + it.seen, 0)
    const settled = parts.flatMap(it => it.settled)
    const haveNoticesChanged = this.#updateNotices(seen > 0 ? 0 : idleCheckMs)
    // Positions are sent even without a match, because Clear starts a list at them.
    if (seen === 0 && settled.length === 0 && !haveNoticesChanged && this.#unsentPositions.size === 0) return
    this.#seenTotal += seen
    const next = [...this.#unsentPositions.values()]
    this.#unsentPositions.clear()
    const matches = parts.filter(it => it.shown.length > 0)
    await this.#loadUsualFormats(matches.map(it => it.topic))
    const skipped = parts.flatMap(it => it.skipped)
    yield { kind: 'rows', matches, skipped, seen, seenTotal: this.#seenTotal, next, heldBytes, settled, ...this.#notices }
  }

  #noteRecreated(start: TopicPosition): void {
    const { topic } = start
    const gap = createGap('limit', { detail: 'the topic was recreated, so the last records before its deletion may be missing' })
    const lastingGaps = this.#topics.get(topic)?.listGaps().filter(outlastsWorker) ?? []
    this.#earlierGaps.set(topic, toCoverage(this.#earlierGaps.get(topic) ?? [gap], lastingGaps).gaps)
    this.#unsentPositions.set(topic, start)
  }

  /** Poison records are recognized by their topic's usual formats. A topic that is slow to sample is awaited only once. */
  async #loadUsualFormats(topics: readonly TailedTopic[]): Promise<void> {
    const loading = this.#loadingFormats
    const loads = topics
      .filter(topic => !loading.has(topic))
      .map(topic => {
        loading.add(topic)
        return topic.loadUsualFormats().finally(() => loading.delete(topic))
      })
    await Promise.race([Promise.allSettled(loads), pause(this.#context.client.env.timers, formatsTimeoutMs)])
  }

  /** Returns whether a gap or a hint has changed. */
  #updateNotices(intervalMinMs: number): boolean {
    const nowMs = this.#context.client.env.clock.monotonicMs()
    if (nowMs - this.#noticesAtMs < Math.max(intervalMinMs, this.#topics.size * noticeIntervalPerTopicMs)) return false
    this.#noticesAtMs = nowMs
    const summaries = [...this.#topics.values()].flatMap(topic => topic.summarize() ?? [])
    const { explanation, fieldHints } = summaries.length === 0 ? this.#emptySummary : combineSummaries(summaries)
    this.#notices = { coverage: { gaps: this.#listGaps() }, explanation, ...(fieldHints && { fieldHints }) }
    const earlierText = this.#noticesText
    this.#noticesText = formatNotices(this.#notices.coverage, this.#notices)
    return this.#noticesText !== earlierText
  }

  #listGaps(): Gap[] {
    const gaps: Gap[] = []
    const unlistedTopics = new Set<string>()
    const add = (topic: string, topicGaps: readonly Gap[]) => {
      for (const gap of topicGaps) {
        if (gaps.length < gapsMax)
          gaps.push(createGap(gap.reason, { ...gap, ...inTopic(this.#context.request.isInSet ? topic : undefined) }))
        else unlistedTopics.add(topic)
      }
    }
    for (const [name, count] of this.#skippedCounts) add(name, [describeSkipped(count)])
    for (const [name, gap] of this.#topicErrors) add(name, [gap])
    for (const [name, topic] of this.#topics)
      add(name, this.#topicErrors.has(name) ? topic.listGaps().filter(gap => !isFailedRead(gap)) : topic.listGaps())
    for (const [name, earlierGaps] of this.#earlierGaps) add(name, earlierGaps)
    if (unlistedTopics.size > 0)
      gaps.push(createGap('limit', { detail: `records of ${plural(unlistedTopics.size, 'more topic')} may be missing` }))
    return gaps
  }
}

const describeSkipped = (records: number): Gap =>
  createGap('limit', { records, detail: `${plural(records, 'record')} arrived too fast to be shown` })

/** Joins the warnings and hints that the user sees into one text, to detect when any of them changes. */
const formatNotices = (coverage: Coverage, { explanation }: Explained): string =>
  [...listGaps(coverage), ...listHintMessages(explanation), ...explanation.terms.map(formatTermShare)].join()

const byTime = (a: RecordRow, b: RecordRow): number =>
  a.timestampMs - b.timestampMs || compareTopicNames(a, b) || a.partition - b.partition || a.offset - b.offset
