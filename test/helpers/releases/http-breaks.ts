import { parse } from 'yaml'
import { choicesOf, narrowings, type JsonSchema } from './narrowed-inputs.ts'

interface Body {
  readonly description?: string
  readonly content: Readonly<Record<string, { readonly schema: JsonSchema }>>
}

interface Operation {
  readonly operationId: string
  readonly requestBody: Body
  readonly responses: Readonly<Record<string, Body>>
}

interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
  readonly components: { readonly responses: { readonly Error: Body } }
}

/** Takes the texts of two OpenAPI files. Lists what would break a client that was written against, or generated from, `before`. */
export function findHttpBreaks(before: string, now: string): string[] {
  const old = parseOpenApi(before)
  const current = parseOpenApi(now)
  const operations = listOperations(current)
  const narrowed = [...listOperations(old)].flatMap(([route, { requestBody }]) =>
    Object.entries(requestBody.content).flatMap(([type, { schema }]) =>
      narrowings(schema, operations.get(route)?.requestBody.content[type]?.schema, route),
    ),
  )
  const kept = new Set(describeResponses(current))
  const lost = describeResponses(old).filter(line => !kept.has(line))
  return [...narrowed, ...new Set(lost.map(line => `lost: ${line}`))]
}

/** Replaces each reference with its target. No schema is recursive. */
function parseOpenApi(text: string): OpenApi {
  const document: unknown = parse(text)
  const resolve = (reference: string) =>
    reference
      .split('/')
      .slice(1)
      .reduce((parent, name) => (parent as Record<string, unknown>)[name], document)
  const inline = (_: string, value: { $ref?: string } | null) => (value?.$ref === undefined ? value : resolve(value.$ref))
  return JSON.parse(JSON.stringify(document, inline)) as OpenApi
}

const listOperations = ({ paths }: OpenApi): Map<string, Operation> =>
  new Map(
    Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => [`${method} ${path}`, operation] as const),
    ),
  )

/** One line for each fact that a client may rely on. New fields and enum values only add lines. */
function describeResponses(api: OpenApi): string[] {
  const statuses = api.components.responses.Error.description?.match(/[A-Z_]+ \d{3}/g) ?? []
  const results = [...listOperations(api)].flatMap(([route, { operationId, responses }]) => [
    `${route} is named ${operationId}`,
    ...Object.entries(responses).flatMap(([status, { content }]) =>
      Object.entries(content).flatMap(([type, { schema }]) => describeValue(schema, `${route} ${status} ${type} body`)),
    ),
  ])
  return [...statuses, ...results]
}

function describeValue(schema: JsonSchema, path: string): string[] {
  const choices = choicesOf(schema)
  const types = [...new Set(choices.map(({ type = 'anything' }) => String(type)))].sort()
  return [`${path} is ${types.join(' or ')}`, ...choices.flatMap(choice => describeContents(choice, path))]
}

const describeContents = (schema: JsonSchema, path: string): string[] => [
  ...('const' in schema ? [`${path} may be ${JSON.stringify(schema['const'])}`] : []),
  ...(schema.required ?? []).map(name => `${path}.${name} is always present`),
  ...Object.entries(schema.properties ?? {}).flatMap(([name, field]) => describeValue(field, `${path}.${name}`)),
  ...['items', 'additionalProperties'].flatMap(part =>
    typeof schema[part] === 'object' ? describeValue(schema[part] as JsonSchema, `${path}[]`) : [],
  ),
]
