// The consumer lab is an interactive lesson: the user starts, stops and crashes the members of a real consumer group on a practice cluster.
// The call `labs.consumer` runs the lab and streams its state to the UI. `labs.consumerAct` applies one of the user's actions.
import { setTimeout as sleep } from 'node:timers/promises'
import type { Handlers } from '../../../base/calls/handlers.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { ConsumerLabItem } from '../../../contract/views/lab-consumer.ts'
import type { LabRoom } from '../lab-room.ts'
import type { RunTools } from '../../../local-cluster/run-tools.ts'
import { type GroupLimits, LabGroup, type ConsumerLabSettings } from './lab-group.ts'
import type { Producer } from '../../../../broker-core/client/node/index.ts'

const updateIntervalMs = 100
const topic = 'lab-consumer'

/**
 * `session.timeout.ms` and `max.poll.interval.ms`, whose defaults are 45 s and 5 minutes. These values are short enough to wait for, yet
 * long enough to see partitions go unconsumed.
 */
const defaultLimits: GroupLimits = { sessionMs: 6_000, pollMs: 10_000 }
/** Long enough to read that the group is waiting for a static member, and to start that member again. */
const staticSessionMs = 15_000

type ConsumerLabHandlers = Pick<Handlers, 'labs.consumer' | 'labs.consumerAct'>

/** Each run creates a topic, produces to it, and starts members that consume it. */
export function consumerLabHandlers(labRunner: LabRoom, limits: GroupLimits = defaultLimits): ConsumerLabHandlers {
  /** The group to which the user's actions apply. Only one lab runs at a time: a new run cancels the previous one. */
  let runningGroup: LabGroup | undefined
  let runCount = 0
  async function* run(settings: ConsumerLabSettings, tools: RunTools): AsyncGenerator<ConsumerLabItem, void> {
    runCount += 1
    const groupId = `${topic}-${runCount}`
    const groupLimits = settings.isStatic ? { ...limits, sessionMs: staticSessionMs } : limits
    const group = await createTopicAndGroup(settings, groupLimits, tools, groupId)
    runningGroup = group
    // Two loops run in the background until the signal aborts: one produces records, and the other watches for members that are gone.
    // An error of the producer is kept, so that the loop below can throw it to the UI.
    const records = new NumberedRecords(settings.partitions)
    const producing = records.produce(tools.producer(), topic, tools.signal)
    const producerFailure = { error: undefined as unknown }
    producing.catch((error: unknown) => (producerFailure.error = error))
    void watchStoppedMembers(group, groupId, tools)
    try {
      while (!tools.signal.aborted) {
        if (producerFailure.error !== undefined) throw producerFailure.error
        // `next` returns the current members and partitions, and the events since its previous call.
        const labState = group.next(records.counts)
        yield labState
        await sleep(updateIntervalMs, undefined, { signal: tools.signal })
      }
    } finally {
      // A newer run may have replaced the group already.
      if (runningGroup === group) runningGroup = undefined
      group.end()
    }
  }
  return {
    'labs.consumer': (settings, { signal }) => labRunner.run(tools => run(settings, tools), signal),
    async 'labs.consumerAct'(action) {
      if (runningGroup === undefined) throw new FailureError({ code: 'NOT_FOUND', message: 'The consumer lab is not running.' })
      await runningGroup.act(action)
      return null
    },
  }
}

async function createTopicAndGroup(
  settings: ConsumerLabSettings,
  limits: GroupLimits,
  { admin, bootstrap }: RunTools,
  groupId: string,
): Promise<LabGroup> {
  await admin.createTopics([{ name: topic, numPartitions: settings.partitions, replicationFactor: 1 }])
  // With the `consumer` protocol (KIP-848), the session timeout is a config of the group, not of its members.
  const sessionTimeoutConfig = { 'consumer.session.timeout.ms': String(limits.sessionMs) }
  if (settings.protocol === 'consumer')
    await admin.incrementalAlterConfigs({ type: 'group', name: groupId }, sessionTimeoutConfig)
  const startMs = performance.now()
  return new LabGroup({ settings, limits, bootstrap, topic, groupId, nowMs: () => Math.round(performance.now() - startMs) })
}

const memberPollIntervalMs = 250

/**
 * A *ghost* is a member that has stopped, but that the coordinator may still list. While there are any, this polls the group's members, so
 * that the lab can show when the coordinator removes them.
 */
async function watchStoppedMembers(group: LabGroup, groupId: string, { admin, signal }: RunTools): Promise<void> {
  while (!signal.aborted) {
    if (group.hasGhosts) {
      const description = await admin.describeConsumerGroup(groupId).catch(() => undefined)
      if (description !== undefined) group.learnMembers(new Set(description.members.map(({ memberId }) => memberId)))
    }
    await sleep(memberPollIntervalMs)
  }
}

const produceIntervalMs = 250

/** Produces one record to each partition every quarter of a second. Records are numbered from 0 within their partition. */
class NumberedRecords {
  readonly #counts: number[]

  constructor(partitions: number) {
    this.#counts = Array.from({ length: partitions }, () => 0)
  }

  /** The number of acknowledged records, by partition. */
  get counts(): readonly number[] {
    return this.#counts
  }

  /** Awaits the acknowledgements before each new round, so that records do not pile up. Stops when the signal aborts. */
  async produce(producer: Producer<string, string>, topic: string, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const sent = this.#counts.map(async (recordNumber, partition) => {
        await producer.send({ topic, partition, value: String(recordNumber) })
        this.#counts[partition] = recordNumber + 1
      })
      await Promise.all([...sent, sleep(produceIntervalMs)])
    }
  }
}
