import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { z } from 'zod'
import { version } from '../../project/version.ts'
import { statusCodes } from '../../../../src-main/api/control/http-api.ts'
import type { Operation } from '../../../../src-main/contract/calls/common.ts'
import { contract } from '../../../../src-main/contract/contract.ts'
import { projectFolder } from '../serve-process.ts'
import { faultFields } from './fault-fields.ts'
import { responses } from './responses.ts'

export const openApiPath = join(projectFolder, 'docs', 'reference', 'openapi.yaml')

export const httpOperations = Object.entries<Operation>(contract).filter(([, { transports }]) => transports.includes('http'))

const errorBody = z
  .object({
    error: z.string().describe('The complete text to show. It may have several lines.'),
    failure: z.object({
      code: z.enum(Object.keys(statusCodes)),
      message: z.string(),
      field: z.string().optional(),
      hint: z.string().optional(),
      kafkaError: z.string().optional(),
    }),
  })
  .meta({ id: 'Error' })

/** Generates the OpenAPI description of every operation that the contract exposes over HTTP. */
export function generateOpenApi(): string {
  const schemas: Record<string, unknown> = {}
  const json = (schema: z.ZodType) => ({ schema: toSchema(schema, schemas) })
  const paths = httpOperations.map(([name, { kind, input }]) => {
    const result = responses[name as keyof typeof responses]
    if (result === undefined) throw new Error(`add the result of ${name} to test/helpers/app/openapi/responses.ts`)
    const content =
      kind === 'call' ? { 'application/json': json(result) } : { 'application/x-ndjson': json(z.object({ item: result })) }
    const body = toRequestBody(input)
    const post = {
      operationId: name.replace(/\.(.)/, (_, letter: string) => letter.toUpperCase()),
      tags: [name.split('.')[0]],
      description: findComment(name),
      requestBody: { ...(!body.safeParse({}).success && { required: true }), content: { 'application/json': json(body) } },
      responses: {
        200: { description: kind === 'call' ? 'The result.' : 'One line for each item.', content },
        default: { $ref: '#/components/responses/Error' },
      },
    }
    return [`/${name}`, { post }] as const
  })
  const statuses = Object.entries(statusCodes).map(([code, status]) => `${code} ${status}`)
  const document = {
    openapi: '3.1.0',
    info: { title: 'Brokerbench', version, description: 'Controls a Kafka cluster for tests.' },
    servers: [
      { url: 'http://127.0.0.1:{port}/api', variables: { port: { default: '9090', description: 'From the ready line.' } } },
    ],
    security: [{ token: [] }],
    paths: Object.fromEntries(paths),
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      responses: {
        Error: {
          description: `The status of each code: ${statuses.join(', ')}.`,
          content: { 'application/json': json(errorBody) },
        },
      },
      schemas,
    },
  }
  const header = '# Generated from src-main/contract. To update it: npx vitest run --project unit openapi --update\n'
  return header + stringify(document, { lineWidth: 0, aliasDuplicateObjects: false })
}

/** The server adds the connection itself. The contract leaves a fault untyped, because the cluster validates it with better messages. */
function toRequestBody(input: z.ZodType): z.ZodType {
  if (!(input instanceof z.ZodObject && 'connection' in input.shape)) return input
  const body = input.omit({ connection: true })
  return 'fault' in body.shape ? body.extend({ fault: faultFields.meta({ id: 'Fault' }) }) : body
}

/** Moves named schemas to `shared`. Uses zod's view of an input, in which objects stay open, because responses may gain fields. */
function toSchema(schema: z.ZodType, shared: Record<string, unknown>): unknown {
  const text = JSON.stringify(z.toJSONSchema(schema, { io: 'input', override: ({ jsonSchema }) => markInt64(jsonSchema) }))
  const {
    $schema: _,
    $defs,
    ...own
  } = JSON.parse(text.replaceAll('#/$defs/', '#/components/schemas/')) as Record<string, unknown>
  Object.assign(shared, $defs)
  return own
}

/** Generators would otherwise choose 32 bits for offsets and timestamps. */
function markInt64(schema: z.core.JSONSchema.BaseSchema): void {
  if (schema.maximum !== Number.MAX_SAFE_INTEGER) return
  schema.format = 'int64'
  delete schema.maximum
  if (schema.minimum === Number.MIN_SAFE_INTEGER) delete schema.minimum
}

const callsFolder = join(projectFolder, 'src-main', 'contract', 'calls')
const declarations = readdirSync(callsFolder)
  .map(file => readFileSync(join(callsFolder, file), 'utf8'))
  .join('\n')

function findComment(name: string): string {
  const [, comment] = new RegExp(`/\\*\\*((?:(?!\\*/)[^])*)\\*/\\s*'${name}':`).exec(declarations) ?? []
  if (comment === undefined) throw new Error(`${name} is exposed over HTTP, so it needs a comment in the contract`)
  return comment.replace(/\s*\n\s*\*?\s*/g, ' ').trim()
}
