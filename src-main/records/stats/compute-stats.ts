import { noExplanation } from '../../shared/query/explanation.ts'
import { badInput, toFailure } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { listGaps, toSentence } from '../../contract/coverage.ts'
import { formatField, isShorthand, parseField } from '../../shared/fields/record-field.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import type { FieldStats } from '../../contract/views/stats.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { newestMatchRanges } from '../search/newest.ts'
import { readMatches } from '../search/read-matches.ts'
import { createFieldReader, listFieldParts } from '../search/record-field.ts'
import type { RecordSearch } from '../search/record-search.ts'
import {
  countOffsets,
  createSearch,
  type RecordSelection,
  type ResolvedSelection,
  resolveSelection,
  type SelectionSource,
} from '../search/record-selection.ts'
import { FieldSummary } from './field-summary.ts'
import { createGroupReader } from './group-reader.ts'
import { StatsGroupSummary } from './group-summary.ts'
import { LatestRecords } from './latest-records.ts'

/** A progress report sorts samples of every group, which can be slow. The next one is due after `factor` times its duration. */
const progressIntervalMs = { min: 200, max: 1_000, factor: 30 }

interface StatsContext extends SelectionSource {
  readonly request: RecordSelection & Pick<ParsedOf<'records.stats'>, 'field' | 'top' | 'by' | 'latest'>
  readonly decoding: Decoding
  readonly onProgress?: (stats: FieldStats) => void
}

/**
 * Scans the selected records, and returns the statistics of a field. If the cluster fails after some records were read, their statistics
 * are returned as `incomplete`. Any other failure is thrown, so that it never looks like an empty topic.
 */
export async function computeStats(context: StatsContext): Promise<FieldStats> {
  const { request, decoding, signal, onProgress } = context
  const { field, by } = request
  const startMs = performance.now()
  const fields = listFields(request).map(parseField)
  const parts = fields.flatMap(listFieldParts)
  const search = createSearch(request, context, parts, fields)
  const { reader } = search.filter
  const groups = by === undefined ? undefined : new StatsGroupSummary(by, createGroupReader(field, by, reader))
  const summary = new FieldSummary(createFieldReader(field, reader), groups, record => search.filter.lacksSchema(record))
  const selection = await resolveSelection(request.latest === true ? { ...request, newest: null } : request, context)
  const latest = request.latest === true ? new LatestRecords(countOffsets(selection.ranges)) : undefined

  function summarize(state: FieldStats['state'], progress: number, problem: string | null = null): FieldStats {
    const formatHint = decoding.hints().find(({ part }) => parts.includes(part))
    const figures = summary.summarize(request.top, state !== 'running')
    const coverage = selection.coverage(search.gaps(), summary.gaps())
    return {
      field,
      state,
      problem,
      progress,
      recordsRead: search.scanned,
      ...(formatHint === undefined ? {} : { formatHint }),
      ...figures,
      ...(latest === undefined ? {} : { latest: latest.summarize() }),
      // A field that the first records lack may still appear.
      ...(state === 'running' ? { explanation: noExplanation } : search.explain()),
      notes: [...listGaps(coverage), ...figures.notes],
      coverage,
      tookMs: Math.round(performance.now() - startMs),
    }
  }

  let progress = 0
  let dueMs = 0
  function reportIfDue(share: number): void {
    progress = share
    if (onProgress === undefined || performance.now() < dueMs) return
    const reportStartMs = performance.now()
    onProgress(summarize('running', progress))
    const { min, max, factor } = progressIntervalMs
    dueMs = performance.now() + Math.min(max, Math.max(min, (performance.now() - reportStartMs) * factor))
  }

  try {
    // With `latest`, the topic is read twice, and each pass is half of the progress.
    const ranges = latest ? await findLatest(context, selection, latest, share => reportIfDue(share / 2)) : selection.ranges
    await readMatches({ ranges, read: selection.read }, search, {
      onMatch(partition, record) {
        if (latest === undefined || latest.has(partition, record)) summary.add(partition, record)
      },
      onProgress: share => reportIfDue(latest ? (1 + share) / 2 : share),
    })
  } catch (error) {
    signal.throwIfAborted()
    const { code, message } = toFailure(error)
    if (code === 'BUG' || search.scanned === 0) throw error
    return summarize('incomplete', progress, message)
  }
  const failure = search.failure()
  if (failure !== null) throw badInput(failure)
  if (selection.unreadable !== null) return summarize('incomplete', 1, selection.unreadable)
  rejectUnknownNames(listFields(request), search)
  return summarize('done', 1)
}

const listFields = ({ field, by }: StatsContext['request']): string[] => (by === undefined ? [field] : [field, by])

/** Scripts rely on a typo such as `partiton` being an error, while `value.coupon` may be missing from every record. */
function rejectUnknownNames(fields: readonly string[], search: RecordSearch): void {
  const { fieldHints = [] } = search.explain()
  for (const name of fields.filter(isShorthand).map(text => formatField(parseField(text)))) {
    const hint = fieldHints.find(({ kind, field }) => kind === 'missing' && field === name)
    if (hint !== undefined) throw badInput([hint.message, ...search.gaps().map(gap => toSentence(gap.message))].join(' '))
    if (search.scanned === 0)
      throw badInput(`no records were selected, so ${name} is unknown`, 'Start the path with value. or headers. to allow that.')
  }
}

/** Reads the selection without its filter, which must not bring back a superseded value. Returns the ranges to summarize. */
async function findLatest(
  context: StatsContext,
  selection: ResolvedSelection,
  latest: LatestRecords,
  onProgress: (share: number) => void,
): Promise<readonly OffsetRange[]> {
  const { request } = context
  const unfiltered = createSearch({ ...request, filter: null }, context, [])
  await readMatches(selection, unfiltered, { onMatch: (partition, record) => latest.add(partition, record), onProgress })
  const { newest = null } = request
  if (newest === null) return selection.ranges
  return await newestMatchRanges(selection, createSearch(request, context, []), newest, false, latest.has)
}
