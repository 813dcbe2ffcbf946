import { setNewest } from '../../../../broker-core/kafka/base/newest-entries.ts'
import { refused } from '../../../base/failures.ts'
import type { SlicedSchema } from '../../../contract/slice-contents.ts'
import { plural } from '../../../contract/text/numbers.ts'
import { type Framing, framingOf, headerFraming } from '../../../formats/decoders/schemas/framings.ts'
import { framedDecoder, type RegisteredSchema } from '../../../formats/decoders/schemas/schemas.ts'
import type { LogRecord } from '../../../formats/log-record.ts'
import { registryClient, type RegistryClient } from '../../registry/client.ts'
import { orFailure } from '../../registry/registry-failure.ts'
import { schemaReader } from '../../registry/schema-answers.ts'
import { schemasById } from '../../registry/schemas-by-id.ts'
import type { Copying } from './copying.ts'
import { type PlacedSchema, placeSchema, targetSubject } from './target-subjects.ts'

type Part = 'key' | 'value'
const parts = ['key', 'value'] as const

/** A key or value that seems to name a schema. */
interface Naming {
  readonly index: number
  readonly part: Part
  readonly bytes: Uint8Array
  readonly framing: Framing
  /** The same for all that name this schema in this part. */
  readonly name: string
}

/** A schema of the source, as the keys or the values use it. */
interface UsedSchema {
  readonly schema: SlicedSchema
  readonly known: readonly SlicedSchema[]
  readonly built: RegisteredSchema
  /** In the target. */
  readonly subject: string
  /** Its version in the subject of the source topic, if it is there. */
  readonly ownVersion: number | undefined
  hasMisfits: boolean
  isUsed: boolean
  placed?: PlacedSchema | undefined
}

/** Beyond this, the registries are asked again about the oldest. Numbers can look like any id. */
const namesMax = 10_000
const copyAnyway = 'To copy the bytes as they are, copy without schemas.'

/** Takes the schemas of copied records to the target's registry, and gives the records its ids. */
export class CopiedSchemas {
  readonly #copying: Copying
  readonly #source: RegistryClient | null
  readonly #target: RegistryClient | null
  /** Null if the source's registry has no such schema. */
  readonly #named = new Map<string, UsedSchema | null>()
  /** Whether a key or value that is no number begins like an id, but has none or cannot be checked. */
  #hasUnchanged = false

  constructor(copying: Copying) {
    const { source, target } = copying
    this.#copying = copying
    this.#source = source.registry && registryClient(source.registry)
    this.#target = target.registry && registryClient(target.registry)
  }

  /** Notes the schemas of these records, for `place`. */
  async see(records: readonly LogRecord[]): Promise<void> {
    await this.#framed(records)
  }

  /** Checks the schemas that were seen, or registers them, oldest version first. Throws REFUSED. */
  async place(registers: boolean): Promise<void> {
    const waiting = this.#used().filter(it => it.placed === undefined)
    const { signal } = this.#copying
    for (const used of waiting.toSorted((a, b) => (a.ownVersion ?? 0) - (b.ownVersion ?? 0) || a.schema.id - b.schema.id)) {
      if (this.#target === null)
        throw refused(
          `the records use schema ${used.schema.id}, but the target has no schema registry`,
          `Give it one. ${copyAnyway}`,
        )
      used.placed = await placeSchema(
        { registry: this.#target, known: used.known, built: used.built, registers, signal },
        used.schema,
        used.subject,
      )
    }
  }

  /** The same records with the ids of the target, whose registry has their schemas afterwards. */
  async rewrite(records: readonly LogRecord[]): Promise<readonly LogRecord[]> {
    const framed = await this.#framed(records)
    await this.place(true)
    const rewritten = [...records]
    for (const [naming, { placed }] of framed)
      if (placed !== undefined) rewritten[naming.index] = withId(rewritten[naming.index] as LogRecord, naming, placed)
    return rewritten
  }

  sentences(): string[] {
    const sentences = this.#used().map(({ schema: { id, references }, subject, placed }) => {
      const along = references.length === 0 ? '' : `, with ${plural(references.length, 'reference')}`
      if (placed === undefined) return `Schema ${id} will be registered under ${subject}${along}.`
      return `Schema ${id} is version ${placed.version} of ${subject}, ${placed.id === id ? 'with the same id' : `with the id ${placed.id}`}.`
    })
    return [...new Set(sentences)]
  }

  /** Whether keys may get other bytes, and so another hash. */
  changesKeys(): boolean {
    return [...this.#named].some(([name, it]) => name.startsWith('key') && it?.isUsed === true && it.placed?.id !== it.schema.id)
  }

  /** About the records that were seen so far. */
  notes(): string[] {
    if (!this.#hasUnchanged) return []
    const why = this.#source === null ? 'no registry of the source is known' : 'no schema of the source fits them'
    return [`Some records seem to name a schema, but ${why}. Their bytes stay as they are.`]
  }

  #used(): UsedSchema[] {
    return [...this.#named.values()].filter(it => it !== null).filter(it => it.isUsed)
  }

  /** The keys and values that really name a schema. */
  async #framed(records: readonly LogRecord[]): Promise<(readonly [Naming, UsedSchema])[]> {
    if (!this.#copying.request.withSchemas) return []
    const namings = namingsIn(records, this.#copying.request.topic)
    const fitting: (readonly [Naming, UsedSchema])[] = []
    for (const naming of namings) {
      if (!this.#named.has(naming.name)) setNewest(this.#named, naming.name, await this.#fetch(naming), namesMax)
      const used = this.#named.get(naming.name) ?? null
      if (used !== null && fits(naming, used.built)) {
        fitting.push([naming, used])
        continue
      }
      if (used !== null) used.hasMisfits = true
      this.#hasUnchanged ||= !mayBeNumber(naming)
    }
    // Among many numbers, some fit a schema by chance. Their neighbours give them away.
    const framed = fitting.filter(([naming, used]) => !mayBeNumber(naming) || used.ownVersion !== undefined || !used.hasMisfits)
    for (const [, used] of framed) used.isUsed = true
    return framed
  }

  async #fetch({ framing, part }: Naming): Promise<UsedSchema | null> {
    const [source, { request, signal }] = [this.#source, this.#copying]
    // Only Confluent's headers have message indexes.
    if (source === null || (framing.isInHeaders && framing.messageIndexes === undefined)) return null
    const { schemas, ids, problems } = await schemasById(source, [framing.schema], signal)
    const problem = problems.find(it => !it.isMissing)?.problem
    if (problem !== undefined)
      throw refused(`cannot fetch ${framing.name} from the registry of the source: ${problem}`, copyAnyway)
    const schema = schemas.find(it => it.id === ids.get(framing.schema))
    if (schema === undefined) return null
    const subjects = schema.versions.map(it => it.subject)
    return {
      schema,
      known: schemas,
      built: await orFailure(`fetch ${framing.name}`, () => schemaReader(source).built({ ...schema, subject: '' })),
      subject: targetSubject(subjects, part, request.topic, request.to.topic),
      ownVersion: schema.versions.find(it => it.subject === `${request.topic}-${part}`)?.version,
      hasMisfits: false,
      isUsed: false,
    }
  }
}

function namingsIn(records: readonly LogRecord[], topic: string): Naming[] {
  const namings: Naming[] = []
  for (const part of parts) {
    const subject = `${topic}-${part}`
    for (const [index, record] of records.entries()) {
      const bytes = record[part]
      if (bytes === null) continue
      const framing = headerFraming(part, record.headers, subject, false) ?? framingOf(bytes, subject, false)
      if (framing !== undefined) namings.push({ index, part, bytes, framing, name: `${part} ${framing.schema}` })
    }
  }
  return namings
}

/** Has the size of a 64-bit integer or a UUID. */
const mayBeNumber = ({ bytes, framing }: Naming): boolean => !framing.isInHeaders && (bytes.length === 8 || bytes.length === 16)

/** Any bytes may begin like an id, so the rest must be a value of that schema. */
function fits(naming: Naming, schema: RegisteredSchema): boolean {
  const { bytes, framing } = naming
  if (framing.isInHeaders) return true
  if (schema.type === 'JSON') return succeeds(() => JSON.parse(Buffer.from(bytes.subarray(framing.start)).toString()))
  // The target may well read a schema that we cannot.
  if (!succeeds(() => framedDecoder(framing, schema, bytes))) return !mayBeNumber(naming)
  return succeeds(() => framedDecoder(framing, schema, bytes).decode(bytes))
}

function succeeds(attempt: () => unknown): boolean {
  try {
    attempt()
    return true
  } catch {
    return false
  }
}

function withId(record: LogRecord, { part, bytes, framing }: Naming, { id, guid }: PlacedSchema): LogRecord {
  const front = Buffer.alloc(5)
  front.writeUInt32BE(id, 1)
  if (!framing.isInHeaders) return { ...record, [part]: Buffer.concat([front, bytes.subarray(framing.start)]) }
  const name = `__${part}_schema_id`
  const at = record.headers.findLastIndex(header => header.name === name)
  // A header may hold an id or a GUID, and not every registry has GUIDs.
  const named = record.headers[at]?.value?.[0] === 1 && guid ? Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex') : front
  return {
    ...record,
    headers: record.headers.with(at, { name, value: Buffer.concat([named, framing.messageIndexes ?? Buffer.of()]) }),
  }
}
