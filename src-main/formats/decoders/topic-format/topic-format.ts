// Some formats cannot be recognised from a single value: the 8 bytes 00 00 00 00 00 00 04 d2 may be an int64, a float64 or anything else.
// This file guesses such formats from a sample of a topic's keys or values, which it takes from the records that are read anyway.
// The result is a list of decoders, here one that shows 1234, and at most one "hint", which tells the user that a guess is doubtful.
import { type DecoderInMenu, type DecoderName, findDecoderInfo } from '../../../contract/decoders.ts'
import type { FormatHint } from '../../../contract/views/records.ts'
import { openBrace } from '../../json/json-bytes.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import { SampledLayout } from '../streams/guess-layout.ts'
import { type Category, CategorySampler, copyExcerpt } from './category-sampler.ts'
import { declaredAvro, declaredAvroHint, declaresAvro } from './declared-avro.ts'
import type { RecordToDecode } from './guess.ts'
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
  readonly readOldestRecords: () => Promise<readonly RecordToDecode[]>
}

/** The two arguments read more records from the topic. Without them, there are no oldest records, and the usual format is unknown. */
export function createTopicFormat(
  fetchOldestRecords: () => Promise<readonly RecordToDecode[]> = () => Promise.resolve([]),
  usualFormatSource?: SampleSource,
): TopicFormat {
  let oldestRecords: Promise<readonly RecordToDecode[]> | undefined
  return {
    key: new SampledFormat('key'),
    value: new SampledFormat('value'),
    streams: new SampledLayout(),
    usual: new UsualFormatCache(usualFormatSource),
    readOldestRecords() {
      oldestRecords ??= fetchOldestRecords().catch(() => [])
      return oldestRecords
    },
  }
}

/** Only this many of the first values are checked for a suggestion: another decoder that would show more than the automatic one. */
const suggestionChecksMax = 16
/** This many of the first values are checked for having an unknown format. */
const unknownFormatChecksMax = 200
/** Besides its sample, the sampler gets up to this many other values of each batch of records, to check its guesses against. */
const comparisonValuesMax = 100

/** Returns the decoder of the schema that a key or value has, if any. */
type FindSchema = (bytes: Uint8Array, record: RecordToDecode) => Decoder | undefined

/** Tells a decoder that the bytes are a complete value, not just its beginning. */
const isWholeValue = true

const hasNumberSize = ({ length }: Uint8Array): boolean => length === 2 || length === 4 || length === 8

/** Guesses the format of keys or values that cannot be recognised one by one, such as numbers or text in a legacy encoding. */
export class SampledFormat {
  /** Tells the user that the format is doubtful, and offers other decoders. */
  hint: FormatHint | undefined
  readonly #part: 'key' | 'value'
  /** Groups values into categories, such as all values of 8 bytes, and guesses a format for each. */
  readonly #sampler: CategorySampler
  /** Hints that suggest another decoder to the user, one for each checked value that has such a suggestion. */
  readonly #suggestions: FormatHint[] = []
  #suggestionCheckCount = 0
  /** The format of the first sampled value that is shown as a number, if any. */
  #numberFormat: DecoderName | undefined
  /**
   * A value in an unknown binary format that does not have the size of a number. If the topic has one, the values that are shown as
   * numbers may just be short values of that same format.
   */
  #unknownFormatExample: Uint8Array | undefined
  #unknownFormatCheckCount = 0

  constructor(part: 'key' | 'value') {
    this.#part = part
    this.#sampler = new CategorySampler(part)
  }

  /** The guessed decoders. They are tried after schemas, and before the detection of single values. */
  get decoders(): readonly Decoder[] {
    return this.#sampler.decoders
  }

  /** A bit mask in which bit N is set if plain text of N bytes may turn out to be a number. */
  get numberSizes(): number {
    return this.#sampler.possibleNumberSizes
  }

  /** Whether values of this size may be shown as numbers or UUIDs even if they look like text, now or after more sampling. */
  mayBeNumber(sizeBytes: number): boolean {
    return this.#sampler.isSamplingOrDecoding(sizeBytes)
  }

  /** Whether one of the guessed decoders recognises this whole value. */
  appliesTo(bytes: Uint8Array): boolean {
    return this.decoders.length > 0 && this.decoders.some(decoder => decoder.recognise(bytes, isWholeValue) !== undefined)
  }

  /** Adds records to the sample, and updates `decoders` and `hint`. If `needsOldestRecords` is true, the caller must call `recheck`. */
  learn(records: readonly RecordToDecode[], findSchema: FindSchema): { readonly needsOldestRecords: boolean } {
    this.#addRecords(records, findSchema)
    return { needsOldestRecords: this.#sampler.listPendingRechecks().length > 0 }
  }

  /** Repeats the uncertain guesses with the topic's oldest records, so that they depend less on which records are being viewed. */
  recheck(oldestRecords: readonly RecordToDecode[], findSchema: FindSchema): void {
    this.#addRecords(oldestRecords, findSchema, this.#sampler.startRechecks())
  }

  #addRecords(records: readonly RecordToDecode[], findSchema: FindSchema, categoriesToRecheck: readonly Category[] = []): void {
    const changedCategories = new Set(categoriesToRecheck)
    const comparisonValues: Uint8Array[] = []
    for (const record of records) {
      const bytes = record[this.#part]
      if (bytes === null || bytes.length === 0) continue
      this.#checkForSuggestion(bytes, record, findSchema)
      this.#checkForUnknownFormat(bytes, record, findSchema)
      const category = this.#sampler.findCategoryToSample(bytes)
      if (category === undefined) {
        // The value is in no category that is still being sampled. It shows the sampler what else the topic contains.
        if (comparisonValues.length < comparisonValuesMax) comparisonValues.push(bytes)
      } else if (this.#needsGuess(bytes, record, findSchema)) {
        this.#sampler.add(category, bytes)
        changedCategories.add(category)
      }
    }
    if (changedCategories.size > 0) this.#updateGuesses(changedCategories, comparisonValues)
    this.hint = this.#chooseHint()
  }

  #needsGuess(bytes: Uint8Array, record: RecordToDecode, findSchema: FindSchema): boolean {
    return findSchema(bytes, record) === undefined && !this.#hasAvroContentType(record)
  }

  #hasAvroContentType({ headers }: RecordToDecode): boolean {
    return this.#part === 'value' && declaresAvro(headers)
  }

  /** Adds to `#suggestions` if another decoder would suit this value, or if its header says that it is Avro but its schema is unknown. */
  #checkForSuggestion(bytes: Uint8Array, record: RecordToDecode, findSchema: FindSchema): void {
    if (this.#suggestionCheckCount >= suggestionChecksMax) return
    const schemaDecoder = findSchema(bytes, record)
    const isAvroWithoutSchema =
      schemaDecoder === undefined && this.#hasAvroContentType(record) && declaredAvro.recognise(bytes, isWholeValue) !== undefined
    const suggestion = suggestDecoder(this.#part, bytes, schemaDecoder) ?? (isAvroWithoutSchema ? declaredAvroHint : undefined)
    this.#suggestionCheckCount += 1
    if (suggestion !== undefined) this.#suggestions.push(suggestion)
  }

  /** Keeps this value as `#unknownFormatExample`, if it is the first one that has no schema and that no decoder recognises. */
  #checkForUnknownFormat(bytes: Uint8Array, record: RecordToDecode, findSchema: FindSchema): void {
    if (this.#unknownFormatExample !== undefined || hasNumberSize(bytes)) return
    this.#unknownFormatCheckCount += 1
    const isAmongFirstValues = this.#unknownFormatCheckCount <= unknownFormatChecksMax
    const showsNumbers = this.#numberFormat !== undefined
    const startsLikeJson = bytes[0] === openBrace
    // Detection is slow, so later values are checked only if they could cast doubt on the numbers.
    const isWorthChecking = isAmongFirstValues || (showsNumbers && !startsLikeJson)
    if (isWorthChecking && findSchema(bytes, record) === undefined && this.#hasUnknownFormat(bytes))
      this.#unknownFormatExample = copyExcerpt(bytes)
  }

  /** Detection falls back to hex if it recognises no format. */
  #hasUnknownFormat(bytes: Uint8Array): boolean {
    return detectDecoder(bytes, this.decoders) === 'hex'
  }

  #updateGuesses(changedCategories: ReadonlySet<Category>, comparisonValues: readonly Uint8Array[]): void {
    this.#sampler.updateGuesses(changedCategories, comparisonValues)
    this.#numberFormat = this.#sampler.findNumberFormat()
    // The example may have turned out to be text in another encoding.
    const example = this.#unknownFormatExample
    if (example !== undefined && !this.#hasUnknownFormat(example)) this.#unknownFormatExample = undefined
  }

  /** A suggested decoder takes precedence over other hints if at least a quarter of the first values suggest one. */
  #chooseHint(): FormatHint | undefined {
    if (this.#suggestions.length >= this.#suggestionCheckCount / 4) return this.#suggestions[0]
    return this.#describeAmbiguity() ?? this.#describeDoubtfulNumbers()
  }

  #describeAmbiguity(): FormatHint | undefined {
    const ambiguities = this.#sampler.listAmbiguities()
    if (ambiguities[0] === undefined) return undefined
    // `current` is the chosen decoder, `others` would fit too, and `unsupported` names a possible format for which there is no decoder.
    const { current, unsupported } = ambiguities[0]
    const choices = [...new Set(ambiguities.flatMap(({ others }) => others))]
    const alternative = unsupported === undefined ? '' : `, but may be ${unsupported}`
    const text = `The format of the ${this.#part}s is ambiguous. They are shown as ${findDecoderInfo(current)?.title}${alternative}.`
    return { part: this.#part, text, current: current as DecoderInMenu, choices: choices as DecoderInMenu[] }
  }

  #describeDoubtfulNumbers(): FormatHint | undefined {
    if (this.#numberFormat === undefined || this.#unknownFormatExample === undefined) return undefined
    const text = `Some ${this.#part}s are shown as numbers only because of their size. They may have the same binary format as the others.`
    return { part: this.#part, text, current: this.#numberFormat as DecoderInMenu, choices: ['hex'] }
  }
}
