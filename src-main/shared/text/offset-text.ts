// Parses and formats the text with which a user chooses the offsets to start reading a topic at.
import type { ParsedOf } from '../../contract/contract.ts'
import { parseWholeNumber } from './typed-number.ts'

/** Either one `offset` for all partitions, or a list of `offsets` by partition. */
export type OffsetChoice = Extract<ParsedOf<'records.open'>['start'], { readonly kind: 'offset' | 'offsets' }>

type ParseResult = { readonly choice: OffsetChoice } | { readonly problem: string }

/**
 * Parses an offset for all partitions such as `1,200`, or one per partition such as `0:1200 3:88412`. Partitions that are not mentioned
 * start at their beginning.
 */
export function parseOffset(text: string): ParseResult {
  const trimmedText = text.trim()
  // A text such as `2.000` could mean 2 or 2000, and gives a message instead of a value.
  const { value: singleOffset, ambiguity: ambiguityMessage } = parseWholeNumber(trimmedText)
  if (ambiguityMessage !== undefined) return { problem: ambiguityMessage }
  if (singleOffset !== undefined) return { choice: { kind: 'offset', offset: singleOffset } }
  const offsets = trimmedText.split(/[\s;]+/).map(parsePartitionOffset)
  if (!offsets.every(it => it !== undefined))
    return { problem: 'Enter an offset such as 1,200, or one per partition: 0:1200 3:88412' }
  const isUnique = new Set(offsets.map(({ partition }) => partition)).size === offsets.length
  return isUnique ? { choice: { kind: 'offsets', offsets } } : { problem: 'A partition is listed twice' }
}

function parsePartitionOffset(text: string): { partition: number; offset: number } | undefined {
  const groups = /^(?<partition>\d{1,7}):(?<offset>[\d,_]+)$/.exec(text)?.groups
  if (groups === undefined) return undefined
  const offset = parseWholeNumber(groups.offset ?? '').value
  return offset === undefined ? undefined : { partition: Number(groups.partition), offset }
}

/** Formats a choice so that `parseOffset` can read it back. */
export const offsetText = (choice: OffsetChoice): string =>
  choice.kind === 'offset'
    ? String(choice.offset)
    : choice.offsets.map(({ partition, offset }) => `${partition}:${offset}`).join(' ')
