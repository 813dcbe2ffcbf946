// A restore or a reset rewinds `_schemas`, but running serializers keep the ids that they have cached. The ledger remembers what each id
// has meant, in a file that is not rewound. An id that is only in the ledger is *retired*: it still resolves, and is given out again only
// for the same schema.
import { appendFileSync, readFileSync } from 'node:fs'
import { z } from 'zod'
import { replaceFileSync } from '../../base/files/file-operations.ts'
import { computeGuid } from '../guid.ts'
import { registryCodes, RegistryError } from '../registry-error.ts'
import { bareSubject, contextOfSubject, inContext } from '../subject-name.ts'
import type { SchemaContent, StoredVersion } from './records.ts'

/** What the ledger reads of the registry's state. */
interface LiveVersions {
  version(subject: string, version: number): StoredVersion | undefined
}

const format = 1
/** Beyond this size, the next start forgets the oldest schemas. Their ids are still never given out again. */
const fileCharsMax = 67_108_864

/** The only part of the file that every release can read. */
const formatField = z.object({ format: z.number() })
const header = formatField.extend({ highestIds: z.record(z.string(), z.number()).default({}) })
const reference = z.looseObject({ name: z.string(), subject: z.string(), version: z.number() })
const entry = z.object({
  subject: z.string(),
  version: z.number(),
  id: z.number().int(),
  /** Null once the schema has been deleted permanently. */
  content: z
    .looseObject({ type: z.enum(['AVRO', 'PROTOBUF', 'JSON']), schema: z.string(), references: z.array(reference) })
    .nullable(),
  /** A reference names a subject and a version, which may come to mean another schema. These are the ids that they meant. */
  referenceIds: z.array(z.number().nullable()),
})
type Entry = Omit<z.output<typeof entry>, 'content'> & { readonly content: SchemaContent | null }

const toKey = (context: string, id: number | string): string => `${context} ${id}`

/** A retired schema's references lead here if their own subjects have been rewound. These subjects are listed nowhere. */
const retiredSubjectPattern = /^_retired-id-(\d+)$/
const toRetiredSubject = (context: string, id: number): string => inContext(`_retired-id-${id}`, context)

const findReferenceIds = ({ references }: SchemaContent, context: string, state: LiveVersions): (number | null)[] =>
  references.map(it => state.version(inContext(it.subject, context), it.version)?.id ?? null)

export class IdLedger {
  /** Undefined if the ledger is only in memory. */
  readonly #path: string | undefined
  /** Set if the file exists but cannot be used. It is then left untouched. */
  readonly #problem: string | undefined
  /** The oldest first. */
  readonly #entries = new Map<string, Entry>()
  readonly #idsByGuid = new Map<string, number>()
  readonly #highestIds = new Map<string, number>()
  /** The lines that a full disk has rejected, which the next write tries again. */
  #unwritten = ''
  #needsRewrite = true

  constructor(path?: string, warn?: (problem: string) => void) {
    const cause = path === undefined ? undefined : this.#load(path)
    this.#path = cause === undefined ? path : undefined
    this.#problem = cause && `New schemas are rejected, because the ids in use are unknown: ${path} ${cause}`
    if (this.#problem !== undefined) warn?.(this.#problem)
  }

  /** Call it before giving out an id that no version has. Without the file, that id may once have meant another schema. */
  requireKnownIds(): void {
    if (this.#problem !== undefined) throw new RegistryError(registryCodes.notPermitted, this.#problem)
  }

  highestId(context: string): number {
    return this.#highestIds.get(context) ?? 0
  }

  /** Returns the id that this schema has had, if its references still mean the same schemas. */
  findId(context: string, content: SchemaContent, state: LiveVersions): number | undefined {
    const id = this.#idsByGuid.get(toKey(context, computeGuid(content)))
    return id !== undefined && !this.meansOther(context, id, content, state) ? id : undefined
  }

  meansOther(context: string, id: number, content: SchemaContent, state: LiveVersions): boolean {
    const known = this.#entries.get(toKey(context, id))
    if (known === undefined || known.content === null) return false
    const hasSameReferences = known.referenceIds.join() === findReferenceIds(content, context, state).join()
    return !hasSameReferences || computeGuid(known.content) !== computeGuid(content)
  }

  /** Returns the version that had the id, as a deleted one. */
  find(context: string, id: number, state: LiveVersions): StoredVersion | undefined {
    const { content = null, referenceIds = [], subject = '', version = 0 } = this.#entries.get(toKey(context, id)) ?? {}
    if (content === null) return undefined
    const liveIds = findReferenceIds(content, context, state)
    const references = content.references.map((it, index) => {
      const meantId = referenceIds[index] ?? null
      if (meantId === null || meantId === liveIds[index]) return it
      return { ...it, subject: toRetiredSubject(contextOfSubject(inContext(it.subject, context)), meantId), version: 1 }
    })
    return { subject, version, id, content: { ...content, references }, isDeleted: true }
  }

  findByGuid(guid: string, state: LiveVersions): StoredVersion | undefined {
    for (const context of this.#highestIds.keys()) {
      const id = this.#idsByGuid.get(toKey(context, guid))
      if (id !== undefined) return this.find(context, id, state)
    }
    return undefined
  }

  /** Resolves a reference that `find` has redirected. */
  findByRetiredSubject(subject: string, version: number, state: LiveVersions): StoredVersion | undefined {
    const id = version === 1 ? retiredSubjectPattern.exec(bareSubject(subject))?.[1] : undefined
    const found = id === undefined ? undefined : this.find(contextOfSubject(subject), Number(id), state)
    return found && { ...found, subject, version, isDeleted: false }
  }

  /**
   * Returns each retired id as a version of its reserved subject, and so too each id that a retired schema references there. Only those
   * that are referenced are not deleted.
   */
  listRetired(state: LiveVersions, isLive: (context: string, id: number) => boolean): StoredVersion[] {
    const versions = new Map<string, StoredVersion>()
    const add = (subject: string, isDeleted: boolean): void => {
      const found = this.findByRetiredSubject(subject, 1, state)
      const known = versions.get(subject)
      if (found === undefined || (known !== undefined && (isDeleted || !known.isDeleted))) return
      versions.set(subject, { ...found, isDeleted })
      for (const it of found.content.references) add(inContext(it.subject, contextOfSubject(subject)), false)
    }
    for (const { subject, id } of this.#entries.values()) {
      const context = contextOfSubject(subject)
      if (!isLive(context, id)) add(toRetiredSubject(context, id), true)
    }
    return [...versions.values()].sort((a, b) => a.id - b.id)
  }

  /** Call it before any client learns these ids. The topic wins if it disagrees, as a snapshot of an earlier release can. */
  remember(versions: readonly StoredVersion[], state: LiveVersions): void {
    for (const { subject, version, id, content } of versions) {
      const context = contextOfSubject(subject)
      const isKnown = this.#entries.has(toKey(context, id)) && !this.meansOther(context, id, content, state)
      if (!isKnown) this.#append({ subject, version, id, content, referenceIds: findReferenceIds(content, context, state) })
    }
    this.#flush()
  }

  /** Ids that were deleted permanently stop resolving, as in Confluent's registry. */
  forget(versions: readonly StoredVersion[]): void {
    for (const { subject, version, id } of versions) this.#append({ subject, version, id, content: null, referenceIds: [] })
    this.#flush()
  }

  #append(added: Entry): void {
    this.#apply(added)
    if (this.#path !== undefined) this.#unwritten += `${JSON.stringify(added)}\n`
  }

  #apply(added: Entry): void {
    const { id, content } = added
    const context = contextOfSubject(added.subject)
    this.#remove(toKey(context, id))
    this.#highestIds.set(context, Math.max(id, this.highestId(context)))
    if (content === null) return
    this.#entries.set(toKey(context, id), added)
    this.#idsByGuid.set(toKey(context, computeGuid(content)), id)
  }

  #remove(key: string): void {
    const { subject = '', id, content = null } = this.#entries.get(key) ?? {}
    if (content === null) return
    this.#entries.delete(key)
    const guidKey = toKey(contextOfSubject(subject), computeGuid(content))
    if (this.#idsByGuid.get(guidKey) === id) this.#idsByGuid.delete(guidKey)
  }

  #flush(): void {
    if (this.#path === undefined || this.#unwritten === '') return
    try {
      if (this.#needsRewrite) {
        const lines = [{ format, highestIds: Object.fromEntries(this.#highestIds) }, ...this.#entries.values()]
        replaceFileSync(this.#path, lines.map(it => `${JSON.stringify(it)}\n`).join(''))
      } else appendFileSync(this.#path, this.#unwritten)
      this.#unwritten = ''
      this.#needsRewrite = false
    } catch {
      // The file may end in a partial line. Meanwhile, the ids are remembered in memory.
      this.#needsRewrite = true
    }
  }

  /** Returns why the file cannot be used, and what to do. */
  #load(path: string): string | undefined {
    let text: string
    try {
      text = readFileSync(path, 'utf8')
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      return code === 'ENOENT' ? undefined : `cannot be read (${code}). Make it readable, and restart Brokerbench.`
    }
    const [first = '', ...lines] = text.split('\n')
    const fields = tryParseJson(first)
    if ((formatField.safeParse(fields).data?.format ?? format) !== format)
      return 'is from a later release. Update Brokerbench, or stop it and delete the file, after which old ids may be reused.'
    const start = header.safeParse(fields).data
    for (const [context, id] of Object.entries(start?.highestIds ?? {})) this.#highestIds.set(context, id)
    let excessChars = text.length > fileCharsMax ? text.length - fileCharsMax / 2 : 0
    this.#needsRewrite = start === undefined || excessChars > 0 || !text.endsWith('\n')
    for (const line of lines) {
      // A power cut can leave a partial line.
      const parsed = entry.safeParse(tryParseJson(line)).data as Entry | undefined
      if (parsed !== undefined) this.#apply(excessChars > 0 ? { ...parsed, content: null } : parsed)
      excessChars -= line.length
    }
    return undefined
  }
}

function tryParseJson(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    return undefined
  }
}
