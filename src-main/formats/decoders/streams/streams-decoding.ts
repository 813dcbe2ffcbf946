import { parseStreamsChoice, type StreamsChoice } from '../../../contract/decoders.ts'
import type { FormatHint } from '../../../contract/views/records.ts'
import { decodeFormatted } from '../decode.ts'
import type { ChosenDecoder, DecodingChoice, InnerDecoding, Part, PartDecoding } from '../decoding.ts'
import { noShortcuts, unlessWrapped } from '../shortcuts.ts'
import { createTopicFormat, SampledFormat, type TopicFormat } from '../topic-format/topic-format.ts'
import type { RecordToDecode } from '../topic-format/guess.ts'
import { isOuterJoinStore, type KeyedSample } from './guess-layout.ts'
import { splitJoinValues, splitKey, splitRecentKey, type StreamsKey } from './streams-key.ts'
import { decodeInner, decodeWhole, formatAsJson, formatPreview, type Unwrapped } from './streams-text.ts'

type CreateInner = (choice: DecodingChoice, format: TopicFormat) => InnerDecoding

/** Removes what Kafka Streams adds to keys and values, and leaves the rest to another decoding. Other bytes pass through. */
export function createStreamsDecoding(choice: DecodingChoice, format: TopicFormat, createInner: CreateInner): PartDecoding {
  const wrapping = new Wrapping(choice, format, createInner)
  const { inner } = wrapping
  return {
    needsSchemas: inner.needsSchemas,
    guessesKeys: inner.guessesKeys,
    numberSizes: inner.numberSizes,
    shortcuts: {
      key: unlessWrapped(inner.shortcuts.key, () => wrapping.wrapsKeys),
      value: wrapping.wrapsValues ? noShortcuts : inner.shortcuts.value,
    },
    hints: () => wrapping.listHints(),
    async prepare(given) {
      const records = [...given]
      await wrapping.learn(records)
      return await inner.prepare(wrapping.unwrapRecords(records))
    },
    findSchemaProblem: (part, record) =>
      wrapping.unwrapRecords([record]).flatMap(it => inner.findSchemaProblem(part, it) ?? [])[0],
    preview(part, bytes, context) {
      const unwrapped = wrapping.unwrap(part, bytes)
      const preview =
        unwrapped === undefined ? inner.preview(part, bytes, context) : formatPreview(unwrapped, bytes, inner, context)
      const hint = wrapping.adaptHint(part, preview.hint)
      return hint === preview.hint || hint === undefined ? preview : { ...preview, hint }
    },
    whole(part, bytes, context) {
      const unwrapped = wrapping.unwrap(part, bytes)
      return unwrapped === undefined ? inner.whole(part, bytes, context) : decodeWhole(unwrapped, bytes, inner, context)
    },
    text(part, bytes, context) {
      const unwrapped = wrapping.unwrap(part, bytes)
      if (unwrapped === undefined) return inner.text(part, bytes, context)
      return decodeFormatted(Buffer.from(formatAsJson(unwrapped, inner, context)), 'json')
    },
    compact(part, bytes, context) {
      const unwrapped = wrapping.unwrap(part, bytes)
      return unwrapped === undefined ? inner.compact(part, bytes, context) : formatAsJson(unwrapped, inner, context)
    },
    spans: (part, bytes, context) =>
      wrapping.unwrap(part, bytes) === undefined ? inner.spans(part, bytes, context) : 'it is in a format of Kafka Streams',
    isBinary: (part, bytes, context) => wrapping.unwrap(part, bytes) !== undefined || inner.isBinary(part, bytes, context),
    // An import could not restore the bytes from the JSON.
    isUnreadable: (part, bytes, context) =>
      wrapping.unwrap(part, bytes) !== undefined || inner.isUnreadable(part, bytes, context),
    listKeyForms(bytes, context) {
      const key = wrapping.unwrapKey(bytes)
      return key && [decodeInner('key', key.inner, inner, context).text, formatPreview(key, bytes, inner, context).text]
    },
  }
}

/** Decides which keys and values are wrapped: as the user chose, or as the topic's name and sample suggest. */
class Wrapping {
  readonly inner: InnerDecoding
  readonly #choice: DecodingChoice
  readonly #format: TopicFormat
  readonly #createInner: CreateInner
  readonly #chosenKey: StreamsChoice | undefined
  readonly #hasJoinValues: boolean

  constructor(choice: DecodingChoice, format: TopicFormat, createInner: CreateInner) {
    this.#choice = choice
    this.#format = format
    this.#createInner = createInner
    const key = parseStreamsChoice(choice.key)
    const value = parseStreamsChoice(choice.value)
    this.#chosenKey = key
    this.#hasJoinValues = value?.layout === 'outer-join' || (choice.value === 'auto' && isOuterJoinStore(choice.topic))
    const rest = { key: (key?.rest ?? choice.key) as ChosenDecoder, value: (value?.rest ?? choice.value) as ChosenDecoder }
    // Other views share the topic's sample, so what a chosen layout unwraps must stay out of it.
    const innerFormat: TopicFormat = {
      ...format,
      key: key === undefined ? format.key : new SampledFormat('key'),
      value: value === undefined ? format.value : new SampledFormat('value'),
      readMore: async () => this.unwrapRecords(await format.readMore()),
    }
    this.inner = createInner({ ...choice, ...rest }, innerFormat)
  }

  /** The layout of the keys, if they are wrapped. */
  get #layout() {
    return this.#choice.key === 'auto' ? this.#format.streams.guess.layout : this.#chosenKey?.layout
  }

  get wrapsKeys(): boolean {
    return this.#layout !== undefined
  }

  get wrapsValues(): boolean {
    return this.#hasJoinValues
  }

  async learn(records: readonly RecordToDecode[]): Promise<void> {
    const { topic, key } = this.#choice
    const { streams, readMore } = this.#format
    if (key === 'auto') await streams.learn(records, { topic, readMore, listDecodable: it => this.#listDecodable(it) })
  }

  async #listDecodable(sample: readonly KeyedSample[]): Promise<KeyedSample[]> {
    const whole = this.#createInner(this.#choice, createTopicFormat())
    await whole.prepare(sample)
    return sample.filter(it => whole.preview('key', it.key, it).decoder !== 'hex')
  }

  unwrapKey(bytes: Uint8Array): StreamsKey | undefined {
    const layout = this.#layout
    if (layout === undefined) return undefined
    const key = this.#chosenKey === undefined ? splitRecentKey(bytes, layout) : splitKey(bytes, layout)
    const sizeMs = this.#chosenKey?.sizeMs
    return key === undefined || sizeMs === undefined ? key : { ...key, endMs: key.startMs + sizeMs }
  }

  unwrap(part: Part, bytes: Uint8Array): Unwrapped | undefined {
    if (part === 'key') return this.unwrapKey(bytes)
    return part === 'value' && this.#hasJoinValues ? splitJoinValues(bytes) : undefined
  }

  /** Returns a record for each inner value. */
  unwrapRecords(records: readonly RecordToDecode[]): readonly RecordToDecode[] {
    if (this.#layout === undefined && !this.#hasJoinValues) return records
    return records.flatMap(({ key, value, headers }) => {
      const joinValues = value !== null && this.#hasJoinValues ? splitJoinValues(value) : undefined
      const values = joinValues ?? [value]
      const innerKey = key && (this.unwrapKey(key)?.inner ?? key)
      return values.map(it => ({ key: innerKey, value: it, headers }))
    })
  }

  /** A hint about the inner format must keep the layout in its choices. Without one, returns the hint about the layout. */
  adaptHint(part: Part, hint: FormatHint | undefined): FormatHint | undefined {
    const valueLayout = this.#hasJoinValues ? 'outer-join' : undefined
    const layout = part === 'key' ? this.#layout : valueLayout
    const own = part === 'key' && this.#choice.key === 'auto' ? this.#format.streams.guess.hint : undefined
    if (hint === undefined || layout === undefined) return own ?? hint
    return { ...hint, current: `${layout}>${hint.current}`, choices: hint.choices.map(it => `${layout}>${it}` as const) }
  }

  listHints(): FormatHint[] {
    const hints = this.inner.hints()
    return (['key', 'value'] as const).flatMap(part => {
      const innerHint = hints.find(it => it.part === part)
      return this.adaptHint(part, innerHint) ?? []
    })
  }
}
