// Opens the decodings with which records are checked before they are produced. A "decoding" is the pair of decoders for a topic's keys
// and values. To recognize malformed records, it needs the topic's "usual formats": those of most keys and values in a sample.
// All decodings that are opened here share those formats, and are kept apart from the decodings of the rest of the app.
import { once, type Once } from '../../../base/once.ts'
import {
  type ChosenDecoder,
  type Decoding,
  type DecodingChoice,
  newDecoding,
  type SchemaSources,
} from '../../../formats/decoders/decoding.ts'
import type { Schemas } from '../../../formats/decoders/schemas/schemas.ts'
import { createTopicFormat } from '../../../formats/decoders/topic-format/topic-format.ts'
import { UsualFormatCache } from '../../../formats/decoders/topic-format/usual-format-cache.ts'
import type { WrittenBytes } from './part-format.ts'

interface DecodedTopic {
  readonly topic: string
  /** Default: `newDecoding`. */
  readonly createDecoding?: (choice: DecodingChoice) => Decoding
}

/** Returns runs of consecutive records ("windows") from several positions in the topic. Every call returns the same ones. */
type ReadSample = () => Promise<readonly (readonly WrittenBytes[])[]>

export class SampleDecodings {
  /** Where the decodings find their schemas and the usual formats. */
  readonly schemas: SchemaSources
  /** Returns the topic's main decoding, which detects the format of each key and value by itself. */
  readonly openAutomatic: Once<Decoding> = once(() => this.#open({ key: 'auto', value: 'auto' }))
  readonly #target: DecodedTopic
  readonly #readSample: ReadSample

  constructor(target: DecodedTopic, schemaSources: SchemaSources, readSample: ReadSample) {
    this.#target = target
    this.#readSample = readSample
    // The usual formats are determined only once, so the cache's clock is stopped, and its entry never expires.
    const usualFormats = new UsualFormatCache({
      read: async () => ({ windows: await readSample(), isProvisional: false }),
      nowMs: () => 0,
    })
    // A `topicFormat` learns from each record that is decoded. The rest of the app must not learn from records that may never be
    // produced, so each decoding here gets a new one.
    this.schemas = { ...schemaSources, topicFormat: () => ({ ...createTopicFormat(), usual: usualFormats }) }
  }

  /** Returns a decoding that uses this decoder for the key or the value. The other of the two is left as hex, which needs no schema. */
  openForPart(part: 'key' | 'value', decoder: ChosenDecoder): Promise<Decoding> {
    if (decoder === 'auto') return this.openAutomatic()
    return this.#open(part === 'key' ? { key: decoder, value: 'hex' } : { key: 'hex', value: decoder })
  }

  /** Returns a decoding for records copied from another topic. It resolves schema ids at their origin, but expects this topic's formats. */
  async openForeign(origin: { readonly topic: string; readonly schemas: Schemas | undefined }): Promise<Decoding> {
    // The first decoding that loads the usual formats determines them. That must be one with this topic's own schemas.
    await this.openAutomatic()
    const decoding = newDecoding({ ...origin, topicFormat: this.schemas.topicFormat, key: 'auto', value: 'auto' })
    await decoding.loadUsualFormats()
    return decoding
  }

  async #open({ key, value }: Readonly<Record<'key' | 'value', ChosenDecoder>>): Promise<Decoding> {
    const { topic, createDecoding = newDecoding } = this.#target
    const decoding = createDecoding({ ...this.schemas, topic, key, value })
    // `prepare` loads the schemas that the records name.
    await decoding.prepare((await this.#readSample()).flat())
    await decoding.loadUsualFormats()
    return decoding
  }
}
