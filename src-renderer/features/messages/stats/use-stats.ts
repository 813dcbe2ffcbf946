import { useEffect } from 'react'
import * as z from 'zod/mini'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { FieldStats } from '../../../../src-main/contract/views/stats.ts'
import { useStream } from '../../../bridge/use-stream.ts'
import type { StatsTarget } from '../../../common/records/stats-target.ts'
import { useDebounced } from '../../../widgets/use-debounced.ts'
import { combineFilters, withoutField } from '../scan/field-filters.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'
import type { ScanResult } from '../scan/use-search.ts'
import type { Messages } from '../use-messages.ts'
import { memoryField, savedField, useTabState } from '../../../tab-state/tab-state.ts'
import { aboutRecords } from '../../../common/records/record-state.ts'

const statsTarget = z.object({
  field: z.string(),
  by: z.optional(z.string()),
  latest: z.exactOptional(z.boolean()),
  view: z.enum(['top', 'summary']),
})

export const statsTargetField = savedField<StatsTarget | null>('stats.target', z.nullable(statsTarget), null, { scope: 'visit' })

interface StoredRun {
  /** The input of the scan, as JSON. */
  readonly id: string
  readonly stats?: FieldStats | undefined
  readonly isStopped?: boolean
}

const runField = aboutRecords(memoryField<StoredRun | null>('stats.run', null, { scope: 'visit' }))
const restartCountField = memoryField('stats.restarts', 0, { scope: 'visit' })

export interface StatsRun {
  /** Undefined until the first report for the current field, range and search. */
  readonly stats: FieldStats | undefined
  readonly failure: Failure | undefined
  /** The filter that selects the records to count. Null if all records count. */
  readonly filter: ScanFilter | null
  readonly isRunning: boolean
  /** The user stopped the scan before its end. */
  readonly isStopped: boolean
  readonly stop: () => void
  readonly restart: () => void
}

/** The number of most frequent values to request. */
const topCount = 50
const typingPauseMs = 300

/** Statistics cover the same parts of large topics as the list's search. Null until it is known which those are. */
function findPlanOfList(scan: ScanResult | null) {
  if (scan?.request.plan === undefined) return undefined
  const { plan, extent, remaining } = scan.state
  if (extent !== undefined) return { extent }
  const isUndecided = scan.isRunning && (remaining === null || (plan?.partial ?? null) !== null)
  return isUndecided ? null : { aroundMs: plan?.partial ? plan.aroundMs : [] }
}

/** Scans the range and search of the message list for the statistics of a field. A null `target` stops the scan. */
export function useStats({ context, searching, typedFilter }: Messages, target: StatsTarget | null): StatsRun {
  const [restartCount, setRestartCount] = useTabState(restartCountField)
  const isTyping = useDebounced(typedFilter, typingPauseMs) !== typedFilter
  // `by` is a second field to group by. With `latest`, only the newest record of each key counts.
  const { field = '', by, latest = false } = target ?? {}
  // The panel shows a bar for each value of the field, and a click on a bar filters the list by that value. The scan ignores that
  // filter, so that the other bars stay on screen.
  const filter = combineFilters([searching.submittedFilter, typedFilter, ...withoutField(searching.fieldFilters, by ?? field)])
  const partitions = context.partitions && [...context.partitions]
  const plan = findPlanOfList(searching.scan)
  const shouldScan = target !== null && !isTyping && plan !== null
  // `records.stats` ignores `round`, but any change to the input reopens the stream.
  const input = shouldScan
    ? { ...context, partitions, field, by, latest, filter, plan, top: topCount, round: restartCount }
    : null
  // A run is identified by its input, so its state is reset whenever the input changes.
  const id = JSON.stringify(input)
  const [storedRun, setRun] = useTabState(runField)
  useEffect(() => setRun(before => (before?.id === id ? before : null)), [id, setRun])
  const run = storedRun?.id === id ? storedRun : null
  const { stats, isStopped = false } = run ?? {}
  const isOver = isStopped || (stats !== undefined && stats.state !== 'running')
  const onStats = (item: FieldStats) => setRun({ id, stats: item })
  const onStart = () => setRun({ id })
  // A finished stream stays closed. Otherwise it would scan the topic again after each reconnection.
  const stream = useStream('topics' in context ? 'topicSet.stats' : 'records.stats', isOver ? null : input, onStats, onStart, {
    whileHidden: true,
  })
  // Until this run has started, the stream may still report the failure of the previous one.
  const failure = run !== null && !isOver ? stream.failure : undefined
  return {
    stats,
    failure,
    filter,
    isRunning: !isOver && failure === undefined,
    isStopped,
    stop: () => setRun({ id, stats, isStopped: true }),
    restart: () => setRestartCount(restartCount + 1),
  }
}
