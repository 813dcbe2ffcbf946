import { brokerValue, type BrokerLayers } from '../server/config-layers.ts'

/** The effective value of a property for one listener: `listener.name.<name>.<property>`, otherwise the broker's. */
export type PropertyLookup = (property: string) => string | null

export const listenerSetting =
  (layers: BrokerLayers, listener: string): PropertyLookup =>
  property =>
    brokerValue(layers, `listener.name.${listener.toLowerCase()}.${property}`)

export const listOf = (text: string | null): readonly string[] =>
  (text ?? '')
    .split(',')
    .map(item => item.trim())
    .filter(item => item !== '')
