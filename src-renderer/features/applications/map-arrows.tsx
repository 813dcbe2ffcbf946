// Draws the arrows of the application map, which has three columns: producers (`writers`), topics and consumers (`readers`).
// An arrow leads from a producer to a topic (`does` is `writes`), or from a topic to a consumer (`reads`). Its label is next to the
// application, and has the rate and any lag: `20/s · lag 12`.
import { isCaughtUp } from '../../../src-main/contract/lag.ts'
import { curve, arrowheadPx } from '../../charts/flow/flow-layout.ts'
import { FlowArrows, type FlowArrow } from '../../charts/flow/flow.tsx'
import type { MapArrow, MapSide } from './map-nodes.ts'
import type { PositionedArrow } from './map-layout.ts'
import { texts } from './texts.ts'

/** The horizontal layout of the map. */
export interface MapColumns {
  /** The left edge of each column. */
  readonly leftPx: Readonly<Record<MapSide, number>>
  /** The width of a node, which is the box of an application or topic. */
  readonly nodePx: number
  /** The length of an arrow's straight part, below its label. */
  readonly straightPx: number
}

interface ArrowsProps {
  /** Each arrow has the vertical positions of its two ends, `atApplicationPx` and `atTopicPx`. */
  readonly arrows: readonly PositionedArrow[]
  readonly columns: MapColumns
  readonly isHighlighted: (arrow: MapArrow) => boolean
  readonly nowMs: number
}

export function MapArrows({ arrows, columns, isHighlighted, nowMs }: ArrowsProps) {
  const toFlowArrow = (positioned: PositionedArrow): FlowArrow => {
    const { arrow, atApplicationPx: applicationY } = positioned
    const { does, perSecond } = arrow
    const labelX = does === 'writes' ? columns.nodePx + 8 : columns.leftPx.readers - 12
    const lagText = describeArrowLag(arrow)
    return {
      key: `${arrow.topic.id} ${arrow.application.id}`,
      does,
      path: buildArrowPath(positioned, columns),
      isDashed: !perSecond,
      isFaded: !isHighlighted(arrow),
      label: (
        <text x={labelX} y={applicationY - 6}>
          {texts.rate(arrow, nowMs)}
          {lagText !== undefined && <tspan> · {lagText}</tspan>}
        </text>
      ),
    }
  }
  return <FlowArrows arrows={arrows.map(toFlowArrow)} />
}

/** Undefined if the application has no committed offsets, or has caught up. */
export const describeArrowLag = ({ total: lag }: MapArrow): string | undefined =>
  lag === null || isCaughtUp(lag) ? undefined : texts.lag(lag)

/**
 * Returns an SVG path that is straight next to the application, and curved next to the topic. It ends `arrowheadPx` before its target,
 * which leaves room for the arrowhead.
 */
function buildArrowPath(
  { arrow, atApplicationPx: applicationY, atTopicPx: topicY }: PositionedArrow,
  { leftPx, nodePx, straightPx }: MapColumns,
): string {
  if (arrow.does === 'writes') {
    const bendX = nodePx + straightPx / 2
    const straightEndPx = 4
    const curveToTopic = curve(bendX, applicationY, leftPx.topics - arrowheadPx - straightEndPx, topicY)
    return `M${nodePx} ${applicationY}H${bendX}${curveToTopic}h${straightEndPx}`
  }
  const fromX = leftPx.topics + nodePx
  const curveFromTopic = curve(fromX, topicY, leftPx.readers - straightPx, applicationY)
  return `M${fromX} ${topicY}${curveFromTopic}H${leftPx.readers - arrowheadPx}`
}
