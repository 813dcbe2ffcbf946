import type { ReactNode } from 'react'
import type { PartitionPosition } from '../../src-main/contract/views/findings.ts'
import { formatSeekPosition } from '../../src-main/shared/seek/seek-target.ts'
import { formatCount } from '../../src-main/shared/text/numbers.ts'
import { PageLink } from './page-link.tsx'
import { toInspectorRoute } from './record-route.ts'

interface PositionLinkProps {
  readonly connection: string
  readonly position: PartitionPosition
  /** By default, the position itself. */
  readonly children?: ReactNode
}

/** Opens the record at a position. */
export const PositionLink = ({ connection, position, children }: PositionLinkProps) => (
  <PageLink route={toInspectorRoute(connection, position)}>{children ?? formatSeekPosition(position)}</PageLink>
)

interface OffsetLinkProps {
  readonly connection: string
  readonly offset: number | null
  /** The record that the offset leads to. Without one, the offset is plain text. */
  readonly record: PartitionPosition | undefined
}

/** An offset in a table, which looks like the numbers around it until it is hovered or focused. */
export function OffsetLink({ connection, offset, record }: OffsetLinkProps) {
  if (record === undefined) return formatCount(offset)
  return (
    <PageLink isQuiet route={toInspectorRoute(connection, record)} title={`Open ${formatSeekPosition(record)}`}>
      {formatCount(offset)}
    </PageLink>
  )
}

interface LogBoundLinkProps {
  readonly connection: string
  readonly log: {
    readonly topic: string
    readonly partition: number
    readonly startOffset: number | null
    readonly endOffset: number | null
  }
  readonly bound: 'startOffset' | 'endOffset'
}

/** A partition's start or end offset. The end offset has no record yet, so it opens the last one. */
export function LogBoundLink({ connection, log, bound }: LogBoundLinkProps) {
  const { topic, partition, startOffset, endOffset } = log
  const hasRecords = startOffset !== null && endOffset !== null && startOffset < endOffset
  const record = hasRecords ? { topic, partition, offset: bound === 'startOffset' ? startOffset : endOffset - 1 } : undefined
  return <OffsetLink connection={connection} offset={log[bound]} record={record} />
}

interface LinkedPositionsProps {
  readonly connection: string
  readonly text: string
  readonly positions: readonly PartitionPosition[]
}

/** Shows a text, with a link wherever it names one of the given positions. */
export function LinkedPositions({ connection, text, positions }: LinkedPositionsProps) {
  const positionsByName = new Map(positions.map(position => [formatSeekPosition(position), position]))
  return text.split(/([\w.-]+ @ \d+)/).map((part, index) => {
    const position = positionsByName.get(part)
    // oxlint-disable-next-line react/no-array-index-key -- the parts of a text have no identity but their position
    return position === undefined ? part : <PositionLink key={index} connection={connection} position={position} />
  })
}
