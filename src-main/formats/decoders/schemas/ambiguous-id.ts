// Apicurio's registry has two kinds of ids, content ids and global ids, and a record does not say which kind it has. So the id 5 in a
// record may mean two different schemas. The app picks one of them, and calls the other the *rival*.
// This file warns the user about each value for which that choice matters.
import type { Decoder } from '../decoder.ts'

interface AmbiguousId {
  /** The number in the record. */
  readonly id: string
  /** How the id was read for the chosen schema. The default is a content id. */
  readonly idKind: 'content-id' | 'global-id' | undefined
  /** Throws if the rival schema cannot decode the value. */
  readonly decodeWithRival: (bytes: Uint8Array) => string
}

/** `decoder` belongs to the chosen schema. The result decodes in the same way, but its `describeGuess` also returns the warning. */
export function withAmbiguousIdWarning(decoder: Decoder, ambiguousId: AmbiguousId): Decoder {
  return {
    ...decoder,
    describeGuess: bytes => findWarning(decoder, ambiguousId, bytes) ?? decoder.describeGuess?.(bytes),
    // A shared decoding is a faster decoder that is reused for many values. The flag tells its users to still check each value.
    createSharedDecoding(bytes) {
      const sharedDecoding = decoder.createSharedDecoding?.(bytes)
      return sharedDecoding && { ...sharedDecoding, isIdAmbiguous: true }
    },
  }
}

/** Returns a warning if the rival schema decodes the value, and the chosen schema does not give the same text. */
function findWarning(decoder: Decoder, { id, idKind, decodeWithRival }: AmbiguousId, bytes: Uint8Array): string | undefined {
  const rivalText = tryDecode(() => decodeWithRival(bytes))
  if (rivalText === undefined || rivalText === tryDecode(() => decoder.decode(bytes))) return undefined
  const chosenKind = idKind === 'global-id' ? 'global' : 'content'
  const otherKind = idKind === 'global-id' ? 'content' : 'global'
  return `The schema is a guess: ${id} was read as Apicurio’s ${chosenKind} id, but the schema with this ${otherKind} id also fits.`
}

function tryDecode(decode: () => string): string | undefined {
  try {
    return decode()
  } catch {
    return undefined
  }
}
