import { useLayoutEffect, useRef, type CSSProperties, type RefObject } from 'react'
import type { Picture, PictureTile } from '../../../../src-main/contract/views/labs.ts'
import { partitionColour } from '../../../widgets/display/marks.tsx'
import { prefersReducedMotion } from '../../../widgets/layout/reduced-motion.ts'
import styles from './picture.module.css'
import { RecordTile } from './record-tile.tsx'
import { texts } from './texts.ts'

/** Renders rows of tiles. New tiles fade in, and existing ones slide to their new position. */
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

function Tile(props: { readonly name: string; readonly tile: PictureTile; readonly connection: string | undefined }) {
  const { name, tile, connection } = props
  const attributes = { 'data-tile': name, 'data-tone': tile.tone, className: styles.tile, style: colourOf(tile) }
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
  const seen = new Map<string, number>()
  return tiles.map(tile => {
    const count = seen.get(tile.text) ?? 0
    seen.set(tile.text, count + 1)
    return { key: count === 0 ? tile.text : `${tile.text} (${count + 1})`, tile }
  })
}

const colourOf = ({ colour, tone }: PictureTile): CSSProperties =>
  ({
    ...(colour === undefined ? {} : { '--tile': partitionColour(colour) }),
    ...(tone === undefined ? {} : { '--edge': `var(--${tone})` }),
  }) as CSSProperties

const moveMs = 450

/** Whenever `dependency` changes, slides existing tiles to their new position and fades in new ones. */
function useTileAnimation(element: RefObject<HTMLElement | null>, dependency: unknown): void {
  const before = useRef<ReadonlyMap<string, DOMRect> | undefined>(undefined)
  useLayoutEffect(() => {
    const tiles = [...(element.current?.querySelectorAll<HTMLElement>('[data-tile]') ?? [])]
    const now = new Map<string, DOMRect>()
    const isMotionReduced = prefersReducedMotion()
    for (const tile of tiles) {
      const name = tile.dataset['tile'] ?? ''
      const rect = tile.getBoundingClientRect()
      now.set(name, rect)
      if (!isMotionReduced) move(tile, before.current?.get(name), rect)
    }
    before.current = now
  }, [element, dependency])
}

function move(tile: HTMLElement, from: DOMRect | undefined, to: DOMRect): void {
  const timing = { duration: moveMs, easing: 'ease-out' }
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
