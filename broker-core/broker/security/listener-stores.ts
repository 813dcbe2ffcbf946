// Loads and reloads the TLS key stores and trust stores of a node's listeners. They come from the properties file, unless dynamic configs
// (KIP-226) override them. A starting node needs TLS to fetch the current metadata, so until it has caught up, it takes the dynamic
// configs from its own copy of the metadata log. Those may be outdated, so the stores of the properties file are kept as a fallback.
import type { Logger } from '../../kafka/env/logger.ts'
import type { ServerIdentity, TlsOptions } from '../../kafka/env/network.ts'
import { ConfigError } from '../config/config-error.ts'
import { type ListenerSettings, prefixed } from '../config/listener-settings.ts'
import type { BrokerLayers } from '../server/config-layers.ts'
import { type CertificateEnv, checkStoreTypes, loadStores, serverIdentity, type Stores } from './certificates.ts'
import { type DynamicConfigs, isStoreProperty, ownDynamicConfigs, settingsWith, staticSettings } from './settings.ts'
import { findIncompatibility } from './store-compatibility.ts'

/** What this node does with a listener: it serves it, connects to it on other nodes, or both. */
export interface ListenerUse {
  readonly isServed: boolean
  readonly isDialed: boolean
}

interface ListenerStoresParts {
  /** The node's configuration, from the properties file and from the cluster's metadata. */
  readonly layers: BrokerLayers
  readonly env: CertificateEnv & { readonly logger: Logger }
  useOf(listener: string): ListenerUse
  /** This node's dynamic configs in its own copy of the metadata log. Called at most once. */
  readStoredConfigs(): DynamicConfigs
}

interface LoadedStores {
  readonly stores: Stores
  /** The options for outgoing connections. The same object is reused, because the network caches a TLS context for each. */
  readonly outgoing: TlsOptions
}

const noDynamicConfigs: DynamicConfigs = new Map()

/** The key stores and trust stores in use, by listener. Accepted and outgoing connections always share them (SEC-16). */
export class ListenerStores {
  readonly #parts: ListenerStoresParts
  readonly #loaded = new Map<string, LoadedStores>()
  /** The stores of the properties file, for listeners that started with dynamic ones. Empty once the metadata is current. */
  readonly #fallbacks = new Map<string, TlsOptions>()
  readonly #renewalCallbacks = new Map<string, (identity: ServerIdentity) => void>()
  #storedConfigs: DynamicConfigs | undefined
  #isCaughtUp = false
  #renewing: Promise<void> = Promise.resolve()

  constructor(parts: ListenerStoresParts) {
    this.#parts = parts
  }

  /** Loads the stores on first use. Rejects with ConfigError if even those of the properties file are unusable. */
  async open(listener: string): Promise<Stores> {
    const loaded = this.#loaded.get(listener)
    if (loaded !== undefined) return loaded.stores
    const dynamicStores = await this.#loadDynamic(listener)
    const stores = dynamicStores ?? (await this.#load(listener, noDynamicConfigs))
    this.#loaded.set(listener, { stores, outgoing: this.#toOutgoingOptions(listener, stores) })
    if (dynamicStores !== undefined && !this.#isCaughtUp) {
      const fallback = await catchConfigError(this.#load(listener, noDynamicConfigs))
      if (fallback !== undefined) this.#fallbacks.set(listener, this.#toOutgoingOptions(listener, fallback))
    }
    return stores
  }

  /** Registers the callback that gives a listener's open port its new certificate and key after each reload. */
  onRenewal(listener: string, renew: (identity: ServerIdentity) => void): void {
    this.#renewalCallbacks.set(listener, renew)
  }

  outgoing(listener: string): TlsOptions | undefined {
    return this.#loaded.get(listener)?.outgoing
  }

  fallback(listener: string): TlsOptions | undefined {
    return this.#fallbacks.get(listener)
  }

  /** Call this when the node has replayed all metadata. Until then, the metadata has past configs, whose files may no longer exist. */
  caughtUp(): void {
    this.#isCaughtUp = true
    this.#fallbacks.clear()
  }

  /** Returns why the node cannot use the stores in `configs`, if so. `names` are the configs that the request sets or deletes. */
  async validate(configs: DynamicConfigs, names: readonly string[]): Promise<string | undefined> {
    for (const [listener, { stores: current }] of this.#loaded) {
      if (!names.some(name => name.startsWith(prefixed(listener, '')) && isStoreProperty(name))) continue
      try {
        const settings = this.#resolveSettings(listener, configs)
        const next = await this.#load(listener, configs)
        checkStoreTypes(settings, this.#parts.env)
        // An empty value would silently replace the trust store with the system's authorities.
        if (next.caPem === undefined && current.caPem !== undefined && settings.value('ssl.truststore.location') === '')
          throw new ConfigError('ssl.truststore.location is empty')
        await this.#checkCompatible(listener, current, next)
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error
        return `Invalid key store or trust store for listener ${listener}: ${error.message}`
      }
    }
    return undefined
  }

  /** Reloads all stores, after any reload in progress. A listener whose new stores are refused keeps its old ones. */
  renew({ checksCompatibility }: { readonly checksCompatibility: boolean }): Promise<void> {
    this.#renewing = this.#renewing.then(async () => {
      for (const [name, { stores }] of this.#loaded) await this.#renewOne(name, stores, checksCompatibility)
    })
    return this.#renewing
  }

  async #renewOne(name: string, current: Stores, checksCompatibility: boolean): Promise<void> {
    const { logger } = this.#parts.env
    try {
      const stores = await this.#load(name, this.#readDynamicConfigs())
      if (JSON.stringify(stores) === JSON.stringify(current)) return
      if (checksCompatibility) await this.#checkCompatible(name, current, stores)
      this.#renewalCallbacks.get(name)?.(serverIdentity(stores))
      this.#loaded.set(name, { stores, outgoing: this.#toOutgoingOptions(name, stores) })
      logger.write('info', 'certificate.renewed', { listener: name })
    } catch (error) {
      logger.write('error', 'certificate.refused', { listener: name, error: (error as Error).message })
    }
  }

  /**
   * Tries the dynamic configs of both stores, then of only the trust store, then of only the key store. A store may be unusable, because
   * its file was deleted or an earlier release accepted an invalid value. It is skipped here, and `renew` reports it.
   */
  async #loadDynamic(listener: string): Promise<Stores | undefined> {
    const storeConfigs = [...this.#readDynamicConfigs()].filter(
      ([name]) => name.startsWith(prefixed(listener, '')) && isStoreProperty(name),
    )
    const trustStoreConfigs = storeConfigs.filter(([name]) => name.includes('.ssl.truststore.'))
    const keyStoreConfigs = storeConfigs.filter(entry => !trustStoreConfigs.includes(entry))
    for (const configs of [storeConfigs, trustStoreConfigs, keyStoreConfigs].filter(entries => entries.length > 0)) {
      const stores = await catchConfigError(this.#load(listener, new Map(configs)))
      if (stores !== undefined) return stores
    }
    return undefined
  }

  async #load(listener: string, configs: DynamicConfigs): Promise<Stores> {
    const stores = await loadStores(this.#resolveSettings(listener, configs).value, this.#parts.env)
    return this.#parts.useOf(listener).isServed ? serverIdentity(stores) : stores
  }

  /** Throws ConfigError if the new stores would break the connections between nodes. Other listeners need no check. */
  async #checkCompatible(listener: string, current: Stores, next: Stores): Promise<void> {
    const { env, layers, useOf } = this.#parts
    const { isDialed, isServed } = useOf(listener)
    if (!isDialed) return
    const problem = await findIncompatibility(
      { settings: staticSettings(layers, listener), current, next, isServed },
      env.keyStores,
    )
    if (problem !== undefined) throw new ConfigError(problem)
  }

  #readDynamicConfigs(): DynamicConfigs {
    if (this.#isCaughtUp) return ownDynamicConfigs(this.#parts.layers)
    this.#storedConfigs ??= this.#parts.readStoredConfigs()
    return this.#storedConfigs
  }

  #resolveSettings(listener: string, configs: DynamicConfigs): ListenerSettings {
    return settingsWith(this.#parts.layers, listener, configs)
  }

  #toOutgoingOptions(listener: string, stores: Stores): TlsOptions {
    const algorithm = staticSettings(this.#parts.layers, listener).value('ssl.endpoint.identification.algorithm')
    // An empty algorithm turns hostname verification off.
    return algorithm ? stores : { ...stores, takesAnyName: true }
  }
}

async function catchConfigError(loading: Promise<Stores>): Promise<Stores | undefined> {
  try {
    return await loading
  } catch (error) {
    if (error instanceof ConfigError) return undefined
    throw error
  }
}
