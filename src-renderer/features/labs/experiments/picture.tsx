import { useLayoutEffect, useRef, type CSSProperties, type RefObject } from 'react'
import type { Picture, PictureTile } from '../../../../src-main/contract/views/labs.ts'
import { partitionColour } from '../../../widgets/display/marks.tsx'
import { prefersReducedMotion } from '../../../widgets/layout/reduced-motion.ts'
import styles from './picture.module.css'
import { RecordTile } from './record-tile.tsx'
import { texts } from './texts.ts'

/**
 * Draws the state of a lab experiment as rows of tiles, such as partitions with their records, or members with their partitions.
 * New tiles fade in, and existing ones slide to their new position.
 */
export function PictureView({ picture, connection }: { readonly picture: Picture; readonly connection: string | undefined }) {
  const element = useRef<HTMLDListElement>(null)
  useTileAnimation(element, picture)
  return (
    <dl className={styles.picture} ref={element}>
      {picture.map(row => (
        <div key={row.label} className={styles.row} data-down={row.isDown === true}>
          <dt className={styles.label}>
            {row.label}
            {row.note !== undefined && <span className={styles.note}> {row.note}</span>}
            {row.isDown === true && row.tiles.length > 0 && <span className={styles.note}> {texts.down}</span>}
          </dt>
          <dd className={styles.tiles}>
            {row.tiles.length === 0 && <span className={styles.nothing}>{row.isDown === true ? texts.down : texts.noRow}</span>}
            {withKeys(row.tiles).map(({ key, tile }) => (
              <Tile key={key} name={key} tile={tile} connection={connection} />
            ))}
          </dd>
        </div>
      ))}
    </dl>
  )
}

/** `name` identifies the tile across renders, for the animation. A tile that stands for a record is rendered as a `RecordTile`. */
function Tile(props: { readonly name: string; readonly tile: PictureTile; readonly connection: string | undefined }) {
  const { name, tile, connection } = props
  const attributes = { 'data-tile': name, 'data-tone': tile.tone, className: styles.tile, style: toColourVariables(tile) }
  const content = (
    <>
      {tile.text}
      {tile.note !== undefined && tile.note !== '' && <span className={styles.tileNote}>{tile.note}</span>}
    </>
  )
  const record = tile.record ?? tile.position
  if (record === undefined) return <span {...attributes}>{content}</span>
  return (
    <RecordTile {...attributes} record={record} connection={connection}>
      {content}
    </RecordTile>
  )
}

/** Several tiles can have the same text, so duplicate keys are numbered. */
function withKeys(tiles: readonly PictureTile[]) {
  const countsByText = new Map<string, number>()
  return tiles.map(tile => {
    const count = countsByText.get(tile.text) ?? 0
    countsByText.set(tile.text, count + 1)
    return { key: count === 0 ? tile.text : `${tile.text} (${count + 1})`, tile }
  })
}

const toColourVariables = ({ colour, tone }: PictureTile): CSSProperties =>
  ({
    ...(colour === undefined ? {} : { '--tile': partitionColour(colour) }),
    ...(tone === undefined ? {} : { '--edge': `var(--${tone})` }),
  }) as CSSProperties

const animationMs = 450

/** Whenever `dependency` changes, slides existing tiles to their new position and fades in new ones. */
function useTileAnimation(element: RefObject<HTMLElement | null>, dependency: unknown): void {
  const previousRects = useRef<ReadonlyMap<string, DOMRect> | undefined>(undefined)
  useLayoutEffect(() => {
    const tiles = [...(element.current?.querySelectorAll<HTMLElement>('[data-tile]') ?? [])]
    const currentRects = new Map<string, DOMRect>()
    const isMotionReduced = prefersReducedMotion()
    for (const tile of tiles) {
      const name = tile.dataset['tile'] ?? ''
      const rect = tile.getBoundingClientRect()
      currentRects.set(name, rect)
      if (!isMotionReduced) animateTile(tile, previousRects.current?.get(name), rect)
    }
    previousRects.current = currentRects
  }, [element, dependency])
}

/** Fades in a tile that has no previous position, and slides one that has moved. */
function animateTile(tile: HTMLElement, from: DOMRect | undefined, to: DOMRect): void {
  const timing = { duration: animationMs, easing: 'ease-out' }
  if (from === undefined)
    tile.animate(
      [
        { opacity: 0, transform: 'scale(0.7)' },
        { opacity: 1, transform: 'none' },
      ],
      timing,
    )
  else if (from.left !== to.left || from.top !== to.top)
    tile.animate([{ transform: `translate(${from.left - to.left}px, ${from.top - to.top}px)` }, { transform: 'none' }], timing)
}
