// Guesses the format of keys and values that cannot be recognised one by one, such as numbers or text in a legacy encoding.
// Values are sampled by "shape": one shape for each size that a number or UUID can have, and one for text that is not UTF-8. Each
// shape gets its own guess. A shape is "open" while its values are still being sampled, so that its guess may change.
// Example: after 16 distinct 8-byte values like 00 00 00 00 00 00 04 d2, shape 8 is closed with the guess int64, and `decoders`
// shows that value as 1234. If a guess is ambiguous, `hint` tells the user and offers other decoders.
import { isUtf8 } from 'node:buffer'
import { type DecoderInMenu, type DecoderName, findDecoderInfo } from '../../../contract/decoders.ts'
import type { FormatHint } from '../../../contract/views/records.ts'
import { openBrace } from '../../json/json-bytes.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import { SampledLayout } from '../streams/guess-layout.ts'
import { hasControlBytes } from '../text.ts'
import { declaredAvro, declaredAvroHint, declaresAvro } from './declared-avro.ts'
import { type Guess, isSelfDescribing, isTextName, type RecordToDecode, type SampledValue } from './guess.ts'
import { guessEncoding } from './guess-encoding.ts'
import { type FixedSize, fixedSizes, guessFixedSize } from './guess-fixed-size.ts'
import { suggestDecoder } from './suggest-decoder.ts'
import { type SampleSource, UsualFormatCache } from './usual-format-cache.ts'

/** The formats of a topic's keys and values. Decodings that share it show the same bytes in the same way. */
export interface TopicFormat {
  readonly key: SampledFormat
  readonly value: SampledFormat
  /** What Kafka Streams has added to the keys and values, such as windows. */
  readonly streams: SampledLayout
  /** The format that most records have, against which malformed ones are recognised. */
  readonly usual: UsualFormatCache
  /** Reads the topic's oldest records, at most once. Never rejects. */
  readonly readMore: () => Promise<readonly RecordToDecode[]>
}

export function createTopicFormat(
  readSample: () => Promise<readonly RecordToDecode[]> = () => Promise.resolve([]),
  usualFormatSource?: SampleSource,
): TopicFormat {
  let sample: Promise<readonly RecordToDecode[]> | undefined
  return {
    key: new SampledFormat('key'),
    value: new SampledFormat('value'),
    streams: new SampledLayout(),
    usual: new UsualFormatCache(usualFormatSource),
    readMore() {
      sample ??= readSample().catch(() => [])
      return sample
    },
  }
}

/** A shape is decided when its first value appears, which may be late in a scan. */
type Shape = FixedSize | 'encoding'
const shapes: readonly Shape[] = [...fixedSizes, 'encoding']

/** A shape's guess is final after this many distinct values, or after `sampleMax` values. */
const distinctValuesMax = 16
const sampleMax = 200
/** This many values at the start are checked for a decoder to suggest. */
const suggestionChecksMax = 16
/** This many values are checked for having any known format. */
const recognitionChecksMax = 200
/** The limits for values of no open shape, which a guess compares its own values with: per call of `learn`, and of the whole sample. */
const otherValuesMax = sampleMax / 2
const sampleWithOtherValuesMax = 2 * sampleMax
const excerptBytes = 1_024

/** Returns a bit mask in which bit N stands for a size of N bytes. Masks are used because every record of a scan is tested. */
const toSizeMask = (sizes: readonly number[]): number => sizes.reduce((bits, size) => bits | (1 << size), 0)

const numberSizeMask = toSizeMask([2, 4, 8])
const numberBytesMax = 8
const fixedSizeMax = 16
/** Fewer sampled bytes of a shape than this are too little evidence for a guess. */
const evidenceBytesMin = 7

/** Chooses the format of keys or values from the records that are read anyway. */
export class SampledFormat {
  /** These are tried after schemas, and before the detection of single values. */
  decoders: readonly Decoder[] = []
  hint: FormatHint | undefined
  readonly #part: 'key' | 'value'
  readonly #guesses = new Map<Shape, Guess>()
  /** A mask of the sizes that are open: their values are still being sampled, so their guess may change. */
  #openSizes = toSizeMask(fixedSizes)
  /** A mask of the sizes whose guess has a decoder. */
  #decodedSizes = 0
  #isEncodingOpen = true
  /** How many values of each shape have been sampled. */
  readonly #countsByShape = new Map<Shape, number>()
  /** An uncertain guess is checked once against the topic's oldest records, so that it depends less on the range being read. */
  readonly #oldestChecks = new Map<Shape, 'pending' | 'done'>()
  /** The distinct sampled values, by their bytes as Latin-1 text. */
  readonly #sample = new Map<string, SampledValue>()
  /** The decoder that each of the first values suggests, if any. */
  readonly #firstSuggestions: (FormatHint | undefined)[] = []
  /** The format of the first sampled value that is shown as a number, if any. */
  #numberFormat: DecoderName | undefined
  /** A value that no format fits. It suggests that the values shown as numbers may really be the same kind of binary data. */
  #unrecognisedValue: Uint8Array | undefined
  #recognitionChecks = 0

  constructor(part: 'key' | 'value') {
    this.#part = part
  }

  /** A bit mask in which bit N is set if plain text of N bytes may turn out to be a number. */
  get numberSizes(): number {
    return this.#decodedSizes | toSizeMask(fixedSizes.filter(size => !this.#guesses.has(size)))
  }

  /** Whether UTF-8 text of this size neither adds to the sample nor may be shown as something else. */
  ignoresText(sizeBytes: number): boolean {
    return sizeBytes > fixedSizeMax || ((1 << sizeBytes) & (this.#openSizes | this.#decodedSizes)) === 0
  }

  appliesTo(bytes: Uint8Array): boolean {
    return this.decoders.length > 0 && this.decoders.some(decoder => decoder.recognise(bytes, true) !== undefined)
  }

  /**
   * Adds records to the sample and updates `decoders` and `hint`. Values for which `findSchema` has a decoder need no guess.
   * Returns true if a guess is uncertain. The caller then passes the topic's oldest records, with `areOldest` set.
   */
  learn(
    records: readonly RecordToDecode[],
    findSchema: (bytes: Uint8Array, record: RecordToDecode) => Decoder | undefined,
    areOldest: boolean,
  ): boolean {
    const shapesToDecide = new Set<Shape>(areOldest ? this.#listShapesAwaitingOldest() : [])
    for (const shape of shapesToDecide) this.#reopen(shape)
    // Values of no open shape. A guess compares its own values with them.
    const otherValues: Uint8Array[] = []
    for (const record of records) {
      const bytes = record[this.#part]
      if (bytes === null || bytes.length === 0) continue
      if (this.#firstSuggestions.length < suggestionChecksMax)
        this.#firstSuggestions.push(this.#suggest(bytes, record, findSchema(bytes, record)))
      const isUnrecognised =
        this.#takeRecognitionCheck(bytes) &&
        findSchema(bytes, record) === undefined &&
        detectDecoder(bytes, this.decoders) === 'hex'
      if (isUnrecognised) this.#unrecognisedValue = copyExcerpt(bytes)
      const shape = this.#findOpenShape(bytes)
      if (shape === undefined) {
        if (otherValues.length < otherValuesMax) otherValues.push(bytes)
      } else if (findSchema(bytes, record) === undefined && !this.#isDeclaredAvro(record)) {
        shapesToDecide.add(shape)
        this.#countValue(shape)
        this.#addToSample(bytes)
      }
    }
    if (shapesToDecide.size > 0) this.#decideAll(shapesToDecide, otherValues)
    this.hint = this.#chooseHint()
    return this.#listShapesAwaitingOldest().length > 0
  }

  #countValue(shape: Shape): void {
    const count = (this.#countsByShape.get(shape) ?? 0) + 1
    this.#countsByShape.set(shape, count)
    if (count === sampleMax) this.#close(shape)
  }

  /** A suggested decoder takes precedence over other hints if at least a quarter of the first values suggest one. */
  #chooseHint(): FormatHint | undefined {
    const suggestions = this.#firstSuggestions.filter(it => it !== undefined)
    if (suggestions.length >= this.#firstSuggestions.length / 4) return suggestions[0]
    return this.#describeAmbiguity() ?? this.#describeMixture()
  }

  #isDeclaredAvro({ headers }: RecordToDecode): boolean {
    return this.#part === 'value' && declaresAvro(headers)
  }

  #suggest(bytes: Uint8Array, record: RecordToDecode, schemaDecoder: Decoder | undefined): FormatHint | undefined {
    const lacksSchema =
      schemaDecoder === undefined && this.#isDeclaredAvro(record) && declaredAvro.recognise(bytes, true) !== undefined
    return suggestDecoder(this.#part, bytes, schemaDecoder) ?? (lacksSchema ? declaredAvroHint : undefined)
  }

  /**
   * Returns whether to check if this value has any known format, and counts the check. Checking is slow, so after
   * `recognitionChecksMax` values it continues only in topics with numbers, and skips values that start like JSON.
   */
  #takeRecognitionCheck(bytes: Uint8Array): boolean {
    const hasNumberSize = bytes.length <= numberBytesMax && ((1 << bytes.length) & numberSizeMask) !== 0
    if (this.#unrecognisedValue !== undefined || hasNumberSize) return false
    this.#recognitionChecks += 1
    return this.#recognitionChecks <= recognitionChecksMax || (this.#numberFormat !== undefined && bytes[0] !== openBrace)
  }

  #describeMixture(): FormatHint | undefined {
    if (this.#numberFormat === undefined || this.#unrecognisedValue === undefined) return undefined
    const text = `Some ${this.#part}s are shown as numbers only because of their size. They may have the same binary format as the others.`
    return { part: this.#part, text, current: this.#numberFormat as DecoderInMenu, choices: ['hex'] }
  }

  #listShapesAwaitingOldest(): Shape[] {
    return shapes.filter(shape => this.#oldestChecks.get(shape) === 'pending')
  }

  #reopen(shape: Shape): void {
    this.#oldestChecks.set(shape, 'done')
    if (shape === 'encoding') this.#isEncodingOpen = true
    else this.#openSizes |= 1 << shape
  }

  /** Returns the value's shape, or undefined if it has none that is still being sampled. */
  #findOpenShape(bytes: Uint8Array): Shape | undefined {
    const sizeBit = bytes.length <= fixedSizeMax ? 1 << bytes.length : 0
    // A value of only zeros is 0 in every number type, so it is no evidence.
    if ((sizeBit & this.#openSizes) !== 0) return bytes.some(byte => byte !== 0) ? (bytes.length as FixedSize) : undefined
    return this.#isEncodingOpen && (sizeBit & this.#decodedSizes) === 0 && mayBeEncodedText(bytes) ? 'encoding' : undefined
  }

  #close(shape: Shape): void {
    if (shape === 'encoding') this.#isEncodingOpen = false
    else this.#openSizes &= ~(1 << shape)
  }

  #decideAll(shapesToDecide: Set<Shape>, otherValues: readonly Uint8Array[]): void {
    for (const bytes of otherValues) if (this.#sample.size < sampleWithOtherValuesMax) this.#addToSample(bytes)
    // Text in another encoding may have the size of a number.
    if (this.#isEncodingOpen) shapesToDecide.add('encoding')
    for (const shape of shapes) if (shapesToDecide.has(shape)) this.#decide(shape)
    this.decoders = shapes.flatMap(shape => this.#guesses.get(shape)?.decoder ?? [])
    this.#decodedSizes = toSizeMask(fixedSizes.filter(size => this.#guesses.get(size)?.decoder !== undefined))
    this.#numberFormat = [...this.#sample.values()]
      .filter(({ bytes }) => bytes.length <= numberBytesMax)
      .map(({ bytes }) => detectDecoder(bytes, this.decoders))
      .find(name => /^(?:int|float)/.test(name))
    // The unrecognised value may have turned out to be text in another encoding.
    if (this.#unrecognisedValue !== undefined && detectDecoder(this.#unrecognisedValue, this.decoders) !== 'hex')
      this.#unrecognisedValue = undefined
  }

  /** Adds a value to the sample, or counts it again. A value in a binary format, such as Protobuf, is never taken for encoded text. */
  #addToSample(bytes: Uint8Array): void {
    const excerpt = copyExcerpt(bytes)
    const sampleKey = excerpt.toString('latin1')
    const sampledValue = this.#sample.get(sampleKey)
    if (sampledValue !== undefined) {
      sampledValue.count += 1
      return
    }
    const format = detectDecoder(bytes)
    const isBinaryFormat = format === 'protobuf' || (isSelfDescribing(format) && !isTextName(format))
    this.#sample.set(sampleKey, { bytes: excerpt, format, isEncodedText: !isBinaryFormat && mayBeEncodedText(bytes), count: 1 })
  }

  #decide(shape: Shape): void {
    const isNumber = ({ bytes }: SampledValue) => this.#guesses.get(bytes.length as FixedSize)?.decoder !== undefined
    // Values that are shown as numbers must not influence the guess of the encoding.
    const candidates = [...this.#sample.values()].filter(value => shape !== 'encoding' || !isNumber(value))
    const hasShape = (value: SampledValue) => (shape === 'encoding' ? value.isEncodedText : value.bytes.length === shape)
    const values = candidates.filter(value => hasShape(value) && value.bytes.some(byte => byte !== 0))
    const otherValues = candidates.filter(value => !hasShape(value))
    const guess =
      shape === 'encoding' ? guessEncoding(values, otherValues) : guessFixedSize(shape, values, otherValues, this.#part)
    this.#guesses.set(shape, guess)
    const count = this.#countsByShape.get(shape) ?? 0
    if (values.length >= distinctValuesMax || count >= sampleMax) this.#close(shape)
    // A few bytes can look like anything, unless they begin with zero as small integers do.
    const lacksEvidence = shape !== 'encoding' && count * shape < evidenceBytesMin && values.every(({ bytes }) => bytes[0] !== 0)
    const isUncertain = guess.ambiguity !== undefined || lacksEvidence
    if (isUncertain && !this.#oldestChecks.has(shape)) this.#oldestChecks.set(shape, 'pending')
  }

  #describeAmbiguity(): FormatHint | undefined {
    const ambiguities = shapes.flatMap(shape => this.#guesses.get(shape)?.ambiguity ?? [])
    if (ambiguities[0] === undefined) return undefined
    const { current, unsupported } = ambiguities[0]
    const choices = [...new Set(ambiguities.flatMap(({ others }) => others))]
    const alternative = unsupported === undefined ? '' : `, but may be ${unsupported}`
    const text = `The format of the ${this.#part}s is ambiguous. They are shown as ${findDecoderInfo(current)?.title}${alternative}.`
    return { part: this.#part, text, current: current as DecoderInMenu, choices: choices as DecoderInMenu[] }
  }
}

/** Whether the bytes may be text in an encoding other than UTF-8. */
function mayBeEncodedText(bytes: Uint8Array): boolean {
  const mayHaveSchemaId = bytes[0] === 0
  // For up to 24 bytes, a loop rules out ASCII faster than the native check below.
  if (mayHaveSchemaId || (bytes.length <= 24 && isAscii(bytes))) return false
  return !isUtf8(bytes) && !hasControlBytes(bytes)
}

function isAscii(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += 1) if ((bytes[at] as number) >= 0x80) return false
  return true
}

/** An excerpt keeps this many bytes of the value's start, and as many before its first non-ASCII byte. */
const contextBytes = 16

/** Copies a value. Of a long one, it keeps the start and the part around the first non-ASCII byte, which shows the encoding. */
function copyExcerpt(bytes: Uint8Array): Buffer {
  if (bytes.length <= excerptBytes) return Buffer.from(bytes)
  const from = bytes.findIndex(byte => byte >= 0x80) - contextBytes
  if (from <= contextBytes) return Buffer.from(bytes.subarray(0, excerptBytes))
  return Buffer.concat([bytes.subarray(0, contextBytes), bytes.subarray(from, from + excerptBytes)])
}
