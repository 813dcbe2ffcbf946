// Tells our notation (avro-write.ts) from Avro's JSON encoding (avro-json.ts). Ours accepts tagged unions too, so the two can only disagree
// about bytes: at scale 2, the decimal "12" is 12.00 in ours, and the bytes 31 32, or 125.94, in Avro's.
import { bytesOfHexLiteral } from '../../../base/hex.ts'
import { oncePer } from '../../../base/once.ts'
import { DecodeError, SchemaMismatch } from '../decoder.ts'
import { parseDecimalDigits } from './avro-decimal.ts'
import { parsePrintedAvro, type PrintedAvro } from './avro-json.ts'
import { type AvroType, branchName, shortNameOf } from './avro-type.ts'
import { writeAvro } from './avro-write.ts'

/** What one text shows about the notation of its input. */
export interface NotationEvidence {
  /**
   * - `own`, `avro`: it can only be in that notation.
   * - `same`: both notations give the same bytes.
   * - `both`: they give different bytes.
   * - `avro-or-typo`: only Avro's encoding reads it, but that would also read a mistake such as "n/a" as a decimal.
   */
  readonly fits: 'own' | 'avro' | 'same' | 'both' | 'avro-or-typo'
  /** Whether it has tagged unions, unless its bytes are all written as ours are, like `0x1f`. */
  readonly hasTags: boolean
  /** Says how the notations differ, as in `"12" is 125.94 in Avro’s JSON encoding`. */
  readonly example: string
}

type ByteString = PrintedAvro['byteStrings'][number]

function listChildren(type: AvroType): readonly AvroType[] {
  if (type.kind === 'record') return type.fields.map(it => it.type)
  if (type.kind === 'union') return type.branches
  if (type.kind === 'array') return [type.items]
  return type.kind === 'map' ? [type.values] : []
}

const isBytes = ({ kind }: AvroType): boolean => kind === 'bytes' || kind === 'fixed'

/** Matches a member with one of these names, in any namespace. */
function toMemberPattern(names: readonly string[]): string {
  const alternatives = new Set(names.map(name => shortNameOf(name).replace(/\W/g, '.')))
  return names.length === 0 ? '(?!)' : String.raw`[".](?:${[...alternatives].join('|')})"\s*:\s*`
}

const analyseSchema = oncePer((root: AvroType) => {
  const found = new Set([root])
  for (const type of found) for (const child of listChildren(type)) found.add(child)
  const types = [...found]
  const branches = types.flatMap(type => (type.kind === 'union' ? type.branches : []))
  const fields = types.flatMap(type => (type.kind === 'record' ? type.fields : []))
  const bytesNames = [...branches.filter(isBytes).map(branchName), ...fields.filter(it => isBytes(it.type)).map(it => it.name)]
  const hasUnnamedBytes =
    isBytes(root) || types.some(it => (it.kind === 'array' || it.kind === 'map') && listChildren(it).some(isBytes))
  return {
    hasBytes: types.some(isBytes),
    byteStringPattern: new RegExp(hasUnnamedBytes ? '"' : `${toMemberPattern(bytesNames)}"`),
    evidencePattern: new RegExp(String.raw`\\[ubfnrt]|[\x7f-\x9f]|${toMemberPattern(branches.map(branchName))}`),
  }
})

/** Without `bytes` and `fixed`, our notation reads Avro's JSON encoding correctly. */
export const dependsOnNotation = (type: AvroType): boolean => analyseSchema(type).hasBytes

/** A quick test, which is false unless the text has a string for bytes, and also a tagged union or a control character. */
export function mayShowAvroJson(type: AvroType, text: string): boolean {
  const { hasBytes, byteStringPattern, evidencePattern } = analyseSchema(type)
  return hasBytes && byteStringPattern.test(text) && evidencePattern.test(text)
}

/** Returns the error if the text does not fit the schema. */
export function tryEncoding<Result>(encode: () => Result): Result | DecodeError {
  try {
    return encode()
  } catch (error) {
    if (error instanceof DecodeError) return error
    throw error
  }
}

/** Returns undefined if the text fits the type in neither notation. */
export function findNotationEvidence(type: AvroType, text: string): NotationEvidence | undefined {
  const own = tryEncoding(() => writeAvro(type, text))
  const printed = tryEncoding(() => parsePrintedAvro(type, text))
  if (printed instanceof DecodeError || printed.byteStrings.some(it => showBytes(it) === undefined))
    return own instanceof DecodeError ? undefined : { fits: 'own', hasTags: false, example: '' }
  const { hasTaggedUnion, byteStrings, binary } = printed
  const foreignStrings = byteStrings.filter(it => bytesOfHexLiteral(it.text) === undefined)
  const hasTags = hasTaggedUnion && (byteStrings.length === 0 || foreignStrings.length > 0)
  const first = foreignStrings[0] ?? byteStrings[0]
  if (first === undefined || (own instanceof Uint8Array && Buffer.compare(own, binary) === 0))
    return { fits: 'same', hasTags, example: '' }
  const example = `${abbreviate(JSON.stringify(first.text))} is ${abbreviate(showBytes(first) ?? '')} in Avro’s JSON encoding`
  if (own instanceof Uint8Array) return { fits: 'both', hasTags, example }
  // A number with too many digits is a mistake in our notation, even beside a tagged union.
  const isCertain = foreignStrings.some(it => /\p{Cc}/u.test(it.text) || (hasTags && parseDecimalDigits(it.text) === undefined))
  return { fits: isCertain ? 'avro' : 'avro-or-typo', hasTags, example: `${example}; as plain JSON, the value ${own.message}` }
}

const exampleCharsMax = 40

const abbreviate = (text: string): string => (text.length > exampleCharsMax ? `${text.slice(0, exampleCharsMax)}…` : text)

/** Undefined if the bytes are not a value of their logical type, such as a decimal with too many digits. */
function showBytes({ type, text }: ByteString): string | undefined {
  const bytes = Buffer.from(text, 'latin1')
  const logical = type.kind === 'bytes' || type.kind === 'fixed' ? type.logical : undefined
  return logical === undefined ? `0x${bytes.toString('hex', 0, exampleCharsMax)}` : logical.show(bytes)
}

/** Whether a text that our notation reads may well be in Avro's JSON encoding, and would then mean something else. */
export const isAmbiguous = (evidence: NotationEvidence | undefined): evidence is NotationEvidence =>
  evidence?.fits === 'both' && evidence.hasTags

/** Like `writeAvro`, for a user's text. Rejects an ambiguous one, so a caller that knows the notation must convert it first. */
export const writeUnambiguousAvro: typeof writeAvro = (type, text, onDoubt, copy) => {
  const evidence = mayShowAvroJson(type, text) ? findNotationEvidence(type, text) : undefined
  if (!isAmbiguous(evidence)) return writeAvro(type, text, onDoubt, copy)
  const advice = 'Write decimals as numbers, and union values without their type'
  throw new SchemaMismatch('Avro', `it can be read in two ways, because ${evidence.example}. ${advice}`)
}
