// A masked key must hash to the same partition as its original. To find such a pseudonym, masking has to know how a value is
// serialized into a key, and which hash function the producer uses. This file learns both from sampled keys.
// Example: for keys such as `{"id":42}`, the serializer has the type `number`, and its `serialize('97')` returns `{"id":97}`.
import { withoutWindow } from '../../../formats/decoders/streams/streams-key.ts'
import type { Domains } from '../domains.ts'
import { detectKeyHashes, identifySerializer, type KeyedTopic, type KeySerializer } from '../key-partitioning.ts'
import { findValueDomain, isTimeUnit, type LeafType } from '../pseudonyms/domain.ts'
import type { RecordParts } from '../topic-parts.ts'
import { orUnmaskable, Unmaskable } from '../unmaskable.ts'
import type { FieldVisitor } from './field-node.ts'
import type { TopicSurvey } from './survey.ts'

/**
 * Learns how the keys of a topic are serialized and hashed. `survey` is masking's first pass over the topic, which has kept some keys.
 * A domain is a group of fields in which equal values get equal pseudonyms.
 */
export function describeKeys(survey: TopicSurvey, domains: Domains): KeyedTopic {
  const { keys, partitionCount } = survey
  const describedKeys = keys.map(record => describeKey(survey, record, domains))
  const isUsedByMostKeys = (serializerId: string) =>
    describedKeys.filter(key => key.serializerId === serializerId).length > describedKeys.length / 2
  // Kafka Streams partitions a windowed key without its window.
  const hashedKeys = keys.map(({ key, partition }) => ({ key: withoutWindow(key as Uint8Array), partition }))
  const typicalKey = describedKeys.find(({ serializerId }) => serializerId !== undefined && isUsedByMostKeys(serializerId))
  return {
    domains: [...new Set(describedKeys.flatMap(key => key.domains))],
    serializer: typicalKey?.serializer,
    hashes: detectKeyHashes(hashedKeys, partitionCount),
    partitionCount,
  }
}

interface DescribedKey {
  /** The domains of its masked values. */
  readonly domains: readonly string[]
  /** Set if the key has exactly one masked value, which is not a time. */
  readonly serializer?: KeySerializer
  /** Equal for keys that are serialized alike. */
  readonly serializerId?: string
}

function describeKey(survey: TopicSurvey, record: RecordParts, allDomains: Domains): DescribedKey {
  const domains: string[] = []
  const types: LeafType[] = []
  // This pass only collects the masked values. Returning undefined leaves each of them unchanged.
  rewriteKey(survey, record, (node, text, type) => {
    domains.push(findValueDomain(text, type, allDomains.get(node)).name)
    types.push(type)
    return undefined
  })
  const [type] = types
  if (type === undefined || types.length > 1 || isTimeUnit(type)) return { domains }
  // To serialize another value, the sampled key is rewritten with that value in place of its own.
  const serialize = (text: string) => {
    const key = rewriteKey(survey, record, () => text)
    // This fails if the key's schema is no longer cached. Masked keys may then change partition, which the report counts.
    return key instanceof Unmaskable || key === null ? new Uint8Array() : withoutWindow(key)
  }
  const serializer = { type, serialize }
  return { domains, serializer, serializerId: identifySerializer(serializer) }
}

/** Replaces the masked values of a key, and keeps everything else. */
function rewriteKey(
  { tree, parts }: TopicSurvey,
  record: RecordParts,
  replace: FieldVisitor['visitValue'],
): Uint8Array | null | Unmaskable {
  const visitor: FieldVisitor = {
    visitValue: (node, text, type) => (node.isMasked ? replace(node, text, type) : undefined),
    visitEnumOrBoolean: () => false,
    visitOpaque: () => undefined,
  }
  return orUnmaskable(() => tree.visit(visitor, root => parts.walkKey(record, root)))
}
