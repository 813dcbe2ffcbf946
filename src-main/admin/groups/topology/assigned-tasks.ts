// Reads the tasks of a Kafka Streams thread from its assignment in a classic group. Streams puts an `AssignmentInfo` into the assignment's
// user data. It starts with a version, the list of active tasks and the list of standby tasks. The rest is not needed here.
import { Reader } from '../../../../broker-core/kafka/base/bytes/reader.ts'
import { comparePartitions } from '../../../../broker-core/kafka/model/ids.ts'
import { consumerProtocolAssignment } from '../../../../broker-core/kafka/protocol/embedded/consumer-protocol.ts'
import { decodeVersioned } from '../../../../broker-core/kafka/protocol/message.ts'
import type { StreamsTask } from '../../../contract/views/topology.ts'

export interface AssignedTask {
  readonly task: StreamsTask
  /** One of the topics that an active task consumes; null for a standby. */
  readonly topic: string | null
}

/** The versions of `AssignmentInfo` that added these fields. */
const firstVersionWithSupportedVersion = 3
const firstVersionWithTopologyName = 10
const partitionNumberBytes = 4

/** Returns no tasks for an assignment that is empty, as during a rebalance, or that Streams did not write. */
export function readAssignedTasks(memberId: string, assignment: Uint8Array): AssignedTask[] {
  try {
    return decodeTasks(memberId, assignment)
  } catch {
    return []
  }
}

function decodeTasks(memberId: string, assignment: Uint8Array): AssignedTask[] {
  const { assignedPartitions, userData } = decodeVersioned(consumerProtocolAssignment, assignment)
  const partitions = assignedPartitions.flatMap(({ topic, partitions }) => partitions.map(partition => ({ topic, partition })))
  const reader = new Reader(userData ?? new Uint8Array())
  const version = reader.int32()
  // Skips the field with the highest version that all members support.
  if (version >= firstVersionWithSupportedVersion) reader.int32()
  const readTask = (role: StreamsTask['role']): StreamsTask => {
    const task = { memberId, subtopology: String(reader.int32()), partition: reader.int32(), role, restore: null }
    const topologyNameLength = version >= firstVersionWithTopologyName ? reader.int32() : 0
    if (topologyNameLength !== 0) reader.fail('named topologies are not supported')
    return task
  }

  // The list of active tasks has one entry for each assigned partition, in the sorted order of the partitions.
  const activeCount = reader.int32()
  if (activeCount !== partitions.length) reader.fail('the tasks do not match the partitions')
  const tasks = partitions.sort(comparePartitions).map(({ topic, partition }): AssignedTask => {
    const task = readTask('active')
    return task.partition === partition ? { task, topic } : reader.fail('the tasks do not match the partitions')
  })

  const standbyCount = reader.int32()
  for (let index = 0; index < standbyCount; index++) {
    tasks.push({ task: readTask('standby'), topic: null })
    skipStandbyPartitions(reader)
  }
  return tasks
}

/** Each standby task is followed by a list of its partitions, as topic names with partition numbers. */
function skipStandbyPartitions(reader: Reader): void {
  const partitionCount = reader.int32()
  for (let index = 0; index < partitionCount; index++) {
    const topicNameBytes = reader.uint16()
    reader.advance(topicNameBytes + partitionNumberBytes)
  }
}
