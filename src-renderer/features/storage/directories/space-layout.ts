// The geometry of the treemap that shows disk usage. Each topic is a rectangle (a group) that is divided into its partitions (its parts).
// All other files form one more group. Also finds the area under the pointer, and the one to which an arrow key moves the selection.
import { hierarchy, treemap } from 'd3-hierarchy'
import type { DirectoryEntry } from '../../../../src-main/contract/views/directories.ts'
import type { PartitionUsage, TopicDiskUsage } from './directory-content.ts'
import { texts } from './texts.ts'

const directions = {
  ArrowLeft: { x: -1, y: 0 },
  ArrowRight: { x: 1, y: 0 },
  ArrowUp: { x: 0, y: -1 },
  ArrowDown: { x: 0, y: 1 },
} as const

export const isArrow = (key: string): key is keyof typeof directions => key in directions

/** Returns the nearest area in an arrow key's direction, even if it is not exactly in line. At the edge of the map, returns `from`. */
export function findAdjacentArea(
  areas: readonly SpaceArea[],
  from: SpaceArea | undefined,
  key: keyof typeof directions,
): SpaceArea | undefined {
  const parts = areas.filter(area => !area.isGroup)
  if (from === undefined) return parts[0]
  const { x, y } = directions[key]
  const start = findMiddle(from)
  const distances = parts.flatMap(area => {
    const middle = findMiddle(area)
    // Either `x` or `y` is 0, so each sum picks the distance along one axis.
    const forwardPx = (middle.x - start.x) * x + (middle.y - start.y) * y
    const sidewaysPx = (middle.x - start.x) * y + (middle.y - start.y) * x
    const isInDirection = area !== from && forwardPx > 1 && isAhead(area, from, { x, y })
    // Sideways distance counts double, so that the selection stays in its row or column.
    return isInDirection ? [{ area, distance: forwardPx + 2 * Math.abs(sidewaysPx) }] : []
  })
  return distances.toSorted((a, b) => a.distance - b.distance)[0]?.area ?? from
}

const findMiddle = ({ x, y, width, height }: SpaceArea) => ({ x: x + width / 2, y: y + height / 2 })

/** Whether `area` starts beyond the edge of `from` in this direction, with a tolerance of one pixel. */
function isAhead(area: SpaceArea, from: SpaceArea, { x, y }: { readonly x: number; readonly y: number }): boolean {
  if (x > 0) return area.x >= from.x + from.width - 1
  if (x < 0) return area.x + area.width <= from.x + 1
  return y > 0 ? area.y >= from.y + from.height - 1 : area.y + area.height <= from.y + 1
}

/** A rectangle in the treemap: a group (a topic, or the other files) or one of its parts. */
export interface SpaceArea {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
  readonly name: string
  readonly sizeBytes: number
  /** The color name: the rank of a large topic, `topic`, `internal`, or the kind of another file. */
  readonly tone: string
  /** The fraction of the size, from 0 to 1, in files that brokers will remove soon (`.deleted`, `.cleaned` and `.swap`). */
  readonly leftoverShare: number
  readonly isGroup: boolean
  readonly topic: string | undefined
  readonly partition: PartitionUsage | undefined
}

/** The input for d3: the root (depth 0), a group (depth 1) or a part (depth 2). Only parts have a size, which d3 adds up. */
interface TreeNode {
  readonly name: string
  readonly sizeBytes: number
  readonly tone: string
  readonly topic?: string
  readonly partition?: PartitionUsage
  readonly parts?: readonly TreeNode[]
}

const titlePx = 17
/** Small groups have no room for a title. */
export const hasTitle = (widthPx: number, heightPx: number): boolean => widthPx >= 54 && heightPx >= 40
const gapPx = 2

/** Lays out a treemap of the disk usage of topics, partitions and other files. Groups come before their parts. */
export function layoutTreemap(
  topics: readonly TopicDiskUsage[],
  others: readonly DirectoryEntry[],
  { widthPx, heightPx }: { readonly widthPx: number; readonly heightPx: number },
): SpaceArea[] {
  const root: TreeNode = {
    name: '',
    sizeBytes: 0,
    tone: '',
    parts: [...topics.map(createTopicNode), ...createOtherFilesNodes(others)],
  }
  const sized = hierarchy(root, node => node.parts)
    .sum(({ parts, sizeBytes }) => (parts === undefined ? sizeBytes : 0))
    .sort((a, b) => (b.value ?? 0) - (a.value ?? 0))
  const laidOut = treemap<TreeNode>()
    .size([widthPx, heightPx])
    .paddingInner(node => (node.depth === 0 ? gapPx * 2 : 1))
    .paddingTop(({ depth, x0, x1, y0, y1 }) => (depth === 1 && hasTitle(x1 - x0, y1 - y0) ? titlePx : 0))(sized)
  return laidOut
    .descendants()
    .filter(({ depth, value = 0 }) => depth > 0 && value > 0)
    .map(({ x0, x1, y0, y1, value = 0, depth, data }) => ({
      x: x0,
      y: y0,
      width: x1 - x0,
      height: y1 - y0,
      sizeBytes: value,
      name: data.name,
      tone: data.tone,
      isGroup: depth === 1,
      topic: data.topic,
      partition: data.partition,
      leftoverShare: (data.partition?.leftoverBytes ?? 0) / value,
    }))
}

const internalTopic = /^__(consumer_offsets|transaction_state|share_group_state)$/
export const isInternalTopicName = (topic: string): boolean => internalTopic.test(topic)

/** This many of the largest topics get their own color. */
const colouredMax = 6

const createTopicNode = ({ topic, partitions }: TopicDiskUsage, sizeRank: number): TreeNode => {
  const tone = isInternalTopicName(topic) ? 'internal' : sizeRank < colouredMax ? `topic-${sizeRank}` : 'topic'
  return {
    name: topic,
    sizeBytes: 0,
    tone,
    topic,
    parts: partitions.map(partition => ({
      name: String(partition.partition),
      sizeBytes: partition.sizeBytes,
      tone,
      topic,
      partition,
    })),
  }
}

const createOtherFilesNodes = (others: readonly DirectoryEntry[]): TreeNode[] =>
  others.length === 0
    ? []
    : [
        {
          name: texts.map.others,
          sizeBytes: 0,
          tone: 'other',
          parts: others.map(entry => ({
            name: formatEntryName(entry),
            sizeBytes: entry.sizeBytes,
            tone: otherTones[entry.kind] ?? 'other',
          })),
        },
      ]

/** The colors of other files. Removable ones are hatched. */
const otherTones: Partial<Record<DirectoryEntry['kind'], string>> = {
  unknown: 'unknown',
  deleted: 'deletable',
  stray: 'deletable',
}

/** Omits the random suffix in the folder names of moving, deleted and stray replicas. */
const formatEntryName = ({ name, kind, topic, partition }: DirectoryEntry): string =>
  topic === null || kind === 'partition' ? name : `${topic}-${partition} (${texts.map.states[kind] ?? kind})`

/** Returns the innermost area at a point. */
export const areaAt = (areas: readonly SpaceArea[], x: number, y: number): SpaceArea | undefined =>
  areas.findLast(area => x >= area.x && x < area.x + area.width && y >= area.y && y < area.y + area.height)
