import { coordinatorOf } from '../../../broker-core/client/admin/describe-group.ts'
import { throwOnError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { errorName, type KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../../broker-core/kafka/protocol/api.ts'
import { offsetCommit } from '../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { streamsGroupHeartbeat } from '../../../broker-core/kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { listInputTopics } from '../../../broker-core/kafka/protocol/streams-group-parts.ts'

type Request = RequestOf<typeof streamsGroupHeartbeat>
type Topology = NonNullable<Request['topology']>
type Tasks = Readonly<Record<'activeTasks' | 'standbyTasks' | 'warmupTasks', NonNullable<Request['activeTasks']>>>

const noTasks: Tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

/** Subtopology 0 consumes the sources, which must be co-partitioned for a join. Subtopology 1 counts what it repartitions. */
export function createTopology(
  groupId: string,
  sourceTopics: readonly string[],
  { isJoin = false, replicationFactor = 0 } = {},
): Topology {
  const internal = (name: string) => ({ name: `${groupId}-${name}`, partitions: 0, replicationFactor, topicConfigs: [] })
  const repartition = internal('counts-repartition')
  const empty = {
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  }
  const joined = { sourceTopics: sourceTopics.map((_, at) => at), sourceTopicRegex: [], repartitionSourceTopics: [] }
  return {
    epoch: 0,
    subtopologies: [
      {
        ...empty,
        subtopologyId: '0',
        sourceTopics,
        repartitionSinkTopics: [repartition.name],
        copartitionGroups: isJoin ? [joined] : [],
      },
      {
        ...empty,
        subtopologyId: '1',
        repartitionSourceTopics: [repartition],
        stateChangelogTopics: [internal('counts-changelog')],
      },
    ],
  }
}

/** A stream thread in a streams group (KIP-1071), without a JVM. It makes a request only when it is told to. */
export class StreamsMember {
  readonly client: KafkaClient
  readonly groupId: string
  readonly memberId: string
  readonly topology: Topology
  epoch = 0
  tasks = noTasks

  constructor(client: KafkaClient, groupId: string, memberId: string, topology: Topology) {
    this.client = client
    this.groupId = groupId
    this.memberId = memberId
    this.topology = topology
  }

  /** The input partitions of its active tasks. */
  get partitions(): TopicPartition[] {
    return this.topology.subtopologies.flatMap(subtopology => {
      const numbers = this.tasks.activeTasks.find(it => it.subtopologyId === subtopology.subtopologyId)?.partitions ?? []
      return listInputTopics(subtopology).flatMap(topic => numbers.map(partition => ({ topic, partition })))
    })
  }

  /** Joins, or reports its tasks, and takes those of the response. After it was fenced, the next heartbeat joins again. */
  async heartbeat(fields: Partial<Request> = {}): Promise<KafkaErrorName> {
    const joining = { rebalanceTimeoutMs: 30_000, processId: this.memberId, topology: this.topology }
    const response = await this.#send({ memberEpoch: this.epoch, ...this.tasks, ...(this.epoch === 0 && joining), ...fields })
    const error = errorName(response.errorCode)
    const { activeTasks, standbyTasks, warmupTasks } = response
    if (error === 'NONE') this.epoch = response.memberEpoch
    if (activeTasks && standbyTasks && warmupTasks) this.tasks = { activeTasks, standbyTasks, warmupTasks }
    if (error === 'UNKNOWN_MEMBER_ID' || error === 'FENCED_MEMBER_EPOCH') {
      this.epoch = 0
      this.tasks = noTasks
    }
    return error
  }

  /** Keeps its epoch and tasks, so that a test can let it commit as a zombie. */
  async leave(): Promise<KafkaErrorName> {
    return errorName((await this.#send({ memberEpoch: -1 })).errorCode)
  }

  /** Makes one attempt. */
  async commit({ topic, partition }: TopicPartition, committedOffset: number): Promise<KafkaErrorName> {
    const { client, groupId, memberId } = this
    const { topicId } = await client.topic(topic)
    const partitions = [{ partitionIndex: partition, committedOffset, committedLeaderEpoch: -1, committedMetadata: null }]
    const member = { groupId, memberId, generationIdOrMemberEpoch: this.epoch }
    const body = { ...offsetCommit.request.zero, ...member, topics: [{ name: topic, topicId, partitions }] }
    const response = await client.send(offsetCommit, body, coordinatorOf(groupId))
    return errorName(response.topics[0]?.partitions[0]?.errorCode ?? -1)
  }

  #send(fields: Partial<Request>) {
    const { client, groupId, memberId } = this
    return client.retry(async () => {
      const body = { ...streamsGroupHeartbeat.request.zero, groupId, memberId, ...fields }
      const response = await client.send(streamsGroupHeartbeat, body, coordinatorOf(groupId))
      if (errorName(response.errorCode).includes('COORDINATOR')) throwOnError(response.errorCode, { group: groupId })
      return response
    })
  }
}
