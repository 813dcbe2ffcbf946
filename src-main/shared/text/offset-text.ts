import type { ParsedOf } from '../../contract/contract.ts'
import { parseWholeNumber } from './typed-number.ts'

export type OffsetChoice = Extract<ParsedOf<'records.open'>['start'], { readonly kind: 'offset' | 'offsets' }>

type TypedOffset = { readonly choice: OffsetChoice } | { readonly problem: string }

/**
 * Parses an offset for all partitions such as `1,200`, or one per partition such as `0:1200 3:88412`. Partitions that are not mentioned
 * start at their beginning.
 */
export function parseOffset(text: string): TypedOffset {
  const typed = text.trim()
  const { value: one, ambiguity } = parseWholeNumber(typed)
  if (ambiguity !== undefined) return { problem: ambiguity }
  if (one !== undefined) return { choice: { kind: 'offset', offset: one } }
  const pairs = typed.split(/[\s;]+/).map(part => /^(\d{1,7}):([\d,_]+)$/.exec(part))
  const offsets = pairs.flatMap(pair => {
    const offset = parseWholeNumber(pair?.[2] ?? '').value
    return pair === null || offset === undefined ? [] : [{ partition: Number(pair[1]), offset }]
  })
  const isWhole = typed !== '' && offsets.length === pairs.length
  const isUnique = new Set(offsets.map(({ partition }) => partition)).size === offsets.length
  if (!isWhole) return { problem: 'Enter an offset such as 1,200, or one per partition: 0:1200 3:88412' }
  return isUnique ? { choice: { kind: 'offsets', offsets } } : { problem: 'A partition is listed twice' }
}

export const offsetText = (choice: OffsetChoice): string =>
  choice.kind === 'offset'
    ? String(choice.offset)
    : choice.offsets.map(({ partition, offset }) => `${partition}:${offset}`).join(' ')
