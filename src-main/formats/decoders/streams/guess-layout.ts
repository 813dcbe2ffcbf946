// Guesses whether Kafka Streams wrote the keys of a topic, from the topic's name and a sample of its keys.
// Streams wraps the application's key in extra bytes, such as the start time of a window. A layout names those bytes
// (`streams-key.ts` lists them). A hint is a note to the user that offers other decoder choices, such as `windowed>auto` (unwrap
// the key as `windowed`, then detect the format of the inner key).
// Example: keys like "alice" + the 8-byte time 12:05:00 are shown as `windowed`. With 12:05:03.217, which is an unlikely start of
// a window, they are shown unchanged and the hint offers `windowed>auto`.
import { formatWindowSize, type StreamsLayout } from '../../../contract/decoders.ts'
import type { FormatHint } from '../../../contract/views/records.ts'
import { measureShare, type RecordToDecode } from '../topic-format/guess.ts'
import { splitRecentKey, type StreamsKey } from './streams-key.ts'

/** How the keys of a topic are shown. A layout that is merely possible is only offered in the hint. */
interface LayoutGuess {
  readonly layout?: StreamsLayout
  readonly hint?: FormatHint
}

export interface KeyedSample extends RecordToDecode {
  readonly key: Uint8Array
}

/** A guess is final after this many keys. */
const sampleMax = 64
/** Longer keys are not sampled, which bounds the memory. */
const keyBytesMax = 4_096

/** The headers in which Confluent's and Apicurio's serializers put the schema id of the key. */
const keySchemaHeaderPattern = /^(?:__key_schema_id|apicurio\.key\.)/

interface TopicSource {
  readonly topic: string
  /** Reads the topic's oldest records. */
  readonly readMore: () => Promise<readonly RecordToDecode[]>
  /** Returns the keys that can be decoded as they are. CBOR, MessagePack and Avro can end with the same bytes as a window. */
  readonly listDecodable: (sample: readonly KeyedSample[]) => Promise<readonly KeyedSample[]>
}

/** Detects the keys of Kafka Streams from a topic's name and the records that are read anyway. */
export class SampledLayout {
  guess: LayoutGuess = {}
  readonly #sample: KeyedSample[] = []
  #hasReadOldest = false
  #decision: Promise<void> = Promise.resolve()

  /** Adds keys to the sample and updates `guess`. Callers share the sample, so each also waits for updates that others started. */
  learn(records: readonly RecordToDecode[], source: TopicSource): Promise<void> {
    if (this.#add(records)) this.#decision = this.#decision.then(() => this.#decide(source))
    return this.#decision
  }

  /** Returns whether the sample has grown. */
  #add(records: readonly RecordToDecode[]): boolean {
    const sizeBefore = this.#sample.length
    for (const { key, headers, timestampMs = -1 } of records) {
      if (this.#sample.length >= sampleMax) break
      if (key === null || key.length > keyBytesMax) continue
      const schemaHeaders = headers.filter(({ name }) => keySchemaHeaderPattern.test(name))
      const headerCopies = schemaHeaders.map(({ name, value }) => ({ name, value: value && Buffer.from(value) }))
      this.#sample.push({ key: Buffer.from(key), value: null, headers: headerCopies, timestampMs })
    }
    return this.#sample.length > sizeBefore
  }

  async #decide({ topic, readMore, listDecodable }: TopicSource): Promise<void> {
    const sample = this.#sample
    // The oldest records fill up a small sample, so that a key gets the same layout whether it is read alone or in a page.
    if (!this.#hasReadOldest && sample.length < sampleMax && findFittingLayout(topic, sample) !== undefined) {
      this.#hasReadOldest = true
      this.#add(await readMore())
    }
    const layout = findFittingLayout(topic, sample)
    // If most keys can be decoded without unwrapping, they fit the layout only by chance.
    const isWrapped = layout !== undefined && (await listDecodable(sample)).length < sample.length / 2
    this.guess = isWrapped ? weighLayout(topic, layout, sample) : {}
  }
}

const joinStorePattern = /-(?:(?:JOIN|OUTER)(?:THIS|OTHER)-\d+|(?:this|other)-join)-store-changelog$/

export const isOuterJoinStore = (topic: string): boolean => /-(?:OUTERSHARED-\d+|shared-join)-store-changelog$/.test(topic)

/** More than this fraction of the keys must fit a layout. It allows for a few stray records. */
const fittingShareMin = 0.8
/**
 * Tumbling and hopping windows are aligned to the epoch, so they usually start at a multiple of this. An event time in an
 * application's composite key usually doesn't, even if it is in whole seconds.
 */
const alignmentMs = 5_000

/** Returns the layout that nearly all keys fit. The order matters: a session also fits `windowed`, and a windowed Long may fit `window-store`. */
function findFittingLayout(topic: string, sample: readonly KeyedSample[]): StreamsLayout | undefined {
  const layouts: StreamsLayout[] = isOuterJoinStore(topic) ? ['outer-join'] : ['session', 'windowed', 'window-store']
  return layouts.find(layout => measureShare(sample, ({ key }) => splitRecentKey(key, layout) !== undefined) > fittingShareMin)
}

/**
 * Decides whether to apply a layout that the keys fit, or only to offer it in a hint. An application's own key may end with a
 * time too, so only the name of a changelog topic makes a layout certain.
 */
function weighLayout(topic: string, layout: StreamsLayout, sample: readonly KeyedSample[]): LayoutGuess {
  const keys = sample.flatMap(({ key }) => splitRecentKey(key, layout) ?? [])
  switch (layout) {
    case 'outer-join':
      return { layout }
    case 'session':
      if (keys.some(({ startMs, endMs = startMs }) => endMs < startMs)) return {}
      return isChangelog(topic) ? { layout } : { layout, hint: describeLikely(layout, []) }
    case 'windowed':
      if (keys.some(({ startMs }) => startMs % alignmentMs !== 0)) return { hint: describePossible(layout) }
      return { layout, hint: describeLikely(layout, findTumblingChoices(layout, keys, sample)) }
    default:
      return weighStoreLayout(topic, layout, keys, sample)
  }
}

/** Window stores and join stores have the same bytes: key, start, sequence number. A window store usually has sequence 0. */
function weighStoreLayout(
  topic: string,
  layout: StreamsLayout,
  keys: readonly StreamsKey[],
  sample: readonly KeyedSample[],
): LayoutGuess {
  if (joinStorePattern.test(topic)) return { layout: 'join-store' }
  const hasSequences = keys.some(({ sequence }) => sequence !== undefined)
  if (hasSequences) return isChangelog(topic) ? { hint: describePossible('join-store') } : {}
  if (!isChangelog(topic)) return { hint: describePossible(layout) }
  const choices = findTumblingChoices(layout, keys, sample)
  const text = 'The keys contain only the start of their window. The sampled records fit tumbling windows of one size.'
  return choices.length === 0 ? { layout } : { layout, hint: { part: 'key', text, current: `${layout}>auto`, choices } }
}

const isChangelog = (topic: string): boolean => topic.endsWith('-changelog')

const describeLikely = (layout: StreamsLayout, choices: FormatHint['choices']): FormatHint => ({
  part: 'key',
  text: `The keys are shown as ${layout} keys of Kafka Streams, but may be other keys that end with a time.`,
  current: `${layout}>auto`,
  choices: [...choices, 'hex'],
})

const describePossible = (layout: StreamsLayout): FormatHint => ({
  part: 'key',
  text: 'The keys contain a time, and may have been written by Kafka Streams.',
  current: 'hex',
  choices: [`${layout}>auto`],
})

const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b))

/**
 * Infers the size of tumbling windows, which is stored nowhere, and returns it as a decoder choice. Returns none if no size fits.
 * The candidate is the greatest common divisor of the start times. It fits if every record's timestamp lies within its window,
 * and one lies in the second half, which rules out smaller sizes. Hopping windows that barely overlap can pass too.
 * Example: windows that start at 12:00 and 12:05, with records at 12:01 and 12:09, give `windowed-5m>auto`.
 */
function findTumblingChoices(layout: StreamsLayout, keys: readonly StreamsKey[], sample: readonly KeyedSample[]) {
  const sizeMs = keys.reduce((divisor, { startMs }) => gcd(divisor, startMs), 0)
  const delaysMs = sample.map(({ key, timestampMs = -1 }) => timestampMs - (splitRecentKey(key, layout)?.startMs ?? timestampMs))
  const longestDelayMs = Math.max(...delaysMs)
  const fits = Math.min(...delaysMs) >= 0 && longestDelayMs >= sizeMs / 2 && longestDelayMs < sizeMs
  return fits ? [`${layout}-${formatWindowSize(sizeMs)}>auto` as const] : []
}
