import type { Logger } from '../../kafka/env/logger.ts'
import { scopeOf } from '../../kafka/model/broker-config-table.ts'
import { securedConfigs } from '../../kafka/model/broker-configs/secured.ts'
import type { BrokerLayers } from '../server/config-layers.ts'
import { type DynamicConfigs, isStoreProperty, ownDynamicConfigs, settingsWith } from './settings.ts'

const restartAdvice = 'a running listener does not follow this setting: it takes effect when the broker restarts'
const propertiesFileAdvice = "this setting is only read from the broker's properties: write it there, and restart the broker"

/**
 * Warns about dynamic security configs of this broker that may not have the expected effect. Only key stores and trust stores are
 * reloaded at runtime. A SASL listener for clients reads its dynamic `sasl.*` configs once, when it starts. All other security settings
 * are only read from the properties file.
 */
export class DynamicConfigWarnings {
  /** The sources of the broker's configs: its properties file (`given`), and the metadata with the dynamic configs. */
  readonly #layers: BrokerLayers
  readonly #logger: Logger
  /** The dynamic configs with which each SASL listener for clients started. */
  readonly #startedWith = new Map<string, DynamicConfigs>()
  /** The name and value of each config that the last `report` has checked. */
  #checkedEntries = new Set<string>()

  constructor(layers: BrokerLayers, logger: Logger) {
    this.#layers = layers
    this.#logger = logger
  }

  saslListenerStarted(listener: string): void {
    this.#startedWith.set(listener, ownDynamicConfigs(this.#layers))
  }

  /** Checks each security config whose value has changed since the last call, so that a value causes at most one warning. */
  report(): void {
    const current = ownDynamicConfigs(this.#layers)
    const names = new Set([current, ...this.#startedWith.values()].flatMap(configs => [...configs.keys()]))
    const checkedEntries = new Set<string>()
    for (const name of names) {
      // `scopeOf` splits a name such as `listener.name.external.plain.sasl.jaas.config` into listener, mechanism and property.
      if (!Object.hasOwn(securedConfigs, scopeOf(name).property) || isStoreProperty(name)) continue
      const entry = JSON.stringify([name, current.get(name)])
      checkedEntries.add(entry)
      if (!this.#checkedEntries.has(entry)) this.#warnIfNeeded(name, current.get(name))
    }
    this.#checkedEntries = checkedEntries
  }

  #warnIfNeeded(property: string, dynamicValue: string | undefined): void {
    const staticValue = this.#layers.given.get(property)
    const value = dynamicValue ?? staticValue
    const valuesInUse = [...this.#startedWith]
      .filter(([listener]) => this.#isReadBy(listener, property))
      .map(([, configs]) => configs.get(property) ?? staticValue)
    if (valuesInUse.some(used => used !== value))
      return this.#logger.write('warn', 'sign-in.setting-not-applied', { property, advice: restartAdvice })
    if (value === staticValue) return
    // The dynamic value differs from the properties file. Either listeners are using it instead, or nothing reads it.
    if (valuesInUse.length > 0) this.#logger.write('warn', 'sign-in.setting-overridden', { property })
    else this.#logger.write('warn', 'sign-in.setting-not-applied', { property, advice: propertiesFileAdvice })
  }

  /** Whether a SASL listener reads this config. It doesn't if the config is for another listener, or a more specific one is set. */
  #isReadBy(listener: string, name: string): boolean {
    const { mechanism, property } = scopeOf(name)
    if (!property.startsWith('sasl.') || property.startsWith('sasl.mechanism.')) return false
    // Pretends that the config is set, since it may have been deleted, and checks whether the listener would take its value from it.
    const configs = new Map([...ownDynamicConfigs(this.#layers), [name, '']])
    return settingsWith(this.#layers, listener, configs).source(property, mechanism) === name
  }
}
