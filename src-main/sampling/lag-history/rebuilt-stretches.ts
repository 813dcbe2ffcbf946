// Stores the lag that `sampling/past-lag` has rebuilt. The stretches of one request are one segment file, which never changes. The key of
// each series is the JSON of the stretch's other fields.
import { createHash } from 'node:crypto'
import { isComplete, knownRecords, toEstimate, toTotalLag } from '../../contract/lag.ts'
import type { PastGroupEvent, PastLag, PastOmission, TimeRange } from '../../contract/views/past-lag.ts'
import { isInRange, listKnownPeriods } from '../../shared/past-lag.ts'
import { type LagSegment, MemorySegment } from './segment.ts'
import { formatHour, toDay } from './segment-names.ts'
import { decodeSamples, type StoredSample } from './series-codec.ts'

/** The result of rebuilding one period of one group. Release 0.5.0 stored none of the optional fields but `stalls`. */
export interface RebuiltStretch extends TimeRange, Partial<Pick<PastLag, 'stalls' | 'possibleStalls' | 'activity' | 'skips'>> {
  readonly rebuiltAtMs: number
  /** The interval between the samples. */
  readonly stepMs: number
  readonly samples: readonly StoredSample[]
  readonly events: readonly PastGroupEvent[]
  readonly omissions: readonly PastOmission[]
  readonly omittedPartitions: number
}

const hashGroup = (group: string): string => createHash('sha256').update(group).digest('hex').slice(0, 16)

/** Returns `DAY.TIME.GROUP.FROM.TO.rebuilt`. It starts with the time of the rebuild, from which retention counts. */
export function formatRebuiltName(group: string, stretches: readonly RebuiltStretch[]): string {
  const atMs = Math.max(...stretches.map(it => it.rebuiltAtMs))
  const fromMs = Math.min(...stretches.map(it => it.fromMs))
  const toMs = Math.max(...stretches.map(it => it.toMs))
  return [toDay(formatHour(atMs)), Math.round(atMs), hashGroup(group), Math.floor(fromMs), Math.ceil(toMs), 'rebuilt'].join('.')
}

/** Returns the names of a group's files, with the period of each. */
export function findRebuiltFiles(names: readonly string[], group: string): (TimeRange & { readonly name: string })[] {
  const pattern = new RegExp(String.raw`\.${hashGroup(group)}\.(\d+)\.(\d+)\.rebuilt$`)
  return names.flatMap(name => {
    const match = pattern.exec(name)
    return match === null ? [] : { name, fromMs: Number(match[1]), toMs: Number(match[2]) }
  })
}

export function encodeStretches(stretches: readonly RebuiltStretch[]): LagSegment {
  const segment = new MemorySegment()
  for (const { samples, ...fields } of stretches) {
    // The format of samples has no estimates, so the key says which are none.
    const exactPeriods = listKnownPeriods(samples, it => it.lag.kind !== 'estimated')
    const key = JSON.stringify({ ...fields, exactPeriods })
    // A stretch without samples is stored too, so that its period is not read again.
    segment.append('group', { key, peak: 0, bytes: new Uint8Array(0) })
    for (const sample of samples)
      segment.addSample(key, { ...sample, lag: toTotalLag(knownRecords(sample.lag) ?? 0, isComplete(sample.lag)) })
  }
  return segment
}

export async function decodeStretches(segment: LagSegment): Promise<RebuiltStretch[]> {
  const partitionsByKey = new Map<string, Uint8Array>()
  for await (const { key, bytes } of segment.scan('partitions')) partitionsByKey.set(key, bytes)
  const stretches: RebuiltStretch[] = []
  for await (const { key, bytes } of segment.scan('group')) {
    const { exactPeriods, ...fields } = JSON.parse(key) as RebuiltStretch & { readonly exactPeriods?: readonly TimeRange[] }
    const samples = decodeSamples(bytes, partitionsByKey.get(key)).map(sample =>
      exactPeriods?.some(it => isInRange(it, sample.atMs)) ? sample : { ...sample, lag: toEstimate(sample.lag) },
    )
    stretches.push({ ...(exactPeriods === undefined ? migrateStretch(fields) : fields), samples })
  }
  return stretches
}

/** Release 0.5.0 stated every stall as a fact, and had a note about timestamps instead. */
const migrateStretch = ({ stalls = [], omissions, ...fields }: RebuiltStretch): RebuiltStretch => ({
  ...fields,
  stalls: stalls.map(it => ({ ...it, isProbable: true })),
  omissions: omissions.filter(it => it.reason !== 'estimated'),
})
