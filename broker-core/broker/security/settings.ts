// Resolves the security settings of a listener. `BrokerLayers` provides the sources of a broker's configs: `given` holds those from
// `server.properties`, and the metadata `image` holds the dynamic ones.
import { scopeOf } from '../../kafka/model/broker-config-table.ts'
import { configSource, resourceTypes } from '../../kafka/model/config-values.ts'
import { listenerSettings, type ListenerSettings } from '../config/listener-settings.ts'
import { protocolOf } from '../config/security-protocol.ts'
import { dynamicConfigs } from '../controller/topic-settings.ts'
import { brokerLayers, type BrokerLayers } from '../server/config-layers.ts'

/** Returns the settings of a listener that are in effect now, including dynamic configs. */
export const currentSettings = (layers: BrokerLayers, listener: string): ListenerSettings =>
  listenerSettings(listener, protocolOf(layers.given, listener), name => findExplicitValue(layers, name))

/** Returns the value with the highest precedence that was set under exactly this name. Synonyms and built-in defaults are ignored. */
const findExplicitValue = (layers: BrokerLayers, name: string): string | undefined =>
  brokerLayers(layers, name).find(layer => layer.name === name && layer.source !== configSource.builtIn)?.value

/** The configs that were set for one node with AlterConfigs or IncrementalAlterConfigs, by their full names. */
export type DynamicConfigs = ReadonlyMap<string, string>

export const ownDynamicConfigs = ({ image, nodeId }: BrokerLayers): DynamicConfigs =>
  dynamicConfigs(image(), resourceTypes.broker, String(nodeId))

/** The settings that a listener would have with these dynamic configs. */
export const settingsWith = ({ given }: BrokerLayers, listener: string, configs: DynamicConfigs): ListenerSettings =>
  listenerSettings(listener, protocolOf(given, listener), name => configs.get(name) ?? given.get(name))

/** The settings of a listener from `server.properties` alone, without dynamic configs. */
export const staticSettings = (layers: BrokerLayers, listener: string): ListenerSettings =>
  settingsWith(layers, listener, new Map())

/** Whether a config, with or without a listener prefix, belongs to a key store or trust store. */
export const isStoreProperty = (name: string): boolean => /^ssl\.(key|keystore|truststore)\./.test(scopeOf(name).property)
