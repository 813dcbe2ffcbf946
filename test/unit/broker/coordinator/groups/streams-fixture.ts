import type { GroupSettings } from '../../../../../broker-core/broker/coordinator/groups/settings.ts'
import type {
  StreamsHeartbeat,
  StreamsHeartbeatReply,
} from '../../../../../broker-core/broker/coordinator/groups/streams/commands.ts'
import type { TaskIds, TaskLists } from '../../../../../broker-core/broker/coordinator/groups/streams/tasks.ts'
import type {
  InternalTopic,
  SubtopologyRecord,
  Topology,
} from '../../../../../broker-core/broker/coordinator/groups/streams/topology.ts'
import { errorName } from '../../../../../broker-core/kafka/model/kafka-errors.ts'
import { streamsGroupHeartbeat } from '../../../../../broker-core/kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { streamsStatus } from '../../../../../broker-core/kafka/protocol/streams-group-parts.ts'
import { createGroupFixture, type GroupFixture, groupId, now } from './group-fixture.ts'

export const internalTopic = (name: string, partitions = 0): InternalTopic => ({
  name,
  partitions,
  replicationFactor: 0,
  topicConfigs: [],
})

export const subtopology = (subtopologyId: string, parts: Partial<SubtopologyRecord>): SubtopologyRecord => ({
  subtopologyId,
  sourceTopics: [],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
  ...parts,
})

/** Four tasks, of which 1_0 and 1_1 have state. */
export const counting: Topology = {
  epoch: 0,
  subtopologies: [
    subtopology('0', { sourceTopics: ['orders'], repartitionSinkTopics: ['by-user'] }),
    subtopology('1', { repartitionSourceTopics: [internalTopic('by-user')], stateChangelogTopics: [internalTopic('counts')] }),
  ],
}

/** With all topics of `counting`, and without an initial delay. */
export async function createStreamsFixture(
  configs: Record<string, string> = {},
  settings: Partial<GroupSettings> = {},
): Promise<GroupFixture> {
  const at = await createGroupFixture(settings)
  at.metadata.features.set('streams.version', 1)
  at.metadata.groupConfigs.set(groupId, new Map(Object.entries({ 'streams.initial.rebalance.delay.ms': '0', ...configs })))
  for (const topic of ['orders', 'by-user', 'counts']) at.metadata.put(topic, 2)
  return at
}

const noTasks: TaskLists = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

export const joinRequest: StreamsHeartbeat = {
  ...streamsGroupHeartbeat.request.zero,
  ...noTasks,
  caller: { clientId: 'client', clientHost: '/127.0.0.1', apiVersion: 1 },
  groupId,
  memberId: 'a',
  processId: 'a',
  rebalanceTimeoutMs: 30_000,
  topology: counting,
}

export const nameTasks = (tasks: readonly TaskIds[]): string[] =>
  tasks.flatMap(({ subtopologyId, partitions }) => partitions.map(partition => `${subtopologyId}_${partition}`)).sort()

const statusNames = new Map<number, string>(Object.entries(streamsStatus).map(([name, code]) => [code, name]))

/** A stream thread that takes the tasks that it is given, and reports them in its next heartbeat. */
export class StreamThread {
  readonly at: GroupFixture
  readonly joinWith: StreamsHeartbeat
  epoch = 0
  endpointEpoch = 0
  tasks = noTasks

  constructor(at: GroupFixture, memberId: string, joinWith: Partial<StreamsHeartbeat> = {}) {
    this.at = at
    this.joinWith = { ...joinRequest, memberId, processId: memberId, ...joinWith }
  }

  get active(): string[] {
    return nameTasks(this.tasks.activeTasks)
  }

  get standby(): string[] {
    return nameTasks(this.tasks.standbyTasks)
  }

  /** Sends a heartbeat, and ignores its response. */
  send(changes: Partial<StreamsHeartbeat> = {}): Promise<StreamsHeartbeatReply> {
    const { caller, memberId, instanceId } = this.joinWith
    const usual = {
      ...streamsGroupHeartbeat.request.zero,
      ...this.tasks,
      caller,
      groupId,
      memberId,
      instanceId,
      memberEpoch: this.epoch,
    }
    const request = { ...(this.epoch === 0 ? this.joinWith : usual), endpointInformationEpoch: this.endpointEpoch, ...changes }
    return now(this.at, this.at.coordinator.streamsHeartbeat(request))
  }

  async beat(changes: Partial<StreamsHeartbeat> = {}) {
    const { response, missingTopics } = await this.send(changes)
    const error = errorName(response.errorCode)
    if (error === 'NONE') {
      this.epoch = response.memberEpoch
      this.endpointEpoch = response.endpointInformationEpoch
      const { activeTasks, standbyTasks, warmupTasks } = response
      if (activeTasks && standbyTasks && warmupTasks) this.tasks = { activeTasks, standbyTasks, warmupTasks }
    }
    return { ...response, error, missingTopics, statuses: response.status?.map(it => statusNames.get(it.statusCode)) }
  }

  /** Gives up all tasks, and joins with the next heartbeat. */
  reset(): void {
    this.epoch = 0
    this.tasks = noTasks
  }
}

/** Enough heartbeats for any rebalance. */
export async function settle(...threads: readonly StreamThread[]): Promise<void> {
  for (let round = 0; round < 5; round++) for (const thread of threads) await thread.beat()
}
