// Plans a replay, which produces dead-letter records again: to the topic and partition that they came from (their origin), or
// to a topic that the user chose.
// A replayed record loses its error headers. Two things keep it from being replayed twice:
// - The local *journal* has a state for each replayed record: `sent`, or `perhaps` if it is not known whether the record arrived.
// - The replayed record gets a header that identifies the dead-letter record, so a search in the target finds other users' replays too.
// Example: of 10 selected records, 2 are in the journal as sent, and 1 is found in the target, replayed by a colleague. The plan then has
// 7 records, and `leftOut` is `{ sent: 2, elsewhere: 1 }`.
import { describeTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { badInput, notFound } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { LeftOut, ReplayPlan } from '../../contract/views/dead-letters.ts'
import { type LogRecord, sizeOf } from '../../formats/log-record.ts'
import type { ImportedRecord } from '../imported-record.ts'
import { replayHeader, replayHeaderValue } from './error-headers.ts'
import { type FoundDeadLetter, isSystemTopic, fetchDeadLetters, type DeadLetterReader } from './dead-letter-records.ts'
import type { ReplayJournal } from './replay-journal.ts'
import { findEarlierReplays, type TargetSearch } from './find-earlier-replays.ts'
import { hasOwnContent, haveEqualBytes, isFromShareGroup, withOriginals } from './originals.ts'
import { encodeTypedRecord } from '../../records/produce/encode-record.ts'
import type { WriteTarget } from '../../records/produce/write-check/topic-usage.ts'
import type { WriteWarning } from '../../contract/views/records.ts'
import { checkedRecordsMax, summarizeWarnings, WriteCheck } from '../../records/produce/write-check/write-check.ts'

/**
 * What the user has chosen:
 * - `topic` is the dead-letter topic, and `letters` has the ids of the selected records in it.
 * - `to` is the target topic. If it is null, each record goes to its origin.
 * - `again` lists journal states. Records in these states are replayed again instead of being skipped.
 * - `edited` is the content that the user has entered for a single record, or null.
 * - With `encode`, text is encoded in the target's format.
 */
export interface ReplaySelection
  extends DeadLetterReader,
    Pick<ParsedOf<'deadLetters.plan'>, 'letters' | 'to' | 'again' | 'encode' | 'edited'> {
  readonly journal: ReplayJournal
  /** The cluster and registry against which the records are checked before they are written. */
  readonly writeSide: Omit<WriteTarget, 'topic'>
}

export interface ReplayRecord {
  readonly id: string
  readonly record: ImportedRecord
}

/** Does a dry run of a replay, for the user to confirm: how many records go to each topic, and why the others are skipped. */
export async function planReplay(selection: ReplaySelection): Promise<ReplayPlan> {
  const planner = new ReplayPlanner(selection)
  const targets: { topic: string; letters: number }[] = []
  const warnings: WriteWarning[] = []
  for (const [topic, ids] of await planner.targets()) {
    // A `WriteCheck` validates records against the target topic's schemas and existing records.
    const check = await WriteCheck.open({ ...selection.writeSide, topic })
    const firstRecords: ImportedRecord[] = []
    let recordCount = 0
    for await (const { record } of planner.records(ids, check)) {
      recordCount += 1
      if (recordCount <= checkedRecordsMax) firstRecords.push(record)
    }
    const describeRecordInWarning = () => `of a record for ${topic}`
    warnings.push(...(await check.findWarnings(firstRecords, { locate: describeRecordInWarning })))
    if (recordCount > 0) targets.push({ topic, letters: recordCount })
  }
  const { leftOut, withoutHeaders, unchecked } = planner
  return { targets, leftOut, withoutHeaders, unchecked, ...(warnings.length > 0 && summarizeWarnings(warnings)) }
}

const emptySearch: TargetSearch = { replayTimesById: new Map(), incompleteReason: undefined }

/**
 * Decides which of the selected records are replayed to which topic. Both the dry run and the replay itself use it. They call `targets`,
 * and then `records` for each target. Those calls fill in the three public fields.
 */
export class ReplayPlanner {
  /** The number of skipped records, by reason. */
  readonly leftOut: Partial<Record<LeftOut, number>> = {}
  /** Why some targets could not be searched completely for earlier replays. */
  readonly unchecked: string[] = []
  /** The number of records that are replayed without their headers, because those could not be fetched. See `#findRecords`. */
  withoutHeaders = 0
  readonly #selection: ReplaySelection
  /** The content that the user has entered instead of the record's own, encoded for the current target. */
  #editedRecord: Pick<ImportedRecord, 'key' | 'value' | 'headers'> | undefined
  /** Caches the partition count of each topic. It is zero for a topic that does not exist. */
  readonly #partitionCounts = new Map<string, number>()

  constructor(selection: ReplaySelection) {
    this.#selection = selection
  }

  /** Returns the record ids for each target topic. Throws if the user chose a target that can't be used. */
  async targets(): Promise<ReadonlyMap<string, readonly string[]>> {
    const { letters: selectedIds, to: chosenTopic, client } = this.#selection
    if (chosenTopic !== null) await this.#checkChosenTarget(chosenTopic)
    const targets = new Map<string, string[]>()
    // Each record that is found is subtracted, which leaves the number of those that no longer exist.
    let missingCount = new Set(selectedIds).size
    // No replay can be older than the oldest selected record, so the search in the targets starts there.
    let sinceMs = client.env.clock.nowMs()
    for await (const deadLetter of fetchDeadLetters(this.#selection, selectedIds)) {
      missingCount -= 1
      sinceMs = Math.min(sinceMs, deadLetter.record.timestampMs)
      const originProblem = chosenTopic === null ? await this.#findOriginProblem(deadLetter) : undefined
      if (originProblem !== undefined) {
        this.#skip(originProblem)
        continue
      }
      // Without a chosen topic, the check above has made sure that the origin has one.
      const target = chosenTopic ?? (deadLetter.origin.topic as string)
      const ids = targets.get(target) ?? []
      ids.push(deadLetter.id)
      targets.set(target, ids)
    }
    this.#skip('letter-gone', missingCount)
    for (const [target, ids] of targets) targets.set(target, await this.#omitReplayed(target, ids, sinceMs))
    return new Map([...targets].filter(([, ids]) => ids.length > 0))
  }

  /** Builds the records to produce to the topic of `check`. Throws if one of them cannot be written there. */
  async *records(ids: readonly string[], check: WriteCheck): AsyncGenerator<ReplayRecord> {
    const { edited, encode } = this.#selection
    this.#editedRecord = edited === null ? undefined : encodeTypedRecord(edited, await check.loadEncoders(edited))
    for await (const { id, record: sourceRecord } of this.#findRecords(ids)) {
      const record = encode === true ? await check.encode(sourceRecord) : sourceRecord
      // This throws if the target's schema has rules that no serializer has applied to the record.
      await check.admit(record)
      yield { id, record }
    }
  }

  /**
   * Yields the content to replay for each id. That is usually the dead-letter record itself. But a share group's dead-letter record
   * lacks the headers of its *original*, the record that failed, so the original is fetched from its topic instead. The originals of
   * consecutive dead-letter records are fetched together, as a batch.
   */
  async *#findRecords(ids: readonly string[]): AsyncGenerator<ReplayRecord> {
    const batch = new ShareGroupBatch()
    let foundCount = 0
    for await (const deadLetter of fetchDeadLetters(this.#selection, ids)) {
      foundCount += 1
      // If this record cannot join the pending batch, yield the batch first, to keep the records in order.
      if (!batch.accepts(deadLetter)) yield* this.#createRecordsFromOriginals(batch.take())
      if (isFromShareGroup(deadLetter)) batch.add(deadLetter)
      else yield this.#createRecord(deadLetter, deadLetter.record)
    }
    yield* this.#createRecordsFromOriginals(batch.take())
    this.#skip('letter-gone', ids.length - foundCount)
  }

  async *#createRecordsFromOriginals(deadLetters: readonly FoundDeadLetter[]): AsyncGenerator<ReplayRecord> {
    for await (const { deadLetter, original } of withOriginals(this.#selection, deadLetters)) {
      // An edited record has its own content, so it does not depend on the original.
      if (original !== undefined || this.#editedRecord !== undefined) {
        yield this.#createRecord(deadLetter, original ?? deadLetter.record)
      } else if (hasOwnContent(deadLetter)) {
        // The original is gone, but the dead-letter record has a copy of its key and value.
        this.withoutHeaders += 1
        yield this.#createRecord(deadLetter, deadLetter.record)
      } else {
        this.#skip('original-gone')
      }
    }
  }

  #createRecord({ id, origin, isErrorHeader }: FoundDeadLetter, source: LogRecord): ReplayRecord {
    const { topic, to: chosenTopic } = this.#selection
    const edited = this.#editedRecord
    const { key, value } = edited ?? source
    const allHeaders = edited?.headers ?? source.headers.map(header => ({ key: header.name, value: header.value }))
    const replayMark = { key: replayHeader, value: new TextEncoder().encode(replayHeaderValue(topic, id)) }
    const headers = [...allHeaders.filter(header => !isErrorHeader(header.key)), replayMark]
    const isSameKey = haveEqualBytes(key, source.key)
    // A record returns to its original partition, unless it goes to another topic or its key was edited.
    const partition = chosenTopic === null && isSameKey ? (origin.partition ?? undefined) : undefined
    return { id, record: { partition, timestampMs: undefined, key, value, headers } }
  }

  async #checkChosenTarget(to: string): Promise<void> {
    if (to === this.#selection.topic) throw badInput(`${to} is the dead-letter topic itself`, 'Choose another topic.')
    if (isSystemTopic(to)) throw badInput(`${to} is an internal topic`, 'Choose another topic.')
    if ((await this.#countPartitions(to)) === 0) throw notFound(`the topic ${to} does not exist: create it first`)
  }

  /** Returns why a record cannot be replayed to the topic and partition that it came from. */
  async #findOriginProblem({ origin: { topic, partition }, mayInheritOrigin }: FoundDeadLetter): Promise<LeftOut | undefined> {
    if (topic === null || partition === null) return 'no-origin'
    if (isSystemTopic(topic)) return 'internal'
    if (topic === this.#selection.topic) return 'same-topic'
    if (mayInheritOrigin && (await this.#isInheritedOrigin(topic))) return 'no-origin'
    const count = await this.#countPartitions(topic)
    if (count === 0) return 'no-topic'
    return partition >= count ? 'no-partition' : undefined
  }

  /**
   * Whether the origin in a record's headers was copied from another record, and must not be trusted. Spring names its retry and
   * dead-letter topics after their main topic. So if `payments` exists, a record in `payments-dlt` cannot have come from `orders`.
   */
  async #isInheritedOrigin(origin: string): Promise<boolean> {
    const mainTopic = /^(?<main>.+)-(?:dlt|retry(?:-\d+)?)$/.exec(this.#selection.topic)?.groups?.['main']
    return mainTopic !== undefined && mainTopic !== origin && (await this.#countPartitions(mainTopic)) > 0
  }

  async #countPartitions(topic: string): Promise<number> {
    const { client, signal } = this.#selection
    if (!this.#partitionCounts.has(topic)) {
      const [description] = await describeTopics(client, [topic], { signal })
      if (description !== undefined && description.error !== 'NONE') throw new KafkaClientError(description.error, { topic })
      this.#partitionCounts.set(topic, description?.partitions.length ?? 0)
    }
    return this.#partitionCounts.get(topic) ?? 0
  }

  /** Skips the records that were already replayed, according to the local journal or to the target topic itself. */
  async #omitReplayed(target: string, ids: readonly string[], sinceMs: number): Promise<string[]> {
    const { journal, again: statesToReplayAgain } = this.#selection
    const replayedByOthers = await this.#updateJournalFromTarget(target, ids, sinceMs)
    return ids.filter(id => {
      const state = journal.stateOf(id)
      if (state === undefined || statesToReplayAgain.includes(state)) return true
      const reason = replayedByOthers.has(id) ? 'elsewhere' : state
      this.#skip(reason)
      return false
    })
  }

  /**
   * Searches the target for earlier replays of these records, and adds those that it finds to the journal as sent. Returns the ids that
   * were new to the journal, which someone else must have replayed.
   */
  async #updateJournalFromTarget(target: string, ids: readonly string[], sinceMs: number): Promise<ReadonlySet<string>> {
    const { journal, topic: deadLetterTopic } = this.#selection
    const targetReader = { ...this.#selection, topic: target }
    const unconfirmedIds = ids.filter(id => journal.stateOf(id) !== 'sent')
    const { replayTimesById, incompleteReason } =
      unconfirmedIds.length === 0 ? emptySearch : await findEarlierReplays(targetReader, deadLetterTopic, sinceMs)
    if (incompleteReason !== undefined) this.unchecked.push(incompleteReason)
    const foundIds = unconfirmedIds.filter(id => replayTimesById.has(id))
    const replayedByOthers = new Set(foundIds.filter(id => journal.stateOf(id) === undefined))
    const latestReplayMs = foundIds.reduce((latest, id) => Math.max(latest, replayTimesById.get(id) ?? 0), 0)
    journal.add({ state: 'sent', atMs: latestReplayMs, to: target, letters: foundIds })
    return replayedByOthers
  }

  #skip(reason: LeftOut, count = 1): void {
    if (count > 0) this.leftOut[reason] = (this.leftOut[reason] ?? 0) + count
  }
}

/** Limits how many dead-letter records and originals are held in memory. */
const inMemoryLimits = { records: 500, bytes: 8_000_000 }

/** Dead-letter records of share groups whose originals are in the same topic, and can therefore be fetched together. */
class ShareGroupBatch {
  #deadLetters: FoundDeadLetter[] = []
  #bytes = 0

  accepts(deadLetter: FoundDeadLetter): boolean {
    const isFull = this.#deadLetters.length >= inMemoryLimits.records || this.#bytes >= inMemoryLimits.bytes
    const isSameTopic = this.#deadLetters[0]?.origin.topic === deadLetter.origin.topic
    return !isFull && isSameTopic && isFromShareGroup(deadLetter)
  }

  add(deadLetter: FoundDeadLetter): void {
    this.#deadLetters.push(deadLetter)
    this.#bytes += sizeOf(deadLetter.record)
  }

  /** Returns the records, and empties the batch. */
  take(): FoundDeadLetter[] {
    const deadLetters = this.#deadLetters
    this.#deadLetters = []
    this.#bytes = 0
    return deadLetters
  }
}
