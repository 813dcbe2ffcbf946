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
  const read = JSON.parse(schema) as JsonSchemaNode
  const dialect = findDialect(read)
  const root = restrict(read, dialect)
  const parts = dereference(root)
  const referenced = references.map(({ name, schema: text }): Referenced => {
    const document = JSON.parse(text) as JsonSchemaNode
    return { name, document: restrict(document, findDialect(document, read)) }
  })
  for (const { document } of referenced) if (typeof document === 'object' && readId(document) !== undefined) add(parts, document)
  addNamed(parts, referenced, readBaseUri(root))
  return { root, draft: dialect.draft, parts }
}

interface Referenced {
  readonly name: string
  readonly document: JsonSchemaNode
}

/**
 * Registers each referenced schema under the URIs that others use for it. As in Confluent's clients, a reference's name is relative to
 * the schema that contains the `$ref`, just like the `$ref` itself.
 */
function addNamed(parts: ResolvedJsonSchema['parts'], referenced: readonly Referenced[], base: string): void {
  // An added document may have references of its own, so this repeats until nothing is added.
  for (let count = 0; count < urisMax; ) {
    const before = count
    for (const node of Object.values(parts)) {
      const target = typeof node === 'object' ? node.__absolute_ref__?.replace(/#.*$/, '') : undefined
      if (target === undefined || parts[target] !== undefined) continue
      const written = (node as Schema).$ref?.replace(/#.*$/, '')
      const found = referenced.find(({ name }) => name === written || name === target || resolveUri(name, base) === target)
      if (found === undefined || typeof found.document !== 'object') continue
      add(parts, { ...structuredClone(found.document), $id: target })
      count += 1
    }
    if (count === before) return
  }
}

/** Ignores a document whose URI is already taken. */
function add(parts: ResolvedJsonSchema['parts'], document: Schema): void {
  try {
    dereference(document, parts)
  } catch {
    // The first document wins.
  }
}

const readId = (node: Schema & { readonly id?: unknown }): unknown => node.$id ?? node.id
const readBaseUri = (root: JsonSchemaNode): string => (typeof root === 'object' ? (root.__absolute_uri__ ?? '') : '')

function resolveUri(name: string, base: string): string | undefined {
  return URL.canParse(name, base) ? new URL(name, base).href : undefined
}

const firstFormats = ['date-time', 'email', 'hostname', 'ipv4', 'ipv6', 'uri']
const draft6Formats = [...firstFormats, 'uri-reference', 'uri-template', 'json-pointer']
const draft7Formats = [...draft6Formats, 'date', 'time', 'regex', 'relative-json-pointer']
const newFormats = [...draft7Formats, 'duration', 'uuid']

/** The keywords that were introduced in each draft or later. */
const since2020 = ['prefixItems']
const since2019 = [
  ...since2020,
  'dependentRequired',
  'dependentSchemas',
  'unevaluatedItems',
  'unevaluatedProperties',
  'minContains',
  'maxContains',
]
const since7 = [...since2019, 'if']
const since6 = [...since7, 'const', 'contains', 'propertyNames']

/** A draft: the formats that it defines, and the keywords that only later ones have. */
interface Dialect {
  readonly draft: SchemaDraft
  /** Undefined keeps every format. */
  readonly formats: readonly string[] | undefined
  readonly later: readonly string[]
}

const draft7: Dialect = { draft: '7', formats: draft7Formats, later: since2019 }

/** Keyed by a substring of the draft's URI. */
const drafts: Readonly<Record<string, Dialect>> = {
  'draft-04': { draft: '4', formats: firstFormats, later: since6 },
  'draft-06': { draft: '7', formats: draft6Formats, later: since7 },
  'draft-07': draft7,
  '2019-09': { draft: '2019-09', formats: newFormats, later: since2020 },
  '2020-12': { draft: '2020-12', formats: newFormats, later: [] },
}

/** Without `$schema`, falls back to the referring schema's draft or to Confluent's default, draft 7. Throws for drafts before 4. */
function findDialect(root: JsonSchemaNode, referring?: JsonSchemaNode): Dialect {
  const uri: unknown = typeof root === 'object' && root !== null ? root.$schema : undefined
  // If a schema names no draft, keywords of newer drafts still apply, as they do in the validators for Python and JavaScript.
  if (typeof uri !== 'string') return referring === undefined ? { ...draft7, later: [] } : findDialect(referring)
  if (/draft-0[0-3]/.test(uri)) throw new Error('its draft is older than draft 4')
  return Object.entries(drafts).find(([name]) => uri.includes(name))?.[1] ?? { ...draft7, later: [] }
}

/** Keywords whose members are schemas, whatever their names. */
const schemaMapKeywords = new Set(['$defs', 'definitions', 'properties', 'patternProperties', 'dependentSchemas', 'dependencies'])
/** Keywords that contain values. */
const valueKeywords = new Set(['const', 'enum', 'default', 'examples'])

/** Java and Python allow escaping any punctuation, as in `\_`. With the `u` flag, JavaScript allows only some. */
const adaptToUnicodeFlag = (pattern: string): string =>
  pattern.replace(/\\[^]/g, escape => (/[ !"#%&',:;<=>@_`~-]/.test(escape) ? `\\x${escape.charCodeAt(1).toString(16)}` : escape))

/** A copy without the formats and keywords that the draft does not define. Validators must ignore these. */
function restrictToDialect(node: unknown, dialect: Dialect): unknown {
  if (Array.isArray(node)) return node.map(part => restrictToDialect(part, dialect))
  if (typeof node !== 'object' || node === null) return node
  const members = Object.entries(node).flatMap(([key, value]: [string, unknown]): [string, unknown][] => {
    if (key === 'format' && typeof value === 'string' && dialect.formats?.includes(value) === false) return []
    if (dialect.later.includes(key)) return []
    if (key === 'pattern' && typeof value === 'string') return [[key, adaptToUnicodeFlag(value)]]
    if (valueKeywords.has(key)) return [[key, value]]
    if (!schemaMapKeywords.has(key) || typeof value !== 'object' || value === null)
      return [[key, restrictToDialect(value, dialect)]]
    const schemas = Object.entries(value).map(([name, schema]) => [name, restrictToDialect(schema, dialect)])
    return [[key, Object.fromEntries(schemas)]]
  })
  return Object.fromEntries(members)
}
