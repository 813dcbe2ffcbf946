// Lets a search find a key however it is encoded. `key:42` finds the text "42", and also 42 as a 4-byte or 8-byte integer, whichever
// format the key happens to be shown in.
// A search skips most records after a quick check of their raw bytes, the `Screen`. A screen that looks for the text "42" would skip the
// integer keys, so this file also extends it.
import type { ValueTest } from '../../shared/query/query-node.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { listKeyEncodings } from '../../formats/decoders/key-encodings.ts'
import { hasInnerKey } from '../../formats/decoders/streams/streams-key.ts'
import { anyScreen, type Screen } from './raw-screen.ts'

export interface KeyMatcher {
  readonly matches: (key: Uint8Array | null) => boolean
  /** Extends the screen for the key's text, so that it also passes the other encodings. */
  readonly widen: (screen: Screen | undefined) => Screen | undefined
  /** Like `widen`, but only for keys that name an Avro or Protobuf schema. */
  readonly widenForSchemaKeys: (screen: Screen | undefined) => Screen | undefined
}

const matchesNoKey: KeyMatcher = { matches: () => false, widen: screen => screen, widenForSchemaKeys: screen => screen }

/** Matches the keys that are an encoding of one of the texts. If the user has chosen a key decoder, no other encoding is tried. */
export function compileKeyMatcher(texts: readonly string[], decoding: Decoding, caseSensitive: boolean): KeyMatcher {
  if (!decoding.guessesKeys || texts.length === 0) return matchesNoKey
  const encodings = texts.flatMap(listKeyEncodings)
  const textTests = texts
    .filter(text => text !== '')
    .map(text => createBytesTest(Buffer.from(text), { ignoresCase: !caseSensitive }))
  const bytesTests = [...textTests, ...encodings.map(bytes => createBytesTest(bytes, { ignoresCase: false }))]
  // A `needle` screen passes the records that contain certain bytes. An encoding with a zero byte needs none, because such a key counts
  // as binary, and a binary key without a schema passes every screen for text anyway.
  const encodingScreens = encodings
    .filter(bytes => !bytes.includes(0))
    .map((bytes): Screen => ({ kind: 'needle', bytes, caseSensitive: true, decodedParts: [] }))
  const matches: KeyMatcher['matches'] = key => {
    if (key === null) return false
    for (const { length, isAt } of bytesTests) {
      // Kafka Streams wraps a key in further bytes, such as the start of a window.
      const isMatch = key.length === length ? isAt(key, 0) : hasInnerKey(key, length, isAt)
      if (isMatch) return true
    }
    return false
  }
  // With `matchesKey`, a `needle` screen also passes a key that has a schema, if that function accepts it.
  const widenForSchemaKeys: KeyMatcher['widen'] = screen =>
    screen?.kind === 'needle' ? { ...screen, matchesKey: matches } : screen
  return { matches, widen: screen => anyScreen([widenForSchemaKeys(screen), ...encodingScreens]), widenForSchemaKeys }
}

const upperA = 0x41
const upperZ = 0x5a
const lowerA = 0x61

const toLowerCase = (byte: number): number => (byte >= upperA && byte <= upperZ ? byte - upperA + lowerA : byte)

interface BytesTest {
  readonly length: number
  /** Whether the key has the bytes at this position. */
  readonly isAt: (key: Uint8Array, from: number) => boolean
}

const createBytesTest = (bytes: Uint8Array, { ignoresCase }: { readonly ignoresCase: boolean }): BytesTest => ({
  length: bytes.length,
  isAt(key, from) {
    for (let at = 0; at < bytes.length; at += 1) {
      const keyByte = key[from + at] as number
      const wantedByte = bytes[at] as number
      if (keyByte !== wantedByte && !(ignoresCase && toLowerCase(keyByte) === toLowerCase(wantedByte))) return false
    }
    return true
  },
})

/**
 * Returns the exact values that a test names: `1` and `2` for `key:(1 OR 2)`. Ranges and patterns are left out, because nearly every
 * key has some interpretation that would pass them.
 */
export function listNamedValues(test: ValueTest): readonly string[] {
  // `any` is an OR, and `none` a negation. A `match` is split at its wildcards, so one with a single piece is an exact value.
  if (test.kind === 'any') return test.tests.flatMap(listNamedValues)
  if (test.kind === 'none') return listNamedValues(test.test)
  if (test.kind === 'match') return test.pieces.length === 1 ? test.pieces : []
  return test.kind === 'compare' && test.operator === '=' ? [test.operand] : []
}
