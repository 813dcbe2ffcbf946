// Explains why a record is still in the log although it has expired, has been superseded, or is a tombstone.
import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { reasonOf } from '../../base/failures.ts'
import { abortAfter } from '../../base/scheduling/abort-after.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { toSentence } from '../../contract/coverage.ts'
import type { CleanupDelay, ReplicaForecast } from '../../contract/views/forecast.ts'
import type { RecordHistory } from '../../contract/views/record-history.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import { formatCount, formatDuration, plural } from '../../shared/text/numbers.ts'
import { explainCompactionDelay, explainExpiredSegment, generalCleanupDelays } from '../../shared/wording/cleanup-delays.ts'
import { joinSentences } from '../../diagnosis/wording.ts'
import { findNewest, type SearchSources } from './find-newest.ts'

type Request = ParsedOf<'records.explain'>

interface CleanupSources extends SearchSources {
  /** Returns null if the partition's files are not on this machine. */
  readonly forecast?: (partition: number, signal: AbortSignal) => Promise<ReplicaForecast | null>
}

type RemovalReason =
  | { readonly kind: 'expired'; readonly atMs: number }
  | { readonly kind: 'superseded'; readonly byOffset: number }
  | { readonly kind: 'tombstone' }

const timeoutMs = 2_000
/** An open history is refreshed every few seconds, so the search for a newer record reads only about this much. */
const recordsMax = 50_000
const bytesMax = 10_000_000

/** Adds `stillHere` to the history if it applies, and a note for whatever could not be checked. */
export async function addStillHere(history: RecordHistory, request: Request, sources: CleanupSources): Promise<RecordHistory> {
  const { row, basis } = history
  if (row === null || history.outcome !== 'visible') return history
  const signal = abortAfter(sources.client.env.timers, timeoutMs, sources.signal)
  const notes = [...basis.notes]
  const explain = async () => {
    const reason = await findRemovalReason(row, request, { ...sources, signal }, notes)
    if (reason === undefined) return undefined
    const forecast = (await sources.forecast?.(row.partition, signal)) ?? null
    return explainStillHere(row.offset, reason, forecast, sources.nowMs())
  }
  const stillHere = await explain().catch((error: unknown) => {
    sources.signal.throwIfAborted()
    const reason = signal.aborted ? `that took more than ${formatDuration(timeoutMs)}` : reasonOf(error)
    notes.push(toSentence(`retention and compaction could not be checked: ${reason}`))
    return undefined
  })
  return { ...history, basis: { ...basis, notes }, ...(stillHere && { stillHere }) }
}

async function findRemovalReason(
  row: RecordRow,
  request: Request,
  sources: SearchSources,
  notes: string[],
): Promise<RemovalReason | undefined> {
  const configs = await describeTopicConfigs(sources.client, request.topic, { signal: sources.signal })
  const readConfig = (name: string) => configs.find(it => it.name === name)?.value
  const policy = readConfig('cleanup.policy') ?? ''
  const retentionMs = Number(readConfig('retention.ms') ?? -1)
  const canExpire = policy.includes('delete') && retentionMs >= 0 && row.timestampMs >= 0
  const expiryMs = row.timestampMs + retentionMs
  if (canExpire && expiryMs < sources.nowMs()) return { kind: 'expired', atMs: expiryMs }
  if (!policy.includes('compact')) return undefined
  const byOffset = await findNextWithKey(row, request, sources, notes)
  if (byOffset !== undefined) return { kind: 'superseded', byOffset }
  return row.value === null ? { kind: 'tombstone' } : undefined
}

async function findNextWithKey(
  { partition, offset, key, sizeBytes }: RecordRow,
  request: Request,
  sources: SearchSources,
  notes: string[],
): Promise<number | undefined> {
  if (key === null) return undefined
  if (key.truncated || key.isCollapsed) {
    notes.push('Its key is not shown in full, so newer records with that key were not searched for.')
    return undefined
  }
  const count = Math.min(recordsMax, Math.ceil(bytesMax / Math.max(1, sizeBytes)))
  const toOffset = offset + 1 + count
  const { rows, ranges, coverage } = await findNewest(request, sources, {
    filter: { kind: 'key', text: key.text },
    partitions: [partition],
    ranges: [{ partition, fromOffset: offset + 1, toOffset }],
    start: { kind: 'oldest' },
    isolation: 'read-committed',
    hitsMax: 1,
  })
  const isPartial = coverage.gaps.length > 0 || ranges.some(it => it.toOffset >= toOffset)
  if (rows.length === 0 && isPartial)
    notes.push(`The search for a newer record with its key was incomplete. It covers at most ${plural(count, 'offset')}.`)
  return rows[0]?.offset
}

export function explainStillHere(
  offset: number,
  reason: RemovalReason,
  forecast: ReplicaForecast | null,
  nowMs: number,
): CleanupDelay {
  // The cleaner removes a superseded record only once it reaches the newer one.
  const decidingOffset = reason.kind === 'superseded' ? reason.byOffset : offset
  const segment = forecast?.segments.findLast(it => it.baseOffset <= decidingOffset)
  const explainSegment = reason.kind === 'expired' ? explainExpiredSegment : explainCompactionDelay
  const rule = generalCleanupDelays[reason.kind]
  const delay = (forecast && segment && explainSegment(forecast, segment, nowMs)) ?? rule
  const leadWith = (lead: string) => ({ ...delay, sentence: joinSentences(lead, delay.sentence) })
  if (reason.kind === 'expired') return leadWith(`It expired ${formatDuration(nowMs - reason.atMs)} ago.`)
  if (reason.kind === 'superseded') return leadWith(`The record at offset ${formatCount(reason.byOffset)} supersedes it.`)
  return delay === rule ? rule : leadWith(rule.sentence)
}
