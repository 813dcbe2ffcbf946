import type { MetadataImage, QuotaImage } from '../../controller/image.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeClientQuotas } from '../../../kafka/protocol/messages/48-describe-client-quotas.ts'
import { handler, type Handler } from '../handler.ts'

type Component = RequestOf<typeof describeClientQuotas>['components'][number]

const matchTypes = { exact: 0, default: 1, any: 2 } as const

/** Handles DescribeClientQuotas (API key 48) from the broker's own metadata image. See QUO-07 in docs/rules. */
export function describeClientQuotasHandler(deps: { image(): MetadataImage }): Handler<typeof describeClientQuotas> {
  return handler(describeClientQuotas, ({ components, strict }) => {
    const problem = findFilterProblem(components)
    if (problem !== undefined) return createErrorResponse(problem)
    const entries = [...deps.image().quotas.values()]
      .filter(quota => matches(quota, components, strict))
      .map(({ entity, values }) => ({ entity, values: [...values].map(([key, value]) => ({ key, value })) }))
    return { throttleTimeMs: 0, errorCode: 0, errorMessage: null, entries }
  })
}

const createErrorResponse = ({ error, message }: Problem): ResponseOf<typeof describeClientQuotas> => ({
  throttleTimeMs: 0,
  errorCode: errorCode(error),
  errorMessage: message,
  entries: null,
})

interface Problem {
  readonly error: 'INVALID_REQUEST' | 'UNSUPPORTED_VERSION'
  readonly message: string
}
const entityTypes = ['user', 'client-id', 'ip']

/** Validates the request's filter. The error messages are the same as Kafka's. */
function findFilterProblem(components: readonly Component[]): Problem | undefined {
  const invalid = (message: string): Problem => ({ error: 'INVALID_REQUEST', message })
  const types = components.map(component => component.entityType)
  const repeated = types.find((type, index) => types.indexOf(type) !== index)
  if (types.includes('')) return invalid('Invalid empty entity type.')
  if (repeated !== undefined) return invalid(`Entity type ${repeated} cannot appear more than once in the filter.`)
  const unknown = types.find(type => !entityTypes.includes(type))
  if (unknown !== undefined) return { error: 'UNSUPPORTED_VERSION', message: `Unsupported entity type ${unknown}` }
  for (const { matchType, match } of components) {
    if (matchType === matchTypes.exact && match === null)
      return invalid('Request specified MATCH_TYPE_EXACT, but set match string to null.')
    if (matchType < matchTypes.exact || matchType > matchTypes.any) return invalid(`Unknown match type ${matchType}`)
    const name = matchType === matchTypes.default ? 'MATCH_TYPE_DEFAULT' : 'MATCH_TYPE_SPECIFIED'
    if (matchType !== matchTypes.exact && match !== null)
      return invalid(`Request specified ${name}, but also specified a match string.`)
  }
  if (types.includes('ip') && types.length > 1)
    return invalid(
      'Invalid entity filter component combination. IP filter component should not be used with user or clientId filter component.',
    )
  return undefined
}

/** Whether a quota's entity matches every component of the filter. With `strict`, it must have no other entity types. */
function matches({ entity }: QuotaImage, components: readonly Component[], strict: boolean): boolean {
  if (strict && entity.length !== components.length) return false
  return components.every(({ entityType, matchType, match }) => {
    const part = entity.find(candidate => candidate.entityType === entityType)
    if (part === undefined) return false
    if (matchType === matchTypes.any) return true
    return part.entityName === (matchType === matchTypes.default ? null : match)
  })
}
