// One member of the consumer lab, an interactive lesson in which the user pauses, stops and kills the members of a real consumer group.
// This file has the state that the UI shows on the member's card, and the configuration of the member's consumer.
import type { AssignorName } from '../../../../broker-core/client/consumer/assignors.ts'
import { deserializers } from '../../../../broker-core/client/node/index.ts'
import type { ConsumerProperties } from '../../../../broker-core/client/properties/consumer-properties.ts'
import type { LabMemberState, LabMemberView } from '../../../contract/views/lab-consumer.ts'
import type { ConsumerApplication } from './consumer-application.ts'
import type { ConsumerLabSettings, GroupLimits } from './lab-group.ts'

/** The state of one member, from its start until its card disappears from the UI. */
export class ConsumerLabMember {
  readonly number: number
  /** The consumer with its poll loop. */
  readonly application: ConsumerApplication
  state: LabMemberState = 'joining'
  partitions: readonly number[] = []
  /** The number of records that the member has processed. */
  processed = 0
  /** When the member was paused, killed or stopped without leaving the group; null otherwise. */
  quietSinceMs: number | null = null
  /** The generation that the member had when it was last seen running. -1 before it has joined. */
  #generation = -1

  constructor(number: number, application: ConsumerApplication) {
    this.number = number
    this.application = application
  }

  /** Whether the member's process has ended, by being killed or stopped. */
  get isDown(): boolean {
    return this.state === 'killed' || this.state === 'stopped'
  }

  removePartitions(partitions: readonly number[]): void {
    this.partitions = this.partitions.filter(it => !partitions.includes(it))
  }

  view(limits: GroupLimits): LabMemberView {
    const { number: member, state, partitions, processed, quietSinceMs } = this
    if (state === 'running') this.#generation = this.application.identity().generation
    // A paused member still sends heartbeats, so it is limited by `max.poll.interval.ms` instead of by its session timeout.
    const limitMs = state === 'paused' ? limits.pollMs : limits.sessionMs
    return {
      member,
      state,
      partitions,
      processed,
      generation: this.#generation,
      isSlow: this.application.isSlow,
      // When the group will remove the member, unless it returns.
      givenUpAtMs: quietSinceMs === null ? null : quietSinceMs + limitMs,
    }
  }
}

export interface LabMemberOptions {
  readonly settings: ConsumerLabSettings
  readonly limits: GroupLimits
  readonly bootstrap: string
  readonly groupId: string
}

/** Small, so that a slow member polls again in time to stay in its group. */
const recordsPerPoll = 10

/** Kafka's defaults, except where they would keep the user waiting. */
export function createMemberProperties(number: number, options: LabMemberOptions): ConsumerProperties<string, string> {
  const { settings, limits, groupId, bootstrap } = options
  const isClassic = settings.protocol === 'classic'
  return {
    'bootstrap.servers': bootstrap,
    'client.id': `m${number}`,
    'group.id': groupId,
    'group.protocol': settings.protocol,
    'group.instance.id': settings.isStatic ? `m${number}` : null,
    'key.deserializer': deserializers.string,
    'value.deserializer': deserializers.string,
    'auto.offset.reset': 'earliest',
    'max.poll.records': recordsPerPoll,
    'max.poll.interval.ms': limits.pollMs,
    'session.timeout.ms': limits.sessionMs,
    'heartbeat.interval.ms': 500,
    ...(isClassic
      ? { 'partition.assignment.strategy': settings.assignor as AssignorName }
      : { 'group.remote.assignor': settings.assignor }),
  }
}
