// Starts the members of a consumer group for a lab, which is a guided experiment on a real cluster. The `stage` is the lab's
// environment: it creates clients, and closes them when the run ends.
import { deserializers } from '../../../../broker-core/client/node/index.ts'
import type { Consumer, ConsumerProperties, ConsumerRecord } from '../../../../broker-core/client/node/index.ts'
import type { Picture } from '../../../contract/views/labs.ts'
import type { Stage } from './experiment.ts'

/** A consumer in a group that keeps polling until it leaves. */
export interface LabMember {
  readonly name: string
  readonly consumer: Consumer<string, string>
  /** Numbers of the partitions assigned to it. */
  partitions(): readonly number[]
  /** Changes with each assignment; 0 before the first. */
  generation(): number
  leave(): Promise<void>
}

/** Short intervals let the learner see a rebalance quickly. */
const groupProperties = { 'heartbeat.interval.ms': 200, 'session.timeout.ms': 6_000, 'auto.offset.reset': 'earliest' } as const

/** Starts a member of the group `lab`, which passes the records of each poll to `process`. */
export function joinLabGroup(
  stage: Stage,
  name: string,
  topic: string,
  properties: Partial<ConsumerProperties<string, string>> = {},
  process: (records: readonly ConsumerRecord<string, string>[]) => Promise<void> | void = () => undefined,
): LabMember {
  const stringDeserializers = { 'key.deserializer': deserializers.string, 'value.deserializer': deserializers.string }
  const identity = { 'group.id': 'lab', 'client.id': name }
  const consumer = stage.consumer<string, string>({ ...identity, ...stringDeserializers, ...groupProperties, ...properties })
  let partitions: readonly number[] = []
  let generation = 0
  const leaving = new AbortController()
  consumer.observe(event => {
    if (event.type === 'partitionsLost') partitions = []
    if (event.type !== 'partitionsAssigned') return
    partitions = event.partitions.map(it => it.partition).toSorted((a, b) => a - b)
    generation = event.generationId
  })
  consumer.subscribe(topic)
  const polling = (async () => {
    while (!leaving.signal.aborted && !stage.signal.aborted) await process(await consumer.poll(100))
  })()
  // `leave` awaits the polling. When a run is cancelled, its consumer is closed during a poll, which may then reject.
  polling.catch(() => undefined)
  return {
    name,
    consumer,
    partitions: () => partitions,
    generation: () => generation,
    async leave() {
      leaving.abort()
      consumer.wakeup()
      await polling
      await consumer.close()
      partitions = []
    },
  }
}

/** Whether all members are in the same generation and every partition is assigned. */
export function isSettled(members: readonly LabMember[], partitionCount: number): boolean {
  const assignedPartitions = members.flatMap(member => member.partitions())
  const [first] = members
  return (
    first !== undefined &&
    members.every(member => member.generation() > 0 && member.generation() === first.generation()) &&
    assignedPartitions.length === partitionCount &&
    new Set(assignedPartitions).size === partitionCount
  )
}

/** Draws one row for each member, with a tile for each of its partitions. */
export const membersPicture = (members: readonly LabMember[]): Picture =>
  members.map(member => ({
    label: member.name,
    tiles: member.partitions().map(partition => ({ text: `P${partition}`, colour: partition })),
  }))
