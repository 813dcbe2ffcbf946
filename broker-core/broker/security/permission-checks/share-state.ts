import { initializeShareGroupState } from '../../../kafka/protocol/messages/83-initialize-share-group-state.ts'
import { readShareGroupState } from '../../../kafka/protocol/messages/84-read-share-group-state.ts'
import { writeShareGroupState } from '../../../kafka/protocol/messages/85-write-share-group-state.ts'
import { deleteShareGroupState } from '../../../kafka/protocol/messages/86-delete-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../kafka/protocol/messages/87-read-share-group-state-summary.ts'
import { clusterAuthorizationFailed, onCluster, type PermissionCheck, errorFields } from './permission-check.ts'

interface StateRequest {
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly { readonly partition: number }[] }[]
}

/** What the results of any of the five APIs hold beside an error. */
const noState = { stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: -1, stateBatches: [] }

const refused = ({ topics }: StateRequest) => ({
  results: topics.map(({ partitions, topicId }) => ({
    topicId,
    partitions: partitions.map(({ partition }) => ({ partition, ...errorFields(clusterAuthorizationFailed), ...noState })),
  })),
})

/** Only brokers talk to share coordinators. */
export const shareStateChecks: readonly PermissionCheck[] = [
  onCluster(initializeShareGroupState, 'clusterAction', refused),
  onCluster(readShareGroupState, 'clusterAction', refused),
  onCluster(writeShareGroupState, 'clusterAction', refused),
  onCluster(deleteShareGroupState, 'clusterAction', refused),
  onCluster(readShareGroupStateSummary, 'clusterAction', refused),
]
