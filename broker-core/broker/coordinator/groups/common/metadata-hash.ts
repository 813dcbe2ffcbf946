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

const fnvPrime = 0x01000193
/** A multiplier from MurmurHash3, so that the two halves of the hash differ. */
const murmurMultiplier = 0x85ebca6b
const highSeed = 0x9dc5811c
/** 21 bits of the high half and 32 of the low half fit into a safe integer. */
const highMask = 2 ** 21 - 1

/** Returns a 53-bit hash made of two FNV-like halves. It is stored with the group, and only has to detect changes. */
export function hashLines(lines: readonly string[]): bigint {
  let high = highSeed
  let low = fnvPrime
  for (const line of lines) {
    for (let i = 0; i < line.length; i++) {
      low = Math.imul(low ^ line.charCodeAt(i), fnvPrime)
      high = Math.imul(high ^ line.charCodeAt(i), murmurMultiplier) ^ (low >>> 13)
    }
  }
  return BigInt((high & highMask) * 2 ** 32 + (low >>> 0))
}
