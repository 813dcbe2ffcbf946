// Parses and validates the schemas that clients send to the registry, and caches the parsed form of the versions that it has stored.
import { createHash } from 'node:crypto'
import type { SchemaReference, ReferencedSchema } from '../formats/decoders/schemas/schema-references.ts'
import { modeFor } from './find.ts'
import { checkSize } from './limits.ts'
import { type ReadingOptions, type ReadSchema, readSchema } from './read-schema.ts'
import { referencedTexts, withVersions } from './references.ts'
import { registryCodes, RegistryError } from './registry-error.ts'
import type { SchemaContent, StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-state.ts'
import { contextOfSubject } from './subject-name.ts'

/** A schema as sent by a client. */
export interface SchemaRequest extends SchemaContent {
  /** Only for subjects in import mode. */
  readonly id?: number | undefined
  /** The requested version number; -1 means the next one. */
  readonly version?: number | undefined
}

export interface ParsedSchema {
  /** The parsed schema, whether it is Avro, Protobuf or JSON Schema. */
  readonly schema: ReadSchema
  /** The form in which the registry would store the schema. */
  readonly content: SchemaContent
}

/**
 * Parses a schema, and rejects it if it is invalid. `isNew` applies the stricter rules for a schema that is not registered yet. For
 * example, a new schema must not reference a deleted one.
 */
export function parseSchemaRequest(
  state: RegistryView,
  subject: string,
  given: SchemaContent,
  { isNormalized: isNormalizationRequested = false, isNew = false }: ReadingOptions = {},
): ParsedSchema {
  checkSize(given.schema)
  if (given.schema.trim() === '') throw new RegistryError(registryCodes.invalidSchema, 'Empty schema')
  // A context is a namespace of subjects, such as `.shop` in `:.shop:orders-value`. References are resolved within it.
  const context = contextOfSubject(subject)
  const { type, metadata, ruleSet } = given
  // A reference may ask for the latest version of its subject, which is resolved to a number here.
  const references = withVersions(state, given.references, context)
  const referencedSchemas = referencedTexts(state, references, context, isNew)
  // An imported schema is never normalized.
  const shouldNormalize = isNormalizationRequested && modeFor(state, subject) !== 'IMPORT'
  try {
    const schema = readSchema(type, given.schema, referencedSchemas, { isNormalized: shouldNormalize, isNew })
    const optionalFields = { ...(metadata === undefined ? {} : { metadata }), ...(ruleSet === undefined ? {} : { ruleSet }) }
    return {
      schema,
      content: {
        type,
        schema: schema.text,
        references: shouldNormalize ? sortReferences(references) : references,
        ...optionalFields,
      },
    }
  } catch (error) {
    throw new RegistryError(registryCodes.invalidSchema, `Invalid schema of type ${type}, details: ${(error as Error).message}`)
  }
}

/** Deduplicates references, and sorts them by subject and version. */
function sortReferences(references: readonly SchemaReference[]): readonly SchemaReference[] {
  const unique = new Map(
    references.map(({ name, subject, version }) => [JSON.stringify([name, subject, version]), { name, subject, version }]),
  )
  return [...unique.values()].sort((a, b) => {
    if (a.subject === b.subject) return a.version - b.version
    return a.subject < b.subject ? -1 : 1
  })
}

/** The cache is limited by the length of the schemas' texts. Parsed schemas need about ten times the memory of their text. */
const cachedCharactersMax = 4_194_304

interface CacheEntry {
  readonly schema: ReadSchema
  /** The referenced schemas at the time of parsing. An import can overwrite them, which makes this entry outdated. */
  readonly referenced: readonly ReferencedSchema[]
  /** The hash of the canonical form, computed on first use. */
  hash?: string
}

/** A schema's canonical form is a text that is the same for all equivalent schemas. */
export const hashCanonicalForm = (canonicalForm: string): string => createHash('md5').update(canonicalForm).digest('base64')

/** Caches parsed versions, because a new schema may have to be compared with all of them. The cache is cleared when it is full. */
export class ParsedVersions {
  readonly #cached = new Map<SchemaContent, CacheEntry>()
  #characters = 0

  /** Throws RegistryError if the version cannot be parsed. */
  read(state: RegistryView, version: StoredVersion): ReadSchema {
    return this.#getOrParse(state, version).schema
  }

  /**
   * Returns a hash that equivalent schemas share. Undefined if the version cannot be parsed, for example because a more lenient registry
   * wrote it.
   */
  findCanonicalHash(state: RegistryView, version: StoredVersion): string | undefined {
    try {
      const entry = this.#getOrParse(state, version)
      entry.hash ??= hashCanonicalForm(entry.schema.canonicalForm())
      return entry.hash
    } catch {
      return undefined
    }
  }

  #getOrParse(state: RegistryView, { subject, content }: StoredVersion): CacheEntry {
    const referenced =
      content.references.length === 0 ? [] : referencedTexts(state, content.references, contextOfSubject(subject))
    const cachedEntry = this.#cached.get(content)
    const hasSameText = (cached: ReferencedSchema, index: number) => cached.schema === referenced[index]?.schema
    const isUpToDate = cachedEntry?.referenced.every(hasSameText) === true
    if (isUpToDate) return cachedEntry
    const entry = { schema: parseSchemaRequest(state, subject, content).schema, referenced }
    if (this.#characters > cachedCharactersMax) this.#clear()
    if (cachedEntry === undefined) this.#characters += content.schema.length
    this.#cached.set(content, entry)
    return entry
  }

  #clear(): void {
    this.#cached.clear()
    this.#characters = 0
  }
}
