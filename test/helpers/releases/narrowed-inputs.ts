import { z } from 'zod'
import type { Break } from './breaks.ts'

export interface JsonSchema {
  readonly type?: string | readonly string[]
  readonly properties?: Readonly<Record<string, JsonSchema>>
  readonly required?: readonly string[]
  readonly anyOf?: readonly JsonSchema[]
  readonly oneOf?: readonly JsonSchema[]
  readonly enum?: readonly unknown[]
  readonly [keyword: string]: unknown
}

/** Leaves out the descriptions, which may change freely. */
export function toInputSchema(input: z.ZodType): JsonSchema {
  const override = ({ jsonSchema }: { jsonSchema: { description?: string } }) => void delete jsonSchema.description
  const { $schema: _, ...schema } = z.toJSONSchema(input, { io: 'input', unrepresentable: 'any', override })
  return schema as JsonSchema
}

/**
 * Says where `now` refuses or ignores an input that `before` took, or has another default. It errs on the side of reporting: any
 * other pattern counts as narrower.
 */
export function narrowings(before: JsonSchema, now: JsonSchema | undefined, path: readonly string[]): Break[] {
  if (now === undefined) return [{ path, change: 'is gone' }]
  const ofChoices = choicesOf(before).flatMap(choice => {
    const tried = choicesOf(now).map(candidate => narrowingsOfOne(choice, candidate, path))
    return tried.toSorted((a, b) => a.length - b.length)[0] ?? []
  })
  const hasNewDefault = 'default' in before && !includes(now['default'], before['default'])
  return [...(hasNewDefault ? [{ path, change: 'has another default' }] : []), ...ofChoices]
}

/** The default of an object may have gained fields. */
function includes(now: unknown, before: unknown): boolean {
  if (typeof before !== 'object' || before === null || Array.isArray(before))
    return JSON.stringify(now) === JSON.stringify(before)
  return Object.entries(before).every(([key, value]) => includes((now as Record<string, unknown> | null)?.[key], value))
}

/** Splits unions, lists of types and enumerations into their members. */
export function choicesOf(schema: JsonSchema): readonly JsonSchema[] {
  const { anyOf, oneOf = anyOf, enum: values, ...rest } = schema
  if (oneOf !== undefined) return oneOf.flatMap(choicesOf)
  if (values !== undefined) return values.map(value => ({ ...rest, const: value }))
  return typeof schema.type === 'object' ? schema.type.map(type => ({ ...rest, type })) : [schema]
}

function narrowingsOfOne(before: JsonSchema, now: JsonSchema, path: readonly string[]): Break[] {
  const isSameType = now.type === undefined || now.type === before.type || (now.type === 'number' && before.type === 'integer')
  if (!isSameType || ('const' in now && now['const'] !== before['const']))
    return typeof before['const'] === 'string'
      ? [{ path: [...path, before['const']], change: 'is gone' }]
      : [{ path, change: `no longer takes ${JSON.stringify(before['const'] ?? before.type)}` }]
  if ('const' in before) return []
  const required = (now.required ?? []).filter(name => !before.required?.includes(name))
  return [
    ...tighterLimits(before, now).map(keyword => ({ path, change: `has a tighter ${keyword}` })),
    ...required.map(name => ({ path: [...path, name], change: 'is required now' })),
    ...Object.entries(before.properties ?? {}).flatMap(([name, it]) => narrowings(it, now.properties?.[name], [...path, name])),
    ...['items', 'propertyNames', 'additionalProperties'].flatMap(part =>
      typeof now[part] === 'object' ? narrowings((before[part] ?? {}) as JsonSchema, now[part] as JsonSchema, path) : [],
    ),
  ]
}

function tighterLimits(before: JsonSchema, now: JsonSchema): string[] {
  const isTighter = (keyword: string, sign: number) =>
    keyword in now && !(sign * (before[keyword] as number) >= sign * (now[keyword] as number))
  return [
    ...['minimum', 'exclusiveMinimum', 'minLength', 'minItems'].filter(keyword => isTighter(keyword, 1)),
    ...['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems'].filter(keyword => isTighter(keyword, -1)),
    ...['pattern', 'format'].filter(keyword => keyword in now && now[keyword] !== before[keyword]),
    ...(now['additionalProperties'] === false && before['additionalProperties'] !== false ? ['additionalProperties'] : []),
  ]
}
