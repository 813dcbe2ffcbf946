import { isUtf8 } from 'node:buffer'
import { type DecoderInMenu, findDecoderInfo } from '../../../contract/decoders.ts'
import type { FormatHint } from '../../../contract/views/records.ts'
import type { LogRecord } from '../../log-record.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import { hasControlBytes } from '../text.ts'
import { type Guess, isSelfDescribing, isTextName, type SampledValue } from './guess.ts'
import { guessEncoding } from './guess-encoding.ts'
import { type FixedSize, fixedSizes, guessFixedSize } from './guess-fixed-size.ts'
import { suggestDecoder } from './suggest-decoder.ts'

export type SampledRecord = Pick<LogRecord, 'key' | 'value' | 'headers'>

/** The formats of a topic's keys and values. Decodings that share it show the same bytes in the same way. */
export interface TopicFormat {
  readonly key: SampledFormat
  readonly value: SampledFormat
  /** Reads some more records, at most once. Never rejects. */
  readMore(): Promise<readonly SampledRecord[]>
}

export function createTopicFormat(readSample: () => Promise<readonly SampledRecord[]> = () => Promise.resolve([])): TopicFormat {
  let sample: Promise<readonly SampledRecord[]> | undefined
  return {
    key: new SampledFormat('key'),
    value: new SampledFormat('value'),
    readMore: () => (sample ??= readSample().catch(() => [])),
  }
}

/** A group of values that cannot be told apart one by one. Each is decided when its first value appears, which may be late in a scan. */
type Group = FixedSize | 'encoding'
const groups: readonly Group[] = [...fixedSizes, 'encoding']

/** A group's guess is final after this many distinct values, or after `sampleMax` values. */
const enoughValues = 16
const sampleMax = 200
const excerptBytes = 1_024

const toBits = (sizes: readonly number[]): number => sizes.reduce((bits, size) => bits | (1 << size), 0)

/** Chooses the format of keys or values from the records that are read anyway. */
export class SampledFormat {
  /** These are tried after schemas, and before the detection of single values. */
  decoders: readonly Decoder[] = []
  hint: FormatHint | undefined
  readonly #part: 'key' | 'value'
  readonly #guesses = new Map<Group, Guess>()
  /** The sizes that are still being sampled, and those that have a decoder. They are bits, because every record of a scan is tested. */
  #openSizes = toBits(fixedSizes)
  #decodedSizes = 0
  #isEncodingOpen = true
  readonly #counts = new Map<Group, number>()
  readonly #sample = new Map<string, SampledValue>()
  /** What each of the first values suggests. */
  readonly #first: (FormatHint | undefined)[] = []

  constructor(part: 'key' | 'value') {
    this.#part = part
  }

  /** The sizes at which plain text may turn out to be a number, as bits. */
  get numberSizes(): number {
    return this.#decodedSizes | toBits(fixedSizes.filter(size => !this.#guesses.has(size)))
  }

  appliesTo(bytes: Uint8Array): boolean {
    return this.decoders.length > 0 && this.decoders.some(decoder => decoder.recognise(bytes, true) !== undefined)
  }

  /** Adds records to the sample, except those that a schema describes. Returns true if they were too few to decide on. */
  learn(
    records: readonly SampledRecord[],
    findSchema: (bytes: Uint8Array, record: SampledRecord) => Decoder | undefined,
  ): boolean {
    const open = new Set<Group>()
    const context: Uint8Array[] = []
    for (const record of records) {
      const bytes = record[this.#part]
      if (bytes === null || bytes.length === 0) continue
      if (this.#first.length < enoughValues) this.#first.push(suggestDecoder(this.#part, bytes, findSchema(bytes, record)))
      const group = this.#findOpenGroup(bytes)
      if (group === undefined) {
        if (context.length < sampleMax / 2) context.push(bytes)
      } else if (findSchema(bytes, record) === undefined) {
        open.add(group)
        const count = (this.#counts.get(group) ?? 0) + 1
        this.#counts.set(group, count)
        if (count === sampleMax) this.#close(group)
        this.#add(bytes)
      }
    }
    const needsMore = open.size > 0 && this.#decideAll(open, context)
    const suggestions = this.#first.filter(it => it !== undefined)
    this.hint = suggestions.length * 4 >= this.#first.length ? suggestions[0] : this.#describeDoubt()
    return needsMore
  }

  #findOpenGroup(bytes: Uint8Array): Group | undefined {
    const bit = bytes.length <= 16 ? 1 << bytes.length : 0
    // Zero is the same in every type.
    if ((bit & this.#openSizes) !== 0) return bytes.some(byte => byte !== 0) ? (bytes.length as FixedSize) : undefined
    return this.#isEncodingOpen && (bit & this.#decodedSizes) === 0 && mayBeEncodedText(bytes) ? 'encoding' : undefined
  }

  #close(group: Group): void {
    if (group === 'encoding') this.#isEncodingOpen = false
    else this.#openSizes &= ~(1 << group)
  }

  #decideAll(open: Set<Group>, context: readonly Uint8Array[]): boolean {
    for (const bytes of context) if (this.#sample.size < 2 * sampleMax) this.#add(bytes)
    // Text in another encoding may have the size of a number.
    if (this.#isEncodingOpen) open.add('encoding')
    const needsMore = groups.filter(group => open.has(group)).map(group => this.#decide(group))
    this.decoders = groups.flatMap(group => this.#guesses.get(group)?.decoder ?? [])
    this.#decodedSizes = toBits(fixedSizes.filter(size => this.#guesses.get(size)?.decoder !== undefined))
    return needsMore.includes(true)
  }

  #add(bytes: Uint8Array): void {
    const excerpt = excerptOf(bytes)
    const name = excerpt.toString('latin1')
    if (this.#sample.has(name)) return
    const format = detectDecoder(bytes)
    const isOtherFormat = format === 'protobuf' || (isSelfDescribing(format) && !isTextName(format))
    this.#sample.set(name, { bytes: excerpt, format, isEncodedText: !isOtherFormat && mayBeEncodedText(bytes) })
  }

  #decide(group: Group): boolean {
    const isNumber = ({ bytes }: SampledValue) => this.#guesses.get(bytes.length as FixedSize)?.decoder !== undefined
    const all = [...this.#sample.values()].filter(value => group !== 'encoding' || !isNumber(value))
    const isMember = (value: SampledValue) => (group === 'encoding' ? value.isEncodedText : value.bytes.length === group)
    const values = all.filter(value => isMember(value) && value.bytes.some(byte => byte !== 0))
    const others = all.filter(value => !isMember(value))
    const guess = group === 'encoding' ? guessEncoding(values, others) : guessFixedSize(group, values, others)
    this.#guesses.set(group, guess)
    if (values.length >= enoughValues) this.#close(group)
    const count = this.#counts.get(group) ?? 0
    // A few bytes can look like anything, unless they begin with zero.
    const isTiny = group !== 'encoding' && count * group < 7 && values.every(({ bytes }) => bytes[0] !== 0)
    return Math.max(count, values.length) < enoughValues && (guess.doubt !== undefined || isTiny)
  }

  #describeDoubt(): FormatHint | undefined {
    const doubts = groups.flatMap(group => this.#guesses.get(group)?.doubt ?? [])
    if (doubts[0] === undefined) return undefined
    const { current } = doubts[0]
    const choices = [...new Set(doubts.flatMap(({ others }) => others))]
    const text = `The format of the ${this.#part}s is ambiguous. They are shown as ${findDecoderInfo(current)?.title}.`
    return { part: this.#part, text, current: current as DecoderInMenu, choices: choices as DecoderInMenu[] }
  }
}

/** Values with a schema id are ruled out by their first byte. For short ASCII, a loop is faster than the native check. */
function mayBeEncodedText(bytes: Uint8Array): boolean {
  let bits = bytes.length > 24 ? 0x80 : 0
  for (let at = 0; at < bytes.length && bits < 0x80; at += 1) bits |= bytes[at] as number
  return bits >= 0x80 && bytes[0] !== 0 && !isUtf8(bytes) && !hasControlBytes(bytes)
}

/** Copies a value. Of a long one, it keeps the start and the part from the first non-ASCII byte on. */
function excerptOf(bytes: Uint8Array): Buffer {
  if (bytes.length <= excerptBytes) return Buffer.from(bytes)
  const from = bytes.findIndex(byte => byte >= 0x80) - 16
  if (from <= 16) return Buffer.from(bytes.subarray(0, excerptBytes))
  return Buffer.concat([bytes.subarray(0, 16), bytes.subarray(from, from + excerptBytes)])
}
