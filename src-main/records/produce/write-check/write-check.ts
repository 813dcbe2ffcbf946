// What is known about a topic that is about to be written to: its records' formats and keys, its subjects, and their rules.
// The *parts* of a record are its key and its value. A `WriteGate` applies this knowledge to the records of one write.
import type { RecordPart } from '../../../formats/decoders/schemas/schema-ids.ts'
import type { TopLevelTypes } from '../../../formats/fields/field-types.ts'
import type { PartEncoders } from '../encode-record.ts'
import { type EncoderSources, loadRequestEncoders } from '../part-encoders.ts'
import { chooseEncoding, type EncodingChoice, type EncodingRequest } from './choose-encoding.ts'
import { TopicEncoder } from './topic-encoder.ts'
import { type PartRules, readRules } from './topic-rules.ts'
import { TopicUsage, type WriteTarget } from './topic-usage.ts'
import { findValueTypes } from './value-types.ts'

export class WriteCheck {
  /** What a sample of the topic's records and its subjects show about its format. */
  readonly usage: TopicUsage
  /** The schemas whose rules apply to the keys and to the values, or why those could not be looked up. */
  readonly rules: Readonly<Record<RecordPart, PartRules>>
  readonly encoders: Readonly<Record<RecordPart, TopicEncoder>>
  /** Where the encoders find schemas. */
  readonly #sources: EncoderSources

  private constructor(usage: TopicUsage, rules: Readonly<Record<RecordPart, PartRules>>) {
    this.usage = usage
    this.rules = rules
    // Besides the registry, there are the user's schema folder (`local`), custom decoders and AWS Glue.
    const { local, custom, glue } = usage.schemas
    const listEnvelopes = usage.listEnvelopes.bind(usage)
    this.#sources = { local, custom, glue, registry: usage.target.registry, listEnvelopes }
    this.encoders = {
      key: new TopicEncoder(usage, 'key', this.#sources),
      value: new TopicEncoder(usage, 'value', this.#sources),
    }
  }

  /** Reads the topic's rules, if there is a registry. Never throws: the gate reports a failed lookup if it matters. */
  static async open(target: WriteTarget): Promise<WriteCheck> {
    const usage = new TopicUsage(target)
    const [key, value] = await Promise.all([readRules(usage, 'key'), readRules(usage, 'value')])
    return new WriteCheck(usage, { key, value })
  }

  /**
   * Returns the encoders for the key and value of a produce request. Throws BAD_INPUT, or REFUSED for a schema with rules.
   * A part's `envelope` says how it names its schema, such as with Confluent's magic byte and schema id. If the request has none, the
   * encoder imitates the topic's records.
   */
  loadEncoders(request: Omit<Parameters<typeof loadRequestEncoders>[0], 'topic'>): Promise<PartEncoders> {
    return loadRequestEncoders({ ...request, topic: this.usage.target.topic }, this.#sources)
  }

  /** Throws unless the part can be written as the topic's consumers expect it. */
  chooseEncoding(part: RecordPart, request: EncodingRequest): Promise<EncodingChoice> {
    return chooseEncoding({ part, usage: this.usage, encoder: this.encoders[part] }, request)
  }

  /** Returns the types that the topic's values have for these top-level fields. */
  findValueTypes(names: readonly string[]): Promise<TopLevelTypes> {
    return findValueTypes(this.usage, this.encoders.value, names)
  }
}
