// Parses and formats the text with which a user chooses the offsets to start reading a topic at.
import type { ParsedOf } from '../../contract/contract.ts'
import { parseWholeNumber } from './typed-number.ts'

type Start = ParsedOf<'records.open'>['start']
type PartitionOffset = Extract<Start, { readonly kind: 'offsets' }>['offsets'][number]

/** Either one `offset` for all partitions, or a list of `offsets` by partition. */
export type OffsetChoice = Extract<Start, { readonly kind: 'offset' | 'offsets' }>

/** Whether `start` also says where reading ends. */
export const hasEndOffsets = (start: Start): boolean => start.kind === 'offsets' && start.offsets.some(hasEnd)

const hasEnd = ({ untilOffset }: PartitionOffset): boolean => untilOffset !== undefined

type ParseResult = { readonly choice: OffsetChoice } | { readonly problem: string }

/**
 * Parses an offset for all partitions such as `1,200`, or one per partition such as `0:1200 3:88412`. Partitions that are not mentioned
 * start at their beginning. Ranges such as `0:1200..1299` include their last offset, and leave out the other partitions.
 */
export function parseOffset(text: string): ParseResult {
  const trimmedText = text.trim()
  // A text such as `2.000` could mean 2 or 2000, and gives a message instead of a value.
  const { value: singleOffset, ambiguity: ambiguityMessage } = parseWholeNumber(trimmedText)
  if (ambiguityMessage !== undefined) return { problem: ambiguityMessage }
  if (singleOffset !== undefined) return { choice: { kind: 'offset', offset: singleOffset } }
  const offsets = trimmedText.split(/,?[\s;]+|,(?=\d+:)/).map(parsePartitionOffset)
  if (!offsets.every(it => it !== undefined))
    return { problem: 'Enter an offset such as 1,200, or one per partition: 0:1200 3:88412' }
  if (offsets.some(hasEnd) && !offsets.every(hasEnd)) return { problem: 'Enter a range for every partition, or for none' }
  if (offsets.some(({ offset, untilOffset }) => untilOffset !== undefined && untilOffset <= offset))
    return { problem: 'A range ends before it begins' }
  const isUnique = new Set(offsets.map(({ partition }) => partition)).size === offsets.length
  return isUnique ? { choice: { kind: 'offsets', offsets } } : { problem: 'A partition is listed twice' }
}

function parsePartitionOffset(text: string): PartitionOffset | undefined {
  const groups = /^(?<partition>\d{1,7}):(?<offset>[\d,_]+)(?:\.\.(?<last>[\d,_]+))?$/.exec(text)?.groups
  if (groups === undefined) return undefined
  const offset = parseWholeNumber(groups.offset ?? '').value
  if (offset === undefined) return undefined
  const partition = Number(groups.partition)
  if (groups.last === undefined) return { partition, offset }
  const lastOffset = parseWholeNumber(groups.last).value
  return lastOffset === undefined ? undefined : { partition, offset, untilOffset: lastOffset + 1 }
}

const formatPartitionOffset = ({ partition, offset, untilOffset }: PartitionOffset): string =>
  untilOffset === undefined ? `${partition}:${offset}` : `${partition}:${offset}..${untilOffset - 1}`

/** Formats a choice so that `parseOffset` can read it back. */
export const offsetText = (choice: OffsetChoice): string =>
  choice.kind === 'offset' ? String(choice.offset) : choice.offsets.map(formatPartitionOffset).join(' ')
