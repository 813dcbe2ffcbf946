// Validates JSON values against a JSON Schema, and turns the errors of the validation library into short messages for the user.
// Deserializers differ: to most, `format` is only an annotation, and Python's patterns match more. So a value violates its schema only if
// it fails both a strict and a lenient validation. Neither is enough alone: without `format`, two branches of a `oneOf` may both match.
import { validate, type OutputUnit } from '@cfworker/json-schema'
import { formatErrorPath, type SchemaCheck } from '../decoder.ts'
import type { Dialect } from './json-schema-dialects.ts'
import { removeInvalidPatterns } from './json-schema-patterns.ts'
import { resolveJsonSchema, type ResolvedJsonSchema } from './resolve-json-schema.ts'
import type { ReferencedSchema } from './schema-references.ts'

/**
 * Describes how JSON violates the schema (`lines[0].price: expected number, found "12"`), or why it was not validated. Undefined if
 * valid.
 */
export type CheckJson = (text: string) => SchemaCheck

/** Longer values are not checked, because that would block the worker for too long. */
export const validatedCharsMax = 1_048_576
const listedProblemsMax = 3

/** One way in which a value violates a schema. */
export interface Violation {
  readonly problem: string
  /** A short label shared by all values that fail in this way: `no currency`. */
  readonly cause: string
}

/** Empty if the value is valid. `unchecked` says why it could not be validated. */
export type Violations = readonly Violation[] | { readonly unchecked: string }

export function createJsonCheck(schema: string, references: readonly ReferencedSchema[]): CheckJson {
  const validateText = createTwoWayValidator(schema, references)
  return text => {
    const { violations, tolerated } = validateText(text)
    if ('unchecked' in violations) return violations
    if (violations.length > 0) return { misfit: formatViolations(violations) }
    return tolerated && { schemaNote: `${formatViolations(tolerated)}. Only consumers that validate strictly reject this.` }
  }
}

export function formatViolations(violations: readonly Violation[]): string {
  const problems = [...new Set(violations.map(({ problem }) => problem))]
  const omittedCount = problems.length - listedProblemsMax
  return `${problems.slice(0, listedProblemsMax).join('; ')}${omittedCount > 0 ? `; and ${omittedCount} more` : ''}`
}

export function createJsonValidator(schema: string, references: readonly ReferencedSchema[]): (text: string) => Violations {
  const validateText = createTwoWayValidator(schema, references)
  return text => validateText(text).violations
}

/** `tolerated` is set if only the strict validation fails. */
function createTwoWayValidator(schema: string, references: readonly ReferencedSchema[]) {
  const validateStrictly = createValidator(schema, references)
  let validateLeniently: typeof validateStrictly | undefined
  return (text: string): { readonly violations: Violations; readonly tolerated?: readonly Violation[] } => {
    const strict = validateStrictly(text)
    if ('unchecked' in strict || strict.length === 0) return { violations: strict }
    validateLeniently ??= createValidator(schema, references, { formats: [], hasPythonPatterns: true })
    const lenient = validateLeniently(text)
    if ('unchecked' in lenient) return { violations: lenient }
    if (lenient.length === 0) return { violations: [], tolerated: strict }
    const lenientProblems = new Set(lenient.map(it => it.problem))
    const common = strict.filter(it => lenientProblems.has(it.problem))
    return { violations: common.length > 0 ? common : strict }
  }
}

function createValidator(
  schema: string,
  references: readonly ReferencedSchema[],
  overrides?: Partial<Dialect>,
): (text: string) => Violations {
  let resolvedSchema: ResolvedJsonSchema
  try {
    // The validator would silently ignore this keyword.
    if (schema.includes('"$dynamicRef"')) throw new Error('it contains $dynamicRef')
    resolvedSchema = resolveJsonSchema(schema, references, overrides)
  } catch (error) {
    const unchecked = `the schema cannot be used: ${(error as Error).message}`
    return () => ({ unchecked })
  }
  let partialSchema: ResolvedJsonSchema | undefined
  let skippedPatterns: readonly string[] | undefined
  const validateValue = (value: unknown): Violations => {
    try {
      return findViolations(value, resolvedSchema)
    } catch (error) {
      // The library compiles a pattern only when a value needs it.
      if (!(error instanceof SyntaxError)) throw error
      partialSchema ??= resolveJsonSchema(schema, references, overrides)
      skippedPatterns ??= removeInvalidPatterns(partialSchema)
      const violations = findViolations(value, partialSchema)
      if ('unchecked' in violations || violations.length > 0) return violations
      return {
        unchecked: `JavaScript cannot compile the pattern ${skippedPatterns.join(' or ')}, so only the rest of the schema was checked`,
      }
    }
  }
  return text => {
    if (text.length > validatedCharsMax)
      return { unchecked: `it has more than ${validatedCharsMax / 1_048_576} million characters` }
    let value: unknown
    try {
      value = JSON.parse(text)
    } catch {
      // Invalid JSON is reported by the decoder.
      return []
    }
    try {
      return validateValue(value)
    } catch (error) {
      return { unchecked: explainValidatorError(error as Error) }
    }
  }
}

function findViolations(value: unknown, { root, draft, parts }: ResolvedJsonSchema): Violations {
  const stopsAtFirstError = false
  const { valid, errors } = validate(value, root, draft, parts, stopsAtFirstError)
  if (valid) return []
  const causes = selectRootCauses(errors)
  if (causes.length > 0 && causes.every(error => mayBeRoundingError(value, error)))
    return { unchecked: 'it has integers that are too large to compare exactly' }
  return causes.map(error => toViolation(value, error))
}

const exactKeywords = new Set(['multipleOf', 'uniqueItems', 'exclusiveMinimum', 'exclusiveMaximum'])

/** The validator sees 64-bit integers rounded, so that two different ids may look like duplicates. */
const mayBeRoundingError = (value: unknown, { keyword, instanceLocation }: OutputUnit): boolean =>
  exactKeywords.has(keyword) && hasRoundedInteger(findValue(value, pointerToPath(instanceLocation, value)))

function hasRoundedInteger(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER
  return typeof value === 'object' && value !== null && Object.values(value).some(hasRoundedInteger)
}

function explainValidatorError({ name, message }: Error): string {
  const reference = /^Unresolved \$ref ("[^"]*")/.exec(message)?.[1]
  if (reference !== undefined) return `the schema refers to ${reference}, which is not known`
  return name === 'RangeError' ? 'it is nested too deeply' : `the schema cannot be used: ${message}`
}

/**
 * The library reports a violation once for each enclosing level of the schema, outermost first. This keeps only the innermost errors.
 * An error that only says that the value could have been null is dropped too, unless there is no other.
 */
function selectRootCauses(errors: readonly OutputUnit[]): readonly OutputUnit[] {
  const innermostErrors = errors.filter(({ keyword, keywordLocation, instanceLocation }, index) => {
    if (keyword === 'properties' || keyword === 'additionalProperties' || keyword === 'patternProperties') return false
    // `keywordLocation` is a JSON pointer into the schema, and `instanceLocation` one into the value.
    const isNestedError = (other: OutputUnit) =>
      other.keywordLocation.startsWith(`${keywordLocation}/`) && `${other.instanceLocation}/`.startsWith(`${instanceLocation}/`)
    return !errors.slice(index + 1).some(isNestedError)
  })
  const withoutNullErrors = innermostErrors.filter(({ error }) => !error.endsWith('Expected "null".'))
  return withoutNullErrors.length > 0 ? withoutNullErrors : innermostErrors
}

function toViolation(value: unknown, { keyword, instanceLocation, error }: OutputUnit): Violation {
  const path = pointerToPath(instanceLocation, value)
  const found = formatValue(findValue(value, path))
  const where = path.length === 0 ? '' : `${formatErrorPath(path)}: `
  const field = fieldText(path)
  switch (keyword) {
    case 'type':
      return { problem: `${where}expected ${extractExpectedTypes(error)}, found ${found}`, cause: `${field} has another type` }
    case 'enum':
    case 'const': {
      const rule = error.replace(/^Instance does not match/, 'it must be').replace(/\.$/, '')
      return { problem: `${where}found ${found}, but ${rule}`, cause: `${field} is ${found}` }
    }
    case 'format': {
      const name = path.length === 0 ? found : `"${formatErrorPath(path)}"`
      return { problem: `${name} does not have the format ${/"(.*)"/.exec(error)?.[1]}`, cause: `${field} breaks format` }
    }
    case 'required': {
      // The library's message ends with the name of the property, in quotes.
      const missingPath = [...path, /"(.*)"\.$/.exec(error)?.[1] ?? '']
      return { problem: `${formatErrorPath(missingPath)} is missing`, cause: `no ${fieldText(missingPath)}` }
    }
    // The schema `false` accepts nothing, as in `additionalProperties: false`.
    case 'false':
      return { problem: `${formatErrorPath(path)} is not in the schema`, cause: `${field} is unknown` }
    default:
      return { problem: `${where}${error.replace(/\.$/, '')}`, cause: `${field} breaks ${keyword}` }
  }
}

/** Formats a path without array indexes, the way the schema names the field. */
export const fieldText = (path: readonly (string | number)[]): string =>
  path.filter(step => typeof step === 'string').join('.') || 'the value'

/** Extracts the types from `Expected "integer"` or `Expected "string", "null"`. */
const extractExpectedTypes = (error: string): string => (/Expected (.*)\.$/.exec(error)?.[1] ?? '').replaceAll('"', '')

/** Converts a JSON pointer to a path. A numeric segment is an index only where the value is an array. */
function pointerToPath(pointer: string, value: unknown): readonly (string | number)[] {
  const path: (string | number)[] = []
  let current = value
  for (const part of pointer.split('/').slice(1)) {
    const name = decodeURIComponent(part).replaceAll('~1', '/').replaceAll('~0', '~')
    path.push(Array.isArray(current) ? Number(name) : name)
    current = findValue(current, [name])
  }
  return path
}

const findValue = (value: unknown, path: readonly (string | number)[]): unknown =>
  path.reduce(
    (current, step) =>
      typeof current === 'object' && current !== null ? (current as Record<string | number, unknown>)[step] : undefined,
    value,
  )

function formatValue(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing'
  return text.length > 60 ? `${text.slice(0, 60)}…` : text
}
