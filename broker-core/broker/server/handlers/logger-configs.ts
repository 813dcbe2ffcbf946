// Adds the resource type BROKER_LOGGER (KIP-412) to DescribeConfigs and IncrementalAlterConfigs, so that clients can read and change this
// broker's log levels. Such a resource is named after the broker's id, and each of its configs is a logger with its level.
import { configSource, resourceTypes } from '../../../kafka/model/config-values.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { describeConfigs } from '../../../kafka/protocol/messages/32-describe-configs.ts'
import type { incrementalAlterConfigs } from '../../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import type { Refusal } from '../../controller/decisions/decision.ts'
import { type BrokerLoggers, loggerLevels, rootLogger } from '../broker-loggers.ts'
import type { Handler } from '../handler.ts'

type DescribeApi = typeof describeConfigs
type AlterApi = typeof incrementalAlterConfigs
type Change = RequestOf<AlterApi>['resources'][number]['configs'][number]

const unknownConfigType = 0

interface LoggerDeps {
  readonly nodeId: number
  readonly loggers: BrokerLoggers
}

/** Handles the logger resources one by one and all others together, and returns the results in the order of the request. */
async function dispatchByResourceType<Resource extends { readonly resourceType: number }, Result>(
  resources: readonly Resource[],
  handleLogger: (resource: Resource) => Result,
  handleOthers: (otherResources: readonly Resource[]) => Promise<readonly Result[]>,
): Promise<readonly Result[]> {
  const isLogger = (resource: Resource) => resource.resourceType === resourceTypes.brokerLogger
  const otherResources = resources.filter(resource => !isLogger(resource))
  const otherResults = otherResources.length === 0 ? [] : [...(await handleOthers(otherResources))]
  return resources.flatMap(resource => (isLogger(resource) ? handleLogger(resource) : (otherResults.shift() ?? [])))
}

/** Wraps the DescribeConfigs handler `next`, which still handles all other resource types. */
export function describingLoggers(next: Handler<DescribeApi>, deps: LoggerDeps): Handler<DescribeApi> {
  return {
    ...next,
    async handle(request, context) {
      if (!request.resources.some(it => it.resourceType === resourceTypes.brokerLogger))
        return await next.handle(request, context)
      const results = await dispatchByResourceType(
        request.resources,
        resource => describeLoggers(resource, deps),
        async resources => (await next.handle({ ...request, resources }, context))?.results ?? [],
      )
      return { throttleTimeMs: 0, results }
    },
  }
}

function describeLoggers(
  { resourceName, configurationKeys }: RequestOf<DescribeApi>['resources'][number],
  deps: LoggerDeps,
): ResponseOf<DescribeApi>['results'][number] {
  const refusal = checkBrokerId(resourceName, deps)
  const requestedLoggers = deps.loggers
    .levels()
    .filter(({ name }) => configurationKeys === null || configurationKeys.length === 0 || configurationKeys.includes(name))
  return {
    ...toErrorFields(refusal),
    resourceType: resourceTypes.brokerLogger,
    resourceName,
    configs:
      refusal !== undefined
        ? []
        : requestedLoggers.map(({ name, level }) => ({
            name,
            value: level,
            readOnly: false,
            configSource: configSource.brokerLogger,
            isSensitive: false,
            synonyms: [],
            configType: unknownConfigType,
            documentation: null,
          })),
  }
}

/** Wraps the IncrementalAlterConfigs handler `next`, which still handles all other resource types. */
export function alteringLoggers(next: Handler<AlterApi>, deps: LoggerDeps): Handler<AlterApi> {
  return {
    ...next,
    async handle(request, context) {
      if (!request.resources.some(it => it.resourceType === resourceTypes.brokerLogger))
        return await next.handle(request, context)
      const responses = await dispatchByResourceType(
        request.resources,
        ({ resourceName, configs }) => ({
          ...toErrorFields(alterLevels(resourceName, configs, request.validateOnly, deps)),
          resourceType: resourceTypes.brokerLogger,
          resourceName,
        }),
        async resources => (await next.handle({ ...request, resources }, context))?.responses ?? [],
      )
      return { throttleTimeMs: 0, responses }
    },
  }
}

const toErrorFields = (refusal: Refusal | undefined) => ({
  errorCode: refusal === undefined ? 0 : errorCode(refusal.error),
  errorMessage: refusal?.message ?? null,
})

const checkBrokerId = (name: string, { nodeId }: LoggerDeps): Refusal | undefined =>
  name === String(nodeId)
    ? undefined
    : { error: 'INVALID_REQUEST', message: `Unexpected broker id, expected ${nodeId} but received ${name}` }

const operations = { set: 0, remove: 1 } as const

/** Applies all changes, or none if one is invalid. A logger whose level is removed inherits that of the root logger. */
function alterLevels(
  resourceName: string,
  changes: readonly Change[],
  validateOnly: boolean,
  deps: LoggerDeps,
): Refusal | undefined {
  const refusal =
    checkBrokerId(resourceName, deps) ?? changes.map(change => validateChange(change, deps)).find(it => it !== undefined)
  if (refusal !== undefined || validateOnly) return refusal
  for (const { name, configOperation, value } of changes)
    deps.loggers.setLevel(name, configOperation === operations.set ? (value ?? undefined) : undefined)
  return undefined
}

function validateChange({ name, configOperation, value }: Change, { loggers }: LoggerDeps): Refusal | undefined {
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
