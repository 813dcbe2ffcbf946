// Chooses the pseudonym of a text that contains UUIDs or hashes, such as `order/<UUID>`. Each id gets the pseudonym that it has on its own
// (`replaceHexId`), so that it can still be joined with other fields. The words around the ids are masked separately.
// If the text is a record key, its pseudonym must hash to the same partition, which the original's `partitionFilter` checks. A partition
// depends on the whole text, so the pieces are masked without regard to it. A few characters are then inserted to reach the partition.
// Users join masked data with that of earlier runs, so no change in this file may alter a pseudonym.
import { anyPartition } from './domain.ts'
import { splitAtHexIds } from './hex-ids.ts'
import { drawTexts, findAcceptable, mustKeepPartition, triesFactor, type Original } from './pick-candidate.ts'
import { withoutRange } from './replace-number.ts'
import { listPlainAlphabets, lowercase } from './same-shape.ts'

const optionalTraceVersion = String.raw`(?:[\da-f]{2}-)?`
/** A trace id of 16 or 32 hex digits, and a span id of 16. */
const traceAndSpanId = String.raw`(?:[\da-f]{16}){1,2}[-:][\da-f]{16}`
const traceFlagsOrParentId = String.raw`[-:](?:[\da-f]{1,2}|[\da-f]{16})`
/** The tracing headers of W3C, Zipkin and Jaeger, such as `00-<trace id>-<span id>-01`. */
const traceContextPattern = new RegExp(`^${optionalTraceVersion}${traceAndSpanId}(?:${traceFlagsOrParentId}){0,2}$`)

/** Splits the text between two ids into the words to mask, and what is kept around them: `/items/0x` gives `/`, `items` and `/0x`. */
const betweenIdsPattern = /^(?<before>[^\p{L}\d]*)(?<words>.*?)(?<after>[^\p{L}\d]?(?:0x)?)$/su

/** Returns undefined if the text contains no UUID or hash. `replaceWords` returns the pseudonym of the words between two ids. */
export function replaceAroundIds(original: Original, replaceWords: (words: Original) => string): string | undefined {
  const { text, type, domain, replaceHexId } = original
  if (type !== 'text') return undefined
  // The version and flags stay: they describe no person, and tracing tools would drop a trace with other values.
  if (traceContextPattern.test(text)) return text.replace(/[\da-f]{16,}/g, replaceHexId)
  const { scheme, rest: afterScheme } = splitUrlScheme(text)
  const pieces = splitAtHexIds(afterScheme)
  if (pieces === undefined) return undefined

  const wordContext = { ...original, domain: withoutRange(domain), partitionFilter: anyPartition }
  let result = scheme
  // Characters can be inserted after the first masked words, where they change no id.
  let insertionAt: number | undefined
  for (const { text: piece, isId } of pieces) {
    if (isId) {
      result += replaceHexId(piece)
      continue
    }
    const match = betweenIdsPattern.exec(piece) as RegExpExecArray
    const { before, words, after } = match.groups as Record<'before' | 'words' | 'after', string>
    result += before + replaceWords({ ...wordContext, text: words })
    if (words !== '') insertionAt ??= result.length
    result += after
  }
  if (insertionAt === undefined) return result
  return extendToKeepPartition(original, result.slice(0, insertionAt), result.slice(insertionAt))
}

/** Inserts characters between the two parts, so that the key keeps its partition. Replacing characters could make two keys equal. */
function extendToKeepPartition(original: Original, front: string, back: string): string {
  if (!mustKeepPartition(original.partitionFilter)) return front + back
  // The insertion is of the same kind as the character before it: digits after a digit, for example.
  const alphabet = listPlainAlphabets(front.slice(-1)).find(characters => characters.length > 1) ?? lowercase
  // With 6 partitions, 6 tries are expected and at most 240 are made. The insertion is long enough to differ in each: three digits for 240.
  const triesMax = original.partitionFilter.expectedTries * triesFactor
  const length = Math.ceil(Math.log(triesMax) / Math.log(alphabet.length))
  const nextInsertion = drawTexts(original, Array<string>(length).fill(alphabet))
  return findAcceptable(() => front + nextInsertion() + back, original)
}

/** The start of a URL or URN, if something follows it. */
const schemePattern = /^(?:(?:https?|wss?|ftp|s3|file):\/\/|urn:uuid:|urn:)(?=.)/

/** The scheme is empty unless the text is a URL. In a URL, `%` becomes `-`, because masking could turn `%2F` into the invalid `%7Q`. */
export function splitUrlScheme(text: string): { readonly scheme: string; readonly rest: string } {
  const scheme = schemePattern.exec(text)?.[0] ?? ''
  return { scheme, rest: scheme === '' ? text : text.slice(scheme.length).replaceAll('%', '-') }
}
