// A group stores a hash of its topics' metadata, and computes a new assignment when that hash changes.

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
const lowSeed = 0x01000193

/**
 * Returns a 53-bit hash. It runs two 32-bit hashes in the style of FNV-1a (XOR a character, then multiply), and joins them. The
 * constants are arbitrary, but must not change, because the hash is stored with the group.
 */
export function hashLines(lines: readonly string[]): bigint {
  let high = highSeed
  let low = lowSeed
  for (const line of lines) {
    for (let i = 0; i < line.length; i++) {
      low = Math.imul(low ^ line.charCodeAt(i), fnvPrime)
      // Unlike in FNV-1a, the upper bits of the low half are mixed into the high half.
      high = Math.imul(high ^ line.charCodeAt(i), murmurMultiplier) ^ (low >>> 13)
    }
  }
  // 21 bits of the high half and all 32 of the low half make 53 bits, the size of a safe integer.
  return (BigInt.asUintN(21, BigInt(high)) << 32n) | BigInt.asUintN(32, BigInt(low))
}
