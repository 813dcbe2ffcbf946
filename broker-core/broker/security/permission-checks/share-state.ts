import { initializeShareGroupState } from '../../../kafka/protocol/messages/83-initialize-share-group-state.ts'
import { readShareGroupState } from '../../../kafka/protocol/messages/84-read-share-group-state.ts'
import { writeShareGroupState } from '../../../kafka/protocol/messages/85-write-share-group-state.ts'
import { deleteShareGroupState } from '../../../kafka/protocol/messages/86-delete-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../kafka/protocol/messages/87-read-share-group-state-summary.ts'
import { clusterAuthorizationFailed, onCluster, type PermissionCheck, errorFields } from './permission-check.ts'

interface StateRequest {
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly { readonly partition: number }[] }[]
}

/** Placeholders for the other fields of a failed partition's result, for all five APIs below. */
const noState = { stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: -1, stateBatches: [] }

const buildDeniedResponse = ({ topics }: StateRequest) => ({
  results: topics.map(({ partitions, topicId }) => ({
    topicId,
    partitions: partitions.map(({ partition }) => ({ partition, ...errorFields(clusterAuthorizationFailed), ...noState })),
  })),
})

/** The APIs of the share coordinator are only meant for brokers, so each needs the ClusterAction permission on the cluster. */
export const shareStateChecks: readonly PermissionCheck[] = [
  onCluster(initializeShareGroupState, 'clusterAction', buildDeniedResponse),
  onCluster(readShareGroupState, 'clusterAction', buildDeniedResponse),
  onCluster(writeShareGroupState, 'clusterAction', buildDeniedResponse),
  onCluster(deleteShareGroupState, 'clusterAction', buildDeniedResponse),
  onCluster(readShareGroupStateSummary, 'clusterAction', buildDeniedResponse),
]
