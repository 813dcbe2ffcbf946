import { parse } from 'yaml'
import { type Break, type Fact, findLostFacts } from './breaks.ts'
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
  readonly paths: Readonly<Record<string, { readonly post: Operation }>>
  readonly components: { readonly responses: { readonly Error: Body } }
}

/** Takes the texts of two OpenAPI files. Lists what would break a client that was written against, or generated from, `before`. */
export function findHttpBreaks(before: string, now: string): Break[] {
  const old = parseOpenApi(before)
  const current = parseOpenApi(now)
  const operations = listOperations(current)
  const narrowed = [...listOperations(old)].flatMap(([call, { requestBody }]) =>
    Object.entries(requestBody.content).flatMap(([type, { schema }]) =>
      narrowings(schema, operations.get(call)?.requestBody.content[type]?.schema, [call]),
    ),
  )
  return [...narrowed, ...findLostFacts(describeResponses(old), describeResponses(current))]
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

/** By the name of the call. Every call is a POST. */
const listOperations = ({ paths }: OpenApi): Map<string, Operation> =>
  new Map(Object.entries(paths).map(([path, { post }]) => [path.slice('/'.length), post]))

/** New fields and enum values only add facts. */
function describeResponses(api: OpenApi): Fact[] {
  const statuses = api.components.responses.Error.description?.match(/[A-Z_]+ \d{3}/g) ?? []
  const results = [...listOperations(api)].flatMap(([call, { operationId, responses }]) => [
    `${call}: has the operation id ${operationId}`,
    ...Object.entries(responses).flatMap(([status, { content }]) =>
      Object.values(content).flatMap(({ schema }) => describeValue(schema, call, `in the ${status} response`)),
    ),
  ])
  return [...statuses.map(status => status.replace(' ', ': has the status ')), ...results]
}

function describeValue(schema: JsonSchema, path: string, where: string): Fact[] {
  const choices = choicesOf(schema)
  const types = [...new Set(choices.map(({ type = 'anything' }) => String(type)))].sort()
  return [`${path}: has the type ${types.join(' or ')} ${where}`, ...choices.flatMap(it => describeContents(it, path, where))]
}

const describeContents = (schema: JsonSchema, path: string, where: string): Fact[] => [
  ...('const' in schema ? [`${path} ${String(schema['const'])}`] : []),
  ...(schema.required ?? []).map(name => `${path} ${name}: always appears ${where}`),
  ...Object.entries(schema.properties ?? {}).flatMap(([name, field]) => describeValue(field, `${path} ${name}`, where)),
  ...['items', 'additionalProperties'].flatMap(part =>
    typeof schema[part] === 'object' ? describeValue(schema[part] as JsonSchema, path, `in an item ${where}`) : [],
  ),
]
