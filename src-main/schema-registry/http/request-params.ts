// Reads the parameters of requests to the schema registry's REST API. A context is a namespace for subjects: `:.staging:orders-value` is
// the subject `orders-value` in the context `.staging`.
import { registryCodes, RegistryError } from '../registry-error.ts'
import { parseMetadata, parseRuleSet } from '../metadata.ts'
import type { SchemaRequest } from '../schema-request.ts'
import { isPositive, parseReferences, parseSchemaType } from '../storage/records.ts'
import type { RegistryView } from '../storage/registry-state.ts'
import { bareSubject, contextOfSubject, globalContext, inContext } from '../subject-name.ts'
import type { RegistryRequest } from './router.ts'

const subjectCharactersMax = 500
const reservedNames = ['__GLOBAL', '__EMPTY']

/** Returns the subject in the path, including its context. Rejects invalid names. */
export function subjectOf({ path, context }: RegistryRequest): string {
  const subject = inContext(path['subject'] ?? '', context)
  const controlCharacter = /\p{Cc}/u
  if (subject.length > subjectCharactersMax || controlCharacter.test(subject) || reservedNames.includes(bareSubject(subject)))
    throw new RegistryError(registryCodes.invalidSubject, `The specified subject '${subject.slice(0, 100)}' is not a valid.`)
  return subject
}

/** The subject that holds the schemas: the target of an alias, or else the subject itself. */
export const resolveSubject = (state: RegistryView, request: RegistryRequest): string => withoutAlias(state, subjectOf(request))

/** Returns the subject that an alias points to, or the given subject if it is not an alias. */
export function withoutAlias(state: RegistryView, subject: string): string {
  const alias = state.settingsOf(subject)?.alias ?? ''
  return alias === '' ? subject : inContext(alias, contextOfSubject(subject))
}

/** Schemas cannot be registered in the global context. */
export function checkNotGlobal(subject: string): void {
  if (subject.startsWith(globalContext))
    throw new RegistryError(registryCodes.invalidSubject, `The specified subject '${subject.slice(0, 100)}' is not a valid.`)
}

export const queryFlag = ({ query }: RegistryRequest, name: string): boolean => query.get(name)?.toLowerCase() === 'true'

/** Parses a request body that contains a schema. */
export function schemaOf({ body }: RegistryRequest): SchemaRequest {
  const { schema, schemaType, references, id, version } = body
  const type = parseSchemaType(schemaType)
  // `parseSchemaType` ignores letter case, but the API requires upper case.
  const hasWrongCase = typeof schemaType === 'string' && schemaType !== '' && schemaType !== type
  if (type === undefined || hasWrongCase)
    throw new RegistryError(
      registryCodes.invalidSchema,
      `Invalid schema type ${JSON.stringify(schemaType)}: it must be AVRO, JSON or PROTOBUF`,
    )
  const metadata = parseMetadata(body['metadata'])
  const ruleSet = parseRuleSet(body['ruleSet'])
  return {
    type,
    schema: typeof schema === 'string' ? schema : '',
    references: parseReferences(references),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    id: isPositive(id) ? id : undefined,
    // -1 requests the next version.
    version: isPositive(version) || version === -1 ? version : undefined,
  }
}

/** Applies `offset` and `limit`, which every list supports. */
export function paginate<T>(list: readonly T[], { query }: RegistryRequest): readonly T[] {
  const [offset, limit] = ['offset', 'limit'].map(name => Number(query.get(name) ?? 0))
  const from = isPositive(offset) ? offset : 0
  return list.slice(from, isPositive(limit) ? from + limit : undefined)
}
