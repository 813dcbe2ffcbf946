// Carries schemas along with the records of a copy. The same schema has different ids in different registries, so a copy takes three steps:
// find the schema ids in the records and fetch their schemas from the source's registry, register those in the target's registry, and
// replace the ids in the records. A preview does the first step, and only checks that the second would succeed.
// A *framing* is the prefix or header with which a serializer names the schema of a key or value. Other data can look like a prefix
// by chance, so a schema is only a *candidate* until a record is known to use it.
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import { refused } from '../../base/failures.ts'
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import { plural } from '../../shared/text/numbers.ts'
import { type Framing, isApicurioHeader } from '../../formats/decoders/schemas/framings.ts'
import {
  findFraming,
  type RecordPart,
  recordParts,
  type SchemaId,
  SchemaIdFinder,
  type SourceSchema,
  withSchemaId,
} from '../../formats/decoders/schemas/schema-ids.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { registryClient, type RegistryClient, orFailure } from '../../connections/registry/client.ts'
import { schemaReader } from '../../connections/registry/schema-reader.ts'
import { schemasById } from '../../connections/registry/schemas-by-id.ts'
import type { CopyContext } from './copy-context.ts'
import { findOrRegisterSchema, type TargetSchema, withoutContext } from './register-copied-schema.ts'

/** A schema of the source's registry that the keys, or the values, seem to refer to. `part` says which of the two. */
interface CandidateSchema extends SourceSchema {
  readonly part: RecordPart
  readonly schema: SlicedSchema
  /** The schema and everything that it references. */
  readonly sourceSchemas: readonly SlicedSchema[]
  readonly subjectInTarget: string
  /** Its version under the source topic's subject, if it is registered there. */
  readonly sourceVersion: number | undefined
  /** Set once a record really refers to it. Other bytes, such as a number, may only look like its id. */
  isUsed: boolean
  /** Set once it has been found or registered in the target's registry. */
  inTarget?: TargetSchema | undefined
}

type SourceLookup = CandidateSchema | 'not-in-source'

/** The cache must be bounded, because numeric keys and values can look like any schema id. */
const cachedLookupsMax = 10_000
const copyWithoutSchemasHint = 'To copy the bytes as they are, copy without schemas.'

export class CopiedSchemas {
  readonly #context: CopyContext
  readonly #sourceRegistry: RegistryClient | null
  readonly #targetRegistry: RegistryClient | null
  readonly #cachedLookups = new Map<string, SourceLookup>()
  /** The lookups for the records that are being processed. There may be more of them than the cache can hold. */
  readonly #currentLookups = new Map<string, SourceLookup>()
  /** Tells real schema ids from bytes that only look like one. */
  readonly #idFinder: SchemaIdFinder<CandidateSchema>

  constructor(context: CopyContext) {
    const { source, target } = context
    this.#context = context
    this.#sourceRegistry = source.registry && registryClient(source.registry)
    this.#targetRegistry = target.registry && registryClient(target.registry)
    this.#idFinder = new SchemaIdFinder(context.request.topic, (framing, part) => {
      const lookup = this.#currentLookups.get(toLookupKey(part, framing))
      return lookup === 'not-in-source' ? undefined : lookup
    })
  }

  /** Collects the schemas of these records for `register`. */
  async collect(records: readonly LogRecord[]): Promise<void> {
    await this.#findSchemaIds(records)
  }

  /** Tests whether the target's registry would accept the collected schemas, without changing it. Throws REFUSED. */
  checkCompatibility(): Promise<void> {
    return this.#resolveInTarget({ isDryRun: true })
  }

  /** Registers the collected schemas that the target's registry lacks, oldest version first. Throws REFUSED. */
  register(): Promise<void> {
    return this.#resolveInTarget({ isDryRun: false })
  }

  /** Registers the schemas of these records in the target registry, and returns the records with the target's ids. */
  async rewrite(records: readonly LogRecord[]): Promise<readonly LogRecord[]> {
    const schemaIdsByRecord = await this.#findSchemaIds(records)
    await this.register()
    return records.map((record, index) => withTargetIds(record, schemaIdsByRecord[index] ?? []))
  }

  /** Returns a sentence for each collected schema, which says what it becomes in the target. */
  describe(): string[] {
    return [...new Set(this.#listUsedSchemas().map(describeSchema))]
  }

  /** Whether the bytes of some keys may change, and with them their hash. */
  changesKeys(): boolean {
    return this.#listUsedSchemas().some(({ part, schema, inTarget }) => part === 'key' && inTarget?.id !== schema.id)
  }

  /** Warnings about the records seen so far. */
  notes(): string[] {
    const { hasRejected: hasDoubtfulIds } = this.#idFinder
    if (!hasDoubtfulIds) return []
    const reason = this.#sourceRegistry === null ? 'the source has no schema registry' : 'no schema of the source fits them'
    return [`Some records seem to have a schema ID, but ${reason}. Their bytes are copied unchanged.`]
  }

  #listUsedSchemas(): CandidateSchema[] {
    return [...this.#cachedLookups.values()].filter(it => it !== 'not-in-source').filter(it => it.isUsed)
  }

  /** Returns the real schema ids in each record, and marks their schemas as used. */
  async #findSchemaIds(records: readonly LogRecord[]): Promise<SchemaId<CandidateSchema>[][]> {
    if (!this.#context.request.withSchemas) return []
    await this.#lookUpCandidates(records)
    // The finder decides better if it has seen all of the records first.
    for (const record of records) this.#idFinder.observe(record)
    const schemaIdsByRecord = records.map(record => this.#idFinder.find(record))
    for (const { source: schema } of schemaIdsByRecord.flat()) schema.isUsed = true
    return schemaIdsByRecord
  }

  /** Fills `#currentLookups` for everything in the records that looks like a schema id. */
  async #lookUpCandidates(records: readonly LogRecord[]): Promise<void> {
    this.#currentLookups.clear()
    for (const part of recordParts)
      for (const record of records) {
        const framing = findFraming(this.#context.request.topic, part, record)
        if (framing === undefined) continue
        const key = toLookupKey(part, framing)
        if (this.#currentLookups.has(key)) continue
        this.#currentLookups.set(key, this.#cachedLookups.get(key) ?? (await this.#fetchFromSource(framing, part)))
      }
    this.#cacheCurrentLookups()
  }

  /** A full cache evicts its oldest entries. The schemas are added after the unknown ids, so that those ids cannot displace them. */
  #cacheCurrentLookups(): void {
    for (const [key, lookup] of this.#currentLookups)
      if (lookup === 'not-in-source') setNewest(this.#cachedLookups, key, lookup, cachedLookupsMax)
    for (const [key, lookup] of this.#currentLookups)
      if (lookup !== 'not-in-source') setNewest(this.#cachedLookups, key, lookup, cachedLookupsMax)
  }

  async #fetchFromSource(framing: Framing, part: RecordPart): Promise<SourceLookup> {
    const registry = this.#sourceRegistry
    const { request, signal } = this.#context
    // Ids in the headers of Apicurio's serializers are not supported, so they are treated as unknown.
    if (registry === null || isApicurioHeader(framing)) return 'not-in-source'
    // A record names its schema by an id or a GUID. The result has that schema, the schemas that it references, and its numeric id.
    const { schema: idOrGuid } = framing
    const { schemas, ids: numericIds, problems } = await schemasById(registry, [idOrGuid], signal)
    // A missing schema is no error, because the bytes may only look like an id. Any other problem stops the copy.
    const problem = problems.find(it => !it.isMissing)?.problem
    if (problem !== undefined)
      throw refused(
        `cannot fetch ${framing.name} from the source registry: ${problem}`,
        copyWithoutSchemasHint,
        'SCHEMAS_UNAVAILABLE',
      )
    const schema = schemas.find(it => it.id === numericIds.get(idOrGuid))
    if (schema === undefined) return 'not-in-source'
    const subjects = schema.versions.map(it => it.subject)
    // `built` is the parsed schema, with which the id finder tries to decode records. It is not tied to a subject.
    const fetchWithReferences = () => schemaReader(registry).built({ ...schema, subject: '' })
    return {
      id: schema.id,
      subjects,
      built: await orFailure(`fetch ${framing.name}`, fetchWithReferences),
      part,
      schema,
      sourceSchemas: schemas,
      subjectInTarget: targetSubject(subjects, part, request.topic, request.to.topic),
      sourceVersion: schema.versions.find(it => it.subject === `${request.topic}-${part}`)?.version,
      isUsed: false,
    }
  }

  async #resolveInTarget({ isDryRun }: { readonly isDryRun: boolean }): Promise<void> {
    const unresolvedSchemas = this.#listUsedSchemas().filter(it => it.inTarget === undefined)
    const registry = this.#targetRegistry
    const { signal } = this.#context
    for (const candidate of unresolvedSchemas.toSorted(compareOldestFirst)) {
      const { schema, sourceSchemas, built: resolvedSchema, subjectInTarget } = candidate
      if (registry === null)
        throw refused(
          `the records use schema ${schema.id}, but the target has no schema registry`,
          `Add one to its connection. ${copyWithoutSchemasHint}`,
          'SCHEMAS_UNAVAILABLE',
        )
      const registration = { registry, sourceSchemas, resolvedSchema, isDryRun, signal }
      candidate.inTarget = await findOrRegisterSchema(registration, schema, subjectInTarget)
    }
  }
}

/** An id in Apicurio's headers is always treated as unknown, so it must not share a cache entry with the same id in a prefix. */
const toLookupKey = (part: RecordPart, framing: Framing): string =>
  `${part} ${isApicurioHeader(framing) ? 'apicurio' : framing.schema}`

const compareOldestFirst = (a: CandidateSchema, b: CandidateSchema): number =>
  (a.sourceVersion ?? 0) - (b.sourceVersion ?? 0) || a.schema.id - b.schema.id

function withTargetIds(record: LogRecord, schemaIds: readonly SchemaId<CandidateSchema>[]): LogRecord {
  let rewritten = record
  for (const schemaId of schemaIds) {
    const { inTarget } = schemaId.source
    if (inTarget !== undefined) rewritten = withSchemaId(rewritten, schemaId, inTarget)
  }
  return rewritten
}

function describeSchema({ schema: { id, references }, subjectInTarget, inTarget }: CandidateSchema): string {
  if (inTarget === undefined) {
    const referencesSuffix = references.length === 0 ? '' : `, with ${plural(references.length, 'reference')}`
    return `Schema ${id} will be registered under ${subjectInTarget}${referencesSuffix}.`
  }
  const idInTarget = inTarget.id === id ? 'the same id' : `the id ${inTarget.id}`
  return `Schema ${id} is version ${inTarget.version} of ${subjectInTarget}, with ${idInTarget}.`
}

/**
 * Returns the subject that producers of the target topic would use, assuming the same subject name strategy as in the source.
 * For a copy from `orders` to `archive`:
 * - TopicNameStrategy: `orders-value` becomes `archive-value`.
 * - TopicRecordNameStrategy: `orders-shop.Order` becomes `archive-shop.Order`.
 * - RecordNameStrategy: `shop.Order` stays as it is.
 */
export function targetSubject(
  sourceSubjects: readonly string[],
  part: RecordPart,
  sourceTopic: string,
  targetTopic: string,
): string {
  // Removes the prefix of a registry context, such as `:.shop:`.
  const subjects = sourceSubjects.map(withoutContext)
  const subjectsWithRecordName = subjects.filter(subject => !/-(key|value)$/.test(subject))
  const [firstWithRecordName] = subjectsWithRecordName
  const usesTopicNameStrategy = subjects.includes(`${sourceTopic}-${part}`) || firstWithRecordName === undefined
  if (usesTopicNameStrategy) return `${targetTopic}-${part}`
  const topicRecordSubject = subjectsWithRecordName.find(subject => subject.startsWith(`${sourceTopic}-`))
  if (topicRecordSubject !== undefined) return `${targetTopic}${topicRecordSubject.slice(sourceTopic.length)}`
  // A record name has no hyphen, so anything up to a hyphen is the name of some other topic.
  return firstWithRecordName.replace(/^.*-/, `${targetTopic}-`)
}
