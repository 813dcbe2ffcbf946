// The progress line of `browse` and `stats`.
import type { CancelTimer, Clock, Timers } from '../../../../broker-core/kafka/env/clock.ts'
import { nodeClock } from '../../../../broker-core/kafka/env/node/clock.ts'
import { nodeTimers } from '../../../../broker-core/kafka/env/node/timers.ts'
import type { ScanProgress } from '../../../contract/views/browse.ts'
import type { ScanSize } from '../../../contract/views/search.ts'
import { formatBytes, formatCount, plural } from '../../../shared/text/numbers.ts'
import { createProgressPrinter, formatProgressPercent, intervalMs } from '../../shell/progress.ts'

const largeBytes = 100_000_000
/** Applies if the brokers report no sizes. */
const largeOffsetCount = 100_000

const isLarge = ({ bytes, offsetCount }: ScanSize): boolean =>
  bytes === null ? offsetCount >= largeOffsetCount : (bytes ?? 0) >= largeBytes

interface Progress extends Partial<ScanProgress> {
  readonly scanned: number
  /** From 0 to 1. By default, it is the share of the offsets that have been scanned. */
  readonly fraction?: number
}

interface LineOptions {
  readonly hasFilter: boolean
  /** Whether `--max-download` is worth mentioning if the scan is large. */
  readonly suggestsLimit: boolean
}

function describeProgress({ scanned, offsetCount, bytes, matches, fraction }: Progress, hasFilter: boolean): string {
  const percent = formatProgressPercent(fraction ?? Math.min(1, scanned / (offsetCount || 1)))
  const total = offsetCount === undefined ? '' : `, of at most ${formatCount(offsetCount)}`
  const size = typeof bytes === 'number' ? ` (about ${formatBytes(bytes)})` : ''
  const found = hasFilter && matches !== undefined ? `; ${formatCount(matches)} ${matches === 1 ? 'match' : 'matches'}` : ''
  return `${percent}: ${plural(scanned, 'record')} searched${total}${size}${found}`
}

export interface ScanProgressPrinter {
  readonly isShown: boolean
  report(progress: Progress): void
  /** Call it when there is other output, and at the end. */
  postpone(): void
}

/** A large scan gets its first line at once. Any other gets it after the usual interval, even if no record has arrived by then. */
export function createScanProgressPrinter(
  context: Parameters<typeof createProgressPrinter>[0],
  { hasFilter, suggestsLimit }: LineOptions,
  time: Clock & Timers = { ...nodeClock, ...nodeTimers },
): ScanProgressPrinter {
  const printer = createProgressPrinter(context, () => time.monotonicMs())
  let latest: Progress | undefined
  let cancelFirstLine: CancelTimer | undefined
  const print = (advice = '') =>
    printer.report(() => {
      cancelFirstLine?.()
      return `${describeProgress(latest ?? { scanned: 0 }, hasFilter)}${advice}`
    })
  const printNow = (advice?: string) => {
    printer.hasten()
    print(advice)
  }
  return {
    isShown: printer.isShown,
    report(progress) {
      if (!printer.isShown) return
      const isFirst = latest === undefined
      latest = progress
      if (isFirst && isLarge({ offsetCount: 0, ...progress }))
        return printNow(suggestsLimit ? '. To read only parts of the large topics, add --max-download 50MB' : '')
      if (isFirst) cancelFirstLine = time.after(intervalMs, () => printNow(), { isBackground: true })
      print()
    },
    postpone() {
      cancelFirstLine?.()
      printer.postpone()
    },
  }
}
