import { configSource, resourceTypes } from '../../../kafka/model/config-values.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { describeConfigs } from '../../../kafka/protocol/messages/32-describe-configs.ts'
import type { incrementalAlterConfigs } from '../../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import type { Refusal } from '../../controller/decisions/decision.ts'
import { type BrokerLoggers, loggerLevels, rootLogger } from '../broker-loggers.ts'
import type { Handler } from '../handler.ts'

type Describing = typeof describeConfigs
type Altering = typeof incrementalAlterConfigs
type Change = RequestOf<Altering>['resources'][number]['configs'][number]

interface LoggerDeps {
  readonly nodeId: number
  readonly loggers: BrokerLoggers
}

/** Splits a request: what is about loggers of this broker is answered here, the rest by `others`; answers keep the order of the request. */
async function inOrder<Resource extends { readonly resourceType: number }, Answer>(
  resources: readonly Resource[],
  own: (resource: Resource) => Answer,
  others: (rest: readonly Resource[]) => Promise<readonly Answer[]>,
): Promise<readonly Answer[]> {
  const isOwn = (resource: Resource) => resource.resourceType === resourceTypes.brokerLogger
  const rest = resources.filter(resource => !isOwn(resource))
  const answered = rest.length === 0 ? [] : [...(await others(rest))]
  return resources.flatMap(resource => (isOwn(resource) ? own(resource) : (answered.shift() ?? [])))
}

/** DescribeConfigs of loggers (KIP-412); everything else is for `next`. */
export function describingLoggers(next: Handler<Describing>, deps: LoggerDeps): Handler<Describing> {
  return {
    ...next,
    async handle(request, context) {
      if (!request.resources.some(it => it.resourceType === resourceTypes.brokerLogger))
        return await next.handle(request, context)
      const results = await inOrder(
        request.resources,
        resource => described(resource, deps),
        async resources => (await next.handle({ ...request, resources }, context))?.results ?? [],
      )
      return { throttleTimeMs: 0, results }
    },
  }
}

function described(
  { resourceName, configurationKeys }: RequestOf<Describing>['resources'][number],
  deps: LoggerDeps,
): ResponseOf<Describing>['results'][number] {
  const wrong = wrongBroker(resourceName, deps)
  const wanted = deps.loggers
    .levels()
    .filter(({ name }) => configurationKeys === null || configurationKeys.length === 0 || configurationKeys.includes(name))
  return {
    ...outcome(wrong),
    resourceType: resourceTypes.brokerLogger,
    resourceName,
    configs:
      wrong !== undefined
        ? []
        : wanted.map(({ name, level }) => ({
            name,
            value: level,
            readOnly: false,
            configSource: configSource.brokerLogger,
            isSensitive: false,
            synonyms: [],
            configType: 0,
            documentation: null,
          })),
  }
}

/** IncrementalAlterConfigs of loggers; everything else is for `next`. */
export function alteringLoggers(next: Handler<Altering>, deps: LoggerDeps): Handler<Altering> {
  return {
    ...next,
    async handle(request, context) {
      if (!request.resources.some(it => it.resourceType === resourceTypes.brokerLogger))
        return await next.handle(request, context)
      const responses = await inOrder(
        request.resources,
        ({ resourceName, configs }) => ({
          ...outcome(alter(resourceName, configs, request.validateOnly, deps)),
          resourceType: resourceTypes.brokerLogger,
          resourceName,
        }),
        async resources => (await next.handle({ ...request, resources }, context))?.responses ?? [],
      )
      return { throttleTimeMs: 0, responses }
    },
  }
}

const outcome = (refusal: Refusal | undefined) => ({
  errorCode: refusal === undefined ? 0 : errorCode(refusal.error),
  errorMessage: refusal?.message ?? null,
})

const wrongBroker = (name: string, { nodeId }: LoggerDeps): Refusal | undefined =>
  name === String(nodeId)
    ? undefined
    : { error: 'INVALID_REQUEST', message: `Unexpected broker id, expected ${nodeId} but received ${name}` }

const operations = { set: 0, remove: 1 } as const

/** All changes or none. */
function alter(resourceName: string, changes: readonly Change[], validateOnly: boolean, deps: LoggerDeps): Refusal | undefined {
  const refusal = wrongBroker(resourceName, deps) ?? changes.map(change => refusalOf(change, deps)).find(it => it !== undefined)
  if (refusal !== undefined || validateOnly) return refusal
  for (const { name, configOperation, value } of changes)
    deps.loggers.setLevel(name, configOperation === operations.set ? (value ?? undefined) : undefined)
  return undefined
}

function refusalOf({ name, configOperation, value }: Change, { loggers }: LoggerDeps): Refusal | undefined {
  if (configOperation !== operations.set && configOperation !== operations.remove)
    return { error: 'INVALID_REQUEST', message: 'Only SET and DELETE operations are allowed for the BROKER_LOGGER resource' }
  if (!loggers.has(name)) return { error: 'INVALID_CONFIG', message: `Logger ${name} does not exist!` }
  if (configOperation === operations.remove)
    return name === rootLogger
      ? { error: 'INVALID_REQUEST', message: `Removing the log level of the ${rootLogger} logger is not allowed` }
      : undefined
  if (value !== null && loggerLevels.includes(value)) return undefined
  const message = `Cannot set the log level of ${name} to ${value} as it is not a supported log level. Valid log levels are ${loggerLevels.join(', ')}`
  return { error: 'INVALID_CONFIG', message }
}
