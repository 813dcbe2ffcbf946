// Finds a search text (the needle) in the raw bytes of a batch's records (the block).
import type { Part } from '../../formats/decoders/decoding.ts'
import { escapeRegExp } from '../../shared/query/query-text.ts'

export interface Needle {
  /** Every matching record contains these bytes, unless one of its `decodedParts` isn't plain text. */
  readonly bytes: Uint8Array
  readonly caseSensitive: boolean
  /** The parts whose decoded text may match although their bytes do not. */
  readonly decodedParts: readonly Part[]
  /** The bytes are a name in JSON, so they cannot be part of a hex dump or a number. */
  readonly isName?: boolean
  readonly isInHeaders?: boolean
  /** Finds keys that match in another reading than their decoded text. */
  readonly isKey?: (key: Uint8Array | null) => boolean
}

/** Small enough to fit in the CPU cache together with its string copy. */
const pieceBytes = 16_384

/** Pieces overlap by this much, so that all short needles can use the same ones. */
const overlapBytes = 128
const sharedPiecesMax = 256

/** The pieces of one block as text. Its searches share them, because converting costs as much as searching. */
export type Pieces = (string | undefined)[]

/** Returns the first position at or after `from` that may contain the needle, or Infinity. */
type ByteSearch = (from: number) => number

const none = Number.POSITIVE_INFINITY

/** Returns a function that prepares the search in a block. Unless the needle is case sensitive, the case of ASCII letters is ignored. */
export function needleSearch({
  bytes,
  caseSensitive,
}: Pick<Needle, 'bytes' | 'caseSensitive'>): (block: Uint8Array, pieces?: Pieces) => ByteSearch {
  const requested = Buffer.from(bytes)
  const text = requested.toString('latin1')
  const caselessLetters = caseSensitive ? '' : text.replaceAll(/[^a-z]/gi, '').toLowerCase()
  const pattern = caselessLetters === '' ? undefined : toCaselessPattern(requested)
  const lookalikes = likeAscii.filter(({ letter }) => caselessLetters.includes(letter))
  // A condition such as `total>850` is searched as text too. Its operator is rare, so most blocks can be ruled out at once.
  const rare = /[<>=!][^a-z]{2,}/i.exec(text)?.[0]
  return (block, pieces = []) => {
    const buffer = Buffer.from(block.buffer, block.byteOffset, block.length)
    if (rare !== undefined && !buffer.includes(rare, 0, 'latin1')) return () => none
    const own = pattern === undefined ? exactSearch(buffer, requested) : patternSearch(buffer, pattern, requested.length, pieces)
    const searches = [own, ...lookalikes.map(it => exactSearch(buffer, it.bytes))].map(memoize)
    if (searches.length === 1) return own
    return from => searches.reduce((first, search) => Math.min(first, search(from)), none)
  }
}

/** For ASCII text that is in most records. A regular expression is then faster than `indexOf`, which costs much for each call. */
export function frequentSearch(bytes: Buffer): (block: Uint8Array, pieces?: Pieces) => ByteSearch {
  const pattern = new RegExp(escapeRegExp(bytes.toString('latin1')), 'g')
  return (block, pieces = []) =>
    patternSearch(Buffer.from(block.buffer, block.byteOffset, block.length), pattern, bytes.length, pieces)
}

/** Non-ASCII characters that equal an ASCII letter when case is ignored: K (Kelvin), İ and ſ. */
const likeAscii = [
  { letter: 'k', bytes: Buffer.of(0xe2, 0x84, 0xaa) },
  { letter: 'i', bytes: Buffer.of(0xc4, 0xb0) },
  { letter: 's', bytes: Buffer.of(0xc5, 0xbf) },
]

/** Reuses the last result, so that each part of the block is searched once. `from` must never decrease. */
function memoize(search: ByteSearch): ByteSearch {
  let found = -1
  return from => {
    if (found < from) found = search(from)
    return found
  }
}

function exactSearch(buffer: Buffer, requested: Buffer): ByteSearch {
  return from => {
    const at = buffer.indexOf(requested, from)
    return at === -1 ? none : at
  }
}

function toCaselessPattern(requested: Buffer): RegExp {
  const plain = escapeRegExp(requested.toString('latin1'))
  // The flag `i` cannot be used: it would also treat bytes from 0xC0 on as letters with two cases.
  return new RegExp(
    plain.replace(/[a-z]/gi, letter => `[${letter.toLowerCase()}${letter.toUpperCase()}]`),
    'g',
  )
}

/**
 * Searches Latin-1 text, which has one character for each byte, with a regular expression: twice as fast as a loop over the bytes. The pieces
 * overlap, so that a needle across the end of one is found.
 */
function patternSearch(buffer: Buffer, pattern: RegExp, length: number, shared: Pieces): ByteSearch {
  const step = Math.max(pieceBytes, length * 2)
  const read = (at: number) => buffer.toString('latin1', at, at + step + Math.max(overlapBytes, length))
  function getPiece(at: number): string {
    const index = at / step
    if (length > overlapBytes || index >= sharedPiecesMax) return read(at)
    shared[index] ??= read(at)
    return shared[index]
  }
  let piece = { at: -1, text: '' }
  return from => {
    for (let at = from - (from % step); at < buffer.length; at += step) {
      if (piece.at !== at) piece = { at, text: getPiece(at) }
      pattern.lastIndex = Math.max(0, from - at)
      if (pattern.test(piece.text)) return at + pattern.lastIndex - length
    }
    return none
  }
}
