import { createHash } from 'node:crypto'
import { parseGiven } from './parse-given.ts'
import type { ReadSchema, ReferencedText } from './read-schema.ts'
import { referencedTexts } from './references.ts'
import type { SchemaContent, StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-view.ts'
import { contextOfSubject } from './subject-name.ts'

/** Parsed schemas need about ten times the memory of their text. */
const charactersMax = 4_194_304

interface Entry {
  readonly read: ReadSchema
  /** What the schema refers to. An import may replace it. */
  readonly referenced: readonly ReferencedText[]
  readonly identities: Map<boolean, string>
}

/** A schema with the same hash means the same. */
export const md5Of = (identity: string): string => createHash('md5').update(identity).digest('base64')

/** Keeps parsed versions, because a new schema may have to be compared with all of them. Forgets all when there are too many. */
export class ParsedVersions {
  readonly #cached = new Map<SchemaContent, Entry>()
  #characters = 0

  /** Throws a Refusal if the version cannot be parsed. */
  read(state: RegistryView, version: StoredVersion): ReadSchema {
    return this.#entry(state, version).read
  }

  /** A hash of what the schema means. Undefined if the version cannot be parsed, for example because another registry accepts more. */
  identityOf(state: RegistryView, version: StoredVersion, isNormalized: boolean): string | undefined {
    try {
      const { read, identities } = this.#entry(state, version)
      const identity = identities.get(isNormalized) ?? md5Of(read.identity(isNormalized))
      identities.set(isNormalized, identity)
      return identity
    } catch {
      return undefined
    }
  }

  #entry(state: RegistryView, { subject, content }: StoredVersion): Entry {
    const referenced =
      content.references.length === 0 ? [] : referencedTexts(state, content.references, contextOfSubject(subject))
    const known = this.#cached.get(content)
    if (known?.referenced.every((it, index) => it.schema === referenced[index]?.schema) === true) return known
    const entry = { read: parseGiven(state, subject, content).read, referenced, identities: new Map<boolean, string>() }
    if (this.#characters > charactersMax) this.#forgetAll()
    if (known === undefined) this.#characters += content.schema.length
    this.#cached.set(content, entry)
    return entry
  }

  #forgetAll(): void {
    this.#cached.clear()
    this.#characters = 0
  }
}
