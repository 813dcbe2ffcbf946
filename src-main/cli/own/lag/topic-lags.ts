// Fetches the rows that the `lag` command prints: for each group and topic, the sum of the lags in the topic's partitions.
// Groups that have to be left out, for example for lack of permission, are named on standard error.
import { groupByTopic } from '../../../../broker-core/client/admin/group-by-topic.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { type OffsetWithLag, sumPartitionLags } from './fetch-lags.ts'
import type { Lag } from '../../../contract/lag.ts'
import { type GroupSource, isGroupDenial } from './group-source.ts'

export interface GroupTopicLag {
  readonly group: string
  /** Absent for the other types of groups. */
  readonly groupType?: 'share'
  readonly topic: string
  readonly lag: Lag
  /** The number of partitions whose lag is unknown. Absent if there are none. */
  readonly unknownPartitions?: number
  readonly partitions: number
  /** The number of records that were removed before the group consumed them. Absent if there are none. */
  readonly removed?: number
}

/** Fetches the lags of the requested groups, or of all groups if none is requested. */
export async function fetchGroupTopicLags(
  source: GroupSource,
  requestedGroups: readonly string[],
  io: CommandIo,
  { reportsDeniedGroups, listsShareGroups }: { readonly reportsDeniedGroups: boolean; readonly listsShareGroups: boolean },
): Promise<GroupTopicLag[]> {
  const listsAll = requestedGroups.length === 0
  // Streams groups are listed together with the consumer groups.
  const listed = listsAll ? await source.listGroups(listsShareGroups ? ['streams', 'share'] : ['streams']) : undefined
  const deniedGroups: string[] = []
  const rowsOfGroups: (readonly GroupTopicLag[])[] = []
  for (const result of await (listed?.fetchLags() ?? source.fetchLags(requestedGroups))) {
    if ('lags' in result) {
      const rows = sumByTopic(result.groupId, result.lags)
      rowsOfGroups.push(result.type === 'share' ? rows.map(it => ({ ...it, groupType: 'share' })) : rows)
      continue
    }
    // The full list may have groups that this user may not describe, or that have been deleted since they were listed.
    const isDeleted = isGroupNotFound(result.error)
    const isDenied = isGroupDenial(result.error)
    const canLeaveOut = listsAll && (isDenied || isDeleted)
    if (!canLeaveOut) throw result.error
    if (isDenied) deniedGroups.push(result.groupId)
  }
  if (deniedGroups.length > 0 && reportsDeniedGroups)
    io.printError(`not shown, because this user may not describe them: ${deniedGroups.sort().join(', ')}`)
  // ListGroups silently omits the groups whose partition of `__consumer_offsets` has no leader.
  for (const [brokerId, stateText] of listsAll ? await source.listOfflineCoordinators() : [])
    io.printError(`not shown: the groups of broker ${brokerId}, which ${stateText}`)
  return rowsOfGroups.flat()
}

const isGroupNotFound = (error: Error): boolean =>
  (error instanceof FailureError ? error.failure.kafkaError : error instanceof KafkaClientError && error.code) ===
  'GROUP_ID_NOT_FOUND'

function sumByTopic(group: string, offsets: readonly OffsetWithLag[]): readonly GroupTopicLag[] {
  return groupByTopic(offsets).map(([topic, partitionLags]) => {
    const removed = partitionLags.reduce((total, it) => total + it.removed, 0)
    const unknownPartitions = partitionLags.filter(it => it.isUnknown).length
    return {
      group,
      topic,
      lag: sumPartitionLags(partitionLags),
      partitions: partitionLags.length,
      ...(unknownPartitions > 0 && { unknownPartitions }),
      ...(removed > 0 && { removed }),
    }
  })
}
