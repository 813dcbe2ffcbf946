import type { ParsedOf } from '../../contract/contract.ts'
import { parseWholeNumber } from './typed-number.ts'

export type OffsetChoice = Extract<ParsedOf<'records.open'>['start'], { readonly kind: 'offset' | 'offsets' }>

type TypedOffset = { readonly choice: OffsetChoice } | { readonly problem: string }

/**
 * Parses an offset for all partitions such as `1,200`, or one per partition such as `0:1200 3:88412`. Partitions that are not mentioned
 * start at their beginning.
 */
export function parseOffset(text: string): TypedOffset {
  const trimmedText = text.trim()
  const { value: singleOffset, ambiguity } = parseWholeNumber(trimmedText)
  if (ambiguity !== undefined) return { problem: ambiguity }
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

export const offsetText = (choice: OffsetChoice): string =>
  choice.kind === 'offset'
    ? String(choice.offset)
    : choice.offsets.map(({ partition, offset }) => `${partition}:${offset}`).join(' ')
