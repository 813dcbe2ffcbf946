import { labMembersMax } from '../../../../src-main/contract/lab-choices.ts'
import type { LabMemberView } from '../../../../src-main/contract/views/lab-consumer.ts'

export interface Spot {
  readonly x: number
  readonly y: number
}

export interface GroupStageLayout {
  readonly heightPx: number
  readonly cardWidthPx: number
  readonly cardHeightPx: number
  readonly chipPx: number
  /** True if cards have room for a button for each action. Otherwise they have a menu. */
  readonly isRoomy: boolean
  /** The position of each member's card. */
  readonly cards: readonly Spot[]
  /** The position of each partition. */
  readonly chips: readonly Spot[]
  /** The position of the button that adds a member. */
  readonly free: Spot
  /** Partitions that no member has are on a shelf below the cards. */
  readonly shelfY: number
  readonly shelved: number
}

const gapPx = 12
const cardWidthMinPx = 88
/** With up to this many columns, cards keep their width, so that they do not move when a member joins or leaves. */
const columnsMin = 4
const cardsInRowMax = 10
const headPx = 40
const actionsPx = 34
const roomyFromPx = 176

/** The positions of all cards and partitions. Partitions are not children of the cards, so that they can move from one to another. */
export function groupStageLayout(members: readonly LabMemberView[], partitions: number, widthPx: number): GroupStageLayout {
  const chipPx = partitions <= 24 ? 26 : 22
  const pitch = chipPx + 4
  const fitting = Math.max(1, Math.min(cardsInRowMax, Math.floor((widthPx + gapPx) / (cardWidthMinPx + gapPx))))
  // Includes the button that adds a member.
  const cardCount = Math.min(labMembersMax, members.length + 1)
  const rows = Math.ceil(cardCount / fitting)
  const columns = Math.max(Math.min(columnsMin, fitting), Math.ceil(cardCount / rows))
  const cardWidthPx = Math.floor((widthPx - gapPx * (columns - 1)) / columns)
  const isRoomy = cardWidthPx >= roomyFromPx
  const paddingPx = isRoomy ? 10 : 6
  const chipsInRow = Math.max(1, Math.floor((cardWidthPx - 2 * paddingPx + 4) / pitch))
  // Room for slightly more than an equal share, so that cards rarely grow when partitions move.
  const chipsMax = Math.max(
    Math.ceil((partitions / Math.max(1, members.length)) * 1.25),
    ...members.map(one => one.partitions.length),
  )
  const chipRows = Math.max(1, Math.ceil(chipsMax / chipsInRow))
  const cardHeightPx = headPx + chipRows * pitch + (isRoomy ? actionsPx : 4)
  const spotOf = (index: number): Spot => ({
    x: (index % columns) * (cardWidthPx + gapPx),
    y: Math.floor(index / columns) * (cardHeightPx + gapPx),
  })
  const cards = members.map((_, index) => spotOf(index))
  const shelfY = rows * (cardHeightPx + gapPx)
  const chips: Spot[] = Array.from({ length: partitions })
  for (const index of placementOrder(members)) {
    const card = cards[index] as Spot
    members[index]?.partitions.forEach((partition, at) => {
      chips[partition] = {
        x: card.x + paddingPx + (at % chipsInRow) * pitch,
        y: card.y + headPx + Math.floor(at / chipsInRow) * pitch,
      }
    })
  }
  const shelved = placeOnShelf(chips, { widthPx, pitch, y: shelfY })
  const free = spotOf(members.length)
  return { heightPx: shelfY + chipPx, cardWidthPx, cardHeightPx, chipPx, isRoomy, cards, chips, free, shelfY, shelved }
}

/** Two members can have the same partition. The running one comes last, so that the partition is shown there. */
function placementOrder(members: readonly LabMemberView[]): readonly number[] {
  const rank = (index: number) => (members[index]?.state === 'running' ? 1 : 0)
  return members.map((_, index) => index).sort((a, b) => rank(a) - rank(b))
}

/** Puts partitions without a member in the middle, closer together if there are many. Returns how many there are. */
function placeOnShelf(chips: Spot[], { widthPx, pitch, y }: { widthPx: number; pitch: number; y: number }): number {
  const free = Array.from(chips.keys()).filter(partition => chips[partition] === undefined)
  const step = Math.min(pitch, widthPx / Math.max(1, free.length))
  const leftPx = (widthPx - step * free.length) / 2
  free.forEach((partition, at) => {
    chips[partition] = { x: Math.round(leftPx + at * step), y }
  })
  return free.length
}
