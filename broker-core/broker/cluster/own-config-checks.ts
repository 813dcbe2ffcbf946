// Checks the changes of dynamic broker configs that only the broker itself can validate, such as the paths of its log directories and
// of its TLS key stores and trust stores ("stores"). In a change, `names` lists the configs that are set or deleted, and `configs`
// holds all of the node's dynamic configs as they will be afterwards.
import type { Env } from '../../kafka/env/env.ts'
import { cordonedDirectoriesProperty, cordonProblem } from '../../kafka/model/cordoned-directories.ts'
import { configValue, type BrokerConfig } from '../config/broker-config.ts'
import type { LogDirectories } from '../replicas/log-directories.ts'
import type { BrokerSecurity } from '../security/broker-security.ts'
import { isStoreProperty, ownDynamicConfigs } from '../security/settings.ts'
import type { BrokerLayers } from '../server/config-layers.ts'
import type { NodeConfigChange, OwnConfigsDeps } from '../server/handlers/own-configs.ts'
import { onOwnConfigChange } from './listeners/follow-stores.ts'
import type { MetadataNode } from './metadata-node.ts'

interface CheckParts {
  readonly config: BrokerConfig
  readonly security: BrokerSecurity
  readonly env: Env
  readonly node: MetadataNode
  readonly directories: LogDirectories
  readonly layers: BrokerLayers
}

/** How long to wait for an accepted change to reach this broker's metadata. After that, the client gets its response anyway. */
const metadataTimeoutMs = 5_000

/** `problemOf` runs before a change is forwarded to the controller, and `applied` after the controller has accepted it. */
export function ownConfigChecks(parts: CheckParts): OwnConfigsDeps {
  const { config, layers, security } = parts
  return {
    image: () => layers.image(),
    async problemOf(change) {
      if (change.nodeId !== config.nodeId) return findMisdirectedStore(change, parts)
      const { configs, names } = change
      const problem = names.map(name => findValueProblem(name, configs.get(name), parts)).find(text => text !== undefined)
      return problem ?? (await security.stores.validate(configs, names))
    },
    // Reloads changed stores before the client gets its response. A certificate rotation takes several changes, and each one is
    // validated against the stores in use.
    async applied(change) {
      if (change.nodeId !== config.nodeId || !change.names.some(isStoreProperty)) return
      await waitUntilInMetadata(change, parts)
      await security.stores.renew({ checksCompatibility: true })
    },
  }
}

function findValueProblem(name: string, value: string | undefined, { config, directories }: CheckParts): string | undefined {
  if (value === undefined) return undefined
  if (name === cordonedDirectoriesProperty) return cordonProblem(value, directories.paths)
  const needsRestart = name === 'listeners' || name === 'listener.security.protocol.map'
  if (!needsRestart || value === configValue(config, name)) return undefined
  return `${name} is taken from server.properties when a broker starts: set it there and start broker ${config.nodeId} anew`
}

/**
 * Rejects a change that sets a store of another broker, because only that broker can load the file to validate it. Deleting a store's
 * config is allowed, so that a stopped broker can be repaired.
 */
function findMisdirectedStore({ configs, names, nodeId }: NodeConfigChange, { config, layers }: CheckParts): string | undefined {
  const name = names.find(it => isStoreProperty(it) && configs.has(it))
  if (name === undefined || !layers.image().brokers.has(nodeId)) return undefined
  return `Unexpected broker id, expected ${config.nodeId}, but received ${nodeId}: send ${name} to broker ${nodeId}, which validates it`
}

function waitUntilInMetadata({ configs, names, nodeId }: NodeConfigChange, { env, layers, node }: CheckParts): Promise<void> {
  const isInMetadata = () =>
    names.filter(isStoreProperty).every(name => ownDynamicConfigs(layers).get(name) === configs.get(name))
  if (isInMetadata()) return Promise.resolve()
  return new Promise(resolve => {
    const finish = () => {
      cancelTimeout()
      unsubscribe()
      resolve()
    }
    const cancelTimeout = env.timers.after(metadataTimeoutMs, finish)
    const unsubscribe = onOwnConfigChange(node.metadata, nodeId, () => {
      if (isInMetadata()) finish()
    })
  })
}
