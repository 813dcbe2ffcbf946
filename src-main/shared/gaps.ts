import { type Coverage, fullCoverage, type Gap, type GapReason, hasCauseInDetail, isFailedRead } from '../contract/coverage.ts'
import { formatList } from './text/lists.ts'
import { plural } from './text/numbers.ts'
import { inTopic, type PartitionInSet, toPartitionId } from '../contract/topic-set.ts'

type GapFields = Omit<Gap, 'message'>

export function createGap(reason: GapReason, given: Partial<Omit<GapFields, 'reason'>>): Gap {
  const { topic, partitions = [], records = null, detail = null, isStated, isRoutine, hidden, advice } = given
  const fields = {
    reason,
    partitions: [...new Set(partitions)].sort((a, b) => a - b),
    records,
    detail,
    ...(isStated && { isStated }),
    ...(isRoutine && { isRoutine }),
    ...(hidden && { hidden }),
    ...(advice !== undefined && { advice }),
  }
  const message = describeGap(fields)
  return topic === undefined ? { ...fields, message } : { topic, ...fields, message: `in ${topic}, ${message}` }
}

function describeGap({ reason, partitions, records, detail }: GapFields): string {
  const where = formatPartitions(partitions)
  const count = records === null ? 'records' : plural(records, 'record')
  const atMost = records === null ? count : `up to ${count}`
  switch (reason) {
    case 'unreachable':
      return `${where} could not be read: ${detail}`
    case 'throttled':
      return `${where} could not be read, because a quota is throttling this client`
    case 'open-transaction':
      return `an open transaction is holding back ${atMost} in ${where}${detail === null ? '' : `, and ${detail}`}`
    case 'deleted':
      return `${atMost} in ${where} could not be read, because ${records === 1 ? 'it was' : 'they were'} deleted`
    case 'damaged':
      return `up to ${plural(records ?? 0, 'damaged record')} could not be read, first in ${detail}`
    case 'schema':
      return `the schema of ${count} could not be fetched: ${detail}`
    case 'undecodable':
      return `${count} could not be decoded, first in ${detail}`
    case 'filter-failed':
      return `the filter failed on ${count}: ${detail}`
    case 'unmaskable':
      return `${count} cannot be masked, because ${detail}`
    case 'limit':
      return detail ?? 'the list was cut'
    case 'group':
    case 'topic':
      return detail ?? `a ${reason} could not be read`
  }
}

const partitionsListedMax = 8

/** Truncates the list, because one broker can lead hundreds of a topic's partitions. */
export function formatPartitions(partitions: readonly number[]): string {
  if (partitions.length === 0) return 'the topic'
  return partitions.length === 1 ? `partition ${partitions[0]}` : `partitions ${formatList(partitions, partitionsListedMax)}`
}

/** Combines gaps that have the same cause, and adds up their records. */
export function toCoverage(...lists: (readonly Gap[])[]): Coverage {
  const byCause = new Map<string, Gap>()
  for (const gap of lists.flat()) {
    const cause = `${gap.topic ?? ''} ${gap.reason} ${gap.isStated} ${gap.isRoutine} ${gap.advice} ${hasCauseInDetail(gap) ? gap.detail : ''}`
    const earlier = byCause.get(cause)
    byCause.set(cause, earlier === undefined ? gap : combineGaps(earlier, gap))
  }
  return byCause.size === 0 ? fullCoverage : { gaps: [...byCause.values()] }
}

const combineGaps = (first: Gap, second: Gap): Gap =>
  createGap(first.reason, {
    ...first,
    partitions: [...first.partitions, ...second.partitions],
    ...(second.hidden && { hidden: [...(first.hidden ?? []), ...second.hidden] }),
    records: first.records === null || second.records === null ? null : first.records + second.records,
  })

/**
 * Returns the gaps of a stopped search that will remain after it has resumed in these partitions. Resuming can only close gaps that
 * come from a failed read or from a limit.
 */
export function findLastingGaps({ gaps }: Coverage, resumed: readonly PartitionInSet[]): Gap[] {
  // The gap for the unread rest of a topic set names partitions, but no topic.
  const retried = new Set(resumed.flatMap(it => [toPartitionId(it), it.partition]))
  const retriedTopics = new Set([undefined, ...resumed.map(it => it.topic)])
  return gaps.flatMap(gap => {
    if (!isFailedRead(gap) && gap.reason !== 'limit') return [gap]
    // A failed read of the whole topic is retried. A limit that names no partitions remains, because it has shortened the search's
    // range, and resuming does not extend that range.
    if (gap.partitions.length === 0) return gap.reason === 'limit' || !retriedTopics.has(gap.topic) ? [gap] : []
    const partitions = gap.partitions.filter(partition => !retried.has(toPartitionId({ ...inTopic(gap.topic), partition })))
    return partitions.length === 0 ? [] : [createGap(gap.reason, { ...gap, partitions })]
  })
}
