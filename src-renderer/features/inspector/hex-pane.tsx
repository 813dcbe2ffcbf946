import { memo, useEffect, useRef, useState, type KeyboardEvent, type PointerEvent, type RefObject, useCallback } from 'react'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import type { Span } from '../../../src-main/contract/views/records.ts'
import { copyText } from '../../widgets/input/clipboard.ts'
import { classes } from '../../widgets/classes.ts'
import { FailureState } from '../../widgets/display/states.tsx'
import type { RecordId } from '../../common/records/compare-pair.ts'
import {
  byteCharacter,
  byteHex,
  byteTarget,
  bytesPerRowIn,
  hexWindow,
  hexPositionText,
  rowPx,
  scrollTopFor,
} from './hex-layout.ts'
import { type ByteSelection, HexSelection } from './hex-selection.tsx'
import type { PartName } from '../../common/records/read-part.ts'
import type { ChosenField, FieldLink } from './use-field-link.ts'
import { texts } from './texts.ts'
import styles from './hex-pane.module.css'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'

export interface HexPaneProps {
  /** For example `Bytes of the value`. */
  readonly label: string
  readonly record: RecordId
  readonly part: PartName
  readonly totalBytes: number
  /** Choosing a field in the decoded text selects its bytes here, and vice versa. Undefined if there is no decoded text. */
  readonly link?: FieldLink | undefined
}

/** The most bytes that can be copied at once. */
const copyBytesMax = 65_536

/** A hex dump of a key, value or header. Renders only the rows on screen, and loads only the bytes near them. */
export function HexPane({ label, record, part, totalBytes, link }: HexPaneProps) {
  const viewport = useRef<HTMLDivElement>(null)
  const [scrollTop, setScrollTop] = useState(0)
  const { heightPx, bytesPerRow } = useViewportSize(viewport)
  const [selection, setSelection] = useState<ByteSelection>({ from: 0, to: 0 })
  const shown = hexWindow(totalBytes, scrollTop, heightPx, bytesPerRow)
  const firstByte = shown.firstRow * bytesPerRow
  const lastByte = Math.min(totalBytes, firstByte + shown.rowCount * bytesPerRow) - 1
  const bytes = useBytes(record, part, { first: firstByte, last: lastByte })

  const applySelection = (next: ByteSelection) => {
    setSelection(next)
    link?.chooseBytes(Math.min(next.from, next.to), Math.max(next.from, next.to))
  }
  const moveCaret: MoveCaret = (element, to, isExtending) => {
    applySelection({ from: isExtending ? selection.from : to, to })
    const target = scrollTopFor(to, totalBytes, element.scrollTop, heightPx, bytesPerRow)
    if (target !== undefined) element.scrollTop = target
  }
  const fieldBytes = link?.chosen?.field.bytes
  useSelectChosenField(link?.chosen, selected => {
    setSelection(selected)
    const target = scrollTopFor(selected.from, totalBytes, viewport.current?.scrollTop ?? 0, heightPx, bytesPerRow)
    if (target !== undefined && viewport.current !== null) viewport.current.scrollTop = target
  })
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    const hasModifier = event.ctrlKey || event.metaKey
    if (hasModifier && event.key === 'c') return void copyText(formatSelection(selection, bytes.at), texts.bytes.copied)
    if (hasModifier && event.key === 'a') applySelection({ from: 0, to: totalBytes - 1 })
    else {
      const pageRows = Math.max(1, Math.floor(heightPx / rowPx) - 1)
      const target = byteTarget(event.key, hasModifier, selection.to, pageRows, totalBytes, bytesPerRow)
      if (target === undefined) return undefined
      moveCaret(event.currentTarget, target, event.shiftKey)
    }
    event.preventDefault()
    return undefined
  }
  if (bytes.failure !== undefined) return <FailureState failure={bytes.failure} onRetry={bytes.retry} />
  return (
    <div className={styles.pane}>
      <div
        ref={viewport}
        role="grid"
        aria-label={label}
        aria-rowcount={Math.ceil(totalBytes / bytesPerRow)}
        aria-colcount={3}
        tabIndex={0}
        className={styles.viewport}
        data-bytes-per-row={bytesPerRow}
        onScroll={event => setScrollTop(event.currentTarget.scrollTop)}
        onKeyDown={onKeyDown}
        {...createPointerHandlers(moveCaret)}
      >
        <div role="presentation" className={styles.content} style={{ height: shown.contentPx }}>
          <div role="rowgroup" className={styles.rows} style={{ top: shown.topPx }}>
            {Array.from({ length: shown.rowCount }, (_, row) => {
              const start = firstByte + row * bytesPerRow
              const span = { from: start, to: Math.min(totalBytes, start + bytesPerRow) }
              const marks = { ...findSelectionInRow(selection, span), field: encodeFieldRange(fieldBytes, span) }
              return <HexRow key={start} index={shown.firstRow + row} start={start} bytes={rowToHex(span, bytes.at)} {...marks} />
            })}
          </div>
        </div>
      </div>
      <HexSelection selection={selection} totalBytes={totalBytes} at={bytes.at} link={link} />
    </div>
  )
}

/** Selects the bytes of a field that was chosen in the text: its value, or the whole field if the value has no bytes. */
function useSelectChosenField(chosen: ChosenField | undefined, show: (selection: ByteSelection) => void): void {
  const latest = useLatestValue(show)
  useEffect(() => {
    if (chosen?.origin !== 'text') return
    const { bytes, valueBytes } = chosen.field
    const { from, to } = valueBytes.to > valueBytes.from ? valueBytes : bytes
    latest.current({ from, to: Math.max(from, to - 1) })
  }, [chosen, latest])
}

/** Returns the indexes of the field's first and last byte in a row, such as `'2 5'`, or `''`. It is a string for the sake of `memo`. */
function encodeFieldRange(field: Span | undefined, row: Span): string {
  if (field === undefined || field.to <= row.from || field.from >= row.to) return ''
  return `${Math.max(field.from, row.from) - row.from} ${Math.min(field.to, row.to) - row.from - 1}`
}

/** Returns the bytes of a row as hex digits, so that `memo` can compare them. A byte that is still loading is `--`. */
function rowToHex(row: Span, at: (offset: number) => number | undefined): string {
  const bytes = Array.from({ length: row.to - row.from }, (_, index) => at(row.from + index))
  return bytes.map(byte => (byte === undefined ? '--' : byteHex(byte))).join('')
}

/** Returns the indexes in a row of the first and last selected byte, and of the caret. Each is -1 if the row has none. */
function findSelectionInRow({ from, to }: ByteSelection, row: Span) {
  const [low, high] = from < to ? [from, to] : [to, from]
  const first = Math.max(low, row.from) - row.from
  const last = Math.min(high, row.to - 1) - row.from
  const isCaretHere = to >= row.from && to < row.to
  return first > last ? { first: -1, last: -1, caret: -1 } : { first, last, caret: isCaretHere ? to - row.from : -1 }
}

interface HexRowProps {
  readonly index: number
  /** The offset of the row's first byte. */
  readonly start: number
  /** From `rowToHex`. */
  readonly bytes: string
  /** `first`, `last` and `caret` are from `findSelectionInRow`. */
  readonly first: number
  readonly last: number
  readonly caret: number
  /** From `encodeFieldRange`. */
  readonly field: string
}

const HexRow = memo(function HexRow({ index: rowIndex, start, bytes, first, last, caret, field }: HexRowProps) {
  const pairs = bytes.match(/../g) ?? []
  // Without a field, the defaults form an empty range.
  const [fieldFirst = 1, fieldLast = 0] = field === '' ? [] : field.split(' ').map(Number)
  const chooseClasses = (index: number) =>
    classes(
      index >= fieldFirst && index <= fieldLast && styles.field,
      index >= first && index <= last && styles.selected,
      index === caret && styles.caret,
      index === 8 && styles.half,
    )
  return (
    <div role="row" aria-rowindex={rowIndex + 1} className={styles.row}>
      <span role="rowheader" className="faint">
        {hexPositionText(start)}
      </span>
      <span role="gridcell" className={styles.bytes}>
        {pairs.map((pair, index) => (
          <span key={`${start + index}`} data-at={start + index} className={chooseClasses(index)}>
            {pair}
          </span>
        ))}
      </span>
      <span role="gridcell" className={styles.characters}>
        {pairs.map((pair, index) => (
          <span key={`${start + index}`} data-at={start + index} className={chooseClasses(index)}>
            {pair === '--' ? ' ' : byteCharacter(Number.parseInt(pair, 16))}
          </span>
        ))}
      </span>
    </div>
  )
})

/** Moves the caret to the byte `to` and scrolls there. With `isExtending`, the selection is extended instead of replaced. */
type MoveCaret = (element: HTMLElement, to: number, isExtending: boolean) => void

function createPointerHandlers(moveCaret: MoveCaret) {
  const findByte = ({ clientX, clientY }: PointerEvent) => {
    const at = document.elementFromPoint(clientX, clientY)?.closest('[data-at]')?.getAttribute('data-at')
    return at === null || at === undefined ? undefined : Number(at)
  }
  return {
    onPointerDown(event: PointerEvent<HTMLDivElement>) {
      const at = findByte(event)
      if (at === undefined || event.button !== 0) return
      event.currentTarget.setPointerCapture(event.pointerId)
      moveCaret(event.currentTarget, at, event.shiftKey)
    },
    onPointerMove(event: PointerEvent<HTMLDivElement>) {
      if (!event.currentTarget.hasPointerCapture(event.pointerId)) return
      const at = findByte(event)
      if (at !== undefined) moveCaret(event.currentTarget, at, /* isExtending */ true)
    },
  }
}

function formatSelection({ from, to }: ByteSelection, at: (offset: number) => number | undefined): string {
  const [low, high] = from < to ? [from, to] : [to, from]
  const digits: string[] = []
  for (let offset = low; offset <= Math.min(high, low + copyBytesMax - 1); offset += 1) {
    const byte = at(offset)
    if (byte === undefined) break
    digits.push(byteHex(byte))
  }
  return digits.join(' ')
}

function useViewportSize(element: RefObject<HTMLElement | null>) {
  const [size, setSize] = useState({ heightPx: 200, bytesPerRow: 16 })
  useEffect(() => {
    const { current } = element
    if (current === null) return undefined
    const observer = new ResizeObserver(() =>
      setSize({ heightPx: current.clientHeight, bytesPerRow: bytesPerRowIn(current.offsetWidth) }),
    )
    observer.observe(current)
    return () => observer.disconnect()
  }, [element])
  return size
}

const chunkBytes = 65_536
/** At most this many chunks (4 MiB) are cached. Beyond that, the oldest is dropped. */
const chunksMax = 64

interface ByteSource {
  /** Undefined while the byte is loading. */
  readonly at: (offset: number) => number | undefined
  readonly failure: Failure | undefined
  readonly retry: () => void
}

/** The bytes of a key, value or header. Loads those from `first` to `last` if they are missing. */
function useBytes(record: RecordId, part: PartName, range: { readonly first: number; readonly last: number }): ByteSource {
  const key = JSON.stringify([record, part])
  const [chunks, setChunks] = useState<{ readonly key: string; readonly loaded: ReadonlyMap<number, Uint8Array> }>(() =>
    createEmptyCache(key),
  )
  const [failure, setFailure] = useState<Failure | undefined>(undefined)
  const inFlight = useRef(new Set<string>())
  const loaded = chunks.key === key ? chunks.loaded : noChunks
  const firstChunk = Math.floor(range.first / chunkBytes)
  const lastChunk = Math.floor(range.last / chunkBytes)

  const loadChunk = useCallback(
    async (index: number) => {
      const name = `${key} ${index}`
      if (inFlight.current.has(name)) return
      inFlight.current.add(name)
      try {
        const response = await bridge.call('records.bytes', { ...record, part, from: index * chunkBytes, length: chunkBytes })
        setChunks(before => ({ key, loaded: withChunk(before.key === key ? before.loaded : noChunks, index, response.bytes) }))
        setFailure(undefined)
      } catch (error) {
        setFailure(failureOf(error))
      } finally {
        inFlight.current.delete(name)
      }
    },
    // oxlint-disable-next-line react-hooks/exhaustive-deps -- `key` stands for record and part
    [key],
  )
  useEffect(() => {
    if (range.last < 0 || failure !== undefined) return
    for (let index = firstChunk; index <= lastChunk; index += 1) if (!loaded.has(index)) void loadChunk(index)
  }, [loadChunk, firstChunk, lastChunk, loaded, range.last, failure])

  const at = useCallback((offset: number) => loaded.get(Math.floor(offset / chunkBytes))?.[offset % chunkBytes], [loaded])
  return { at, failure, retry: useCallback(() => setFailure(undefined), []) }
}

const noChunks: ReadonlyMap<number, Uint8Array> = new Map()
const createEmptyCache = (key: string) => ({ key, loaded: noChunks })

function withChunk(loaded: ReadonlyMap<number, Uint8Array>, index: number, bytes: Uint8Array): ReadonlyMap<number, Uint8Array> {
  const others = [...loaded].filter(([known]) => known !== index)
  return new Map([...others.slice(-(chunksMax - 1)), [index, bytes] as const])
}
