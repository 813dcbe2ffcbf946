// Decodes the keys and values of Kafka Streams topics. Streams wraps what the application serialized (the inner key or value) in
// bytes of its own. A layout, such as `windowed` or `outer-join`, says how. This file removes that wrapping, and passes the inner bytes
// to the inner decoding, which is the set of ordinary decoders (Avro, JSON and so on). A `part` is a key, a value or a header.
// A decoder choice can name both: `windowed-5m>avro` means a windowed key of 5 minutes around Avro.
// Example: the key "alice" + an 8-byte time is shown as the text alice together with the start of its window.
import { parseStreamsChoice, type StreamsChoice, type StreamsLayout } from '../../../contract/decoders.ts'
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

/**
 * Removes what Kafka Streams adds to keys and values, and leaves the rest to the inner decoding. Other bytes pass through.
 * `choice` has the decoders that the user chose. `format` has the sample of the topic from which `auto` guesses formats and layouts.
 */
export function createStreamsDecoding(choice: DecodingChoice, format: TopicFormat, createInner: CreateInner): PartDecoding {
  const wrapping = new Wrapping(choice, format, createInner)
  const { inner } = wrapping
  return {
    needsSchemas: inner.needsSchemas,
    guessesKeys: inner.guessesKeys,
    numberSizes: inner.numberSizes,
    // Shortcuts are fast paths for scans. They expect unwrapped bytes, so they cannot be used for a wrapped part.
    shortcuts: {
      key: unlessWrapped(inner.shortcuts.key, () => wrapping.wrapsKeys),
      value: wrapping.wrapsValues ? noShortcuts : inner.shortcuts.value,
    },
    hints: () => wrapping.listHints(),
    async prepare(recordsToPrepare) {
      const records = [...recordsToPrepare]
      await wrapping.learn(records)
      return await inner.prepare(wrapping.unwrapRecords(records))
    },
    findSchemaProblem(part, record) {
      const problems = wrapping.unwrapRecords([record]).map(innerRecord => inner.findSchemaProblem(part, innerRecord))
      return problems.find(problem => problem !== undefined)
    },
    // `preview`, `whole`, `text` and `compact` render a part in different forms. Each leaves a part that is not wrapped to `inner`.
    preview(part, bytes, context) {
      const unwrapped = wrapping.unwrap(part, bytes)
      const preview =
        unwrapped === undefined ? inner.preview(part, bytes, context) : formatPreview(unwrapped, bytes, inner, context)
      const hint = wrapping.adaptHint(part, preview.hint)
      const hasNewHint = hint !== undefined && hint !== preview.hint
      return hasNewHint ? { ...preview, hint } : preview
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
    // Returns the byte range of each field, for the hex view. For a wrapped part, it returns the reason why the ranges are unknown.
    spans: (part, bytes, context) =>
      wrapping.unwrap(part, bytes) === undefined ? inner.spans(part, bytes, context) : 'it is in a format of Kafka Streams',
    isBinary: (part, bytes, context) => wrapping.unwrap(part, bytes) !== undefined || inner.isBinary(part, bytes, context),
    // An export writes the raw bytes of an unreadable part. A wrapped part needs that, because an import could not rebuild it from JSON.
    isUnreadable: (part, bytes, context) =>
      wrapping.unwrap(part, bytes) !== undefined || inner.isUnreadable(part, bytes, context),
    // Returns the texts by which a search can match a wrapped key: the inner key alone, and the key as it is shown in a row.
    listKeyForms(bytes, context) {
      const key = wrapping.unwrapKey(bytes)
      if (key === undefined) return undefined
      const innerText = decodeInner('key', key.inner, inner, context).text
      const rowText = formatPreview(key, bytes, inner, context).text
      return [innerText, rowText]
    },
  }
}

/** Decides which keys and values are wrapped: as the user chose, or as the topic's name and sample suggest. */
class Wrapping {
  readonly inner: InnerDecoding
  readonly #choice: DecodingChoice
  readonly #topicFormat: TopicFormat
  readonly #createInner: CreateInner
  readonly #chosenKeyWrapping: StreamsChoice | undefined
  /** Whether the values are wrapped. Only the store of an outer join has such values, each of which is a list of inner values. */
  readonly #hasJoinValues: boolean

  constructor(choice: DecodingChoice, format: TopicFormat, createInner: CreateInner) {
    this.#choice = choice
    this.#topicFormat = format
    this.#createInner = createInner
    // Each is undefined unless the user chose a layout for that part.
    const keyWrapping = parseStreamsChoice(choice.key)
    const valueWrapping = parseStreamsChoice(choice.value)
    this.#chosenKeyWrapping = keyWrapping
    this.#hasJoinValues = valueWrapping?.layout === 'outer-join' || (choice.value === 'auto' && isOuterJoinStore(choice.topic))
    // `rest` is the choice without its layout, such as `avro` in `windowed>avro`.
    const innerDecoders = {
      key: (keyWrapping?.rest ?? choice.key) as ChosenDecoder,
      value: (valueWrapping?.rest ?? choice.value) as ChosenDecoder,
    }
    // The inner decoding guesses its formats from a sample, which is normally shared by everyone who reads the topic. But a layout that
    // the user chose applies only to this decoding. The bytes that it unwraps must not get into the shared sample, so they get a new one.
    const innerFormat: TopicFormat = {
      ...format,
      key: keyWrapping === undefined ? format.key : new SampledFormat('key'),
      value: valueWrapping === undefined ? format.value : new SampledFormat('value'),
      readOldestRecords: async () => this.unwrapRecords(await format.readOldestRecords()),
    }
    this.inner = createInner({ ...choice, ...innerDecoders }, innerFormat)
  }

  /** Undefined if the keys are not wrapped. */
  get #keyLayout() {
    return this.#choice.key === 'auto' ? this.#topicFormat.streams.guess.layout : this.#chosenKeyWrapping?.layout
  }

  get wrapsKeys(): boolean {
    return this.#keyLayout !== undefined
  }

  get wrapsValues(): boolean {
    return this.#hasJoinValues
  }

  /** Adds the keys to the sample from which the layout is guessed, unless the user chose a key decoder. */
  async learn(records: readonly RecordToDecode[]): Promise<void> {
    const { topic, key } = this.#choice
    const { streams: layoutGuesser, readOldestRecords } = this.#topicFormat
    if (key === 'auto')
      await layoutGuesser.learn(records, { topic, readOldestRecords, listDecodable: it => this.#listDecodable(it) })
  }

  /** Returns the sampled keys that an ordinary decoder can read without unwrapping. A key that none can read gets the decoder `hex`. */
  async #listDecodable(sample: readonly KeyedSample[]): Promise<KeyedSample[]> {
    const plainDecoding = this.#createInner(this.#choice, createTopicFormat())
    await plainDecoding.prepare(sample)
    return sample.filter(it => plainDecoding.preview('key', it.key, it).decoder !== 'hex')
  }

  unwrapKey(bytes: Uint8Array): StreamsKey | undefined {
    const layout = this.#keyLayout
    if (layout === undefined) return undefined
    // A guessed layout applies only to keys with plausible times. A chosen one applies to every key that fits.
    const isGuessed = this.#chosenKeyWrapping === undefined
    const key = isGuessed ? splitRecentKey(bytes, layout) : splitKey(bytes, layout)
    const sizeMs = this.#chosenKeyWrapping?.sizeMs
    // A window's end is not stored. It is known only if the choice includes the size, as `windowed-5m` does.
    return key === undefined || sizeMs === undefined ? key : { ...key, endMs: key.startMs + sizeMs }
  }

  unwrap(part: Part, bytes: Uint8Array): Unwrapped | undefined {
    if (part === 'key') return this.unwrapKey(bytes)
    return part === 'value' && this.#hasJoinValues ? splitJoinValues(bytes) : undefined
  }

  /** Returns the records with their inner keys and values. The value of an outer join is a list, which gives one record per entry. */
  unwrapRecords(records: readonly RecordToDecode[]): readonly RecordToDecode[] {
    if (this.#keyLayout === undefined && !this.#hasJoinValues) return records
    return records.flatMap(({ key, value, headers }) => {
      const joinValues = value !== null && this.#hasJoinValues ? splitJoinValues(value) : undefined
      const values = joinValues ?? [value]
      const innerKey = key && (this.unwrapKey(key)?.inner ?? key)
      return values.map(it => ({ key: innerKey, value: it, headers }))
    })
  }

  /**
   * A hint tells the user that a guessed format is doubtful, and offers other decoders. Returns the hint for a part: the inner decoding's
   * hint, or the hint about the guessed layout. If there are both, the inner hint wins only if the part is wrapped.
   */
  adaptHint(part: Part, innerHint: FormatHint | undefined): FormatHint | undefined {
    const layout = this.#findLayout(part)
    if (innerHint !== undefined && layout !== undefined) return prependLayout(layout, innerHint)
    const isLayoutGuessed = part === 'key' && this.#choice.key === 'auto'
    const layoutHint = isLayoutGuessed ? this.#topicFormat.streams.guess.hint : undefined
    return layoutHint ?? innerHint
  }

  #findLayout(part: Part): StreamsLayout | undefined {
    if (part === 'key') return this.#keyLayout
    return this.#hasJoinValues ? 'outer-join' : undefined
  }

  listHints(): FormatHint[] {
    const hints = this.inner.hints()
    return (['key', 'value'] as const).flatMap(part => {
      const innerHint = hints.find(it => it.part === part)
      return this.adaptHint(part, innerHint) ?? []
    })
  }
}

/** The inner decoding's hint offers decoders for the inner bytes. A full choice needs the layout too: `int64` becomes `windowed>int64`. */
const prependLayout = (layout: StreamsLayout, hint: FormatHint): FormatHint => ({
  ...hint,
  current: `${layout}>${hint.current}`,
  choices: hint.choices.map(choice => `${layout}>${choice}` as const),
})
