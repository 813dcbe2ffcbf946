import { setTimeout as sleep } from 'node:timers/promises'
import type { Handlers } from '../../../base/calls/handlers.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { ConsumerLabItem } from '../../../contract/views/lab-consumer.ts'
import type { LabRoom } from '../lab-room.ts'
import type { RunTools } from '../../../local-cluster/run-tools.ts'
import { type GroupLimits, LabGroup, type ConsumerLabSettings } from './lab-group.ts'
import type { Producer } from '../../../../broker-core/client/node/index.ts'

const itemEveryMs = 100
const topic = 'lab-consumer'

/** Kafka's defaults are 45 s and 5 minutes. These are short enough to wait for, yet long enough to see partitions go unconsumed. */
const defaultLimits: GroupLimits = { sessionMs: 6_000, pollMs: 10_000 }
/** Long enough to read that the group is waiting for a static member, and to start that member again. */
const staticSessionMs = 15_000

type ConsumerLabHandlers = Pick<Handlers, 'labs.consumer' | 'labs.consumerAct'>

/** An interactive consumer group. Each run creates a topic, produces to it, and starts members that consume it. */
export function consumerLabHandlers(room: LabRoom, limits: GroupLimits = defaultLimits): ConsumerLabHandlers {
  let current: LabGroup | undefined
  let runs = 0
  async function* run(settings: ConsumerLabSettings, tools: RunTools): AsyncGenerator<ConsumerLabItem, void> {
    runs += 1
    const groupId = `${topic}-${runs}`
    const group = await openGroup(
      settings,
      settings.isStatic ? { ...limits, sessionMs: staticSessionMs } : limits,
      tools,
      groupId,
    )
    current = group
    const records = new NumberedRecords(settings.partitions)
    const writing = records.write(tools.producer(), topic, tools.signal)
    const trouble = { error: undefined as unknown }
    writing.catch((error: unknown) => (trouble.error = error))
    void followMembers(group, groupId, tools)
    try {
      while (!tools.signal.aborted) {
        if (trouble.error !== undefined) throw trouble.error
        yield group.next(records.counts)
        await sleep(itemEveryMs, undefined, { signal: tools.signal })
      }
    } finally {
      if (current === group) current = undefined
      group.end()
    }
  }
  return {
    'labs.consumer': (settings, { signal }) => room.run(tools => run(settings, tools), signal),
    async 'labs.consumerAct'(action) {
      if (current === undefined) throw new FailureError({ code: 'NOT_FOUND', message: 'The consumer lab is not running.' })
      await current.act(action)
      return null
    },
  }
}

async function openGroup(
  settings: ConsumerLabSettings,
  limits: GroupLimits,
  { admin, bootstrap }: RunTools,
  groupId: string,
): Promise<LabGroup> {
  await admin.createTopics([{ name: topic, numPartitions: settings.partitions, replicationFactor: 1 }])
  // With this protocol, the group sets the session timeout of its members.
  const session = { 'consumer.session.timeout.ms': String(limits.sessionMs) }
  if (settings.protocol === 'consumer') await admin.incrementalAlterConfigs({ type: 'group', name: groupId }, session)
  const startMs = performance.now()
  return new LabGroup({ settings, limits, bootstrap, topic, groupId, nowMs: () => Math.round(performance.now() - startMs) })
}

const memberPollIntervalMs = 250

/** Polls the coordinator for the group's members while it may still list some that are gone. */
async function followMembers(group: LabGroup, groupId: string, { admin, signal }: RunTools): Promise<void> {
  while (!signal.aborted) {
    if (group.hasGhosts) {
      const found = await admin.describeConsumerGroup(groupId).catch(() => undefined)
      if (found !== undefined) group.learnMembers(new Set(found.members.map(({ memberId }) => memberId)))
    }
    await sleep(memberPollIntervalMs)
  }
}

const everyMs = 250

/** Writes one record to each partition every quarter of a second. Records are numbered from 0 within their partition. */
class NumberedRecords {
  readonly #counts: number[]

  constructor(partitions: number) {
    this.#counts = Array.from({ length: partitions }, () => 0)
  }

  get counts(): readonly number[] {
    return this.#counts
  }

  /** Awaits the acknowledgements before each new round, so that records do not pile up. Stops when the signal aborts. */
  async write(producer: Producer<string, string>, topic: string, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const sent = this.#counts.map(async (number, partition) => {
        await producer.send({ topic, partition, value: String(number) })
        this.#counts[partition] = number + 1
      })
      await Promise.all([...sent, sleep(everyMs)])
    }
  }
}
