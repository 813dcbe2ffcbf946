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
  #hasOldest = false
  #decision: Promise<void> = Promise.resolve()

  /** Views share the sample, so each one also waits for a decision that another has started. */
  learn(records: readonly RecordToDecode[], source: TopicSource): Promise<void> {
    if (this.#add(records)) this.#decision = this.#decision.then(() => this.#decide(source))
    return this.#decision
  }

  /** Returns whether the sample has grown. */
  #add(records: readonly RecordToDecode[]): boolean {
    const before = this.#sample.length
    for (const { key, headers, timestampMs = -1 } of records) {
      if (this.#sample.length >= sampleMax) break
      if (key === null || key.length > keyBytesMax) continue
      const schemaHeaders = headers.filter(({ name }) => /^(?:__key_schema_id|apicurio\.key\.)/.test(name))
      const copies = schemaHeaders.map(({ name, value }) => ({ name, value: value && Buffer.from(value) }))
      this.#sample.push({ key: Buffer.from(key), value: null, headers: copies, timestampMs })
    }
    return this.#sample.length > before
  }

  async #decide({ topic, readMore, listDecodable }: TopicSource): Promise<void> {
    const sample = this.#sample
    // A single record must be shown like the page that it is on.
    if (!this.#hasOldest && sample.length < sampleMax && findFittingLayout(topic, sample) !== undefined) {
      this.#hasOldest = true
      this.#add(await readMore())
    }
    const layout = findFittingLayout(topic, sample)
    const isWrapped = layout !== undefined && (await listDecodable(sample)).length < sample.length / 2
    this.guess = isWrapped ? weighLayout(topic, layout, sample) : {}
  }
}

const joinStorePattern = /-(?:(?:JOIN|OUTER)(?:THIS|OTHER)-\d+|(?:this|other)-join)-store-changelog$/

export const isOuterJoinStore = (topic: string): boolean => /-(?:OUTERSHARED-\d+|shared-join)-store-changelog$/.test(topic)

/** Allows for a few stray records. */
const fittingShareMin = 0.8
/** Tumbling and hopping windows are aligned to the epoch. An event time in a composite key is not, even in whole seconds. */
const alignmentMs = 5_000

/** Returns the layout that nearly all keys fit. The order matters: a session also fits `windowed`, and a windowed Long may fit `window-store`. */
function findFittingLayout(topic: string, sample: readonly KeyedSample[]): StreamsLayout | undefined {
  const layouts: StreamsLayout[] = isOuterJoinStore(topic) ? ['outer-join'] : ['session', 'windowed', 'window-store']
  return layouts.find(layout => measureShare(sample, ({ key }) => splitRecentKey(key, layout) !== undefined) > fittingShareMin)
}

/** An application's own key may end with a time too, so only the name of a changelog makes a layout certain. */
function weighLayout(topic: string, layout: StreamsLayout, sample: readonly KeyedSample[]): LayoutGuess {
  const keys = sample.flatMap(({ key }) => splitRecentKey(key, layout) ?? [])
  const isChangelog = topic.endsWith('-changelog')
  switch (layout) {
    case 'outer-join':
      return { layout }
    case 'session':
      if (keys.some(({ startMs, endMs = startMs }) => endMs < startMs)) return {}
      return isChangelog ? { layout } : { layout, hint: describeLikely(layout, []) }
    case 'windowed':
      if (keys.some(({ startMs }) => startMs % alignmentMs !== 0)) return { hint: describePossible(layout) }
      return { layout, hint: describeLikely(layout, findTumblingChoices(layout, keys, sample)) }
    default: {
      if (joinStorePattern.test(topic)) return { layout: 'join-store' }
      if (keys.some(({ sequence }) => sequence !== undefined)) return isChangelog ? { hint: describePossible('join-store') } : {}
      if (!isChangelog) return { hint: describePossible(layout) }
      const choices = findTumblingChoices(layout, keys, sample)
      const text = 'The keys contain only the start of their window. The sampled records fit tumbling windows of one size.'
      return choices.length === 0 ? { layout } : { layout, hint: { part: 'key', text, current: `${layout}>auto`, choices } }
    }
  }
}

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
 * The size of a time window is stored nowhere. Tumbling windows start at multiples of it, and the timestamps of their records lie
 * within it. If one lies in the second half, no smaller size fits. Hopping windows that barely overlap can pass too, so it is only offered.
 */
function findTumblingChoices(layout: StreamsLayout, keys: readonly StreamsKey[], sample: readonly KeyedSample[]) {
  const sizeMs = keys.reduce((divisor, { startMs }) => gcd(divisor, startMs), 0)
  const delaysMs = sample.map(({ key, timestampMs = -1 }) => timestampMs - (splitRecentKey(key, layout)?.startMs ?? timestampMs))
  const longestMs = Math.max(...delaysMs)
  const fits = Math.min(...delaysMs) >= 0 && longestMs >= sizeMs / 2 && longestMs < sizeMs
  return fits ? [`${layout}-${formatWindowSize(sizeMs)}>auto` as const] : []
}
