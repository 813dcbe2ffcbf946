import { modeFor } from './find.ts'
import { checkSize } from './limits.ts'
import { type ReadingOptions, type ReadSchema, readSchema } from './read-schema.ts'
import { referencedTexts, withVersions } from './references.ts'
import { registryCodes, RegistryRefusal } from './refusal.ts'
import type { Reference, SchemaContent } from './storage/records.ts'
import type { RegistryView } from './storage/registry-view.ts'
import { contextOfSubject } from './subject-name.ts'

/** A schema as sent by a client. */
export interface GivenSchema extends SchemaContent {
  /** Only for subjects in import mode. */
  readonly id?: number | undefined
  /** The number that the version must get. -1 stands for the next one. */
  readonly version?: number | undefined
}

export interface ParsedSchema {
  readonly read: ReadSchema
  readonly content: SchemaContent
}

/** Parses a schema. Refuses an invalid one. */
export function parseGiven(
  state: RegistryView,
  subject: string,
  given: SchemaContent,
  { isNormalized = false, isNew = false }: ReadingOptions = {},
): ParsedSchema {
  checkSize(given.schema)
  if (given.schema.trim() === '') throw new RegistryRefusal(registryCodes.invalidSchema, 'Empty schema')
  const context = contextOfSubject(subject)
  const { type, metadata, ruleSet } = given
  const references = withVersions(state, given.references, context)
  const texts = referencedTexts(state, references, context, isNew)
  const isSorted = isNormalized && modeFor(state, subject) !== 'IMPORT'
  try {
    const read = readSchema(type, given.schema, texts, { isNormalized: isSorted, isNew })
    const rest = { ...(metadata === undefined ? {} : { metadata }), ...(ruleSet === undefined ? {} : { ruleSet }) }
    return { read, content: { type, schema: read.text, references: isSorted ? sorted(references) : references, ...rest } }
  } catch (error) {
    throw new RegistryRefusal(registryCodes.invalidSchema, `Invalid schema of type ${type}, details: ${(error as Error).message}`)
  }
}

/** By subject and version, each once. */
function sorted(references: readonly Reference[]): readonly Reference[] {
  const unique = new Map(
    references.map(({ name, subject, version }) => [JSON.stringify([name, subject, version]), { name, subject, version }]),
  )
  return [...unique.values()].sort((a, b) => (a.subject === b.subject ? a.version - b.version : a.subject < b.subject ? -1 : 1))
}
