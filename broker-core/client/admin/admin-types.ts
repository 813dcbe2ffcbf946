import type { TopicPartition } from '../../kafka/model/ids.ts'

export interface NewTopic {
  readonly name: string
  /** Default: `num.partitions` of the cluster. */
  readonly numPartitions?: number
  /** Default: `default.replication.factor` of the cluster. */
  readonly replicationFactor?: number
  readonly configs?: Readonly<Record<string, string>>
}

export interface TopicDescription {
  readonly name: string
  readonly topicId: string
  readonly isInternal: boolean
  readonly partitions: readonly {
    readonly partition: number
    /** -1 if there is no leader at the moment. */
    readonly leader: number
    readonly replicas: readonly number[]
    readonly isr: readonly number[]
  }[]
}

export interface ClusterDescription {
  readonly clusterId: string | null
  readonly controllerId: number
  readonly brokers: readonly { readonly id: number; readonly host: string; readonly port: number; readonly rack: string | null }[]
}

export interface ConfigResource {
  readonly type: 'topic' | 'broker' | 'group'
  /** The name of the topic or group, or the id of the broker. Empty for the default of all brokers. */
  readonly name: string
}

export interface ConfigEntry {
  readonly name: string
  /** Null for secrets and for values that are not set. */
  readonly value: string | null
  readonly isDefault: boolean
  readonly isReadOnly: boolean
}

export interface GroupDescription {
  readonly groupId: string
  readonly state: string
  readonly assignor: string
  readonly members: readonly {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly clientId: string
    readonly host: string
    readonly assignment: readonly TopicPartition[]
  }[]
}

export interface PartitionOffset extends TopicPartition {
  readonly offset: number
}

/** A share group's progress in a partition. A record is done once it has been acknowledged or archived. */
export interface SharePartitionOffset extends TopicPartition {
  /** All records before it are done. Null while the brokers have stored none. */
  readonly startOffset: number | null
  /** The number of records that are not done. Null if the brokers do not know it. */
  readonly lag: number | null
}
