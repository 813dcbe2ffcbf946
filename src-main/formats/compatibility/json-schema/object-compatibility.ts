// Checks that a JSON Schema for objects (the reader) accepts every object that another one (the writer) allows. The problem texts
// call the reader "now" and the writer "before". `keywords` are the members of a schema, and the schema `true` accepts any value.
// The rules are named after the "content model" of an object: an open one allows properties that it does not list, and a closed one
// does not. So adding `age: integer` to an open writer is incompatible, because old data may have `"age": "unknown"`.
import { RE2JS } from 're2js'
import { isObject } from '../../../shared/json/is-object.ts'
import type { Problem } from '../problem.ts'
import { type JsonMembers, type JsonNode } from './json-schema.ts'

/** Compares two nested schemas of any type. Returns no problems if the reader accepts every value that the writer allows. */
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
    const propertyProblems = [
      ...this.#compareProperties(),
      ...this.#comparePatternProperties(),
      ...this.#compareAdditionalProperties(),
    ]
    return [
      ...(isLenient ? propertyProblems.filter(({ rule }) => !lenientRules.has(rule)) : propertyProblems),
      ...this.#compareRequired(isLenient),
      ...this.#compareDependencies(),
      ...this.#comparePropertyNames(),
    ]
  }

  /** Compares each property that either schema lists. If only one of them lists it, its problems are reported as a single one. */
  #compareProperties(): readonly Problem[] {
    const readerProperties = getObjectKeyword(this.#reader, 'properties')
    const writerProperties = getObjectKeyword(this.#writer, 'properties')
    const names = new Set([...Object.keys(readerProperties), ...Object.keys(writerProperties)])
    return [...names].flatMap(name => {
      const path = `${this.#path}/properties/${name}`
      const problems = this.#compare(findPropertySchema(this.#reader, name), findPropertySchema(this.#writer, name), path)
      if (problems.length === 0) return []
      const isAdded = !Object.hasOwn(writerProperties, name)
      const isRemoved = !Object.hasOwn(readerProperties, name)
      if (isAdded)
        return [
          { rule: 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL', path, text: `${name} is new, but could have had other values before` },
        ]
      if (isRemoved)
        return [{ rule: 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL', path, text: `${name} was removed, and is not allowed now` }]
      return problems
    })
  }

  #comparePatternProperties(): readonly Problem[] {
    const patterns = new Set([
      ...Object.keys(getObjectKeyword(this.#reader, 'patternProperties')),
      ...Object.keys(getObjectKeyword(this.#writer, 'patternProperties')),
    ])
    return [...patterns].flatMap(pattern => {
      const path = `${this.#path}/patternProperties/${pattern}`
      return this.#compare(findPatternSchema(this.#reader, pattern), findPatternSchema(this.#writer, pattern), path)
    })
  }

  #compareAdditionalProperties(): readonly Problem[] {
    const readerSchema = getAdditionalProperties(this.#reader)
    const writerSchema = getAdditionalProperties(this.#writer)
    const path = `${this.#path}/additionalProperties`
    if (this.#compare(readerSchema, writerSchema, path).length === 0) return []
    const rule = readerSchema === false ? 'ADDITIONAL_PROPERTIES_REMOVED' : 'ADDITIONAL_PROPERTIES_NARROWED'
    return [{ rule, path, text: 'further properties were allowed that no longer are' }]
  }

  /** Reports the properties that only the reader requires, unless they have a default. */
  #compareRequired(isLenient: boolean): readonly Problem[] {
    const requiredByWriter = new Set(getListKeyword(this.#writer, 'required'))
    const readerProperties = getObjectKeyword(this.#reader, 'properties')
    const writerProperties = getObjectKeyword(this.#writer, 'properties')
    const newlyRequired = getListKeyword(this.#reader, 'required').filter(name => !requiredByWriter.has(name))
    return newlyRequired.flatMap(name => {
      const property = getOwnMember(readerProperties, name)
      // As in Confluent's registry, only the names that are listed in `properties` count.
      if (property === undefined) return []
      // A property that was added to an open content model is left to `#compareProperties`, unless a lenient comparison ignores its result.
      const isAddedToOpenModel = !Object.hasOwn(writerProperties, name) && isOpen(this.#writer)
      if (isAddedToOpenModel && !isLenient) return []
      const hasDefault = isObject(property) && property['default'] !== undefined
      if (hasDefault) return []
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
      const isMet = this.#isDependencyMet(dependency, getOwnMember(writerDependencies, name), path)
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
    const readerNames = (this.#reader['propertyNames'] as JsonNode | undefined) ?? true
    const writerNames = (this.#writer['propertyNames'] as JsonNode | undefined) ?? { type: 'string' }
    return this.#compare(readerNames, writerNames, `${this.#path}/propertyNames`)
  }
}

/** Returns the value of a keyword such as `properties`, or an empty one if the schema lacks it. */
const getObjectKeyword = (keywords: JsonMembers, name: string): JsonMembers => (isObject(keywords[name]) ? keywords[name] : {})
const getListKeyword = (keywords: JsonMembers, name: string): readonly string[] =>
  Array.isArray(keywords[name]) ? (keywords[name] as unknown[]).map(String) : []

/** A schema may use any name, including one that every JavaScript object inherits, such as `constructor`. */
const getOwnMember = (members: JsonMembers, name: string): unknown => (Object.hasOwn(members, name) ? members[name] : undefined)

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

/** The schema for exactly this entry of `patternProperties`, otherwise that for all other properties. */
const findPatternSchema = (keywords: JsonMembers, pattern: string): JsonNode =>
  (getOwnMember(getObjectKeyword(keywords, 'patternProperties'), pattern) as JsonNode | undefined) ??
  getAdditionalProperties(keywords)

/** Uses RE2, which runs in linear time. Patterns that it does not support, such as lookaheads, never match. */
function matchesPattern(pattern: string, name: string): boolean {
  try {
    return RE2JS.compile(pattern).matcher(name).find()
  } catch {
    return false
  }
}
