/** The settings of the share coordinator, which stores the state of share groups in `__share_group_state`. */
export interface ShareStateSettings {
  /** share.coordinator.state.topic.num.partitions */
  readonly stateTopicPartitions: number
  /** share.coordinator.state.topic.replication.factor */
  readonly stateTopicReplicationFactor: number
  /** share.coordinator.state.topic.segment.bytes */
  readonly stateTopicSegmentBytes: number
  /** share.coordinator.state.topic.min.isr */
  readonly stateTopicInSyncReplicasMin: number
  /** share.coordinator.snapshot.update.records.per.snapshot */
  readonly updatesPerSnapshot: number
  /** share.coordinator.state.topic.prune.interval.ms */
  readonly pruneIntervalMs: number
  /** share.coordinator.write.timeout.ms */
  readonly writeTimeoutMs: number
}

export const defaultShareStateSettings: ShareStateSettings = {
  stateTopicPartitions: 50,
  stateTopicReplicationFactor: 3,
  stateTopicSegmentBytes: 104_857_600,
  stateTopicInSyncReplicasMin: 2,
  updatesPerSnapshot: 500,
  pruneIntervalMs: 300_000,
  writeTimeoutMs: 5_000,
}
