// Checks that a JSON Schema for objects (the reader) accepts every object that another one (the writer) allows. The problem texts
// call the reader "now" and the writer "before". `keywords` are the members of a schema, and the schema `true` accepts any value.
import { RE2JS } from 're2js'
import { isObject } from '../../../shared/json/is-object.ts'
import type { Problem } from '../problem.ts'
import { type JsonMembers, type JsonNode } from './json-schema.ts'

export type Compare = (reader: JsonNode, writer: JsonNode, path: string) => readonly Problem[]

/** Compares two object schemas property by property. */
export class ObjectComparison {
  readonly #reader: JsonMembers
  readonly #writer: JsonMembers
  readonly #path: string
  readonly #compare: Compare

  constructor(reader: JsonMembers, writer: JsonMembers, path: string, compare: Compare) {
    this.#reader = reader
    this.#writer = writer
    this.#path = path
    this.#compare = compare
  }

  /** A lenient comparison allows properties to be added and removed: it ignores the `lenientRules`. */
  problems(isLenient: boolean): readonly Problem[] {
    const propertyProblems = [...this.#compareProperties(), ...this.#compareUnlistedProperties()].filter(
      ({ rule }) => !isLenient || !lenientRules.has(rule),
    )
    return [
      ...propertyProblems,
      ...this.#compareRequired(isLenient),
      ...this.#compareDependencies(),
      ...this.#comparePropertyNames(),
    ]
  }

  #compareProperties(): readonly Problem[] {
    const names = new Set([
      ...Object.keys(getObjectKeyword(this.#reader, 'properties')),
      ...Object.keys(getObjectKeyword(this.#writer, 'properties')),
    ])
    return [...names].flatMap(name => {
      const path = `${this.#path}/properties/${name}`
      const problems = this.#compare(findPropertySchema(this.#reader, name), findPropertySchema(this.#writer, name), path)
      if (problems.length === 0) return []
      if (!(name in getObjectKeyword(this.#writer, 'properties')))
        return [
          { rule: 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL', path, text: `${name} is new, but could have had other values before` },
        ]
      if (!(name in getObjectKeyword(this.#reader, 'properties')))
        return [{ rule: 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL', path, text: `${name} was removed, and is not allowed now` }]
      return problems
    })
  }

  /** Compares pattern properties and additional properties. */
  #compareUnlistedProperties(): readonly Problem[] {
    const patterns = new Set([
      ...Object.keys(getObjectKeyword(this.#reader, 'patternProperties')),
      ...Object.keys(getObjectKeyword(this.#writer, 'patternProperties')),
    ])
    const findPatternSchema = (keywords: JsonMembers, pattern: string) =>
      (getObjectKeyword(keywords, 'patternProperties')[pattern] as JsonNode | undefined) ?? getAdditionalProperties(keywords)
    const patternProblems = [...patterns].flatMap(pattern =>
      this.#compare(
        findPatternSchema(this.#reader, pattern),
        findPatternSchema(this.#writer, pattern),
        `${this.#path}/patternProperties/${pattern}`,
      ),
    )
    const path = `${this.#path}/additionalProperties`
    if (this.#compare(getAdditionalProperties(this.#reader), getAdditionalProperties(this.#writer), path).length === 0)
      return patternProblems
    const rule =
      getAdditionalProperties(this.#reader) === false ? 'ADDITIONAL_PROPERTIES_REMOVED' : 'ADDITIONAL_PROPERTIES_NARROWED'
    return [...patternProblems, { rule, path, text: 'further properties were allowed that no longer are' }]
  }

  /** Reports newly required properties without a default. As in Confluent's registry, only names listed in `properties` count. */
  #compareRequired(isLenient: boolean): readonly Problem[] {
    const requiredByWriter = new Set(getListKeyword(this.#writer, 'required'))
    const readerProperties = getObjectKeyword(this.#reader, 'properties')
    const writerProperties = getObjectKeyword(this.#writer, 'properties')
    return getListKeyword(this.#reader, 'required').flatMap(name => {
      const property = readerProperties[name]
      // A property added to an open content model is reported separately.
      const isCompared = Object.hasOwn(writerProperties, name) || isLenient || !isOpen(this.#writer)
      if (property === undefined || !isCompared || requiredByWriter.has(name)) return []
      if (isObject(property) && property['default'] !== undefined) return []
      const path = `${this.#path}/required/${name}`
      return [{ rule: 'REQUIRED_ATTRIBUTE_ADDED', path, text: `${name} is required now, and has no default` }]
    })
  }

  /** Compares property dependencies. Old drafts use one keyword for both required names and schemas. */
  #compareDependencies(): readonly Problem[] {
    const getDependencies = (keywords: JsonMembers) => ({
      ...getObjectKeyword(keywords, 'dependencies'),
      ...getObjectKeyword(keywords, 'dependentRequired'),
      ...getObjectKeyword(keywords, 'dependentSchemas'),
    })
    const writerDependencies = getDependencies(this.#writer)
    return Object.entries(getDependencies(this.#reader)).flatMap(([name, dependency]) => {
      const path = `${this.#path}/dependencies/${name}`
      const isMet = this.#isDependencyMet(dependency, writerDependencies[name], path)
      return isMet ? [] : [{ rule: 'DEPENDENCY_ADDED', path, text: `${name} asks for more than before` }]
    })
  }

  /** Whether the writer's dependency demands at least as much as the reader's. Each is a list of property names, or a schema. */
  #isDependencyMet(ofReader: unknown, ofWriter: unknown, path: string): boolean {
    if (Array.isArray(ofReader)) return Array.isArray(ofWriter) && ofReader.every(name => ofWriter.includes(name))
    if (ofWriter === undefined || Array.isArray(ofWriter)) return false
    return this.#compare(ofReader as JsonNode, ofWriter as JsonNode, path).length === 0
  }

  /** Without `propertyNames`, the reader accepts any name, and the writer's names can be any string. */
  #comparePropertyNames(): readonly Problem[] {
    const [readerNames, writerNames] = [this.#reader['propertyNames'], this.#writer['propertyNames']] as (JsonNode | undefined)[]
    return this.#compare(readerNames ?? true, writerNames ?? { type: 'string' }, `${this.#path}/propertyNames`)
  }
}

const getObjectKeyword = (keywords: JsonMembers, name: string): JsonMembers => (isObject(keywords[name]) ? keywords[name] : {})
const getListKeyword = (keywords: JsonMembers, name: string): readonly string[] =>
  Array.isArray(keywords[name]) ? (keywords[name] as unknown[]).map(String) : []

/** The violations that a lenient comparison ignores. */
const lenientRules: ReadonlySet<string> = new Set([
  'ADDITIONAL_PROPERTIES_REMOVED',
  'ADDITIONAL_PROPERTIES_NARROWED',
  'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL',
  'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
])

/** Whether properties that are not listed may have any value. */
const isOpen = (keywords: JsonMembers): boolean =>
  getAdditionalProperties(keywords) === true && Object.keys(getObjectKeyword(keywords, 'patternProperties')).length === 0

const getAdditionalProperties = (keywords: JsonMembers): JsonNode =>
  (keywords['additionalProperties'] as JsonNode | undefined) ?? true

/** The schema of a property: the one for its name, otherwise for a matching pattern, otherwise for all other properties. */
function findPropertySchema(keywords: JsonMembers, name: string): JsonNode {
  const properties = getObjectKeyword(keywords, 'properties')
  if (Object.hasOwn(properties, name)) return properties[name] as JsonNode
  const matching = Object.entries(getObjectKeyword(keywords, 'patternProperties')).find(([pattern]) =>
    matchesPattern(pattern, name),
  )
  return matching === undefined ? getAdditionalProperties(keywords) : (matching[1] as JsonNode)
}

/** Uses RE2, which runs in linear time. Patterns that it does not support, such as lookaheads, never match. */
function matchesPattern(pattern: string, name: string): boolean {
  try {
    return RE2JS.compile(pattern).matcher(name).find()
  } catch {
    return false
  }
}
