// Calls a decoder in such a way that an error, whether from malformed bytes or from a bug, affects only one value. Other records are still
// shown. What replaces the result depends on the call: a DecodeError, the next decoder, the bytes in hex, or nothing.
import type { DecodedPart } from '../../contract/views/records.ts'
import { hex } from './binary.ts'
import { DecodeError, type Decoder } from './decoder.ts'

/** Runs `work`, which calls the decoder. Any error that it throws becomes a DecodeError, as if the bytes were malformed. */
export function guardDecoder<T>(decoder: Decoder, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw error instanceof DecodeError ? error : new DecodeError(describeFailure(decoder, error))
  }
}

const describeFailure = ({ name }: Decoder, error: unknown): string =>
  `the ${name} decoder failed: ${error instanceof Error ? error.message : String(error)}`

/** Returns why the bytes look like the decoder's format. Returns undefined if they don't, or if the decoder throws. */
export function tryRecognise(decoder: Decoder, bytes: Uint8Array, isWhole: boolean): string | undefined {
  try {
    return decoder.recognise(bytes, isWhole)
  } catch {
    return undefined
  }
}

interface PreviewText {
  readonly text: string
  readonly usedDecoder: Decoder
  /** Why hex was used instead of the given decoder. */
  readonly problem: string | undefined
}

/** If the decoder fails, the bytes are shown in hex, so that a row always shows something. */
export function previewOrHex(decoder: Decoder, bytes: Uint8Array, isWhole: boolean): PreviewText {
  try {
    return { text: decoder.preview(bytes, isWhole), usedDecoder: decoder, problem: undefined }
  } catch (error) {
    const problem = error instanceof DecodeError ? 'does not match the chosen format' : describeFailure(decoder, error)
    return { text: hex.preview(bytes, isWhole), usedDecoder: hex, problem }
  }
}

/**
 * The `envelope` says how the value names its schema, such as by an id in its first bytes. `schemaGuess` is a warning if that schema was
 * guessed. Errors are ignored here, because decoding the value reports them.
 */
export function describeSchemaUse(decoder: Decoder, bytes: Uint8Array): Pick<DecodedPart, 'envelope' | 'schemaGuess'> {
  try {
    const envelope = decoder.envelope?.(bytes)
    const schemaGuess = decoder.describeGuess?.(bytes)
    return { ...(envelope && { envelope }), ...(schemaGuess && { schemaGuess }) }
  } catch {
    return {}
  }
}
