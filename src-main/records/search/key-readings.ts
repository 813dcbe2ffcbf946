import type { ValueTest } from '../../shared/query/query-node.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { listKeyEncodings } from '../../formats/decoders/key-encodings.ts'
import { hasInnerKey } from '../../formats/decoders/streams/streams-key.ts'
import { anyScreen, type Screen } from './raw-screen.ts'

/**
 * Finds keys by their bytes, so that the format in which they happen to be shown cannot hide them. A reading is one way to decode a key:
 * `42` may be text, a 4-byte integer or an 8-byte integer.
 */
export interface KeyReadings {
  readonly matches: (key: Uint8Array | null) => boolean
  /** Extends the screen for the key's text, so that it lets the other readings pass. */
  readonly widen: (screen: Screen | undefined) => Screen | undefined
  /** Like `widen`, but only lets the readings of keys in a schema envelope pass. */
  readonly widenForEnvelopes: (screen: Screen | undefined) => Screen | undefined
}

const noReadings: KeyReadings = { matches: () => false, widen: screen => screen, widenForEnvelopes: screen => screen }

/** Matches the keys that can be read as one of the texts. A decoder that the user chose leaves no other reading. */
export function compileKeyReadings(texts: readonly string[], decoding: Decoding, caseSensitive: boolean): KeyReadings {
  if (!decoding.guessesKeys || texts.length === 0) return noReadings
  const encodings = texts.flatMap(listKeyEncodings)
  const candidates = [
    ...texts.filter(text => text !== '').map(text => ({ bytes: Buffer.from(text), ignoresCase: !caseSensitive })),
    ...encodings.map(bytes => ({ bytes, ignoresCase: false })),
  ].map(({ bytes, ignoresCase }) => ({ length: bytes.length, isAt: createBytesTest(bytes, ignoresCase) }))
  // A key with a zero byte is not plain text, and passes every text screen anyway, unless it is in an envelope.
  const needles = encodings
    .filter(bytes => !bytes.includes(0))
    .map((bytes): Screen => ({ kind: 'needle', bytes, caseSensitive: true, decodedParts: [] }))
  const matches: KeyReadings['matches'] = key => {
    if (key === null) return false
    for (const { length, isAt } of candidates) {
      const isMatch = key.length === length ? isAt(key, 0) : hasInnerKey(key, length, isAt)
      if (isMatch) return true
    }
    return false
  }
  const widenForEnvelopes: KeyReadings['widen'] = screen => (screen?.kind === 'needle' ? { ...screen, isKey: matches } : screen)
  return { matches, widen: screen => anyScreen([widenForEnvelopes(screen), ...needles]), widenForEnvelopes }
}

const toLowerCase = (byte: number): number => (byte >= 0x41 && byte <= 0x5a ? byte + 0x20 : byte)

const createBytesTest =
  (bytes: Uint8Array, ignoresCase: boolean) =>
  (key: Uint8Array, from: number): boolean => {
    for (let at = 0; at < bytes.length; at += 1) {
      const found = key[from + at] as number
      const wanted = bytes[at] as number
      if (found !== wanted && !(ignoresCase && toLowerCase(found) === toLowerCase(wanted))) return false
    }
    return true
  }

/** Returns the whole values that a test names. Ranges and patterns name none: nearly every key has some reading that passes them. */
export function listNamedValues(test: ValueTest): readonly string[] {
  if (test.kind === 'any') return test.tests.flatMap(listNamedValues)
  if (test.kind === 'none') return listNamedValues(test.test)
  if (test.kind === 'match') return test.pieces.length === 1 ? test.pieces : []
  return test.kind === 'compare' && test.operator === '=' ? [test.operand] : []
}
