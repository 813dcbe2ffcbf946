import type { GroupContext } from './context.ts'

/** Changes when a subscribed topic is created, deleted, created again or extended, or when its replicas change racks. */
export function hashTopicMetadata(topics: ReadonlySet<string>, { metadata }: GroupContext): bigint {
  const lines: string[] = []
  for (const name of [...topics].toSorted()) {
    const topic = metadata.topic(name)
    if (topic === undefined) continue
    lines.push(`${topic.topicId} ${topic.partitionCount}\n`)
    for (let partition = 0; partition < topic.partitionCount; partition++) {
      const racks = metadata.partitionRacks(name, partition)
      if (racks.length > 0) lines.push(`${partition} ${[...racks].toSorted().join()}\n`)
    }
  }
  return topics.size === 0 ? 0n : hashLines(lines)
}

/** A 53-bit hash from two FNV-like halves. It is stored with the group, and only has to detect changes. */
export function hashLines(lines: readonly string[]): bigint {
  let high = 0x9dc5811c
  let low = 0x01000193
  for (const line of lines) {
    for (let i = 0; i < line.length; i++) {
      low = Math.imul(low ^ line.charCodeAt(i), 0x01000193)
      high = Math.imul(high ^ line.charCodeAt(i), 0x85ebca6b) ^ (low >>> 13)
    }
  }
  return BigInt((high & 0x1fffff) * 0x1_0000_0000 + (low >>> 0))
}
