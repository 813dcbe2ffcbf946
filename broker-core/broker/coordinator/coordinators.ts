import {
  type CoordinatorFinder,
  coordinatorFinder,
  type CoordinatorTopics,
  offsetsTopicPlan,
  shareTopicPlan,
  transactionTopicPlan,
} from './find-coordinator.ts'
import { type GroupCoordinator, startGroupCoordinator } from './groups/group-coordinator.ts'
import { defaultGroupSettings, type GroupSettings } from './groups/settings.ts'
import type { CoordinatorPorts } from './ports.ts'
import { defaultShareStateSettings, type ShareStateSettings } from './share-state/settings.ts'
import { type ShareCoordinator, startShareCoordinator } from './share-state/share-coordinator.ts'
import { shareStateTopic } from './share-state/share-key.ts'
import { defaultTransactionSettings, type TransactionSettings } from './transactions/settings.ts'
import { startTransactionCoordinator, type TransactionCoordinator } from './transactions/transaction-coordinator.ts'

/**
 * The coordinators of one broker. Each serves the partitions of its internal topic that this broker leads: `groups` those of
 * `__consumer_offsets`, `transactions` those of `__transaction_state`, and `shareState` those of `__share_group_state`.
 */
export interface Coordinators {
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly shareState: ShareCoordinator
  /** Handles FindCoordinator requests. */
  readonly finder: CoordinatorFinder
  close(): void
}

export interface CoordinatorSettings {
  readonly groups: GroupSettings
  readonly transactions: TransactionSettings
  readonly shareState: ShareStateSettings
}

export const defaultCoordinatorSettings: CoordinatorSettings = {
  groups: defaultGroupSettings,
  transactions: defaultTransactionSettings,
  shareState: defaultShareStateSettings,
}

/** Returns the settings with which the three internal topics are created (INT-01). */
export const coordinatorTopics = ({ groups, shareState, transactions }: CoordinatorSettings): CoordinatorTopics => ({
  group: offsetsTopicPlan({
    partitionCount: groups.offsetsTopicPartitions,
    replicationFactor: groups.offsetsTopicReplicationFactor,
    segmentBytes: groups.offsetsTopicSegmentBytes,
  }),
  transaction: transactionTopicPlan({
    partitionCount: transactions.stateTopicPartitions,
    replicationFactor: transactions.stateTopicReplicationFactor,
    segmentBytes: transactions.stateTopicSegmentBytes,
    inSyncReplicasMin: transactions.stateTopicInSyncReplicasMin,
  }),
  share: shareTopicPlan(shareState),
})

/** `ports` is what the coordinators need from the rest of the broker, such as its clock, its logger and the cluster metadata. */
export function startCoordinators(
  ports: CoordinatorPorts,
  settings: CoordinatorSettings = defaultCoordinatorSettings,
): Coordinators {
  const groups = startGroupCoordinator(withTopicInLogs(ports, '__consumer_offsets'), settings.groups)
  const transactions = startTransactionCoordinator(withTopicInLogs(ports, '__transaction_state'), settings.transactions)
  const shareState = startShareCoordinator(withTopicInLogs(ports, shareStateTopic), settings.shareState)
  const finder = coordinatorFinder(ports, coordinatorTopics(settings))
  return {
    groups,
    transactions,
    shareState,
    finder,
    close() {
      groups.close()
      transactions.close()
      shareState.close()
    },
  }
}

/** Adds the topic to every log line, because a coordinator names its partitions only by number. */
function withTopicInLogs(ports: CoordinatorPorts, topic: string): CoordinatorPorts {
  return { ...ports, logger: { write: (level, event, fields) => ports.logger.write(level, event, { topic, ...fields }) } }
}
