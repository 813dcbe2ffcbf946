// Decides whether it is unusual that a topic has stopped receiving records. The README explains the rule.
import { dayMs, hourMs, minuteMs } from '../../shared/time/time-units.ts'

/** For each moment, the timestamp of the topic's first record at or after it, or Infinity if there is none. */
export type FindNextRecords = (moments: readonly number[]) => Promise<readonly number[]>

export interface TopicPattern {
  readonly lastRecordMs: number
  /** At three of four moments before the last record, the next one was at most this far away. Infinity for a single burst. */
  readonly usualGapMs: number
  /** What the topic did at the same time a week earlier or, if the log is too short, a day earlier. */
  readonly precedent: 'quiet' | 'busy-last-week' | 'none'
}

/** `possible`: it is only worth mentioning if the topic's producer is in trouble. */
export type SilenceKind = 'usual' | 'possible' | 'unusual'

export const silenceMinMs = 30_000
const weekMs = 7 * dayMs
/** With random arrivals, about one gap in 60,000 is this many times the usual one. */
const gapFactor = 8
const patternMs = 3 * hourMs
const patternMoments = 16
const burstMaxMs = 20_000
/** A batch job does not end at the same minute every night. */
const precedentDelaysMs = [minuteMs, 20 * minuteMs, hourMs]
const quietGapMs = 10 * minuteMs
/** Without last week's records, a longer silence may be a weekend. */
const unprecedentedMaxMs = hourMs
const searchMoments = 7
const precisionMs = 2_000

export const isUsualGap = (silentMs: number, { usualGapMs }: Pick<TopicPattern, 'usualGapMs'>): boolean =>
  silentMs < Math.max(silenceMinMs, gapFactor * usualGapMs)

export function classifySilence(silentMs: number, pattern: TopicPattern): SilenceKind {
  if (silentMs < silenceMinMs || pattern.precedent === 'quiet') return 'usual'
  const mayBeWeekend = pattern.precedent === 'none' && silentMs > unprecedentedMaxMs
  return mayBeWeekend || isUsualGap(silentMs, pattern) ? 'possible' : 'unusual'
}

const spread = (fromMs: number, toMs: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => Math.round(fromMs + ((index + 0.5) / count) * (toMs - fromMs)))

/** Returns `recent` if a record is newer than `silenceMinMs`, and `old` if none is from the last week. */
export async function examineTopic(findNext: FindNextRecords, nowMs: number): Promise<TopicPattern | 'recent' | 'old'> {
  const [recentMs = Infinity] = await findNext([nowMs - silenceMinMs])
  if (recentMs !== Infinity) return 'recent'
  const [firstRecordMs = Infinity, thisWeekMs = Infinity] = await findNext([0, Math.max(0, nowMs - weekMs)])
  if (thisWeekMs === Infinity) return 'old'
  const lastRecordMs = await findLastRecord(findNext, thisWeekMs, nowMs - silenceMinMs)
  if (lastRecordMs - firstRecordMs < burstMaxMs) return { lastRecordMs, usualGapMs: Infinity, precedent: 'none' }

  const measureGaps = async (moments: readonly number[]) =>
    (await findNext(moments)).map((nextMs, index) => nextMs - (moments[index] as number))
  const periodMs = [weekMs, dayMs].find(it => firstRecordMs <= lastRecordMs - it)
  const gapsMs = await measureGaps([
    ...spread(Math.max(firstRecordMs, lastRecordMs - patternMs), lastRecordMs, patternMoments),
    ...(periodMs === undefined ? [] : precedentDelaysMs.map(it => lastRecordMs - periodMs + it)),
  ])
  const usualGapMs = gapsMs.slice(0, patternMoments).sort((a, b) => a - b)[0.75 * patternMoments - 1] as number
  const wasQuiet = gapsMs.slice(patternMoments).some(it => it >= quietGapMs)
  return { lastRecordMs, usualGapMs, precedent: wasQuiet ? 'quiet' : periodMs === weekMs ? 'busy-last-week' : 'none' }
}

/** There is a record at `recordMs`, and none from `emptyMs` on. */
async function findLastRecord(findNext: FindNextRecords, recordMs: number, emptyMs: number): Promise<number> {
  if (emptyMs - recordMs <= precisionMs) return recordMs
  // A quiet topic is done as soon as nothing follows the known record.
  const moments = [recordMs + 1, ...spread(recordMs + 1, emptyMs, searchMoments)]
  const found = await findNext(moments)
  const firstEmpty = found.indexOf(Infinity)
  const laterRecordMs = Math.max(recordMs, ...found.filter(it => it !== Infinity))
  return await findLastRecord(findNext, laterRecordMs, moments[firstEmpty] ?? emptyMs)
}
