import { resourceTypes } from '../../../kafka/model/config-values.ts'
import type { MetadataImage } from '../../controller/image.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { listConfigResources } from '../../../kafka/protocol/messages/74-list-config-resources.ts'
import { handler, type Handler } from '../handler.ts'

/** Resource types with dynamic configuration (KIP-1142). */
const listableTypes: readonly number[] = [
  resourceTypes.topic,
  resourceTypes.broker,
  resourceTypes.brokerLogger,
  resourceTypes.clientMetrics,
  resourceTypes.group,
]

/** ListConfigResources v0-1: v0 lists only client metrics (KIP-1000). */
export function listConfigResourcesHandler(deps: { image(): MetadataImage }): Handler<typeof listConfigResources> {
  return handler(listConfigResources, (request, context) => {
    const requested = context.apiVersion === 0 ? [resourceTypes.clientMetrics] : request.resourceTypes
    const types = requested.length === 0 ? listableTypes : [...new Set(requested)]
    if (types.some(type => !listableTypes.includes(type))) {
      return { throttleTimeMs: 0, errorCode: errorCode('UNSUPPORTED_VERSION'), configResources: [] }
    }
    const image = deps.image()
    const configResources = types.flatMap(type =>
      listResourceNames(image, type).map(resourceName => ({ resourceName, resourceType: type })),
    )
    return { throttleTimeMs: 0, errorCode: 0, configResources }
  })
}

function listResourceNames(image: MetadataImage, type: number): string[] {
  switch (type) {
    case resourceTypes.topic:
      return [...image.topicsByName.keys()]
    case resourceTypes.broker:
    case resourceTypes.brokerLogger:
      return [...image.brokers.keys()].map(String)
    default:
      // Groups and client metrics are listed if they have a config. The keys are `TYPE:NAME`.
      return [...image.configs.keys()].filter(key => key.startsWith(`${type}:`)).map(key => key.slice(key.indexOf(':') + 1))
  }
}
