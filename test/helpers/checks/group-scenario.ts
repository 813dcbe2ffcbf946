import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { expect } from 'vitest'
import { isFullyAssigned, GroupMember } from '../clients/group-member.ts'
import { until } from '../clients/json-process.ts'
import { createWithKafkajs } from '../clients/kafkajs-topic.ts'

const partitions = 12
const recordsPerStep = 120

export interface Scenario {
  readonly bootstrap: string
  readonly topic: string
  newMember(): GroupMember
}

/**
 * A group grows to eight members and shrinks to one. Members join, leave and crash, and records are written at each step. At each
 * step every partition must have exactly one owner, and every record must be read; until the first crash no record may be read
 * twice.
 */
export async function playGroupLife({ bootstrap, newMember, topic }: Scenario): Promise<void> {
  const writer = await startWriter(bootstrap, topic)
  const all = Array.from({ length: partitions }, (_, partition) => `${topic}-${partition}`)
  const members: GroupMember[] = []
  const gone: GroupMember[] = []
  const texts = () => members.map((member, index) => `member ${index}: ${member.text}`).join('\n')
  async function settle(step: string): Promise<void> {
    await until(`${step}: every partition has one owner`, () => isFullyAssigned(members, all), texts)
    await writer.write()
    await until(`${step}: every record is read`, () => missing(writer.sent, [...members, ...gone]) === 0, texts)
  }
  const allCommitted = () => all.map(() => writer.sent.length / partitions)
  const take = (count: number) => {
    const taken = members.splice(0, count)
    gone.push(...taken)
    return taken
  }
  try {
    for (const size of [1, 2, 3, 5, 8]) {
      while (members.length < size) members.push(newMember())
      await settle(`${size} members`)
      // A member reports a record before it commits it, and a rebalance in between would rightly repeat it.
      await expect.poll(() => writer.committed(topic), { interval: 50 }).toEqual(allCommitted())
    }
    await Promise.all(take(2).map(member => member.leave()))
    await settle('two of eight left')
    const read = [...members, ...gone].flatMap(member => member.read)
    expect(read.length, 'no record is read twice unless a member crashed').toBe(writer.sent.length)
    await Promise.all(take(3).map(member => member.kill()))
    await settle('three of six crashed')
    await Promise.all([...take(1).map(member => member.leave()), ...take(1).map(member => member.kill())])
    await settle('one left and one crashed')
    await members[0]?.leave()
    expect(await writer.committed(topic)).toEqual(allCommitted())
  } finally {
    await Promise.all(members.map(member => member.kill()))
    await writer.close()
  }
}

/** How many of the sent values no member has read. */
export function missing(sent: readonly string[], members: readonly GroupMember[]): number {
  const read = new Set(members.flatMap(member => member.read))
  return sent.filter(value => !read.has(value)).length
}

/** Creates the topic, and writes to its partitions in turn. */
export async function startWriter(bootstrap: string, topic: string) {
  const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
  const [admin, producer] = [kafka.admin(), kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })]
  await Promise.all([admin.connect(), producer.connect()])
  await createWithKafkajs(bootstrap, { topic, numPartitions: partitions, replicationFactor: 3 })
  const sent: string[] = []
  return {
    sent,
    async write() {
      const values = Array.from({ length: recordsPerStep }, (_, index) => `${topic}:${sent.length + index}`)
      await producer.send({ topic, messages: values.map((value, index) => ({ value, partition: index % partitions })) })
      sent.push(...values)
    },
    /** Committed offsets by partition. */
    async committed(groupId: string) {
      const [offsets] = await admin.fetchOffsets({ groupId, topics: [topic] })
      const sorted = offsets?.partitions.toSorted((a, b) => a.partition - b.partition) ?? []
      return sorted.map(({ offset }) => Number(offset))
    },
    async close() {
      await Promise.all([admin.disconnect(), producer.disconnect()])
    },
  }
}
