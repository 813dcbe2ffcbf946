// Carries schemas along with the records of a copy. The same schema has different ids in different registries, so a copy takes three steps:
// find the schema ids in the records and fetch their schemas from the source's registry, register those in the target's registry, and
// replace the ids in the records. A preview does the first step, and only checks that the second would succeed.
// Bytes can look like a schema id by chance, so a fetched schema is only a *candidate* until a record is known to use it.
import { refused } from '../../base/failures.ts'
import { plural } from '../../shared/text/numbers.ts'
import { framedSchemaId } from '../../formats/decoders/schemas/framings.ts'
import { type SchemaId, SchemaIdFinder, withSchemaId } from '../../formats/decoders/schemas/schema-ids.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { registryClient, type RegistryClient } from '../../connections/registry/client.ts'
import { type CandidateSchema, CandidateSchemas, copyWithoutSchemasHint } from './candidate-schemas.ts'
import type { CopyContext } from './copy-context.ts'
import type { RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import type { TopicUsage } from '../../records/produce/write-check/topic-usage.ts'
import { checkSuccessorLocally } from '../../records/schema-check/check-schema.ts'
import { assertCompatible, findOrRegisterSchema } from './register-copied-schema.ts'
import { chooseTargetSubject } from './target-subject.ts'

export class CopiedSchemas {
  readonly #context: CopyContext
  readonly #targetRegistry: RegistryClient | null
  readonly #candidates: CandidateSchemas
  /** Tells real schema ids from bytes that only look like one. */
  readonly #idFinder: SchemaIdFinder<CandidateSchema>
  readonly #targetUsage: TopicUsage
  /** The subject in the target's registry of each collected schema that has been looked up there. */
  readonly #subjects = new Map<CandidateSchema, string>()

  constructor(context: CopyContext, targetUsage: TopicUsage) {
    const { source, target } = context
    this.#context = context
    this.#targetUsage = targetUsage
    this.#targetRegistry = target.registry && registryClient(target.registry)
    this.#candidates = new CandidateSchemas({ topic: context.request.topic, signal: context.signal, registry: source.registry })
    this.#idFinder = new SchemaIdFinder(context.request.topic, this.#candidates.find)
  }

  /**
   * Returns the real schema ids in each record, or an empty list if none has any. The `source` of an id is its candidate. `isRepeat` says
   * that all these records have been passed here before. Throws REFUSED.
   */
  async find(
    records: readonly LogRecord[],
    { isRepeat }: { readonly isRepeat: boolean },
  ): Promise<SchemaId<CandidateSchema>[][]> {
    if (!this.#context.request.withSchemas) return []
    const hasFramings = await this.#candidates.lookUp(records)
    // The finder judges each record with the help of the others, so it observes all of them first.
    if (!isRepeat) for (const record of records) this.#idFinder.observe(record)
    return hasFramings ? records.map(record => this.#idFinder.find(record, { isRepeat })) : []
  }

  /** Collects these schemas for `register`, and returns whether one of them is new. */
  use(schemaIds: readonly SchemaId<CandidateSchema>[]): boolean {
    const hasNew = schemaIds.some(it => !it.source.isUsed)
    for (const { source: candidate } of schemaIds) candidate.isUsed = true
    return hasNew
  }

  /** Tests whether the target's registry would accept the collected schemas, without changing it. Throws REFUSED. */
  checkCompatibility(): Promise<void> {
    return this.#resolveInTarget({ isDryRun: true })
  }

  /** Throws REFUSED if the target's registry would accept one of the missing schemas, and then reject the next one because of it. */
  async checkSuccessors(): Promise<void> {
    const registry = this.#targetRegistry
    const earlierBySubject = new Map<string, RegisteredSchema | undefined>()
    const missingSchemas = this.#candidates.listUsed().filter(it => it.inTarget === undefined)
    for (const candidate of missingSchemas.toSorted(compareOldestFirst)) {
      const { built: next, id } = candidate
      const subject = await this.#findSubjectInTarget(candidate)
      const earlier = earlierBySubject.get(subject)
      earlierBySubject.set(subject, next)
      if (registry !== null && earlier !== undefined && next !== undefined)
        assertCompatible(await checkSuccessorLocally(registry, subject, { earlier, next }, this.#context.signal), subject, id)
    }
  }

  /** Registers the collected schemas that the target's registry lacks, oldest version first. Throws REFUSED. */
  register(): Promise<void> {
    return this.#resolveInTarget({ isDryRun: false })
  }

  /** Returns the record with the target's ids, as far as they are known, or else the record itself. */
  translate(record: LogRecord, schemaIds: readonly SchemaId<CandidateSchema>[]): LogRecord {
    let translated = record
    for (const schemaId of schemaIds) {
      const { inTarget } = schemaId.source
      const keepsPrefix = !schemaId.framing.isInHeaders && inTarget?.id === framedSchemaId(schemaId.bytes)
      if (inTarget !== undefined && !keepsPrefix) translated = withSchemaId(translated, schemaId, inTarget)
    }
    return translated
  }

  /** Returns a sentence for each collected schema, which says what it becomes in the target. */
  describe(): string[] {
    return [...new Set([...this.#subjects].map(([candidate, subject]) => describeSchema(candidate, subject)))]
  }

  /** Whether the bytes of some keys may change, and with them their hash. */
  changesKeys(): boolean {
    // A registry gives a schema the same id under every subject.
    const changesId = ({ schema, inTarget }: CandidateSchema) =>
      inTarget === undefined ? !this.#isSameRegistry : inTarget.id !== schema.id
    return this.#candidates.listUsed().some(it => it.part === 'key' && changesId(it))
  }

  /** Warnings about the records seen so far. */
  notes(): string[] {
    const { hasRejected: hasDoubtfulIds } = this.#idFinder
    const reason =
      this.#context.source.registry === null ? 'the source’s schema registry is not known' : 'no schema of the source fits them'
    const doubtfulIdsNote = `Some records seem to have a schema ID, but ${reason}. Their bytes are copied unchanged.`
    return hasDoubtfulIds ? [doubtfulIdsNote] : []
  }

  /** Sets `inTarget` for each used schema. In a dry run, it stays undefined for a schema that the target's registry lacks. */
  async #resolveInTarget({ isDryRun }: { readonly isDryRun: boolean }): Promise<void> {
    const unresolvedSchemas = this.#candidates.listUsed().filter(it => it.inTarget === undefined)
    const registry = this.#targetRegistry
    const { signal } = this.#context
    for (const candidate of unresolvedSchemas.toSorted(compareOldestFirst)) {
      const { schema, sourceSchemas, built: resolvedSchema } = candidate
      if (registry === null)
        throw refused(
          `the records use schema ${schema.id}, but the target has no schema registry`,
          `Add one to its connection. ${copyWithoutSchemasHint}`,
          'REGISTRY_REQUIRED',
        )
      const registration = { registry, sourceSchemas, resolvedSchema, isDryRun, signal }
      candidate.inTarget = await findOrRegisterSchema(registration, schema, await this.#findSubjectInTarget(candidate))
    }
  }

  async #findSubjectInTarget(candidate: CandidateSchema): Promise<string> {
    const source = { topic: this.#context.request.topic, sharesRegistry: this.#isSameRegistry }
    const subject = this.#subjects.get(candidate) ?? (await chooseTargetSubject(candidate, this.#targetUsage, source))
    this.#subjects.set(candidate, subject)
    return subject
  }

  get #isSameRegistry(): boolean {
    const { source, target } = this.#context
    return source.registry?.url === target.registry?.url
  }
}

const compareOldestFirst = (a: CandidateSchema, b: CandidateSchema): number =>
  (a.sourceVersion ?? 0) - (b.sourceVersion ?? 0) || a.schema.id - b.schema.id

function describeSchema({ schema: { id, references }, inTarget }: CandidateSchema, subjectInTarget: string): string {
  if (inTarget === undefined) {
    const referencesSuffix = references.length === 0 ? '' : `, with ${plural(references.length, 'reference')}`
    return `Schema ${id} will be registered under ${subjectInTarget}${referencesSuffix}.`
  }
  const idInTarget = inTarget.id === id ? 'the same id' : `the id ${inTarget.id}`
  return `Schema ${id} is version ${inTarget.version} of ${subjectInTarget}, with ${idInTarget}.`
}
