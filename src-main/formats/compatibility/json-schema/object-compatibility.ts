import { RE2JS } from 're2js'
import { isObject } from '../../../shared/json/is-object.ts'
import type { Problem } from '../problem.ts'
import { type JsonMembers, type JsonNode } from './json-schema.ts'

export type Compare = (reader: JsonNode, writer: JsonNode, path: string) => readonly Problem[]

/** Compares two object schemas property by property. */
export class ObjectComparison {
  readonly #now: JsonMembers
  readonly #before: JsonMembers
  readonly #path: string
  readonly #compare: Compare

  constructor(now: JsonMembers, before: JsonMembers, path: string, compare: Compare) {
    this.#now = now
    this.#before = before
    this.#path = path
    this.#compare = compare
  }

  problems(isLenient: boolean): readonly Problem[] {
    const content = [...this.#properties(), ...this.#others()].filter(({ rule }) => !isLenient || !lenientRules.has(rule))
    return [...content, ...this.#required(isLenient), ...this.#dependencies(), ...this.#names()]
  }

  #properties(): readonly Problem[] {
    const names = new Set([
      ...Object.keys(membersIn(this.#now, 'properties')),
      ...Object.keys(membersIn(this.#before, 'properties')),
    ])
    return [...names].flatMap(name => {
      const path = `${this.#path}/properties/${name}`
      const problems = this.#compare(propertyOf(this.#now, name), propertyOf(this.#before, name), path)
      if (problems.length === 0) return []
      if (!(name in membersIn(this.#before, 'properties')))
        return [
          { rule: 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL', path, text: `${name} is new, but could have had other values before` },
        ]
      if (!(name in membersIn(this.#now, 'properties')))
        return [{ rule: 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL', path, text: `${name} was removed, and is not allowed now` }]
      return problems
    })
  }

  /** Compares pattern properties and additional properties. */
  #others(): readonly Problem[] {
    const patterns = new Set([
      ...Object.keys(membersIn(this.#now, 'patternProperties')),
      ...Object.keys(membersIn(this.#before, 'patternProperties')),
    ])
    const ofPattern = (keywords: JsonMembers, pattern: string) =>
      (membersIn(keywords, 'patternProperties')[pattern] as JsonNode | undefined) ?? additionalProperties(keywords)
    const matched = [...patterns].flatMap(pattern =>
      this.#compare(
        ofPattern(this.#now, pattern),
        ofPattern(this.#before, pattern),
        `${this.#path}/patternProperties/${pattern}`,
      ),
    )
    const path = `${this.#path}/additionalProperties`
    if (this.#compare(additionalProperties(this.#now), additionalProperties(this.#before), path).length === 0) return matched
    const rule = additionalProperties(this.#now) === false ? 'ADDITIONAL_PROPERTIES_REMOVED' : 'ADDITIONAL_PROPERTIES_NARROWED'
    return [...matched, { rule, path, text: 'further properties were allowed that no longer are' }]
  }

  /** As in Confluent's registry, only listed properties count. */
  #required(isLenient: boolean): readonly Problem[] {
    const before = new Set(listIn(this.#before, 'required'))
    const properties = membersIn(this.#now, 'properties')
    const propertiesBefore = membersIn(this.#before, 'properties')
    return listIn(this.#now, 'required').flatMap(name => {
      const property = properties[name]
      // A property added to an open content model is reported separately.
      const isCompared = Object.hasOwn(propertiesBefore, name) || isLenient || !isOpen(this.#before)
      if (property === undefined || !isCompared || before.has(name)) return []
      if (isObject(property) && property['default'] !== undefined) return []
      const path = `${this.#path}/required/${name}`
      return [{ rule: 'REQUIRED_ATTRIBUTE_ADDED', path, text: `${name} is required now, and has no default` }]
    })
  }

  /** Compares property dependencies. Old drafts use one keyword for both required names and schemas. */
  #dependencies(): readonly Problem[] {
    const of = (keywords: JsonMembers) => ({
      ...membersIn(keywords, 'dependencies'),
      ...membersIn(keywords, 'dependentRequired'),
      ...membersIn(keywords, 'dependentSchemas'),
    })
    const before = of(this.#before)
    return Object.entries(of(this.#now)).flatMap(([name, requiredNow]) => {
      const path = `${this.#path}/dependencies/${name}`
      const known = before[name]
      const wasRequired = Array.isArray(requiredNow)
        ? Array.isArray(known) && requiredNow.every(it => known.includes(it))
        : known !== undefined &&
          !Array.isArray(known) &&
          this.#compare(requiredNow as JsonNode, known as JsonNode, path).length === 0
      return wasRequired ? [] : [{ rule: 'DEPENDENCY_ADDED', path, text: `${name} asks for more than before` }]
    })
  }

  #names(): readonly Problem[] {
    const [now, before] = [this.#now['propertyNames'], this.#before['propertyNames']] as (JsonNode | undefined)[]
    return this.#compare(now ?? true, before ?? { type: 'string' }, `${this.#path}/propertyNames`)
  }
}

const membersIn = (keywords: JsonMembers, name: string): JsonMembers => (isObject(keywords[name]) ? keywords[name] : {})
const listIn = (keywords: JsonMembers, name: string): readonly string[] =>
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
  additionalProperties(keywords) === true && Object.keys(membersIn(keywords, 'patternProperties')).length === 0

const additionalProperties = (keywords: JsonMembers): JsonNode =>
  (keywords['additionalProperties'] as JsonNode | undefined) ?? true

/** The schema of a property: the one for its name, otherwise for a matching pattern, otherwise for all other properties. */
function propertyOf(keywords: JsonMembers, name: string): JsonNode {
  const properties = membersIn(keywords, 'properties')
  if (Object.hasOwn(properties, name)) return properties[name] as JsonNode
  const matching = Object.entries(membersIn(keywords, 'patternProperties')).find(([pattern]) => matches(pattern, name))
  return matching === undefined ? additionalProperties(keywords) : (matching[1] as JsonNode)
}

/** Uses RE2, which runs in linear time. Patterns that it does not support, such as lookaheads, never match. */
function matches(pattern: string, name: string): boolean {
  try {
    return RE2JS.compile(pattern).matcher(name).find()
  } catch {
    return false
  }
}
