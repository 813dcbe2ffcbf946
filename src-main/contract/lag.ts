import { formatCount, formatCountShort, plural } from '../shared/text/numbers.ts'

/** A number of unconsumed records. It is a lower bound if the lag of some partitions or groups could not be determined. */
export type Lag = { readonly kind: 'exact' | 'at-least'; readonly records: number } | { readonly kind: 'unknown' }

/** `keeping-up`: the lag consists of records that are merely awaiting the next commit. */
export type LagTrend = 'caught-up' | 'keeping-up' | 'steady' | 'growing' | 'shrinking' | 'unknown'

export const unknownLag: Lag = { kind: 'unknown' }

/** The lag of one partition. A negative number means that the committed offset is past the end, so the consumer may resume anywhere. */
export const toLag = (records: number | null): Lag => (records === null || records < 0 ? unknownLag : { kind: 'exact', records })

/** For sorting, drawing and the numeric fields of earlier releases. Use `formatLag` to show a lag. */
export const knownRecords = (lag: Lag): number | null => (lag.kind === 'unknown' ? null : lag.records)

export const isCaughtUp = (lag: Lag): boolean => lag.kind === 'exact' && lag.records === 0

/** A lower bound of 0 says nothing, and would be mistaken for "caught up", so it is unknown. So is the sum of no lags. */
export function sumLags(lags: readonly Lag[]): Lag {
  const records = lags.reduce((sum, it) => sum + (knownRecords(it) ?? 0), 0)
  return toTotalLag(records, lags.length > 0 && lags.every(it => it.kind === 'exact'))
}

/** `records` is the sum of the lags that are known. */
export function toTotalLag(records: number, isExact: boolean): Lag {
  if (isExact) return { kind: 'exact', records }
  return records === 0 ? unknownLag : { kind: 'at-least', records }
}

/** Groups of other protocol types, such as that of Kafka Connect's workers, only elect a leader and have no lag. */
export const isConsumerProtocol = (protocolType: string): boolean => ['consumer', 'share', 'streams'].includes(protocolType)

interface PartitionOffsets {
  readonly lag: number | null
  readonly startOffset: number | null
  readonly endOffset: number | null
}

/** An empty partition has no lag, even without a committed offset. */
export const toPartitionLag = ({ lag, startOffset, endOffset }: PartitionOffsets): Lag =>
  toLag(lag ?? (endOffset !== null && endOffset === startOffset ? 0 : null))

const styles = {
  count: { bound: '≥ ', format: formatCount },
  short: { bound: '≥ ', format: formatCountShort },
  plain: { bound: '>=', format: String },
  sentence: { bound: 'at least ', format: (records: number) => plural(records, 'record') },
} as const

/** For example `≥ 1,204`; `≥ 1.2 M` for narrow columns; `>=1204` for scripts; or `at least 1,204 records`. */
export function formatLag(lag: Lag, style: keyof typeof styles = 'count'): string {
  if (lag.kind === 'unknown') return style === 'sentence' ? 'an unknown number of records' : 'unknown'
  const { bound, format } = styles[style]
  return `${lag.kind === 'at-least' ? bound : ''}${format(lag.records)}`
}

/** Null if it is unknown, or if the lag is not shrinking. */
export function secondsToCatchUp(lag: Lag, growthPerSecond: number | null): number | null {
  if (lag.kind !== 'exact') return null
  if (lag.records === 0) return 0
  return growthPerSecond === null || growthPerSecond > -0.000_001 ? null : lag.records / -growthPerSecond
}
