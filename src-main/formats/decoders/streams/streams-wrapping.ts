// Decides which keys and values of a topic Kafka Streams has wrapped in bytes of its own, and removes that wrapping.
// A *layout*, such as `windowed`, says how they are wrapped. For example, a windowed key is the application's *inner* key, followed by the
// start of its window in 8 bytes. The layout comes from one of two sources:
// - The user's choice of decoder. `windowed-5m>avro` means a window of 5 minutes around an Avro key.
// - A guess, if that choice is `auto`. The layout of keys is guessed from a sample, and that of values from the topic's name.
import { parseStreamsChoice, type StreamsChoice, type StreamsLayout } from '../../../contract/decoders.ts'
import type { FormatHint } from '../../../contract/views/records.ts'
import type { ChosenDecoder, DecodingChoice, Part } from '../decoding.ts'
import type { RecordToDecode } from '../topic-format/guess.ts'
import { SampledFormat, type TopicFormat } from '../topic-format/topic-format.ts'
import { isOuterJoinStore, type KeyedSample } from './guess-layout.ts'
import { splitJoinValues, splitKey, splitRecentKey, type StreamsKey } from './streams-key.ts'
import type { Unwrapped } from './streams-text.ts'

export class StreamsWrapping {
  /** Only the store of an outer join has wrapped values. Each of them is a list of inner values. */
  readonly wrapsValues: boolean
  readonly #choice: DecodingChoice
  /** Has the samples of the topic. Its field `streams` guesses the layout of the keys. */
  readonly #topicFormat: TopicFormat
  /** Each of these two is undefined unless the user chose a layout. */
  readonly #chosenForKeys: StreamsChoice | undefined
  readonly #chosenForValues: StreamsChoice | undefined

  constructor(choice: DecodingChoice, topicFormat: TopicFormat) {
    this.#choice = choice
    this.#topicFormat = topicFormat
    this.#chosenForKeys = parseStreamsChoice(choice.key)
    this.#chosenForValues = parseStreamsChoice(choice.value)
    this.wrapsValues =
      this.#chosenForValues?.layout === 'outer-join' || (choice.value === 'auto' && isOuterJoinStore(choice.topic))
  }

  /** The user's choice without its layouts. The `rest` of `windowed>avro` is `avro`. */
  get innerChoice(): DecodingChoice {
    return {
      ...this.#choice,
      key: (this.#chosenForKeys?.rest ?? this.#choice.key) as ChosenDecoder,
      value: (this.#chosenForValues?.rest ?? this.#choice.value) as ChosenDecoder,
    }
  }

  /**
   * Returns the samples from which the formats of the inner keys and values are guessed. All views of a topic normally share them. But a
   * layout that the user chose applies to one view only, so the bytes that it unwraps go into a new sample.
   */
  createInnerFormat(): TopicFormat {
    const shared = this.#topicFormat
    return {
      ...shared,
      key: this.#chosenForKeys === undefined ? shared.key : new SampledFormat('key'),
      value: this.#chosenForValues === undefined ? shared.value : new SampledFormat('value'),
      readOldestRecords: async () => this.unwrapRecords(await shared.readOldestRecords()),
    }
  }

  /** Improves the guess of the keys' layout. `listDecodable` returns the sampled keys that can be decoded without any unwrapping. */
  async learn(
    records: readonly RecordToDecode[],
    listDecodable: (sample: readonly KeyedSample[]) => Promise<KeyedSample[]>,
  ): Promise<void> {
    const { topic, key } = this.#choice
    const { streams: layoutGuesser, readOldestRecords } = this.#topicFormat
    if (key === 'auto') await layoutGuesser.learn(records, { topic, readOldestRecords, listDecodable })
  }

  /** Undefined if the keys are not wrapped. */
  get #keyLayout(): StreamsLayout | undefined {
    return this.#choice.key === 'auto' ? this.#topicFormat.streams.guess.layout : this.#chosenForKeys?.layout
  }

  get wrapsKeys(): boolean {
    return this.#keyLayout !== undefined
  }

  /** Returns the layout of the keys or values, or undefined if they are not wrapped. */
  findLayout(part: Part): StreamsLayout | undefined {
    if (part === 'key') return this.#keyLayout
    return this.wrapsValues ? 'outer-join' : undefined
  }

  /** Returns a hint for the user if the layout of the keys was guessed, and the guess is doubtful. */
  findLayoutHint(part: Part): FormatHint | undefined {
    const isGuessed = part === 'key' && this.#choice.key === 'auto'
    return isGuessed ? this.#topicFormat.streams.guess.hint : undefined
  }

  /** Returns undefined if the bytes are not wrapped. */
  unwrap(part: Part, bytes: Uint8Array): Unwrapped | undefined {
    if (part === 'key') return this.unwrapKey(bytes)
    return part === 'value' && this.wrapsValues ? splitJoinValues(bytes) : undefined
  }

  unwrapKey(bytes: Uint8Array): StreamsKey | undefined {
    const layout = this.#keyLayout
    if (layout === undefined) return undefined
    // A guessed layout applies only to keys with plausible times. A chosen one applies to every key that fits.
    if (this.#chosenForKeys === undefined) return splitRecentKey(bytes, layout)
    const key = splitKey(bytes, layout)
    // A window's end is not stored. It is known only if the choice includes the size, as `windowed-5m` does.
    const { sizeMs } = this.#chosenForKeys
    return key === undefined || sizeMs === undefined ? key : { ...key, endMs: key.startMs + sizeMs }
  }

  /** Returns the records with their inner keys and values. The value of an outer join is a list, which gives one record per entry. */
  unwrapRecords(records: readonly RecordToDecode[]): readonly RecordToDecode[] {
    if (!this.wrapsKeys && !this.wrapsValues) return records
    return records.flatMap(({ key, value, headers }) => {
      const joinValues = value !== null && this.wrapsValues ? splitJoinValues(value) : undefined
      const values = joinValues ?? [value]
      const innerKey = key && (this.unwrapKey(key)?.inner ?? key)
      return values.map(it => ({ key: innerKey, value: it, headers }))
    })
  }
}
