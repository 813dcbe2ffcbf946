// `--max-download` of `browse` and `stats`, and `maxDownload` of the MCP tools.
import type { PlanRequest } from '../../../contract/calls/search.ts'
import type { PlanReport } from '../../../contract/views/search.ts'
import { parseSizeBytes } from '../../../shared/text/amounts.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { inGroup, text } from '../../shell/options.ts'

export const maxDownloadOptions = inGroup('range', {
  'max-download': text('SIZE', 'download about this much at most, such as 100MB: small topics in full, and parts of large ones'),
})

export function parseDownloadLimit(size: string, name = '--max-download'): number {
  const { value, ambiguity } = parseSizeBytes(size, 'decimal')
  if (value === undefined) throw new UsageFailure(`${name} ${size}: ${ambiguity ?? 'write a size, such as 100MB'}`)
  return Math.ceil(value)
}

/** Without a size, there is no plan. */
export function parsePlan(size: string | undefined, name = '--max-download'): PlanRequest | undefined {
  if (size === undefined) return undefined
  const bytesMax = parseDownloadLimit(size, name)
  if (bytesMax < 1) throw new UsageFailure(`${name} ${size}: write a size above 0, such as 100MB`)
  return { extent: 'budget', bytesMax, aroundMs: [] }
}

/** Sizes are estimates, and a plan keeps a part of its budget in reserve. */
const sizeMargin = 1.25

/** Returns a limit at which no topic is read in part, or undefined if the brokers report no sizes. */
export function suggestLimit({ partial, plannedBytes }: PlanReport): string | undefined {
  const restBytes = partial?.bytes ?? null
  if (restBytes === null || plannedBytes === null) return undefined
  return `${Math.ceil(((plannedBytes + restBytes) * sizeMargin) / 1e6)}MB`
}

/** Tells the user of a command how to read what the plan has left out, if anything. */
export function adviseOnLimit(report: PlanReport | undefined): string | undefined {
  if (report === undefined) return undefined
  const { partial, late } = report
  if (partial === null) return late === null ? undefined : 'to include records that arrived late, leave out --max-download'
  const limit = suggestLimit(report)
  // Without the flag, a time range is also read far past its end.
  const forRest = late !== null && limit !== undefined ? `give --max-download ${limit}` : 'leave out --max-download'
  return `to read the rest, ${forRest}; to read another part, choose a short range with --from and --until`
}
