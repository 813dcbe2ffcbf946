// A broker forwards AlterConfigs and IncrementalAlterConfigs to the controller. Some configs of a single node, such as the paths of its
// disks and key stores, can only be checked by a broker, so those changes are checked here before they are forwarded.
import { resourceTypes } from '../../../kafka/model/config-values.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { alterConfigs } from '../../../kafka/protocol/messages/33-alter-configs.ts'
import type { incrementalAlterConfigs } from '../../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import type { MetadataImage } from '../../controller/image.ts'
import { dynamicConfigs } from '../../controller/topic-settings.ts'
import type { Handler } from '../handler.ts'

type AlterConfigsApi = typeof alterConfigs | typeof incrementalAlterConfigs
type Resource = RequestOf<AlterConfigsApi>['resources'][number]
type ResourceResult = ResponseOf<AlterConfigsApi>['responses'][number]

/** What a request would do to the dynamic configs of one node. */
export interface NodeConfigChange {
  readonly nodeId: number
  /** All of the node's dynamic configs afterwards. */
  readonly configs: ReadonlyMap<string, string>
  /** The configs that are set or deleted. */
  readonly names: readonly string[]
}

export interface OwnConfigsDeps {
  image(): MetadataImage
  /** Returns one sentence that says why this broker rejects the change, or undefined if it accepts it. */
  problemOf(change: NodeConfigChange): Promise<string | undefined>
  /** Resolves when a change that the controller has accepted may be confirmed. */
  applied(change: NodeConfigChange): Promise<void>
}

const deleteOperation = 1

/** A broker resource is named by a node id. With an empty name, it stands for the defaults of all brokers. */
const isSingleBroker = (resource: Resource): boolean =>
  resource.resourceType === resourceTypes.broker && /^\d+$/.test(resource.resourceName)

/**
 * Rejects the resources that fail this broker's checks with INVALID_REQUEST, and passes all others to `forward` (META-09). The results
 * keep the order of the request.
 */
export function ownConfigsHandler<A extends AlterConfigsApi>(forward: Handler<A>, deps: OwnConfigsDeps): Handler<A> {
  return {
    ...forward,
    async handle(request, context) {
      const rejected = new Map<Resource, ResourceResult>()
      const accepted = new Map<Resource, NodeConfigChange>()
      for (const resource of request.resources) {
        if (!isSingleBroker(resource)) continue
        const change = computeChange(resource, deps.image(), { replacesAll: forward.api.key === alterConfigs.key })
        const problem = await deps.problemOf(change)
        if (problem === undefined) accepted.set(resource, change)
        else rejected.set(resource, buildRejection(resource, problem))
      }
      if (rejected.size + accepted.size === 0) return await forward.handle(request, context)
      const others = request.resources.filter(resource => !rejected.has(resource))
      const reply = others.length === 0 ? undefined : await forward.handle({ ...request, resources: others }, context)
      const controllerResults = [...(reply?.responses ?? [])]
      const changesToAwait = request.validateOnly ? [] : accepted
      for (const [{ resourceName, resourceType }, change] of changesToAwait) {
        const result = controllerResults.find(it => it.resourceType === resourceType && it.resourceName === resourceName)
        if (result?.errorCode === 0) await deps.applied(change)
      }
      // The controller's results are in the order of `others`, so each resource that was not rejected takes the next one.
      const responses = request.resources.flatMap(resource => rejected.get(resource) ?? controllerResults.shift() ?? [])
      return { throttleTimeMs: reply?.throttleTimeMs ?? 0, responses } as ResponseOf<A>
    },
  }
}

/**
 * Computes the node's configs after the request. AlterConfigs replaces all of them, and IncrementalAlterConfigs only the named ones.
 * APPEND and SUBTRACT count as SET here, which is enough for the checks; the controller computes the real lists.
 */
function computeChange(
  resource: Resource,
  image: MetadataImage,
  { replacesAll }: { readonly replacesAll: boolean },
): NodeConfigChange {
  const currentConfigs = dynamicConfigs(image, resourceTypes.broker, resource.resourceName)
  const configs = new Map(replacesAll ? [] : currentConfigs)
  for (const config of resource.configs) {
    const isDelete = 'configOperation' in config && config.configOperation === deleteOperation
    if (isDelete || config.value === null) configs.delete(config.name)
    else configs.set(config.name, config.value)
  }
  const names = [...resource.configs.map(({ name }) => name), ...(replacesAll ? currentConfigs.keys() : [])]
  return { nodeId: Number(resource.resourceName), configs, names }
}

const buildRejection = ({ resourceType: type, resourceName }: Resource, errorMessage: string): ResourceResult => ({
  errorCode: errorCode('INVALID_REQUEST'),
  errorMessage,
  resourceType: type,
  resourceName,
})
