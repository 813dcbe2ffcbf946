// Plans a replay, which produces dead-letter records again: to the topic and partition that they came from (their origin), or
// to a topic that the user chose.
// A replayed record loses its error headers. Two things keep it from being replayed twice:
// - The local *journal* has a state for each replayed record: `sent`, or `perhaps` if it is not known whether the record arrived.
// - The replayed record gets a header that identifies the dead-letter record, so a search in the target finds other users' replays too.
// Example: of 10 selected records, 2 are in the journal as sent, and 1 is found in the target, replayed by a colleague. The plan then has
// 7 records, and `leftOut` is `{ sent: 2, elsewhere: 1 }`.
import { createHash } from 'node:crypto'
import type { ParsedOf } from '../../contract/contract.ts'
import type { LeftOut, ReplayPlan } from '../../contract/views/dead-letters.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { replayHeader, replayHeaderValue } from '../../records/dead-letters/error-headers.ts'
import { type FoundDeadLetter, fetchDeadLetters, type DeadLetterReader } from './dead-letter-records.ts'
import type { ReplayJournal, ReplayWitness } from './replay-journal.ts'
import { findEarlierReplays, type ReplayCandidate, toReplayCandidate } from './find-earlier-replays.ts'
import { fetchTargetId } from '../target-id.ts'
import { haveEqualBytes } from './originals.ts'
import { fetchReplayContents } from './replay-contents.ts'
import { findSupersededIds, type PlannedWrite } from './superseded-records.ts'
import { hasCleanupPolicy } from '../../records/produce/write-check/target-limits.ts'
import { ReplayTargetCheck } from './replay-target-check.ts'
import { encodeTypedRecord, type SerializedRecord } from '../../records/produce/encode-record.ts'
import type { WriteTarget } from '../../records/produce/write-check/topic-usage.ts'
import { Rejection } from '../../records/produce/write-check/rejection.ts'
import { WriteCheck } from '../../records/produce/write-check/write-check.ts'
import { type AdmittedRecord, type CandidateRecord, WriteGate } from '../../records/produce/write-check/write-gate.ts'

/**
 * What the user has chosen:
 * - `topic` is the dead-letter topic, and `letters` has the ids of the selected records in it.
 * - `to` is the target topic. If it is null, each record goes to its origin.
 * - `again` lists journal states. Records in these states are replayed again instead of being skipped.
 * - `edited` is the content that the user has entered for a single record, or null.
 */
export interface ReplaySelection
  extends DeadLetterReader,
    Pick<
      ParsedOf<'deadLetters.plan'>,
      'letters' | 'to' | 'again' | 'encode' | 'edited' | 'partitioner' | 'audience' | 'isConfirmed' | 'overwrite'
    > {
  readonly journal: ReplayJournal
  /** The cluster and registry against which the records are checked before they are written. */
  readonly writeSide: Omit<WriteTarget, 'topic'>
}

export interface ReplayRecord extends Omit<PlannedWrite, 'record'> {
  readonly record: AdmittedRecord | Rejection
  readonly isPartitionedByKey: boolean
}

export interface ReplayTarget {
  readonly topic: string
  /** The ids of the dead-letter records that go to this topic. */
  readonly ids: readonly string[]
  readonly gate: WriteGate
  readonly editedContent: SerializedRecord | undefined
  /** Those of `ids` that replace a newer value, which the user has allowed. */
  readonly overwritingIds?: ReadonlySet<string>
}

/** Does a dry run of a replay, for the user to confirm: how many records go to each topic, and why the others are skipped. */
export async function planReplay(selection: ReplaySelection): Promise<ReplayPlan> {
  const planner = new ReplayPlanner(selection)
  return await describeReplay(selection, planner, await planner.targets())
}

/** Reads all records of the targets. */
export async function describeReplay(
  { client, signal }: ReplaySelection,
  planner: ReplayPlanner,
  openTargets: readonly ReplayTarget[],
): Promise<ReplayPlan> {
  const hash = createHash('sha256')
  let overwrites = 0
  const targets: { topic: string; letters: number }[] = []
  const rejected = new Map<string, ReplayPlan['rejected'][number]>()
  let encodeAs: string | undefined
  // Keys decide partitions only for a chosen topic or an edited record, and so in one target at most.
  let partitioning: ReplayPlan['partitioning']
  for (const target of openTargets) {
    const { topic, gate } = target
    let recordCount = 0
    for await (const { id, record, isPartitionedByKey } of planner.records(target)) {
      if (record instanceof Rejection) {
        planner.reasonsById.set(id, 'rejected')
        const { code, problem, hint, canConfirm } = record
        const group = rejected.get(`${topic} ${code}`) ?? { topic, letters: 0, problem, hint, canConfirm }
        rejected.set(`${topic} ${code}`, { ...group, letters: group.letters + 1 })
        continue
      }
      recordCount += 1
      const isOverwriting = target.overwritingIds?.has(id) === true
      if (isOverwriting) overwrites += 1
      hash.update(JSON.stringify([topic, id, isOverwriting, record.encodedAs]))
      encodeAs ??= record.encodedAs
      if (isPartitionedByKey && gate.partitionCount > 1) partitioning ??= gate.partitioning
    }
    if (recordCount > 0) targets.push({ topic, letters: recordCount })
  }
  const { leftOut, withoutHeaders, unchecked } = planner
  return {
    targets,
    targetIds: await Promise.all(targets.map(async ({ topic }) => [topic, await fetchTargetId(client, topic, signal)] as const)),
    leftOut,
    reasonsById: Object.fromEntries(planner.reasonsById),
    rejected: [...rejected.values()],
    withoutHeaders,
    unchecked,
    fingerprint: hash.digest('hex'),
    ...(overwrites > 0 && { overwrites }),
    ...(partitioning && { partitioning }),
    ...(encodeAs !== undefined && { encodeAs }),
  }
}

/**
 * Decides which of the selected records are replayed to which topic. Both the dry run and the replay itself use it. They call `targets`,
 * and then `records` for each target. As a side effect, those calls fill in the public fields.
 */
export class ReplayPlanner {
  /** The number of skipped records, by reason. */
  readonly leftOut: Partial<Record<LeftOut, number>> = {}
  readonly reasonsById = new Map<string, LeftOut>()
  /** Why some targets could not be searched completely for earlier replays. */
  readonly unchecked: string[] = []
  /** The number of records that are replayed without their headers, because the headers could not be fetched. */
  withoutHeaders = 0
  readonly #selection: ReplaySelection
  readonly #targetCheck: ReplayTargetCheck

  constructor(selection: ReplaySelection) {
    this.#selection = selection
    this.#targetCheck = new ReplayTargetCheck(selection)
  }

  /** Throws if the user chose a target that can't be used. */
  async targets(): Promise<ReplayTarget[]> {
    const { letters: selectedIds, to: chosenTopic } = this.#selection
    if (chosenTopic !== null) await this.#targetCheck.assertUsable(chosenTopic)
    const targets = new Map<string, ReplayCandidate[]>()
    const goneIds = new Set(selectedIds)
    for await (const deadLetter of fetchDeadLetters(this.#selection, selectedIds)) {
      goneIds.delete(deadLetter.id)
      const originProblem = chosenTopic === null ? await this.#targetCheck.findOriginProblem(deadLetter) : undefined
      if (originProblem !== undefined) {
        this.skip(originProblem, [deadLetter.id])
        continue
      }
      // An origin without a topic counts as a problem, so it has been skipped above.
      const target = chosenTopic ?? (deadLetter.origin.topic as string)
      const candidates = targets.get(target) ?? []
      candidates.push(toReplayCandidate(this.#selection.topic, deadLetter))
      targets.set(target, candidates)
    }
    this.skip('letter-gone', goneIds)
    const openTargets: ReplayTarget[] = []
    for (const [topic, selectedForTopic] of targets) {
      const ids = await this.#omitReplayed(topic, selectedForTopic)
      if (ids.length > 0) openTargets.push(await this.#omitSuperseded(await this.#openTarget(topic, ids)))
    }
    return openTargets
  }

  async #openTarget(topic: string, ids: readonly string[]): Promise<ReplayTarget> {
    const { writeSide, edited, encode, audience, isConfirmed, partitioner } = this.#selection
    const check = await WriteCheck.open({ ...writeSide, topic })
    const gate = await WriteGate.open(check, {
      audience,
      isConfirmed,
      partitioner,
      format: encode === false ? 'as-is' : edited === null ? 'encode-with-schema' : 'encode',
    })
    const editedContent = edited === null ? undefined : encodeTypedRecord(edited, await check.loadEncoders(edited))
    return { topic, ids, gate, editedContent }
  }

  async #omitSuperseded(target: ReplayTarget): Promise<ReplayTarget> {
    const { topic, ids, gate } = target
    const { overwrite, audience } = this.#selection
    if (overwrite && audience === 'script') return target
    if (!hasCleanupPolicy(gate.configs, 'compact')) return target
    const supersededIds = await findSupersededIds({ ...this.#selection, topic }, listWrites(this.#selection, target))
    if (overwrite) return { ...target, overwritingIds: supersededIds }
    this.skip('superseded', supersededIds)
    return { ...target, ids: ids.filter(id => !supersededIds.has(id)) }
  }

  /** Skips the records that were already replayed, according to the local journal or to the target topic itself. */
  async #omitReplayed(target: string, candidates: readonly ReplayCandidate[]): Promise<string[]> {
    const { journal, again: statesToReplayAgain } = this.#selection
    const unsent = candidates.filter(it => journal.stateOf(it.id) !== 'sent')
    const reasonsById = unsent.length === 0 ? undefined : await this.#searchTarget(target, unsent)
    return candidates
      .map(it => it.id)
      .filter(id => {
        const reason = reasonsById?.get(id) ?? journal.stateOf(id)
        if (reason === undefined) return true
        if (statesToReplayAgain.includes(reason === 'perhaps' || reason === 'ambiguous' ? 'perhaps' : 'sent')) return true
        this.skip(reason, [id])
        return false
      })
  }

  /** Adds the earlier replays in the target to the journal as sent. Returns the reasons to skip that the journal did not have. */
  async #searchTarget(target: string, candidates: readonly ReplayCandidate[]): Promise<ReadonlyMap<string, LeftOut>> {
    const { journal } = this.#selection
    const search = await findEarlierReplays(this.#selection, target, candidates)
    if (search.incompleteReason !== undefined) this.unchecked.push(search.incompleteReason)
    const reasonsById = new Map<string, LeftOut>([...search.ambiguousIds].map(id => [id, 'ambiguous']))
    let latest: ReplayWitness | undefined
    for (const [id, { reason, witness }] of search.replaysById) {
      reasonsById.set(id, journal.stateOf(id) === undefined ? reason : 'sent')
      if (latest === undefined || witness.timestampMs >= latest.timestampMs) latest = witness
    }
    if (latest !== undefined)
      journal.add({
        state: 'sent',
        atMs: latest.timestampMs,
        to: target,
        letters: [...search.replaysById.keys()],
        witness: latest,
      })

    // One record is kept for each original: one that may have arrived already, or else the newest, which has any corrections.
    const rank = ({ id }: ReplayCandidate) => Number(journal.stateOf(id) === 'perhaps' || search.ambiguousIds.has(id))
    const keptOriginals = new Set<string>()
    for (const { id } of candidates.toReversed().sort((a, b) => rank(b) - rank(a) || b.atMs - a.atMs)) {
      const original = search.firstOriginalsById.get(id)
      if (original === undefined) continue
      if (keptOriginals.has(original)) reasonsById.set(id, 'same-original')
      keptOriginals.add(original)
    }
    return reasonsById
  }

  /** Builds the records for a target, and passes them through its gate. */
  async *records({ ids, gate, editedContent }: ReplayTarget): AsyncGenerator<ReplayRecord> {
    const goneIds = new Set(ids)
    // `content` is the record whose key, value and headers are replayed. `missing` says which of these no longer exist.
    for await (const { deadLetter, content, missing } of fetchReplayContents(this.#selection, ids)) {
      goneIds.delete(deadLetter.id)
      // Edited content replaces the key, value and headers, so it does not matter which of them are missing.
      const isEdited = editedContent !== undefined
      if (!isEdited && missing === 'everything') {
        this.skip('original-gone', [deadLetter.id])
        continue
      }
      if (!isEdited && missing === 'headers') this.withoutHeaders += 1
      const candidate = this.#buildRecord(deadLetter, content, editedContent)
      const isPartitionedByKey = candidate.partition === undefined && candidate.key !== null
      const record = await gate.admit(candidate)
      yield {
        id: deadLetter.id,
        origin: deadLetter.origin,
        failedValue: content.value,
        record: record instanceof Rejection && !isEdited ? withReplayAdvice(record) : record,
        isPartitionedByKey,
      }
    }
    this.skip('letter-gone', goneIds)
  }

  #buildRecord(
    { id, origin, isErrorHeader }: FoundDeadLetter,
    content: LogRecord,
    editedContent: SerializedRecord | undefined,
  ): CandidateRecord {
    const { topic: deadLetterTopic, to: chosenTopic } = this.#selection
    const { key, value } = editedContent ?? content
    const allHeaders = editedContent?.headers ?? content.headers.map(header => ({ key: header.name, value: header.value }))
    const replayMark = { key: replayHeader, value: new TextEncoder().encode(replayHeaderValue(deadLetterTopic, id)) }
    const headers = [...allHeaders.filter(header => !isErrorHeader(header.key)), replayMark]
    // A record returns to its original partition, unless the user has chosen the topic or edited the key.
    const keepsPartition = chosenTopic === null && haveEqualBytes(key, content.key)
    const partition = keepsPartition ? (origin.partition ?? undefined) : undefined
    return { partition, key, value, headers }
  }

  skip(reason: LeftOut, ids: Iterable<string>): void {
    for (const id of ids) {
      this.leftOut[reason] = (this.leftOut[reason] ?? 0) + 1
      this.reasonsById.set(id, reason)
    }
  }
}

/** The write check advises those who write their own records. A replay can change only the target, unless the user edits it in the app. */
function withReplayAdvice(rejection: Rejection): Rejection {
  const { code, reason, problem, part } = rejection
  const withHint = (advice: string) => new Rejection(code, reason, { problem, hint: advice, ...(part && { part }) })
  if (code === 'missing-key')
    return withHint('Replay to a topic that is not compacted, or add a key with “Edit and replay” in the app.')
  if (code === 'schema-rules')
    return withHint('Replay to another topic, or produce the record with your application’s serializer.')
  const needsEdit = code === 'foreign-schema-id' || code === 'poison' || code === 'format-guess'
  return needsEdit ? withHint('Replay to another topic, or correct the record with “Edit and replay” in the app.') : rejection
}

/** Uses a planner of its own, so that skipped records are not counted twice. */
async function* listWrites(selection: ReplaySelection, target: ReplayTarget): AsyncGenerator<PlannedWrite> {
  for await (const { record, ...rest } of new ReplayPlanner(selection).records(target))
    if (!(record instanceof Rejection)) yield { ...rest, record }
}
