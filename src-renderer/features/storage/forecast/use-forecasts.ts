// Loads the forecasts of what retention and compaction will remove from a replica: one for the topic's settings `now`, and one for the
// what-if settings that the user has `tried`. Each has a quick "outlook" on compaction, with its dirty range and size. What the next
// compaction "pass" would remove is known only after reading the log, so a large log gets an estimate until the user requests a count.
import { useState, useEffect } from 'react'
import { useCall } from '../../../bridge/use-call.ts'
import { useLastDefined, useDebounced } from '../../../widgets/use-debounced.ts'
import type { Replica } from '../use-batches.ts'
import { parseWhatIfSettings, type TypedSettings } from './what-if-settings.ts'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type {
  CompactionForecast,
  CompactionForecastItem,
  CompactionOutlook,
} from '../../../../src-main/contract/views/forecast.ts'
import { useLatest } from '../../../bridge/use-stream.ts'

/** `none` means that there is nothing to compact. Undefined until the whole log has been read. */
export type PassResult = CompactionForecast | 'none' | undefined

export interface Pass {
  readonly result: PassResult
  /** The read progress with an estimate, or undefined until there is one. */
  readonly progress: CompactionForecastItem | undefined
  readonly failure: Failure | undefined
}

type ForecastRequest = InputOf<'storage.compactionForecast'>

/**
 * Forecasts what a compaction pass would remove now, and reads the log again when its dirty range changes. With a read limit, it ends
 * with an estimate unless the log is within the limit. A null `request` reads nothing, and pausing keeps the last result.
 */
function useCompactionPass(outlook: CompactionOutlook | null, request: ForecastRequest | null, isPaused: boolean): Pass {
  const hasDirty = outlook !== null && outlook.dirtyBytes > 0
  const readsWholeLog = request !== null && (request.readBytesMax ?? null) === null
  // Ignore a large log's end offset. Otherwise each newly sealed segment would restart the read, which might never finish.
  const isLongRead = readsWholeLog && compactableBytes(outlook) > autoReadBytesMax
  const range = `${outlook?.firstDirtyOffset} ${isLongRead ? '' : outlook?.endOffset}`
  // When the range changes, `readRange` differs from it for one render. That stops the stream, and the next render starts it again.
  const [readRange, setReadRange] = useState(range)
  useEffect(() => setReadRange(range), [range])
  const shouldRead = hasDirty && !isPaused && readRange === range
  const { data, failure } = useLatest('storage.compactionForecast', shouldRead ? request : null)
  // The key omits the read limit, so that the estimate stays on screen when an exact count starts.
  const forecastKey = JSON.stringify([{ ...request, readBytesMax: null }, outlook?.firstDirtyOffset])
  const progress = useLastItem(data, forecastKey)
  if (!hasDirty) return { result: 'none', progress: undefined, failure: undefined }
  return { result: data?.result ?? undefined, progress, failure }
}

/** Returns the last item that had an estimate. It is kept during a new read and after reading has stopped, until `key` changes. */
function useLastItem(data: CompactionForecastItem | undefined, key: string): CompactionForecastItem | undefined {
  const [last, setLast] = useState({ key, item: data })
  const hasNewEstimate = data?.estimate !== undefined && data !== last.item
  const isOutdated = last.key !== key || hasNewEstimate
  if (isOutdated) setLast({ key, item: data })
  return isOutdated ? data : last.item
}

/** Logs up to this size are read in full automatically. For larger ones, this much is enough for an estimate. */
const autoReadBytesMax = 256e6

const compactableBytes = (outlook: CompactionOutlook | null): number => (outlook?.cleanBytes ?? 0) + (outlook?.dirtyBytes ?? 0)

const refreshMs = 5_000
const debounceMs = 250
/** The settings that determine what a compaction pass removes. The others only determine when it runs. */
const passSettingNames = ['cleanup.policy', 'min.compaction.lag.ms', 'delete.retention.ms', 'segment.bytes']

/** Loads the forecasts for the current and the what-if settings. The previous forecast stays while the next is computed. */
export function useForecasts(replica: Replica, typed: TypedSettings) {
  const definitions = useCall('topics.configDefinitions', { connection: replica.connection }).data ?? []
  const state = useCall('storage.forecast', replica, { refreshMs })
  // `whatIf.set` has the entered values that are valid and differ from the current settings.
  const whatIf = parseWhatIfSettings(typed, state.data?.now?.settings ?? [], definitions)
  const isTrying = Object.keys(whatIf.set).length > 0
  const debouncedSettings = useDebounced(isTrying ? whatIf.set : null, debounceMs)
  const whatIfState = useCall('storage.forecast', debouncedSettings === null ? null : { ...replica, set: debouncedSettings }, {
    refreshMs,
  })
  const lastTried = useLastDefined(whatIfState.data?.tried ?? undefined) ?? null
  const now = state.data?.now ?? null
  const tried = isTrying ? lastTried : null
  const currentOutlook = now?.compaction ?? null
  const triedOutlook = tried?.compaction ?? null
  const outlooks = [currentOutlook, triedOutlook]
  const firstDirtyOffsets = outlooks.map(it => it?.firstDirtyOffset ?? '').join(' ')
  const { isCounting, isPaused, ...countControls } = useCounting(firstDirtyOffsets)
  const isLargeLog = Math.max(...outlooks.map(compactableBytes)) > autoReadBytesMax
  const request = { ...replica, readBytesMax: isLargeLog && !isCounting ? autoReadBytesMax : null }
  // If the what-if settings don't affect what a pass removes, the log is read only once, for both forecasts.
  const isSamePass =
    currentOutlook !== null && Object.keys(debouncedSettings ?? {}).every(name => !passSettingNames.includes(name))
  const pass = useCompactionPass(currentOutlook, now === null ? null : request, isPaused)
  const triedRequest = debouncedSettings === null || isSamePass ? null : { ...request, set: debouncedSettings }
  const triedPass = useCompactionPass(triedOutlook, triedRequest, isPaused)
  return {
    state,
    read: whatIf,
    now,
    tried,
    pass,
    failure: whatIfState.failure,
    triedPass: isSamePass && triedOutlook !== null ? pass : triedPass,
    /** Reading a large log to its end takes minutes, so the user has to request it. */
    counting: isLargeLog ? { isCounting, ...countControls } : null,
    reload() {
      void state.reload()
      void whatIfState.reload()
    },
  }
}

interface Counting {
  readonly isCounting: boolean
  /** The first dirty offsets at the time when the user cancelled the count. Null unless it was cancelled. */
  readonly pausedAt: string | null
}

/** Tracks whether the user requested an exact count. After a cancelled count, nothing is read until compaction moves the dirty offsets. */
function useCounting(firstDirtyOffsets: string) {
  const [state, setState] = useState<Counting>({ isCounting: false, pausedAt: null })
  return {
    isCounting: state.isCounting,
    isPaused: state.pausedAt === firstDirtyOffsets,
    start: () => setState({ isCounting: true, pausedAt: null }),
    cancel: () => setState({ isCounting: false, pausedAt: firstDirtyOffsets }),
  }
}

export type Forecasts = ReturnType<typeof useForecasts>
