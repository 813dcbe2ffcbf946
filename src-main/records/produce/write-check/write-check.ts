// Checks records before they are produced. A "part" is a record's key or value. There are two checks:
// - Rules: a schema in the registry may have rules, such as field encryption, which Brokerbench does not execute. A record that would
//   skip them is rejected.
// - Format: a part that does not look like the topic's records, such as plain JSON in an Avro topic, gets a warning, if possible with an
//   "offer" to encode it in the topic's format.
// An "envelope" or "framing" is how a part names its schema, such as Confluent's magic byte and schema id.
import { namesApicurioApi } from '../../../connections/registry/client.ts'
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
import { readEncodable, type TextRecord, TopicEncoder } from './topic-encoder.ts'
import { type PartRules, readRules } from './topic-rules.ts'
import { findUsedFraming, type RecordOrigin, TopicUsage, type WriteTarget } from './topic-usage.ts'

/** The format of this many records of a bulk write is compared with the topic's. Rules apply to all. */
export const checkedRecordsMax = 200

type Part = (typeof recordParts)[number]

/**
 * The check before every write. `admit` rejects a record that would skip a rule, and every writer calls it. `findWarnings` compares records
 * with a sample of the topic and with its subject.
 */
export class WriteCheck {
  /** If false, `admit` accepts everything, and need not be awaited for each record. */
  readonly mayReject: boolean
  /** What a sample of the topic's records and its subjects show about its format. */
  readonly #usage: TopicUsage
  readonly #rules: Readonly<Record<Part, PartRules>>
  readonly #sources: EncoderSources
  readonly #encoders: Readonly<Record<Part, TopicEncoder>>
  /** The parts that were framed for Confluent only because no record showed another framing. */
  readonly #partsWithAssumedFraming = new Set<Part>()

  private constructor(usage: TopicUsage, rules: Readonly<Record<Part, PartRules>>) {
    this.#usage = usage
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

  /** Never rejects: what cannot be read becomes a warning, or a rejection in `admit`. Without a registry, it reads nothing. */
  static async open(target: WriteTarget): Promise<WriteCheck> {
    const usage = new TopicUsage(target)
    const [key, value] = await Promise.all([readRules(usage, 'key'), readRules(usage, 'value')])
    return new WriteCheck(usage, { key, value })
  }

  /** Parts without an envelope get the topic's usual one. Throws BAD_INPUT, and REFUSED for a schema with rules. */
  async loadEncoders(request: Omit<Parameters<typeof loadRequestEncoders>[0], 'topic'>): Promise<PartEncoders> {
    const { topic, registry } = this.#usage.target
    const encoders = await loadRequestEncoders({ ...request, topic }, this.#sources)
    for (const part of recordParts) {
      const needsTopicFraming = request[part]?.encoding === 'registry' && request[part].envelope === undefined
      if (!needsTopicFraming) continue
      // Without a sampled record, Confluent's framing is assumed. That is doubtful if the topic is unreadable or the registry is Apicurio.
      const mayNeedOtherFraming = this.#usage.hasSamplingFailed || (registry !== null && namesApicurioApi(registry))
      if (mayNeedOtherFraming && (await this.#usage.describe(part)).mostFrequent === undefined)
        this.#partsWithAssumedFraming.add(part)
    }
    return encoders
  }

  /** Throws REFUSED unless the record's own schemas have the topic's rules, which means that a serializer has applied them. */
  async admit(record: EncodedRecord, origin: RecordOrigin = this.#usage.origin): Promise<void> {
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
   * Returns at most one warning for the keys and one for the values. `locate` names a record, such as `in line 3`. `origin` is where copied
   * records come from, while they still have that registry's ids.
   */
  async findWarnings(
    allRecords: readonly EncodedRecord[],
    options: { readonly locate?: (index: number) => string; readonly origin?: RecordOrigin | undefined } = {},
  ): Promise<WriteWarning[]> {
    const { locate, origin } = options
    const usage = this.#usage
    const records = allRecords.slice(0, checkedRecordsMax).map(toBytes)
    if (records.length === 0) return []
    const decoding = await (origin === undefined ? usage.openDecoding() : usage.openForeignDecoding(origin))
    await decoding.prepare(records)
    const source = origin ?? { ...usage.schemas, topic: usage.target.topic }
    const unreadSubjectWarning = await this.#warnOfUnreadSubject(records)
    const warnings: WriteWarning[] = []
    for (const part of recordParts) {
      if (records.every(record => record[part] === null)) continue
      const context = {
        part,
        decoding,
        source,
        getsNewSchemaIds: origin !== undefined,
        subject: await usage.findSubject(part),
        usage: await usage.describe(part),
      }
      const mismatchWarning = await this.#warnOfMismatch(records, context, locate)
      if (mismatchWarning !== undefined) warnings.push(mismatchWarning)
      else if (unreadSubjectWarning?.part === part) warnings.push(unreadSubjectWarning)
    }
    return warnings
  }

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

  /** Warns if a subject could not be read. Keys and values share one warning, and a topic without schemas gets none. */
  async #warnOfUnreadSubject(records: readonly WrittenBytes[]): Promise<WriteWarning | undefined> {
    for (const part of ['value', 'key'] as const) {
      const { name, problem } = await this.#usage.findSubject(part)
      if (problem === undefined || records.every(record => record[part] === null)) continue
      const { expected } = await this.#usage.describe(part)
      const expectsNoSchema = expected.kind === 'json' || expected.kind === 'any'
      const isTopicWithoutSchemas = expectsNoSchema && !(await this.#usage.isEmpty())
      if (isTopicWithoutSchemas) continue
      return {
        part,
        text: `The ${part} was not checked against the subject ${name} and its rules: ${problem.replace(/\.$/, '')}.`,
      }
    }
    return undefined
  }

  /** Encodes the text in a record like the topic's records. Throws BAD_INPUT. */
  async encode<Record extends TextRecord>(record: Record): Promise<Record> {
    const withEncodedKey = await this.#encoders.key.encodeRecord(record)
    return await this.#encoders.value.encodeRecord(withEncodedKey)
  }

  async #offerEncoding(part: Part, bytes: Uint8Array | null): Promise<Pick<WriteWarning, 'offer'>> {
    const encoder = this.#encoders[part]
    const text = readEncodable(bytes)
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

/** For records that were read from a topic. */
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

/** The rules of the topic's subject apply to every record. Those of another recent schema apply only to records without a schema. */
function assertRulesAreApplied({ subjectSchema, recentSchema }: PartRules, ownSchema: RegisteredSchema | undefined): void {
  const schemaWithRules = subjectSchema ?? (ownSchema === undefined ? recentSchema : undefined)
  const isApplied = (rule: WriteRule) => ownSchema?.rules?.some(it => it.name === rule.name && it.type === rule.type) === true
  const skippedRules = schemaWithRules?.rules?.filter(rule => !isApplied(rule)) ?? []
  if (skippedRules.length > 0) throw rejectForRules(skippedRules, schemaWithRules?.registeredAs?.subject)
}

const isPlainText = (part: Part, record: EncodedRecord): boolean =>
  readEncodable(record[part]) !== undefined && !hasEnvelopeHeader(part, toBytes(record).headers)

async function findSchema(origin: RecordOrigin, part: Part, record: WrittenBytes): Promise<RegisteredSchema | undefined> {
  const schemaKey = findUsedFraming(origin, part, record)?.schema
  if (schemaKey === undefined) return undefined
  await origin.schemas?.load([schemaKey])
  const schemaOrProblem = origin.schemas?.get(schemaKey)
  return isSchema(schemaOrProblem) ? schemaOrProblem : undefined
}
