// Masks a record that has a part (its key, its value or a header) which cannot be masked, for example because it is truncated JSON.
// Each part is masked separately. One that fails is replaced by a "placeholder": filler bytes that reveal nothing.
// To "walk" a part means to decode it, mask its fields, and encode it again. `root` is the root of the topic's tree of fields.
import type { MaskingOutcome } from '../reports/outcomes.ts'
import { createPlaceholder } from './placeholders.ts'
import type { Domain } from '../pseudonyms/domain.ts'
import type { Pseudonyms } from '../pseudonyms/pseudonyms.ts'
import type { FieldNode } from '../survey/field-node.ts'
import type { RecordParts, TopicParts } from '../topic-parts.ts'
import { orUnmaskable, Unmaskable } from '../unmaskable.ts'

interface WalkOptions {
  readonly parts: TopicParts
  readonly pseudonyms: Pseudonyms
  /** How far the times in a windowed key are shifted. */
  readonly shiftDays: number
  /** Walking adds an entry to this list for each value, for the report. The entries of a part that gets a placeholder are removed. */
  readonly outcomes: MaskingOutcome[]
}

/** A placeholder can keep the first bytes of its part, if they are a schema id. A header has none. */
const headerPrefixBytes = 0

/** Returns the masked record, and for each placeholder in it the reason why its part could not be masked. */
export function walkWithPlaceholders(
  record: RecordParts,
  root: FieldNode,
  { parts, pseudonyms, shiftDays, outcomes }: WalkOptions,
): { masked: RecordParts; reasons: Unmaskable[] } {
  const reasons: Unmaskable[] = []
  function maskOrReplace<Part>(mask: () => Part, createReplacement: () => Part): Part {
    const outcomesBefore = outcomes.length
    const masked = orUnmaskable(mask)
    if (!(masked instanceof Unmaskable)) return masked
    outcomes.length = outcomesBefore
    reasons.push(masked)
    return createReplacement()
  }

  const key = maskOrReplace(
    () => parts.walkKey(record, root, shiftDays),
    // Only a key with a schema gets filler bytes. Any other key gets random ones.
    () => parts.createPlaceholder('key', record) ?? createRandomKey(Buffer.from(record.key ?? []), pseudonyms),
  )
  const value = maskOrReplace(
    () => parts.walkValue(record, root),
    () => parts.createPlaceholder('value', record) ?? null,
  )
  const headers = record.headers.flatMap(header =>
    maskOrReplace(
      () => parts.walkHeaders({ ...record, headers: [header] }, root),
      () => [{ name: header.name, value: createPlaceholder(Buffer.from(header.value ?? []), headerPrefixBytes) }],
    ),
  )
  return { masked: { key, value, headers }, reasons }
}

/** Within a domain, equal inputs get equal random bytes. */
const keyPlaceholderDomain: Domain = { name: 'placeholders of keys', kind: 'id', mustBeUnique: true }

/** Different keys must stay different, or compaction would merge their records. */
function createRandomKey(key: Buffer, pseudonyms: Pseudonyms): Buffer {
  return pseudonyms.random(key.toString('hex'), keyPlaceholderDomain, key.length).subarray(0, key.length)
}
