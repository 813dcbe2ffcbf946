// Completes the history of a dead-letter record, and of the record that failed: the cause, whether it was replayed, and how to replay it.
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { reasonOf } from '../../base/failures.ts'
import type { DeadLetterSummary } from '../../contract/views/dead-letters.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { HistoryHeadline, RecordHistory } from '../../contract/views/record-history.ts'
import { findCustomHeadersProblem, type FindCustomHeaders } from '../../settings/dead-letter-headers.ts'
import { type DeadLetterReader, fetchDeadLetters, findRecords, isSystemTopic } from './dead-letter-records.ts'
import { type DeadLetterSearch, findDeadLetters } from './find-dead-letters.ts'
import { findEarlierReplays, toReplayCandidate } from './find-earlier-replays.ts'
import { openJournal } from './open-journal.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

type Replay = NonNullable<RecordHistory['deadLetter']>['replay']

interface Sources extends Pick<DeadLetterReader, 'client' | 'signal'> {
  readonly journalFolder: string
  readonly findCustomHeaders: FindCustomHeaders
}

const replaySearchTimeoutMs = 2_000

/** `search` has the copies of the history's record in dead-letter topics. */
export async function addDeadLetterAccount(
  history: RecordHistory,
  search: DeadLetterSearch | undefined,
  sources: Sources,
): Promise<RecordHistory> {
  const { topic, position, row, headline, basis } = history
  if (position === null || row === null) return history
  // A record in a retry topic has both: failure headers, and a later copy.
  const [copy] = search?.copies ?? []
  const subject = row.deadLetter === undefined ? copy : { topic, ...position, ...row.deadLetter }
  if (subject === undefined) {
    const problem = findCustomHeadersProblem(sources.journalFolder)
    const notes = problem === undefined ? [] : [`A dead-letter record may have been missed: ${problem}.`]
    const withNotes = { ...history, basis: { ...basis, notes: [...basis.notes, ...notes] } }
    const [lookalike] = search?.lookalikes ?? []
    const isReassuring = headline.tone !== 'bad' && headline.tone !== 'warn'
    return lookalike !== undefined && isReassuring ? { ...withNotes, headline: describeLookalike(lookalike) } : withNotes
  }
  const { replay, notes } = await findReplay(sources, subject.topic, subject.id)
  const withNotes = { ...history, basis: { ...basis, notes: [...basis.notes, ...notes] } }
  const advice = replay?.state === 'sent' ? { fix: null } : adviseReplay(subject)
  const replayText = describeReplay(replay, notes.length === 0)
  if (row.deadLetter === undefined) {
    const isAboutFailure = headline.main === 'Dead-lettered.'
    return isAboutFailure
      ? { ...withNotes, headline: { ...headline, rest: `${headline.rest} ${replayText}`, ...advice } }
      : withNotes
  }
  const rest = `${describeFailure(row.deadLetter)} ${replayText}`
  const ownHeadline = {
    tone: advice.fix === null ? 'info' : 'bad',
    main: 'A dead-letter record.',
    rest,
    group: null,
    ...advice,
  } as const
  // That the record is aborted, or that a consumer is stuck on it, matters more.
  const keepsHeadline = history.outcome !== 'visible' || headline.tone === 'bad'
  return {
    ...withNotes,
    deadLetter: { ...row.deadLetter, replay },
    headline: keepsHeadline ? { ...headline, rest: `${headline.rest} It is a dead-letter record. ${rest}` } : ownHeadline,
  }
}

/** Returns the dead-letter records of an original that a replay would still send. */
export async function findOpenDeadLetters(
  original: PartitionPosition,
  cluster: ClusterMetadata,
  sources: Sources,
): Promise<(PartitionPosition & { readonly id: string })[]> {
  const { client, signal, findCustomHeaders } = sources
  const open = []
  for await (const [, record] of findRecords({ client, signal, topic: original.topic }, [original])) {
    if (record === undefined) break
    const origin = { ...original, timestampMs: record.timestampMs }
    const { copies } = await findDeadLetters(client, cluster, origin, signal, findCustomHeaders)
    for (const { topic, partition, offset, id } of copies)
      if ((await findReplay(sources, topic, id)).replay?.state !== 'sent') open.push({ topic, partition, offset, id })
  }
  return open
}

/** Consults the journal and then the origin topic, without changing either. `notes` say why a replay may have been missed. */
async function findReplay(sources: Sources, topic: string, id: string): Promise<{ replay: Replay; notes: string[] }> {
  const signal = AbortSignal.any([sources.signal, AbortSignal.timeout(replaySearchTimeoutMs)])
  const reader = { client: sources.client, signal, topic, customHeaders: sources.findCustomHeaders(topic) }
  let replay: Replay = null
  try {
    const entry = (await openJournal(sources.journalFolder, reader, [id])).entries().find(it => it.letters.includes(id))
    if (entry !== undefined) replay = { state: entry.state, atMs: entry.atMs, to: entry.to }
    if (replay?.state === 'sent') return { replay, notes: [] }
    for await (const deadLetter of fetchDeadLetters(reader, [id])) {
      const to: string | null = replay?.to ?? deadLetter.origin.topic
      if (to === null || isSystemTopic(to)) break
      const search = await findEarlierReplays(reader, to, [toReplayCandidate(topic, deadLetter)])
      const found = search.replaysById.get(id)?.witness
      if (search.ambiguousIds.has(id))
        return { replay, notes: [`${to} has a record with the same key and headers, which may be its replay.`] }
      if (found !== undefined) return { replay: { state: 'sent', atMs: found.timestampMs, to }, notes: [] }
      if (search.incompleteReason !== undefined)
        return { replay, notes: [`A replay may have been missed: ${search.incompleteReason}.`] }
    }
    return { replay, notes: [] }
  } catch (error) {
    sources.signal.throwIfAborted()
    return { replay, notes: [`A replay may have been missed: ${signal.aborted ? 'the search took too long' : reasonOf(error)}.`] }
  }
}

function describeFailure({ exception, message, reader, origin: { topic, partition, offset } }: DeadLetterSummary): string {
  const hasPosition = topic !== null && partition !== null && offset !== null
  const original = hasPosition ? formatSeekPosition({ topic, partition, offset }) : topic === null ? 'it' : `a record of ${topic}`
  const cause = [exception, message].filter(it => it !== '').join(': ')
  return `${reader ?? 'A consumer'} failed to process ${original}${cause && `: ${cause}`}`.replace(/[.!?]?$/, '.')
}

function describeReplay(replay: Replay, isSearchComplete: boolean): string {
  if (replay === null) return isSearchComplete ? 'No replay was found.' : 'Whether it was replayed is unknown.'
  return replay.state === 'sent' ? `It was replayed to ${replay.to}.` : `A replay to ${replay.to} was never acknowledged.`
}

function adviseReplay({ topic, partition, offset, origin }: PartitionPosition & Pick<DeadLetterSummary, 'origin'>) {
  const action = { kind: 'replay', topic, partition, offset, ...(origin.topic === null && { needsTarget: true }) } as const
  return { fix: { text: 'Fix the cause, and then replay it.', setting: null }, action }
}

const describeLookalike = (lookalike: PartitionPosition): HistoryHeadline => ({
  tone: 'warn',
  main: 'Possibly dead-lettered.',
  rest: `${formatSeekPosition(lookalike)} has the same key and value, but no header that is known to name its origin.`,
  group: null,
  fix: { text: `Name the failure headers of ${lookalike.topic}.`, setting: null },
  action: { kind: 'name-headers', topic: lookalike.topic },
})
