export interface ShareStateSettings {
  /** share.coordinator.state.topic.num.partitions, .replication.factor, .segment.bytes, .min.isr */
  readonly stateTopicPartitions: number
  readonly stateTopicReplicationFactor: number
  readonly stateTopicSegmentBytes: number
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
