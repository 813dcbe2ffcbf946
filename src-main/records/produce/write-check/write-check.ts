// Checks records before they are produced. A "part" is a record's key or value. There are two checks:
// - Rules: a schema in the registry may have rules, such as field encryption, which Brokerbench does not execute. A record that would
//   skip them is rejected.
// - Format: a part that does not look like the topic's records, such as plain JSON in an Avro topic, gets a warning, if possible with an
//   "offer" to encode it in the topic's format.
// A "framing" is how a part names its schema, such as Confluent's magic byte and schema id. An "envelope" is a framing with its schema.
// A record's "origin" is the topic and registry that its schema ids refer to. It differs from the target only for copied records.
import { isApicurioApiUrl } from '../../../connections/registry/client.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { WriteWarning } from '../../../contract/views/records.ts'
import { hasEnvelopeHeader } from '../../../formats/decoders/schemas/framings.ts'
import { recordParts } from '../../../formats/decoders/schemas/schema-ids.ts'
import { rejectForRules, type WriteRule } from '../../../formats/decoders/schemas/schema-rules.ts'
import { isSchema, type RegisteredSchema } from '../../../formats/decoders/schemas/schemas.ts'
import type { EncodedRecord, PartEncoders } from '../encode-record.ts'
import { type EncoderSources, loadRequestEncoders } from '../part-encoders.ts'
import { findTopicMismatch, type MismatchContext } from './find-mismatch.ts'
import type { WrittenBytes } from './part-format.ts'
import { decodeIfText, type TextRecord, TopicEncoder } from './topic-encoder.ts'
import { type PartRules, readRules } from './topic-rules.ts'
import { findUsedFraming, type RecordOrigin, TopicUsage, type WriteTarget } from './topic-usage.ts'

/** In a bulk write, only this many records get the format check. The rules are checked for every record. */
export const checkedRecordsMax = 200

type Part = (typeof recordParts)[number]

/**
 * The checks for one topic. `admit` checks the rules, and must be called wherever records are produced. `findWarnings` checks the format,
 * by comparing records with a sample of the topic and with the topic's subjects in the registry.
 */
export class WriteCheck {
  /** If false, `admit` accepts everything, and need not be awaited for each record. */
  readonly mayReject: boolean
  /** What a sample of the topic's records and its subjects show about its format. */
  readonly #topicUsage: TopicUsage
  readonly #rules: Readonly<Record<Part, PartRules>>
  /** Where the encoders find schemas. */
  readonly #sources: EncoderSources
  readonly #encoders: Readonly<Record<Part, TopicEncoder>>
  /** The parts for which `loadEncoders` had to guess the framing. `findWarnings` warns about them. */
  readonly #partsWithAssumedFraming = new Set<Part>()

  private constructor(usage: TopicUsage, rules: Readonly<Record<Part, PartRules>>) {
    this.#topicUsage = usage
    this.#rules = rules
    this.mayReject = Object.values(rules).some(mayHaveRules)
    const { local, custom, glue } = usage.schemas
    const listEnvelopes = usage.listEnvelopes.bind(usage)
    this.#sources = { local, custom, glue, registry: usage.target.registry, listEnvelopes }
    this.#encoders = {
      key: new TopicEncoder(usage, 'key', this.#sources),
      value: new TopicEncoder(usage, 'value', this.#sources),
    }
  }

  /**
   * Reads the topic's rules, if there is a registry. This never throws. If the rules cannot be read, `findWarnings` or `admit` reports
   * that later.
   */
  static async open(target: WriteTarget): Promise<WriteCheck> {
    const usage = new TopicUsage(target)
    const [key, value] = await Promise.all([readRules(usage, 'key'), readRules(usage, 'value')])
    return new WriteCheck(usage, { key, value })
  }

  /**
   * Returns the encoders for the key and value of a produce request. If the request specifies no envelope for a part, the topic's usual
   * one is used. Throws BAD_INPUT, or REFUSED for a schema with rules.
   */
  async loadEncoders(request: Omit<Parameters<typeof loadRequestEncoders>[0], 'topic'>): Promise<PartEncoders> {
    const { topic, registry } = this.#topicUsage.target
    const encoders = await loadRequestEncoders({ ...request, topic }, this.#sources)
    for (const part of recordParts) {
      const needsTopicFraming = request[part]?.encoding === 'registry' && request[part].envelope === undefined
      if (!needsTopicFraming) continue
      // If no sampled record shows a format, the encoder uses Confluent's framing. That guess deserves a warning in two cases: the
      // topic may have records that could not be read, or the registry is Apicurio, which has framings of its own.
      const isGuessRisky = this.#topicUsage.hasSamplingFailed || (registry !== null && isApicurioApiUrl(registry))
      if (!isGuessRisky) continue
      const { mostFrequent: sampledFormat } = await this.#topicUsage.describe(part)
      if (sampledFormat === undefined) this.#partsWithAssumedFraming.add(part)
    }
    return encoders
  }

  /**
   * Throws REFUSED if the record would skip a rule of the topic. A rule counts as applied if the schema that the record names has it too,
   * because the serializer that encoded the record has then executed it.
   */
  async admit(record: EncodedRecord, origin: RecordOrigin = this.#topicUsage.origin): Promise<void> {
    if (!this.mayReject) return
    for (const part of recordParts) {
      if (record[part] === null) continue
      const rules = this.#rules[part]
      assertRulesAreKnown(rules, part, record)
      if (!hasRules(rules)) continue
      assertRulesAreApplied(rules, await findSchema(origin, part, toBytes(record)))
    }
  }

  /**
   * Returns at most one warning for the keys and one for the values. `locate` describes where a record is, such as `in line 3`.
   * Pass `origin` for copied records that still have the schema ids of their source.
   */
  async findWarnings(
    allRecords: readonly EncodedRecord[],
    options: { readonly locate?: (index: number) => string; readonly origin?: RecordOrigin | undefined } = {},
  ): Promise<WriteWarning[]> {
    const { locate, origin } = options
    const topicUsage = this.#topicUsage
    const records = allRecords.slice(0, checkedRecordsMax).map(toBytes)
    if (records.length === 0) return []
    // The records are decoded as a consumer would decode them. `prepare` loads the schemas that they name.
    const decoding = await (origin === undefined ? topicUsage.openDecoding() : topicUsage.openForeignDecoding(origin))
    await decoding.prepare(records)
    const schemaSource = origin ?? { ...topicUsage.schemas, topic: topicUsage.target.topic }
    const unreadSubjectWarning = await this.#warnOfUnreadSubject(records)
    const warnings: WriteWarning[] = []
    for (const part of recordParts) {
      if (records.every(record => record[part] === null)) continue
      const context = {
        part,
        decoding,
        source: schemaSource,
        getsNewSchemaIds: origin !== undefined,
        subject: await topicUsage.findSubject(part),
        usage: await topicUsage.describe(part),
      }
      const mismatchWarning = await this.#warnOfMismatch(records, context, locate)
      if (mismatchWarning !== undefined) warnings.push(mismatchWarning)
      else if (unreadSubjectWarning?.part === part) warnings.push(unreadSubjectWarning)
    }
    return warnings
  }

  /** Warns if the part's framing was guessed, or else about the first record whose part does not fit the topic. */
  async #warnOfMismatch(
    records: readonly WrittenBytes[],
    context: MismatchContext,
    locate: ((index: number) => string) | undefined,
  ): Promise<WriteWarning | undefined> {
    const { part } = context
    if (this.#partsWithAssumedFraming.has(part))
      return { part, text: `The ${part} is in Confluent’s wire format, but no record shows what the consumers expect.` }
    for (const [index, record] of records.entries()) {
      const mismatch = findTopicMismatch(record, context)
      if (mismatch === undefined) continue
      const location = locate === undefined ? '' : ` ${locate(index)}`
      const text = `The ${part}${location} ${mismatch.replace(/\.$/, '')}.`
      return { part, text, ...(await this.#offerEncoding(part, record[part])) }
    }
    return undefined
  }

  /**
   * Warns if a subject could not be read from the registry. If that is true of both subjects, the warning is about the value. There is
   * no warning if the topic's records show that it does not use schemas.
   */
  async #warnOfUnreadSubject(records: readonly WrittenBytes[]): Promise<WriteWarning | undefined> {
    for (const part of ['value', 'key'] as const) {
      const { name, problem } = await this.#topicUsage.findSubject(part)
      if (problem === undefined || records.every(record => record[part] === null)) continue
      const { expected: usualFormat } = await this.#topicUsage.describe(part)
      // The kind `any` is text, binary data or a mixture. An empty topic has that kind too, but may yet use schemas.
      const expectsNoSchema = usualFormat.kind === 'json' || usualFormat.kind === 'any'
      const isTopicWithoutSchemas = expectsNoSchema && !(await this.#topicUsage.isEmpty())
      if (isTopicWithoutSchemas) continue
      return {
        part,
        text: `The ${part} was not checked against the subject ${name} and its rules: ${problem.replace(/\.$/, '')}.`,
      }
    }
    return undefined
  }

  /** Encodes the text in a record like the topic's records. Throws BAD_INPUT. */
  async encode<Input extends TextRecord>(record: Input): Promise<Input> {
    const withEncodedKey = await this.#encoders.key.encodeRecord(record)
    return await this.#encoders.value.encodeRecord(withEncodedKey)
  }

  /** Offers the encoding that works for this text, or else the topic's default one. Binary data gets no offer. */
  async #offerEncoding(part: Part, bytes: Uint8Array | null): Promise<Pick<WriteWarning, 'offer'>> {
    const encoder = this.#encoders[part]
    const text = decodeIfText(bytes)
    if (text === undefined) return {}
    const defaultEncoding = await encoder.findDefault()
    if (defaultEncoding === undefined) return {}
    const encoded = await encoder.encodeText(text).catch(() => undefined)
    const encoding = encoded?.encoding ?? defaultEncoding
    return { offer: { name: await encoder.describe(encoding), encoding } }
  }
}

export const toBytes = ({ key, value, headers }: EncodedRecord): WrittenBytes => ({
  key,
  value,
  headers: headers.map(header => ({ name: header.key, value: header.value })),
})

/** The reverse of `toBytes`. The two forms differ only in what they call the name of a header. */
export const toEncodedRecord = ({ key, value, headers }: WrittenBytes): EncodedRecord => ({
  key,
  value,
  headers: headers.map(header => ({ key: header.name, value: header.value })),
})

/** Returns the warnings of a bulk write as sentences, with the name of the encoding that would resolve them. */
export function summarizeWarnings(warnings: readonly WriteWarning[]): { warnings: string[]; encodeAs?: string } {
  const encodeAs = warnings.findLast(it => it.offer !== undefined)?.offer?.name
  return { warnings: warnings.map(it => it.text), ...(encodeAs !== undefined && { encodeAs }) }
}

/** Each of the two schemas is set only if it has rules. */
const hasRules = ({ subjectSchema, recentSchema }: PartRules): boolean =>
  subjectSchema !== undefined || recentSchema !== undefined

const mayHaveRules = (rules: PartRules): boolean => hasRules(rules) || rules.lookupProblem !== undefined

/** If the rules could not be read, plain text is rejected: no serializer has processed it, so it would skip any rule that exists. */
function assertRulesAreKnown({ lookupProblem }: PartRules, part: Part, record: EncodedRecord): void {
  if (lookupProblem === undefined || !isPlainText(part, record)) return
  throw new FailureError({
    code: 'UNREACHABLE',
    message: `cannot check the rules of the topic’s schemas: ${lookupProblem}`,
    hint: 'Check the schema registry and your permissions in it.',
  })
}

/**
 * `subjectSchema` is the latest schema of the topic's subject, and its rules apply to every record. `recentSchema` is a schema of another
 * subject that recent records use. Its rules apply only if the subject has none, and only to a record that names no schema itself.
 */
function assertRulesAreApplied({ subjectSchema, recentSchema }: PartRules, ownSchema: RegisteredSchema | undefined): void {
  const schemaWithRules = subjectSchema ?? (ownSchema === undefined ? recentSchema : undefined)
  const isApplied = (rule: WriteRule) => ownSchema?.rules?.some(it => it.name === rule.name && it.type === rule.type) === true
  const skippedRules = schemaWithRules?.rules?.filter(rule => !isApplied(rule)) ?? []
  if (skippedRules.length > 0) throw rejectForRules(skippedRules, schemaWithRules?.registeredAs?.subject)
}

const isPlainText = (part: Part, record: EncodedRecord): boolean =>
  decodeIfText(record[part]) !== undefined && !hasEnvelopeHeader(part, toBytes(record).headers)

/** Returns the schema that the record's key or value names, if it can be loaded. */
async function findSchema(origin: RecordOrigin, part: Part, record: WrittenBytes): Promise<RegisteredSchema | undefined> {
  const schemaKey = findUsedFraming(origin, part, record)?.schema
  if (schemaKey === undefined) return undefined
  await origin.schemas?.load([schemaKey])
  const schemaOrProblem = origin.schemas?.get(schemaKey)
  return isSchema(schemaOrProblem) ? schemaOrProblem : undefined
}
