// Runs one search (a "scan") over a range of a topic or a topic set, and emits its matches ("hits") and its progress.
// The user wants the oldest or newest N matches across all partitions, so they are read in rounds, which `SearchRounds` plans.
// A round reads a window of offsets from each partition. Then the matches that no unread record can precede are sent, in order.
// `ScanReporter` turns the matches and the progress into the items that are emitted.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { inTopic } from '../../contract/topic-set.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { LogEnds, OffsetRange, ScanEnd, ScanItem } from '../../contract/views/search.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { formatList } from '../../shared/text/lists.ts'
import { keyAndValue } from '../reading/missing-schemas.ts'
import { readOneRecord } from '../reading/one-record.ts'
import { matchTask } from '../scan-workers/match-task.ts'
import type { OpenTopic } from '../scan-workers/scan-task.ts'
import { planSearch, type SearchPlan } from '../topic-set/search-plan.ts'
import { SelectedTopic, selectTopics, type TopicSetSource } from '../topic-set/selected-topics.ts'
import { cachePerTopic, type PassContext, searchInRounds, TopicPass } from '../topic-set/topic-pass.ts'
import { createSearch, groupRangesForFetch } from './record-selection.ts'
import { type ScanPosition, ScanReporter } from './scan-reporter.ts'
import { readsFromNewest } from '../../shared/fields/view-order.ts'
import { SearchRounds, type SearchWindow } from './search-rounds.ts'
import { createRowBuilder } from './topic-search.ts'

/** The number of damaged records that a scan shows as rows; the rest are only counted. */
const damagedRowsMax = 100
const earlyRowsMax = 200
const lateReportMs = 1_000

export interface ScanContext extends PassContext {
  readonly client: KafkaClient
  readonly request: ParsedOf<'records.scan'>
  readonly decoding: Decoding
  readonly emit: (item: ScanItem) => void
  /**
   * A scan normally samples the topic to learn its usual formats, such as Avro values, so that rows in another format can be marked.
   * A caller that shows no such marks can skip that.
   */
  readonly skipsSample?: boolean
}

/** Searches the range and emits hits, progress and finally `done`. Throws only BAD_INPUT, or the signal's reason if it is aborted. */
export async function scan(context: ScanContext): Promise<void> {
  const { request, decoding, client } = context
  const startMs = client.env.clock.monotonicMs()
  // An invalid filter or column fails without waiting for the cluster.
  createSearch(request, context, [])
  createRowBuilder(request, decoding, { ...request, isInSet: false })
  const loadingFormats = context.skipsSample === true ? undefined : decoding.loadUsualFormats()
  const selected = await SelectedTopic.select(request, { ...context, createDecoding: () => decoding })
  await new ScanRun({ ...context, startMs, loadingFormats, isSet: false }, [selected]).run(selected.logEnds)
}

export interface TopicSetScanContext extends TopicSetSource, PassContext {
  readonly request: Omit<ParsedOf<'topicSet.scan'>, 'connection' | 'decoders'>
  readonly emit: (item: ScanItem) => void
}

/** Like `scan`, but also throws if the topics cannot be listed. Only `is:poison` samples their usual formats, which costs requests for each. */
export async function scanTopicSet(context: TopicSetScanContext): Promise<void> {
  const startMs = context.client.env.clock.monotonicMs()
  const { origin, ...request } = context.request
  const originTimes = origin === undefined ? [] : await scanOrigin(context, origin)
  const selection = {
    ...request,
    plan: request.plan && { ...request.plan, aroundMs: [...originTimes, ...request.plan.aroundMs] },
  }
  const topics = await selectTopics(selection, context)
  const plan = await planSearch(topics, context)
  const offsets = topics.flatMap(
    ({ label, logEnds }) => logEnds?.offsets.map(it => ({ ...it, ...inTopic(label), topicId: logEnds.topicId })) ?? [],
  )
  await new ScanRun({ ...context, startMs, loadingFormats: undefined, isSet: true, plan }, topics).run({ topicId: null, offsets })
}

/** Emits the record if it matches, whatever the limit of matches. The scan may emit it again. Returns its time, if it has one. */
async function scanOrigin(
  context: TopicSetScanContext,
  origin: NonNullable<TopicSetScanContext['request']['origin']>,
): Promise<number[]> {
  const { client, signal, request, emit } = context
  const ranges = [{ topic: origin.topic, partition: origin.partition, fromOffset: origin.offset, toOffset: origin.offset + 1 }]
  const [found] = await Promise.all([
    // If it cannot be read, the scan of its topic says why.
    readOneRecord(client, origin, signal).catch(() => undefined),
    scanTopicSet({
      ...context,
      request: { ...request, ranges, origin: undefined, plan: request.plan && { extent: 'log', aroundMs: [] } },
      emit: item => item.kind === 'hits' && emit(item),
    }),
  ])
  return found !== undefined && found.record.timestampMs >= 0 ? [found.record.timestampMs] : []
}

interface RunContext extends Pick<ScanContext, 'client' | 'emit'>, PassContext {
  readonly request: Omit<TopicSetScanContext['request'], 'topics'>
  readonly isSet: boolean
  readonly plan?: SearchPlan | undefined
  readonly startMs: number
  /** The sample of the topic's formats, which is taken while the first records are being fetched. */
  readonly loadingFormats: Promise<unknown> | undefined
}

class ScanRun {
  readonly pass: TopicPass<readonly LogRecord[]>
  readonly #context: RunContext
  readonly #nowMs: () => number
  readonly #reporter: ScanReporter
  #allRanges: readonly OffsetRange[] = []
  #rounds: SearchRounds<RecordRow>
  /** The ranges of stopped topics that earlier groups have left unread, and the stage's later groups. */
  #stoppedRanges: readonly OffsetRange[] = []
  #laterGroups: OffsetRange[][] = []
  /** The windows of the current round. In each, the records before the offset `done` have been searched. */
  #windows: readonly SearchWindow[] = []
  #damagedRowCount = 0
  #cancelLateReport: (() => void) | undefined

  constructor(context: RunContext, topics: readonly SelectedTopic[]) {
    const nowMs = () => context.client.env.clock.monotonicMs()
    this.#context = context
    this.pass = new TopicPass(topics, matchTask.create({ matchParts: keyAndValue }), context)
    this.#nowMs = nowMs
    this.#reporter = new ScanReporter({
      ...context,
      summarize: stage => ({ ...this.pass.summarize(stage), gaps: this.pass.getCoverage().gaps }),
      getPosition: () => this.#getPosition(),
      nowMs,
    })
    this.#rounds = new SearchRounds({ ranges: [], direction: 'oldest', count: 0, nowMs })
  }

  async run(logEnds: LogEnds | undefined): Promise<void> {
    const [reason, message] = await this.pass.withWorkers(() => this.#search(logEnds))
    this.#reporter.sendDone(reason, message)
  }

  async #search(logEnds: LogEnds | undefined): Promise<[reason: ScanEnd, message: string | null]> {
    const { hitsMax, filter, ranges: explicitRanges } = this.#context.request
    const reporter = this.#reporter
    const direction = readsFromNewest(this.#context.request) ? 'newest' : 'oldest'
    this.#allRanges = groupRangesForFetch(this.pass.ranges).flat()
    // Let the UI show the range before the first record is read.
    if (!this.#hasFailed) reporter.sendProgress(explicitRanges === null ? logEnds : undefined)
    for (let ranges = await this.#takeGroup(); ranges !== undefined; ranges = await this.#takeGroup()) {
      this.#stoppedRanges = [...this.#stoppedRanges, ...this.#rounds.remaining()]
      this.#rounds = new SearchRounds({
        ranges,
        direction,
        count: hitsMax - reporter.matched,
        matchesAll: filter === null,
        nowMs: this.#nowMs,
      })
      await this.#readRounds().finally(() => this.#cancelLateReport?.())
      if (reporter.matched >= hitsMax) return ['hits-reached', null]
    }
    const problem = this.#describeProblem()
    if (problem !== null) return ['cluster-failed', problem]
    const filterFailure = this.pass.findFilterFailure()
    return [filterFailure === null ? 'range-done' : 'filter-failed', filterFailure]
  }

  /** `SearchRounds` accepts only one range per partition, but a stage can have several. So it is searched in groups. */
  async #takeGroup(): Promise<readonly OffsetRange[] | undefined> {
    while (this.#laterGroups.length === 0) {
      const stage = await this.pass.takeStage()
      if (stage === undefined) return undefined
      this.#laterGroups = groupRangesForFetch(stage)
    }
    return this.#laterGroups.shift()
  }

  /** A set continues without a failed topic. */
  get #hasFailed(): boolean {
    return !this.#context.isSet && this.pass.topics.some(it => it.hasFailed)
  }

  #describeProblem(): string | null {
    const incomplete = this.pass.topics.filter(it => it.problem !== null)
    const [first] = incomplete
    if (first === undefined) return null
    if (this.#context.isSet) return `the search is incomplete in ${formatList(incomplete.map(it => it.selection.topic))}`
    return first.hasFailed ? first.problem : `the search is incomplete; ${first.problem}`
  }

  async #readRounds(): Promise<void> {
    const rounds = this.#rounds
    const reporter = this.#reporter
    const source = searchInRounds(this.pass, {
      // Rows mark the records that are not in the usual format.
      ready: this.#context.loadingFormats,
      onStep: () => {
        reporter.sendProgressIfDue()
        if (this.#context.isSet) this.#scheduleLateReport()
      },
    })
    for (this.#windows = rounds.next(); this.#windows.length > 0; this.#windows = rounds.next()) {
      await source.readMatches(this.#windows, {
        onChunk: ({ bytes }) => (reporter.bytes += bytes),
        // The timestamps of each batch tell `rounds` up to which time its partition has been searched.
        passed: (partitionId, header) => rounds.passed(partitionId, header),
        found: (partition, record, topic) => this.#addMatch(partition, record, topic),
      })
      for (const topic of source.listStoppedTopics()) rounds.noteFailure(topic)
      if (this.#hasFailed) return
      // No unread record can precede these hits, so their order is final.
      reporter.sendMatches(rounds.settled())
      reporter.sendProgressIfDue()
    }
  }

  readonly #getRowSource = cachePerTopic(({ topic, decoding }) => {
    const { request, isSet: isInSet } = this.#context
    return {
      createRow: createRowBuilder({ ...request, topic: decoding.topic }, decoding, { ...request, isInSet }),
      position: { ...inTopic(topic), partition: 0, offset: 0, timestampMs: 0 },
    }
  })

  #addMatch(partition: number, record: LogRecord, topic: OpenTopic): void {
    const { createRow, position } = this.#getRowSource(topic)
    if (record.damage === undefined) {
      position.partition = partition
      position.offset = record.offset
      position.timestampMs = record.timestampMs
      if (!this.#rounds.dropIfSurplus(position)) this.#rounds.found(createRow(partition, record))
      return
    }
    // This record stands for a damaged batch. The first few damaged batches are shown, because they may hide a match.
    this.#damagedRowCount += 1
    if (this.#damagedRowCount <= damagedRowsMax) this.#reporter.queueDamagedRow(createRow(partition, record))
  }

  /** A round may wait long for a failing topic, and no chunk would report the other topics' matches meanwhile. */
  #scheduleLateReport(): void {
    this.#cancelLateReport?.()
    this.#cancelLateReport = this.#context.client.env.timers.after(lateReportMs, () => this.#reporter.sendProgress())
  }

  #getPosition(): ScanPosition {
    const ofSet = this.#context.isSet && { topicCount: this.pass.topics.length, earlyRows: this.#listEarlyRows() }
    return {
      allRanges: this.#allRanges,
      remaining: [
        ...this.#rounds.remaining(),
        ...this.#stoppedRanges,
        ...this.#laterGroups.flat(),
        ...this.pass.listUntakenRanges(),
      ],
      windows: this.#windows,
      ...ofSet,
      ...(this.#context.plan && { plan: this.#context.plan.report() }),
    }
  }

  /** Without a filter, most waiting records are about to be displaced. */
  #listEarlyRows(): readonly RecordRow[] {
    return this.#context.request.filter === null ? [] : this.#rounds.listWaiting().slice(0, earlyRowsMax)
  }
}
