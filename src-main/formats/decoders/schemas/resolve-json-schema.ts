// Prepares a JSON Schema from a registry for validation. It removes what the schema's draft does not define, such as `const` in draft 4,
// and indexes the schema and its references by URI, so that `{"$ref": "address.json"}` finds the reference named `address.json`.
// The library's `dereference` builds the index. It also adds `__absolute_uri__` to each subschema, and `__absolute_ref__` to each `$ref`.
import { dereference, type Schema, type SchemaDraft } from '@cfworker/json-schema'
import type { ReferencedSchema } from './schema-references.ts'

export type JsonSchemaNode = Schema | boolean

/** A JSON schema with every subschema that it may reference. */
export interface ResolvedJsonSchema {
  readonly root: JsonSchemaNode
  readonly draft: SchemaDraft
  /** Keyed by absolute URI. */
  readonly parts: Record<string, JsonSchemaNode>
}

/** Bounds the documents that references add, since many URIs may resolve to the same one. */
const urisMax = 1_000

/** Throws an Error if the text is not a schema. */
export function resolveJsonSchema(
  schema: string,
  references: readonly ReferencedSchema[],
  { keepsAllFormats = false } = {},
): ResolvedJsonSchema {
  const restrict = (document: JsonSchemaNode, dialect: Dialect) =>
    restrictToDialect(document, keepsAllFormats ? { ...dialect, formats: undefined } : dialect) as JsonSchemaNode
  const parsedRoot = JSON.parse(schema) as JsonSchemaNode
  const dialect = findDialect(parsedRoot)
  const root = restrict(parsedRoot, dialect)
  const parts = dereference(root)
  const referencedDocuments = references.map(({ name, schema: text }): ReferencedDocument => {
    const document = JSON.parse(text) as JsonSchemaNode
    return { name, document: restrict(document, findDialect(document, parsedRoot)) }
  })
  // A document with an id of its own is indexed under that id, in addition to its reference name.
  for (const { document } of referencedDocuments)
    if (typeof document === 'object' && readId(document) !== undefined) addDocument(parts, document)
  addReferencesByName(parts, referencedDocuments, readBaseUri(root))
  return { root, draft: dialect.draft, parts }
}

interface ReferencedDocument {
  readonly name: string
  readonly document: JsonSchemaNode
}

/**
 * For each `$ref` whose target is not in `parts` yet, adds the matching reference to `parts` under that URI. As in Confluent's clients,
 * a reference's name is relative to the schema that contains the `$ref`, just like the `$ref` itself.
 */
function addReferencesByName(
  parts: ResolvedJsonSchema['parts'],
  referencedDocuments: readonly ReferencedDocument[],
  baseUri: string,
): void {
  // An added document may have references of its own, so this repeats until nothing is added.
  for (let addedCount = 0; addedCount < urisMax; ) {
    const countBeforePass = addedCount
    for (const node of Object.values(parts)) {
      const targetUri = typeof node === 'object' ? stripFragment(node.__absolute_ref__) : undefined
      if (targetUri === undefined || parts[targetUri] !== undefined) continue
      const refAsWritten = stripFragment((node as Schema).$ref)
      const reference = referencedDocuments.find(
        ({ name }) => name === refAsWritten || name === targetUri || resolveUri(name, baseUri) === targetUri,
      )
      if (reference === undefined || typeof reference.document !== 'object') continue
      addDocument(parts, { ...structuredClone(reference.document), $id: targetUri })
      addedCount += 1
    }
    if (addedCount === countBeforePass) return
  }
}

/** Adds the document and its subschemas to `parts`. Ignores a document whose URI is already taken. */
function addDocument(parts: ResolvedJsonSchema['parts'], document: Schema): void {
  try {
    dereference(document, parts)
  } catch {
    // The first document wins.
  }
}

const stripFragment = (uri: string | undefined): string | undefined => uri?.replace(/#.*$/, '')
const readId = (node: Schema & { readonly id?: unknown }): unknown => node.$id ?? node.id
const readBaseUri = (root: JsonSchemaNode): string => (typeof root === 'object' ? (root.__absolute_uri__ ?? '') : '')

function resolveUri(name: string, baseUri: string): string | undefined {
  return URL.canParse(name, baseUri) ? new URL(name, baseUri).href : undefined
}

const draft4Formats = ['date-time', 'email', 'hostname', 'ipv4', 'ipv6', 'uri']
const draft6Formats = [...draft4Formats, 'uri-reference', 'uri-template', 'json-pointer']
const draft7Formats = [...draft6Formats, 'date', 'time', 'regex', 'relative-json-pointer']
const draft2019Formats = [...draft7Formats, 'duration', 'uuid']

/** The keywords that were introduced in each draft or later. */
const keywordsSince2020 = ['prefixItems']
const keywordsSince2019 = [
  ...keywordsSince2020,
  'dependentRequired',
  'dependentSchemas',
  'unevaluatedItems',
  'unevaluatedProperties',
  'minContains',
  'maxContains',
]
const keywordsSinceDraft7 = [...keywordsSince2019, 'if']
const keywordsSinceDraft6 = [...keywordsSinceDraft7, 'const', 'contains', 'propertyNames']

/** A draft: the formats that it defines, and the keywords that only later ones have. */
interface Dialect {
  readonly draft: SchemaDraft
  /** Undefined keeps every format. */
  readonly formats: readonly string[] | undefined
  readonly unknownKeywords: readonly string[]
}

const draft7: Dialect = { draft: '7', formats: draft7Formats, unknownKeywords: keywordsSince2019 }

/** If a schema names no known draft, keywords of newer drafts still apply, as they do in the validators for Python and JavaScript. */
const defaultDialect: Dialect = { ...draft7, unknownKeywords: [] }

/** Keyed by a substring of the draft's URI. */
const drafts: Readonly<Record<string, Dialect>> = {
  'draft-04': { draft: '4', formats: draft4Formats, unknownKeywords: keywordsSinceDraft6 },
  // The library has no mode for draft 6.
  'draft-06': { draft: '7', formats: draft6Formats, unknownKeywords: keywordsSinceDraft7 },
  'draft-07': draft7,
  '2019-09': { draft: '2019-09', formats: draft2019Formats, unknownKeywords: keywordsSince2020 },
  '2020-12': { draft: '2020-12', formats: draft2019Formats, unknownKeywords: [] },
}

/** Without `$schema`, falls back to the referring schema's draft or to Confluent's default, draft 7. Throws for drafts before 4. */
function findDialect(root: JsonSchemaNode, referringSchema?: JsonSchemaNode): Dialect {
  const uri: unknown = typeof root === 'object' && root !== null ? root.$schema : undefined
  if (typeof uri !== 'string') return referringSchema === undefined ? defaultDialect : findDialect(referringSchema)
  if (/draft-0[0-3]/.test(uri)) throw new Error('its draft is older than draft 4')
  return Object.entries(drafts).find(([name]) => uri.includes(name))?.[1] ?? defaultDialect
}

/** Keywords that map names to schemas. These names are not keywords, so a property that is named `const` must be kept. */
const schemaMapKeywords = new Set(['$defs', 'definitions', 'properties', 'patternProperties', 'dependentSchemas', 'dependencies'])
/** Keywords that contain data instead of schemas, and are therefore copied unchanged. */
const valueKeywords = new Set(['const', 'enum', 'default', 'examples'])

/**
 * Java and Python allow escaping any punctuation, as in `\_`. The validator compiles patterns with JavaScript's `u` flag, which rejects
 * most of these escapes, so they are rewritten as hex escapes: `\x5f`.
 */
const adaptToUnicodeFlag = (pattern: string): string =>
  pattern.replace(/\\[^]/g, escape => (/[ !"#%&',:;<=>@_`~-]/.test(escape) ? `\\x${escape.charCodeAt(1).toString(16)}` : escape))

/** A copy without the formats and keywords that the draft does not define. Validators must ignore these. */
function restrictToDialect(node: unknown, dialect: Dialect): unknown {
  if (Array.isArray(node)) return node.map(part => restrictToDialect(part, dialect))
  if (typeof node !== 'object' || node === null) return node
  const members = Object.entries(node).flatMap(([key, value]: [string, unknown]): [string, unknown][] => {
    const isUnknownFormat = key === 'format' && typeof value === 'string' && dialect.formats?.includes(value) === false
    if (isUnknownFormat || dialect.unknownKeywords.includes(key)) return []
    if (key === 'pattern' && typeof value === 'string') return [[key, adaptToUnicodeFlag(value)]]
    if (valueKeywords.has(key)) return [[key, value]]
    const isSchemaMap = schemaMapKeywords.has(key) && typeof value === 'object' && value !== null
    if (!isSchemaMap) return [[key, restrictToDialect(value, dialect)]]
    const schemas = Object.entries(value).map(([name, schema]) => [name, restrictToDialect(schema, dialect)])
    return [[key, Object.fromEntries(schemas)]]
  })
  return Object.fromEntries(members)
}
