import { describeTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { badInput, notFound, reasonOf } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { LeftOut, ReplayPlan } from '../../contract/views/dead-letters.ts'
import { type LogRecord, sizeOf } from '../../formats/log-record.ts'
import type { ImportedRecord } from '../imported-record.ts'
import { parseReplayHeader, replayHeader, replayHeaderValue } from './error-headers.ts'
import {
  type FoundDeadLetter,
  holdsRecord,
  isSystemTopic,
  fetchDeadLetters,
  needsOriginal,
  withOriginals,
  type DeadLetterReader,
  createChunkHandler,
  selectCommitted,
} from './dead-letter-records.ts'
import type { ReplayJournal } from './replay-journal.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { readRange } from '../../records/search/record-selection.ts'
import { encodeTypedRecord } from '../../records/produce/encode-record.ts'
import type { WriteTarget } from '../../records/produce/write-check/topic-usage.ts'
import type { WriteWarning } from '../../contract/views/records.ts'
import { checkedRecordsMax, summarizeWarnings, WriteCheck } from '../../records/produce/write-check/write-check.ts'

export interface ReplaySelection
  extends DeadLetterReader,
    Pick<ParsedOf<'deadLetters.plan'>, 'letters' | 'to' | 'again' | 'encode' | 'edited'> {
  readonly journal: ReplayJournal
  readonly writeSide: Omit<WriteTarget, 'topic'>
}

export interface ReplayRecord {
  readonly id: string
  readonly record: ImportedRecord
}

/** Limits how many dead-letter records and originals are held in memory. */
const heldMax = { letters: 500, bytes: 8_000_000 }

/** Decides which of the selected records are replayed to which topic. Both the confirmation and the replay itself use it. */
export class ReplayPlanner {
  readonly leftOut: Partial<Record<LeftOut, number>> = {}
  readonly unchecked: string[] = []
  withoutHeaders = 0
  readonly #selection: ReplaySelection
  /** Encoded for the present target. */
  #edited: Pick<ImportedRecord, 'key' | 'value' | 'headers'> | undefined
  /** Zero for a topic that does not exist. */
  readonly #partitionCounts = new Map<string, number>()

  constructor(selection: ReplaySelection) {
    this.#selection = selection
  }

  /** Returns the record ids for each target topic. Throws if the user chose a target that can't be used. */
  async targets(): Promise<ReadonlyMap<string, readonly string[]>> {
    const { letters, to, client } = this.#selection
    if (to !== null) await this.#checkChosen(to)
    const targets = new Map<string, string[]>()
    let gone = new Set(letters).size
    let sinceMs = client.env.clock.nowMs()
    for await (const deadLetter of fetchDeadLetters(this.#selection, letters)) {
      gone -= 1
      sinceMs = Math.min(sinceMs, deadLetter.record.timestampMs)
      const target = to ?? deadLetter.origin.topic ?? ''
      const refusal = to === null ? await this.#findOriginProblem(deadLetter) : undefined
      if (refusal !== undefined) {
        this.#skip(refusal)
        continue
      }
      const ids = targets.get(target) ?? []
      ids.push(deadLetter.id)
      targets.set(target, ids)
    }
    this.#skip('letter-gone', gone)
    for (const [target, ids] of targets) targets.set(target, await this.#withoutReplayed(target, ids, sinceMs))
    return new Map([...targets].filter(([, ids]) => ids.length > 0))
  }

  /** Builds the records to produce to the topic of `check`. Throws if one of them cannot be encoded, or would skip a rule. */
  async *records(ids: readonly string[], check: WriteCheck): AsyncGenerator<ReplayRecord> {
    const { edited, encode } = this.#selection
    this.#edited = edited === null ? undefined : encodeTypedRecord(edited, await check.loadEncoders(edited))
    for await (const { id, record: found } of this.#findRecords(ids)) {
      const record = encode === true ? await check.encode(found) : found
      await check.admit(record)
      yield { id, record }
    }
  }

  async *#findRecords(ids: readonly string[]): AsyncGenerator<ReplayRecord> {
    // The records that need their originals are collected, so that those of one topic are fetched together.
    let waiting: FoundDeadLetter[] = []
    let bytes = 0
    let gone = ids.length
    for await (const deadLetter of fetchDeadLetters(this.#selection, ids)) {
      const isFull = waiting.length >= heldMax.letters || bytes >= heldMax.bytes
      const isOtherTopic = waiting[0]?.origin.topic !== deadLetter.origin.topic
      if (isFull || isOtherTopic || !needsOriginal(deadLetter)) {
        yield* this.#fromOriginals(waiting)
        waiting = []
        bytes = 0
      }
      gone -= 1
      bytes += sizeOf(deadLetter.record)
      if (needsOriginal(deadLetter)) waiting.push(deadLetter)
      else yield this.#createRecord(deadLetter, deadLetter.record)
    }
    yield* this.#fromOriginals(waiting)
    this.#skip('letter-gone', gone)
  }

  async *#fromOriginals(letters: readonly FoundDeadLetter[]): AsyncGenerator<ReplayRecord> {
    for await (const [deadLetter, original] of withOriginals(this.#selection, letters)) {
      const isEdited = this.#edited !== undefined
      if (original === undefined && holdsRecord(deadLetter) && !isEdited) this.withoutHeaders += 1
      if (original !== undefined || holdsRecord(deadLetter) || isEdited)
        yield this.#createRecord(deadLetter, original ?? deadLetter.record)
      else this.#skip('original-gone')
    }
  }

  #createRecord({ id, origin, isErrorHeader }: FoundDeadLetter, source: LogRecord): ReplayRecord {
    const { topic, to } = this.#selection
    const edited = this.#edited
    const { key, value } = edited ?? source
    const all = edited?.headers ?? source.headers.map(header => ({ key: header.name, value: header.value }))
    const mark = { key: replayHeader, value: new TextEncoder().encode(replayHeaderValue(topic, id)) }
    const headers = [...all.filter(header => !isErrorHeader(header.key)), mark]
    const isSameKey = key === null || source.key === null ? key === source.key : Buffer.compare(key, source.key) === 0
    const partition = to === null && isSameKey ? (origin.partition ?? undefined) : undefined
    return { id, record: { partition, timestampMs: undefined, key, value, headers } }
  }

  async #checkChosen(to: string): Promise<void> {
    if (to === this.#selection.topic) throw badInput(`${to} is the dead-letter topic itself`, 'Choose another topic.')
    if (isSystemTopic(to)) throw badInput(`${to} is an internal topic`, 'Choose another topic.')
    if ((await this.#partitionCount(to)) === 0) throw notFound(`the topic ${to} does not exist: create it first`)
  }

  /** Returns why a record cannot be replayed to the topic and partition that it came from. */
  async #findOriginProblem({ origin: { topic, partition }, mayInheritOrigin }: FoundDeadLetter): Promise<LeftOut | undefined> {
    if (topic === null || partition === null) return 'no-origin'
    if (isSystemTopic(topic)) return 'internal'
    if (topic === this.#selection.topic) return 'same-topic'
    if (mayInheritOrigin && (await this.#belongsToOtherTopic(topic))) return 'no-origin'
    const count = await this.#partitionCount(topic)
    if (count === 0) return 'no-topic'
    return partition >= count ? 'no-partition' : undefined
  }

  /** Spring names the retry and dead-letter topics after their main topic. */
  async #belongsToOtherTopic(origin: string): Promise<boolean> {
    const mainTopic = /^(?<main>.+)-(?:dlt|retry(?:-\d+)?)$/.exec(this.#selection.topic)?.groups?.['main']
    return mainTopic !== undefined && mainTopic !== origin && (await this.#partitionCount(mainTopic)) > 0
  }

  async #partitionCount(topic: string): Promise<number> {
    const { client, signal } = this.#selection
    if (!this.#partitionCounts.has(topic)) {
      const [found] = await describeTopics(client, [topic], { signal })
      if (found !== undefined && found.error !== 'NONE') throw new KafkaClientError(found.error, { topic })
      this.#partitionCounts.set(topic, found?.partitions.length ?? 0)
    }
    return this.#partitionCounts.get(topic) ?? 0
  }

  /** Skips records that were already replayed, according to the local journal or to the target topic itself. */
  async #withoutReplayed(to: string, ids: readonly string[], sinceMs: number): Promise<string[]> {
    const { journal, again, topic } = this.#selection
    const open = ids.filter(id => journal.stateOf(id) !== 'sent')
    const search = open.length === 0 ? undefined : await searchTarget({ ...this.#selection, topic: to }, topic, sinceMs)
    if (search?.unchecked !== undefined) this.unchecked.push(search.unchecked)
    const arrived = open.filter(id => search?.found.has(id))
    const elsewhere = new Set(arrived.filter(id => journal.stateOf(id) === undefined))
    const atMs = arrived.reduce((latest, id) => Math.max(latest, search?.found.get(id) ?? 0), 0)
    journal.add({ state: 'sent', atMs, to, letters: arrived })
    return ids.filter(id => {
      const state = journal.stateOf(id)
      if (state === undefined || again.includes(state)) return true
      this.#skip(elsewhere.has(id) ? 'elsewhere' : state)
      return false
    })
  }

  #skip(reason: LeftOut, count = 1): void {
    if (count > 0) this.leftOut[reason] = (this.leftOut[reason] ?? 0) + count
  }
}

export async function planReplay(selection: ReplaySelection): Promise<ReplayPlan> {
  const planner = new ReplayPlanner(selection)
  const targets: { topic: string; letters: number }[] = []
  const warnings: WriteWarning[] = []
  for (const [topic, ids] of await planner.targets()) {
    const check = await WriteCheck.open({ ...selection.writeSide, topic })
    const first: ImportedRecord[] = []
    let letters = 0
    for await (const { record } of planner.records(ids, check)) {
      letters += 1
      if (letters <= checkedRecordsMax) first.push(record)
    }
    warnings.push(...(await check.findWarnings(first, { locate: () => `of a record for ${topic}` })))
    if (letters > 0) targets.push({ topic, letters })
  }
  const { leftOut, withoutHeaders, unchecked } = planner
  return { targets, leftOut, withoutHeaders, unchecked, ...(warnings.length > 0 && summarizeWarnings(warnings)) }
}

const searchedMax = 200_000
/** The clock of the machine that replayed the records may be behind. */
const clockSkewMarginMs = 3_600_000

interface TargetSearch {
  /** The time at which each record was replayed, by dead-letter id. */
  readonly found: ReadonlyMap<string, number>
  /** Why the search may be incomplete. */
  readonly unchecked: string | undefined
}

/** Searches the newest records of a target topic for replays from the topic `from`, including those by other users. */
async function searchTarget(target: DeadLetterReader, from: string, sinceMs: number): Promise<TargetSearch> {
  const found = new Map<string, number>()
  try {
    const start = { kind: 'time', timestampMs: Math.max(0, sinceMs - clockSkewMarginMs) } as const
    const { ranges, read, olderOffsets, unreadable } = await selectCommitted(target, { start, newest: searchedMax })
    const onChunk = createChunkHandler(target.client, (_partition, records) => {
      for (const { headers, timestampMs } of records) {
        const replayed = parseReplayHeader(headers)
        if (replayed?.topic === from) found.set(replayed.id, timestampMs)
      }
    })
    await read(ranges.map(readRange), onChunk)
    const reason = olderOffsets > 0 ? `was only searched in its newest ${formatCount(searchedMax)} records` : unreadable
    return { found, unchecked: reason === null ? undefined : `${target.topic} ${reason}` }
  } catch (error) {
    if (!(error instanceof KafkaClientError) || target.signal.aborted) throw error
    return { found, unchecked: `${target.topic} could not be searched: ${reasonOf(error)}` }
  }
}
