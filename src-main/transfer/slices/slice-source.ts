// A slice is a selection of records, usually masked, that is taken from another cluster into the local one or into a file.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'

/** The cluster or directory from which a slice is taken. It is never modified. */
export interface SliceSource {
  /** The display name. It is stored in the slice, so it must not contain a password. */
  readonly name: string
  readonly client: KafkaClient
  readonly registry: HttpAddress | null
  /** The log directory behind `client`, or null for a real cluster. */
  readonly directory: string | null
}

/** Shared by all steps of one slice. */
export interface SliceContext extends SliceSource {
  readonly signal: AbortSignal
  /** Decodes records for a filter. */
  readonly decodingOf?: ((topic: string) => Decoding) | undefined
  /** Adds a note for the user about something that is missing from the slice. */
  readonly note: (sentence: string) => void
}

const notesMax = 50

/** Collects up to `notesMax` distinct notes, and counts the rest. */
export function createNotes(): { readonly add: (sentence: string) => void; all(): string[] } {
  const notes = new Set<string>()
  let omittedCount = 0
  return {
    add(sentence) {
      if (notes.size < notesMax) notes.add(sentence)
      else if (!notes.has(sentence)) omittedCount += 1
    },
    all: () => [...notes, ...(omittedCount === 0 ? [] : [`There are ${omittedCount} more notes.`])],
  }
}
