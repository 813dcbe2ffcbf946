// Sentences about a group's lag, shared by its findings and its headline. Lag counts offsets, whereas `waitingRecords` is 0 if those
// offsets hold nothing that a consumer would receive.
import { formatTimeLag } from '../../shared/wording/lag-text.ts'
import { unknownText } from '../../shared/text/numbers.ts'
import type { PartitionState } from './partition-state.ts'
import type { GroupDiagnosisContext } from './group-context.ts'
import { asSentence, joinSentences, countWithVerb } from '../wording.ts'
import { formatWaiting } from './group-draft.ts'
import { formatList } from '../../shared/text/lists.ts'
import { combineTimeLags, toPartitionLag } from '../../contract/lag.ts'

const isLagUnknown = (partition: PartitionState): boolean => toPartitionLag(partition).kind === 'unknown'
export const hasUnknownLag = (partitions: readonly PartitionState[]): boolean => partitions.some(isLagUnknown)

export function describeUnknownLag(partitions: readonly PartitionState[]): string {
  const unknownPartitions = partitions.filter(isLagUnknown)
  const names = formatList(unknownPartitions.map(it => it.name))
  const lacksOnlyCommits = unknownPartitions.every(it => it.committed === null && it.endOffset !== null)
  if (!lacksOnlyCommits) return `The lag of ${names} is unknown.`
  const records = unknownPartitions.reduce((sum, it) => sum + (it.endOffset ?? 0) - (it.startOffset ?? 0), 0)
  return `The lag of ${names} is unknown: ${countWithVerb(records, 'record', 'has', 'have')} no committed offset.`
}

/** Explains a lag that remains although no record is waiting. Undefined for any other lag. */
export function explainEmptyLag({ partitions, waitingRecords }: GroupDiagnosisContext): string | undefined {
  const hasLagWithoutRecords = waitingRecords === 0 && partitions.some(it => (it.lag ?? 0) > 0)
  return hasLagWithoutRecords ? 'Its lag consists of transaction markers or aborted records.' : undefined
}

/** Says how many records are waiting to be consumed, and for how long the oldest one has been. */
export function describeBacklog(context: GroupDiagnosisContext): string {
  const { detail, partitions, waitingRecords } = context
  if (waitingRecords === 0)
    return joinSentences(
      hasUnknownLag(partitions) ? describeUnknownLag(partitions) : 'No records are waiting.',
      explainEmptyLag(context),
    )
  const { lag } = detail.summary
  const waitingPartitions = partitions.filter(it => it.waitingRecords > 0)
  const age = formatTimeLag({ lag, ...combineTimeLags(lag, waitingPartitions) }, 'sentence')
  return asSentence(`${formatWaiting(partitions)}${age === unknownText ? '' : `, the oldest for ${age}`}`)
}
