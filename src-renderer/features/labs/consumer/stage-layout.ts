// Lays out the drawing of a consumer group in the consumer lab. Each member is a card in a grid, and each partition is a small chip on its
// member's card. Unassigned partitions lie on a shelf below the cards.
import { labMembersMax } from '../../../../src-main/contract/limits.ts'
import type { LabMemberView } from '../../../../src-main/contract/views/lab-consumer.ts'

/** Adjacent hues are easy to distinguish, even with red-green color blindness. */
const hues = [250, 65, 165, 345, 100, 205, 305, 30, 135, 280]

/** Returns a color for each of up to 20 members: ten hues in the two lightness levels that the lab's stylesheet defines. */
export const memberColour = (member: number): string =>
  `oklch(var(--${member > hues.length ? 'second' : 'first'}-lightness) 0.125 ${hues[(member - 1) % hues.length]})`

export interface Point {
  readonly x: number
  readonly y: number
}

export interface GroupStageLayout {
  readonly heightPx: number
  readonly cardWidthPx: number
  readonly cardHeightPx: number
  readonly chipPx: number
  /** Whether cards are wide enough for a button per action. Otherwise they use a menu. */
  readonly isWide: boolean
  /** The position of each member's card. */
  readonly cards: readonly Point[]
  /** The position of each partition's chip. */
  readonly chips: readonly Point[]
  /** The position of the button that adds a member. */
  readonly free: Point
  readonly shelfY: number
  /** The number of partitions on the shelf. */
  readonly shelved: number
}

const gapPx = 12
const chipGapPx = 4
const cardWidthMinPx = 88
/** Cards keep their width up to this many columns, so that they don't move when a member joins or leaves. */
const columnsMin = 4
const cardsInRowMax = 10
const cardHeaderPx = 40
const actionsPx = 34
const wideCardMinPx = 176
/** A card has room for this multiple of an even share of the partitions, so that it rarely grows when partitions move. */
const chipHeadroom = 1.25

/** Positions all cards and partitions. Partitions are not children of the cards, so that they can animate from one to another. */
export function layoutGroupStage(members: readonly LabMemberView[], partitions: number, widthPx: number): GroupStageLayout {
  const chipPx = partitions <= 24 ? 26 : 22
  // The distance from one chip to the next.
  const chipPitchPx = chipPx + chipGapPx
  const { rows, columns } = chooseGrid(members.length, widthPx)
  const cardWidthPx = Math.floor((widthPx - gapPx * (columns - 1)) / columns)
  const isWide = cardWidthPx >= wideCardMinPx
  const paddingPx = isWide ? 10 : 6
  const chipsInRow = countFitting(cardWidthPx - 2 * paddingPx, chipPx, chipGapPx)
  const chipRows = Math.max(1, Math.ceil(countChipSlots(members, partitions) / chipsInRow))
  const cardHeightPx = cardHeaderPx + chipRows * chipPitchPx + (isWide ? actionsPx : 4)
  const locateCard = (index: number): Point => ({
    x: (index % columns) * (cardWidthPx + gapPx),
    y: Math.floor(index / columns) * (cardHeightPx + gapPx),
  })
  const cards = members.map((_, index) => locateCard(index))
  const shelfY = rows * (cardHeightPx + gapPx)
  const chips: Point[] = Array.from({ length: partitions })
  for (const index of orderForPlacement(members)) {
    const card = cards[index] as Point
    members[index]?.partitions.forEach((partition, slot) => {
      chips[partition] = {
        x: card.x + paddingPx + (slot % chipsInRow) * chipPitchPx,
        y: card.y + cardHeaderPx + Math.floor(slot / chipsInRow) * chipPitchPx,
      }
    })
  }
  const shelved = placeOnShelf(chips, { widthPx, chipPitchPx, y: shelfY })
  const free = locateCard(members.length)
  return { heightPx: shelfY + chipPx, cardWidthPx, cardHeightPx, chipPx, isWide, cards, chips, free, shelfY, shelved }
}

/** Returns how many items fit side by side, but at least one. The last item needs no gap after it. */
const countFitting = (availablePx: number, itemPx: number, itemGapPx: number): number =>
  Math.max(1, Math.floor((availablePx + itemGapPx) / (itemPx + itemGapPx)))

/** Spreads the cards evenly over as few rows as possible. For example, if 8 columns fit, 10 cards get 2 rows of 5. */
function chooseGrid(memberCount: number, widthPx: number): { rows: number; columns: number } {
  const columnsThatFit = Math.min(cardsInRowMax, countFitting(widthPx, cardWidthMinPx, gapPx))
  // Includes the button that adds a member, unless the group is full.
  const cardCount = Math.min(labMembersMax, memberCount + 1)
  const rows = Math.ceil(cardCount / columnsThatFit)
  const neededColumns = Math.ceil(cardCount / rows)
  const reservedColumns = Math.min(columnsMin, columnsThatFit)
  return { rows, columns: Math.max(reservedColumns, neededColumns) }
}

/** Returns how many chips each card must have room for. All cards are the same size, so the fullest one counts too. */
function countChipSlots(members: readonly LabMemberView[], partitions: number): number {
  const evenShare = partitions / Math.max(1, members.length)
  const assignedCounts = members.map(member => member.partitions.length)
  return Math.max(Math.ceil(evenShare * chipHeadroom), ...assignedCounts)
}

/** Two members can claim the same partition. Running members are placed last, so that the partition appears on their card. */
function orderForPlacement(members: readonly LabMemberView[]): readonly number[] {
  const rank = (index: number) => (members[index]?.state === 'running' ? 1 : 0)
  return members.map((_, index) => index).sort((a, b) => rank(a) - rank(b))
}

/** Fills the gaps in `chips`: centers the unassigned partitions on the shelf, closer together if there are many. Returns their count. */
function placeOnShelf(chips: Point[], { widthPx, chipPitchPx, y }: { widthPx: number; chipPitchPx: number; y: number }): number {
  const unassigned = Array.from(chips.keys()).filter(partition => chips[partition] === undefined)
  const step = Math.min(chipPitchPx, widthPx / Math.max(1, unassigned.length))
  const leftPx = (widthPx - step * unassigned.length) / 2
  unassigned.forEach((partition, slot) => {
    chips[partition] = { x: Math.round(leftPx + slot * step), y }
  })
  return unassigned.length
}
