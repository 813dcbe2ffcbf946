// Part of comparing two topics, where the second should contain the records of the first. If the second topic is compacted, an absent
// record proves nothing, so this file checks the latest value of each key instead.
// Example: a key has the values v1, v2 in the first topic. It is "current" if its latest value in the second is v2, "stale" if it is v1,
// "different" if it is anything else, and "absent" if the second topic lacks the key.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { ComparisonHint } from '../../contract/views/comparison.ts'
import { hasPlausibleId } from '../../formats/decoders/schemas/find-decoders.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { PayloadPart } from '../reading/missing-schemas.ts'
import { countOffsets } from '../search/record-selection.ts'
import { LinkHash } from './link-hash.ts'
import type { LinkedTopics } from './linked-topic.ts'
import { takeOffsets, tryDecoding, rereadRecords } from './sample-records.ts'

export interface LatestValuesOptions {
  /** Whether a record of the first topic is in the range that the user compares. */
  readonly isSelected: (partition: number, offset: number) => boolean
  /** False if records may still be on their way to the second topic. */
  readonly isSettled: boolean
}

/** What both topics hold for one key. Values are hashes. */
interface KeyState {
  /** `partition` and `offset` locate the key's latest record in the first topic. */
  readonly partition: number
  offset: number
  /** Its values in the first topic, oldest first. Null is a tombstone. */
  readonly values: (string | null)[]
  /** Its latest record in the second topic. */
  latestInSecond?: { readonly partition: number; readonly value: string | null }
  /** The key is in several partitions of one topic, so none of its records is the latest. */
  spansPartitions: boolean
}

type KeysByHash = Map<string | null, KeyState>
/** Returns null for a null key or value. */
type HashPart = (side: keyof LinkedTopics, part: PayloadPart, record: LogRecord) => string | null

/** At most this many offsets of the first topic are read. */
const offsetsMax = 100_000

/**
 * Compaction keeps the latest value of each key, so that can be checked even where single records cannot. Reads the newest records of the
 * first topic and all of the second. Returns no hint if a record is unreadable, or if the topics have no key in common.
 */
export async function checkLatestValues(topics: LinkedTopics, options: LatestValuesOptions): Promise<ComparisonHint[]> {
  const { first, second } = topics
  const allRanges = first.resolved.ranges
  const isFirstTooLarge = countOffsets(allRanges) > offsetsMax
  const ranges = isFirstTooLarge ? takeOffsets(allRanges, 'newest', offsetsMax) : allRanges
  const hashPart = createPartHasher(topics)
  const keys: KeysByHash = new Map()

  const isFirstReadable = await rereadRecords(first, ranges, collectFirstValues(keys, hashPart))
  if (!isFirstReadable || keys.size === 0) return []
  const isSecondReadable = await rereadRecords(second, second.resolved.ranges, collectSecondValues(keys, hashPart))

  const states = [...keys.values()]
  const checkedStates = states.filter(
    ({ spansPartitions, partition, offset }) => !spansPartitions && options.isSelected(partition, offset),
  )
  const hasCommonKey = states.some(({ latestInSecond }) => latestInSecond !== undefined)
  if (!isSecondReadable || checkedStates.length === 0 || !hasCommonKey) return []
  const scopeText = isFirstTooLarge ? ` from the newest ${plural(countOffsets(ranges), 'offset')}` : ''
  const isTruncated = second.resolved.ranges.some(({ fromOffset }) => fromOffset > 0)
  return [describeKeys(checkedStates, { scopeText, isTruncated, isSettled: options.isSettled })]
}

/** Returns a record handler that adds each key of the first topic to `keys`, with all its values. */
const collectFirstValues = (keys: KeysByHash, hashPart: HashPart) => (partition: number, record: LogRecord) => {
  const key = hashPart('first', 'key', record)
  if (key === null) return
  const state = keys.get(key) ?? { partition, offset: 0, values: [], spansPartitions: false }
  keys.set(key, state)
  if (state.partition !== partition) state.spansPartitions = true
  state.offset = record.offset
  state.values.push(hashPart('first', 'value', record))
}

/** Returns a record handler that notes the latest value in the second topic for each of the `keys`. */
const collectSecondValues = (keys: KeysByHash, hashPart: HashPart) => (partition: number, record: LogRecord) => {
  const state = keys.get(hashPart('second', 'key', record))
  if (state === undefined) return
  if (state.latestInSecond !== undefined && state.latestInSecond.partition !== partition) state.spansPartitions = true
  state.latestInSecond = { partition, value: hashPart('second', 'value', record) }
}

/**
 * Returns a function that hashes a key or value. One with a schema id is decoded to JSON first, because the id may differ between the
 * topics. The exception depends on `linksBy`, which says how the comparison pairs records: by their raw key, by their whole raw content,
 * or by a decoded field. A part that is paired by its raw bytes is also hashed as raw bytes.
 */
function createPartHasher(topics: LinkedTopics): HashPart {
  const hash = new LinkHash()
  return (side, part, record) => {
    const { decoding, linksBy } = topics[side]
    const bytes = record[part]
    if (bytes === null) return null
    const isComparedByBytes = linksBy === 'content' || linksBy === part
    const shouldDecode = !isComparedByBytes && hasPlausibleId(bytes)
    const text = shouldDecode ? tryDecoding(() => decoding.compact(part, bytes, record)) : undefined
    const { low: lowBits, high: highBits } = text === undefined ? hash.reset().addBytes(bytes) : hash.reset().addText(text)
    return `${lowBits} ${highBits}`
  }
}

function judgeKey({ values, latestInSecond }: KeyState): 'current' | 'absent' | 'stale' | 'different' {
  // An absent key matches a tombstone, because compaction eventually removes tombstones too.
  if ((latestInSecond?.value ?? null) === values.at(-1)) return 'current'
  if (latestInSecond === undefined) return 'absent'
  return values.includes(latestInSecond.value) ? 'stale' : 'different'
}

interface HintContext {
  /** Says which part of the first topic was checked. Empty if all of it was. */
  readonly scopeText: string
  /** Whether the oldest records of the second topic have been deleted. */
  readonly isTruncated: boolean
  readonly isSettled: boolean
}

function describeKeys(states: readonly KeyState[], { scopeText, isTruncated, isSettled }: HintContext): ComparisonHint {
  const byOutcome = groupedBy(states, judgeKey)
  const current = byOutcome.get('current') ?? []
  const absent = byOutcome.get('absent') ?? []
  const stale = byOutcome.get('stale') ?? []
  const different = byOutcome.get('different') ?? []
  const describe = (keyStates: readonly KeyState[], label: string) => {
    const [example] = keyStates
    if (example === undefined) return []
    return `${formatCount(keyStates.length)} ${label} (see partition ${example.partition}, offset ${example.offset})`
  }
  const clauses = [
    `${formatCount(current.length)} up to date`,
    describe(absent, 'absent'),
    describe(stale, 'with a stale value'),
    describe(different, 'with a different or undecodable value'),
  ].flat()
  const sentences = [
    `The second topic is compacted, so the latest values of ${plural(states.length, 'key')}${scopeText} were checked: ${clauses.join(', ')}.`,
    absent.length > 0 && isTruncated && 'Retention may have deleted the absent keys.',
    current.length < states.length && !isSettled && 'Their latest records may still be in flight.',
  ]
  const keys = { current: current.length, absent: absent.length, stale: stale.length, different: different.length }
  return { kind: 'compaction', keys, message: sentences.filter(sentence => sentence !== false).join(' ') }
}
