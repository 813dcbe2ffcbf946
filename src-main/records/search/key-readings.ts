// Lets a search find a key in any "reading": any way to decode its bytes. `key:42` finds the text "42", and also 42 as a 4-byte or 8-byte
// integer, whichever format the key happens to be shown in.
// A "screen" is a quick check of a record's raw bytes that rules out records before they are decoded. A `needle` screen looks for
// certain bytes. An "envelope" is a prefix or header that names the key's schema.
import type { ValueTest } from '../../shared/query/query-node.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { listKeyEncodings } from '../../formats/decoders/key-encodings.ts'
import { hasInnerKey } from '../../formats/decoders/streams/streams-key.ts'
import { anyScreen, type Screen } from './raw-screen.ts'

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
  // An encoding with a zero byte needs no needle: a key that is not plain text passes every text screen, unless it is in an envelope.
  const needles = encodings
    .filter(bytes => !bytes.includes(0))
    .map((bytes): Screen => ({ kind: 'needle', bytes, caseSensitive: true, decodedParts: [] }))
  const matches: KeyReadings['matches'] = key => {
    if (key === null) return false
    for (const { length, isAt } of candidates) {
      // Kafka Streams wraps a key in further bytes, such as the start of a window.
      const isMatch = key.length === length ? isAt(key, 0) : hasInnerKey(key, length, isAt)
      if (isMatch) return true
    }
    return false
  }
  const widenForEnvelopes: KeyReadings['widen'] = screen => (screen?.kind === 'needle' ? { ...screen, isKey: matches } : screen)
  return { matches, widen: screen => anyScreen([widenForEnvelopes(screen), ...needles]), widenForEnvelopes }
}

const upperA = 0x41
const upperZ = 0x5a
const lowerA = 0x61

const toLowerCase = (byte: number): number => (byte >= upperA && byte <= upperZ ? byte - upperA + lowerA : byte)

/** Returns a function that tests whether a key has these bytes at a position. */
const createBytesTest =
  (bytes: Uint8Array, ignoresCase: boolean) =>
  (key: Uint8Array, from: number): boolean => {
    for (let at = 0; at < bytes.length; at += 1) {
      const keyByte = key[from + at] as number
      const wantedByte = bytes[at] as number
      if (keyByte !== wantedByte && !(ignoresCase && toLowerCase(keyByte) === toLowerCase(wantedByte))) return false
    }
    return true
  }

/**
 * Returns the exact values that a test names: `1` and `2` for `key:(1 OR 2)`. Ranges and patterns are left out, because nearly every
 * key has some reading that would pass them.
 */
export function listNamedValues(test: ValueTest): readonly string[] {
  if (test.kind === 'any') return test.tests.flatMap(listNamedValues)
  if (test.kind === 'none') return listNamedValues(test.test)
  if (test.kind === 'match') return test.pieces.length === 1 ? test.pieces : []
  return test.kind === 'compare' && test.operator === '=' ? [test.operand] : []
}
