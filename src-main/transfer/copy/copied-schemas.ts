import { z } from 'zod'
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
import { schemaReader, contextPrefix, parseResponse, type SubjectSchema } from '../../connections/registry/schema-reader.ts'
import { schemasById } from '../../connections/registry/schemas-by-id.ts'
import type { CopyContext } from './copy-context.ts'
import type { SchemaVerdict } from '../../contract/views/registry.ts'
import type { RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import { HttpError } from '../../connections/http/http-error.ts'
import { registerSchema, schemaBody } from '../../connections/registry/changes.ts'
import { subjectPath } from '../../connections/registry/subjects.ts'
import { checkSchemaLocally, checkSchema } from '../../records/schema-check/check-schema.ts'

/** A source schema, as used by either the keys or the values. */
interface UsedSchema extends SourceSchema {
  readonly schema: SlicedSchema
  readonly known: readonly SlicedSchema[]
  /** Its subject in the target registry. */
  readonly subject: string
  /** Its version under the source topic's subject, if it is registered there. */
  readonly ownVersion: number | undefined
  isUsed: boolean
  inTarget?: TargetSchema | undefined
}

/** The size of the schema cache, which must be bounded because numeric keys and values can look like any schema id. */
const namesMax = 10_000
const copyWithoutSchemasHint = 'To copy the bytes as they are, copy without schemas.'

/** Registers the schemas of copied records in the target registry, and rewrites the records to use the target's ids. */
export class CopiedSchemas {
  readonly #context: CopyContext
  readonly #source: RegistryClient | null
  readonly #target: RegistryClient | null
  /** Caches lookups in the source registry. Null means that it has no such schema. */
  readonly #named = new Map<string, UsedSchema | null>()
  /** The schemas of the current records, which may use more ids than `#named` can hold. */
  readonly #current = new Map<string, UsedSchema | null>()
  readonly #finder: SchemaIdFinder<UsedSchema>

  constructor(context: CopyContext) {
    const { source, target } = context
    this.#context = context
    this.#source = source.registry && registryClient(source.registry)
    this.#target = target.registry && registryClient(target.registry)
    this.#finder = new SchemaIdFinder(
      context.request.topic,
      (framing, part) => this.#current.get(nameOf(part, framing)) ?? undefined,
    )
  }

  /** Collects the schemas of these records for `register`. */
  async collect(records: readonly LogRecord[]): Promise<void> {
    await this.#framed(records)
  }

  /** Tests whether the target's registry would accept the collected schemas, without changing it. Throws REFUSED. */
  checkCompatibility(): Promise<void> {
    return this.#resolveInTarget({ registers: false })
  }

  /** Registers the collected schemas that the target's registry lacks, oldest version first. Throws REFUSED. */
  register(): Promise<void> {
    return this.#resolveInTarget({ registers: true })
  }

  async #resolveInTarget({ registers }: { readonly registers: boolean }): Promise<void> {
    const waiting = this.#used().filter(it => it.inTarget === undefined)
    const { signal } = this.#context
    for (const used of waiting.toSorted((a, b) => (a.ownVersion ?? 0) - (b.ownVersion ?? 0) || a.schema.id - b.schema.id)) {
      if (this.#target === null)
        throw refused(
          `the records use schema ${used.schema.id}, but the target has no schema registry`,
          `Add one to its connection. ${copyWithoutSchemasHint}`,
          'SCHEMAS_UNAVAILABLE',
        )
      used.inTarget = await findOrRegisterSchema(
        { registry: this.#target, known: used.known, built: used.built, registers, signal },
        used.schema,
        used.subject,
      )
    }
  }

  /** Registers the schemas of these records in the target registry, and returns the records with the target's ids. */
  async rewrite(records: readonly LogRecord[]): Promise<readonly LogRecord[]> {
    const framed = await this.#framed(records)
    await this.register()
    return records.map((record, index) => {
      let rewritten = record
      for (const found of framed[index] ?? [])
        if (found.source.inTarget !== undefined) rewritten = withSchemaId(rewritten, found, found.source.inTarget)
      return rewritten
    })
  }

  /** Returns a sentence for each collected schema, which says what it becomes in the target. */
  describe(): string[] {
    const sentences = this.#used().map(({ schema: { id, references }, subject, inTarget }) => {
      const along = references.length === 0 ? '' : `, with ${plural(references.length, 'reference')}`
      if (inTarget === undefined) return `Schema ${id} will be registered under ${subject}${along}.`
      return `Schema ${id} is version ${inTarget.version} of ${subject}, ${inTarget.id === id ? 'with the same id' : `with the id ${inTarget.id}`}.`
    })
    return [...new Set(sentences)]
  }

  /** Whether the bytes of some keys may change, and with them their hash. */
  changesKeys(): boolean {
    return [...this.#named].some(
      ([name, it]) => name.startsWith('key') && it?.isUsed === true && it.inTarget?.id !== it.schema.id,
    )
  }

  /** Warnings about the records seen so far. */
  notes(): string[] {
    if (!this.#finder.hasRejected) return []
    const why = this.#source === null ? 'the source has no schema registry' : 'no schema of the source fits them'
    return [`Some records seem to have a schema ID, but ${why}. Their bytes are copied unchanged.`]
  }

  #used(): UsedSchema[] {
    return [...this.#named.values()].filter(it => it !== null).filter(it => it.isUsed)
  }

  /** Returns the schema ids in each record, excluding bytes that only look like one. */
  async #framed(records: readonly LogRecord[]): Promise<SchemaId<UsedSchema>[][]> {
    if (!this.#context.request.withSchemas) return []
    await this.#fetchAll(records)
    for (const record of records) this.#finder.observe(record)
    const framed = records.map(record => this.#finder.find(record))
    for (const { source } of framed.flat()) source.isUsed = true
    return framed
  }

  async #fetchAll(records: readonly LogRecord[]): Promise<void> {
    this.#current.clear()
    for (const part of recordParts)
      for (const record of records) {
        const framing = findFraming(this.#context.request.topic, part, record)
        if (framing === undefined) continue
        const name = nameOf(part, framing)
        if (!this.#current.has(name))
          this.#current.set(name, this.#named.has(name) ? (this.#named.get(name) ?? null) : await this.#fetch(framing, part))
      }
    // Schemas are added last, so that unknown ids don't displace them.
    for (const [name, used] of this.#current) if (used === null) setNewest(this.#named, name, used, namesMax)
    for (const [name, used] of this.#current) if (used !== null) setNewest(this.#named, name, used, namesMax)
  }

  async #fetch(framing: Framing, part: RecordPart): Promise<UsedSchema | null> {
    const source = this.#source
    const { request, signal } = this.#context
    if (source === null || isApicurioHeader(framing)) return null
    const { schemas, ids, problems } = await schemasById(source, [framing.schema], signal)
    const problem = problems.find(it => !it.isMissing)?.problem
    if (problem !== undefined)
      throw refused(
        `cannot fetch ${framing.name} from the source registry: ${problem}`,
        copyWithoutSchemasHint,
        'SCHEMAS_UNAVAILABLE',
      )
    const schema = schemas.find(it => it.id === ids.get(framing.schema))
    if (schema === undefined) return null
    const subjects = schema.versions.map(it => it.subject)
    return {
      id: schema.id,
      subjects,
      schema,
      known: schemas,
      built: await orFailure(`fetch ${framing.name}`, () => schemaReader(source).built({ ...schema, subject: '' })),
      subject: targetSubject(subjects, part, request.topic, request.to.topic),
      ownVersion: schema.versions.find(it => it.subject === `${request.topic}-${part}`)?.version,
      isUsed: false,
    }
  }
}

/** Apicurio's headers are never rewritten, so they must not share an entry with Confluent's ids. */
const nameOf = (part: RecordPart, framing: Framing): string =>
  `${part} ${isApicurioHeader(framing) ? 'apicurio' : framing.schema}`

const withoutContext = (subject: string): string => subject.slice(contextPrefix(subject).length)

/** Returns the subject that producers of the target topic would use, assuming the same subject name strategy as in the source. */
export function targetSubject(subjects: readonly string[], part: 'key' | 'value', from: string, to: string): string {
  const names = subjects.map(withoutContext)
  const ofRecords = names.includes(`${from}-${part}`) ? [] : names.filter(name => !/-(key|value)$/.test(name))
  const withTopic = ofRecords.find(name => name.startsWith(`${from}-`))
  if (withTopic !== undefined) return `${to}${withTopic.slice(from.length)}`
  // A record name has no hyphen, so a subject with one is prefixed with another topic.
  const [first] = ofRecords
  return first === undefined ? `${to}-${part}` : first.replace(/^.*-/, `${to}-`)
}

const targetSchema = z.object({ id: z.number().int(), version: z.number().int(), guid: z.guid().nullish().catch(null) })
type TargetSchema = z.output<typeof targetSchema>

interface SchemaRegistration {
  readonly registry: RegistryClient
  /** The schema and everything it references. */
  readonly known: readonly SlicedSchema[]
  /** The schema with its references resolved, to check compatibility before the target registry has them. */
  readonly built: RegisteredSchema | undefined
  /** If false, the schema is only checked. */
  readonly registers: boolean
  readonly signal: AbortSignal
}

/**
 * Looks up a schema under a subject of the target registry, or registers it after its references. Returns undefined if it is missing and
 * was only checked. Throws REFUSED if it is incompatible with the subject.
 */
async function findOrRegisterSchema(
  registration: SchemaRegistration,
  schema: SlicedSchema,
  subject: string,
): Promise<TargetSchema | undefined> {
  const references: SlicedSchema['references'] = []
  for (const { name, subject: named, version } of schema.references) {
    const referenced = registration.known.find(it => it.versions.some(at => at.subject === named && at.version === version))
    if (referenced === undefined)
      throw refused(`schema ${schema.id} refers to version ${version} of ${named}, which the source lacks`)
    const inTarget = await findOrRegisterSchema({ ...registration, built: undefined }, referenced, withoutContext(named))
    if (inTarget !== undefined) references.push({ name, subject: withoutContext(named), version: inTarget.version })
  }
  const { registry, built, signal } = registration
  const given = { subject, type: schema.type, schema: schema.schema, references }
  return await orFailure(`register schema ${schema.id} of the source under ${subject}`, async () => {
    if (references.length < schema.references.length) {
      if (built !== undefined) assertCompatible(await checkSchemaLocally(registry, subject, built, signal), subject, schema.id)
      return undefined
    }
    const found = await lookUp(registration, given).catch(unlessMissing)
    if (found !== undefined) return found
    assertCompatible(await checkSchema(registry, given, signal), subject, schema.id)
    if (!registration.registers) return undefined
    await registerSchema(registry, given, signal)
    return await lookUp(registration, given)
  })
}

const lookUp = async ({ registry, signal }: SchemaRegistration, given: SubjectSchema): Promise<TargetSchema> =>
  parseResponse(
    await registry.request(subjectPath(given.subject), { method: 'POST', body: schemaBody(given), signal }),
    targetSchema,
  )

function unlessMissing(error: unknown): undefined {
  if (error instanceof HttpError && error.kind === 'missing') return undefined
  throw error
}

function assertCompatible({ state, level, reason, messages }: SchemaVerdict, subject: string, id: number): void {
  if (state !== 'incompatible') return
  const why = (reason?.problems[0]?.text ?? messages[0])?.replace(/\.$/, '')
  throw refused(
    `schema ${id} of the source is not compatible with ${subject} of the target${level === null ? '' : ` (${level})`}${why === undefined ? '' : `: ${why}`}`,
    'Change the compatibility of that subject, or copy to another topic.',
  )
}
