// Loads the values that the fields of the fault dialog suggest, such as the cluster's topics for the field `topic`.
import type { ApiErrorsView } from '../../../src-main/contract/views/faults.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useGroupNames } from '../../bridge/use-groups.ts'
import type { FieldName } from './fault-forms.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { useTopicNames } from '../../bridge/use-topics.ts'
import { useLocalOf } from '../../common/cluster/local-cluster.ts'

/** The suggested values by field name. A field without an entry has no suggestions. */
export interface FaultSuggestions extends Partial<Record<FieldName, readonly string[]>> {
  /** Kafka's APIs, each with the errors that it can return. */
  readonly apis: readonly ApiErrorsView[]
}

export function useFaultSuggestions(connection: string): FaultSuggestions {
  const localCluster = useLocalOf(connection)
  const isLocal = localCluster !== undefined
  const isSecuredLocal = localCluster?.secured !== undefined
  // A call whose input is null is skipped. The local cluster's brokers are already known, and only a secured one has users.
  const overview = useCall('cluster.overview', isLocal ? null : { connection }).data
  const clients = useLatest('wire.clients', { connection }).data ?? []
  const access = useCall('access.read', isSecuredLocal ? { connection } : null).data
  const topics = useTopicNames(connection)
  const groups = useGroupNames(connection)
  return {
    broker: (localCluster?.brokers ?? overview?.brokers ?? []).map(({ brokerId }) => String(brokerId)),
    // The app's own clients are left out.
    client: [...new Set(clients.filter(({ isOwn }) => !isOwn).map(({ clientId }) => clientId))],
    topic: topics,
    group: groups,
    // This field names the group whose coordinator changes.
    coordinator: groups,
    user: access?.users?.map(({ name }) => name) ?? [],
    // These two fields name the ACL operation that the user loses, and its resource.
    deny: ['WRITE', 'READ', 'DESCRIBE', 'CREATE'],
    resource: [...['*', ...groups].map(name => `GROUP:${name}`), ...['*', ...topics].map(name => `TOPIC:${name}`)],
    apis: useCall('faults.errors', { connection }).data ?? [],
  }
}
