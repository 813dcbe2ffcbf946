// The entry point to the security of one node. It creates the following parts, and hands them to the rest of the broker:
// - TLS and SASL for the node's listeners, and for its own connections to other nodes (*peers*).
// - The *stores*, which are the key stores and trust stores. They can be replaced at run time, through dynamic configs.
// - The authorizer, delegation tokens, and the log of security events.
import type { Env } from '../../kafka/env/env.ts'
import type { ListenerTls, Socket } from '../../kafka/env/network.ts'
import type { ConnectionOptions } from '../../kafka/wire/outbound-connection.ts'
import type { Traffic } from '../../traffic/traffic.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { ConfigError } from '../config/config-error.ts'
import { hasSasl, hasTls } from '../config/listener-settings.ts'
import { protocolOf, type SecurityProtocol } from '../config/security-protocol.ts'
import type { Access } from '../server/access.ts'
import type { BrokerLayers } from '../server/config-layers.ts'
import type { Dispatch, RequestOrigin } from '../server/dispatch.ts'
import { authorizerOf, type Authorizer } from './authorizer.ts'
import { serverIdentity, tlsRules } from './certificates.ts'
import { createDelegationTokens, type Tokens } from './delegation-tokens.ts'
import { DynamicConfigWarnings } from './dynamic-config-warnings.ts'
import { ListenerStores, type ListenerUse } from './listener-stores.ts'
import { peerCredentials } from './mechanisms.ts'
import { principalMapping } from './principal-mapping.ts'
import { requireSaslAuthentication } from './sasl-listener.ts'
import { securityLog, type SecurityLog } from './security-events.ts'
import { currentSettings, type DynamicConfigs, staticSettings } from './settings.ts'
import type { PermissionReport, UsedPermission } from './usage.ts'

/** How connections to other nodes are secured. */
type PeerSecurity = Pick<ConnectionOptions, 'tls' | 'sasl'>

/** What a listener needs before its port opens. */
export interface ListenerSecurity {
  readonly tls: ListenerTls | undefined
  /** The time that a client has to authenticate. Undefined for a listener without SASL. */
  signInMs(): number | undefined
  /** The principal from the client's certificate, if it has sent one. */
  principalOf(socket: Socket): string | undefined
  /** Reports a connection that was closed before its client began to authenticate. `isSilent` means that the client has sent nothing. */
  refused(client: string, reason: string, isSilent: boolean): void
}

/**
 * A security fault that is injected for a while, and never stored. There are three kinds: a changed password, a removed permission, and
 * a faulty certificate, which is the empty object `{}`.
 */
export interface BrokerFault {
  /** The password of this user counts as wrong. */
  readonly changedPassword?: string
  /** This permission is denied, whatever the ACLs say. */
  readonly removedPermission?: UsedPermission
}

export interface BrokerSecurity {
  readonly events: SecurityLog
  /** Undefined if no authorizer is configured, so that everything is allowed. */
  readonly authorizer: Authorizer | undefined
  readonly tokens: Tokens
  /** Reads the certificates and the security configs of a listener. Rejects with ConfigError. */
  listener(name: string): Promise<ListenerSecurity>
  /** `dispatch` handles a listener's requests. With SASL, this wraps it so that clients must authenticate first. */
  dispatch(name: string, dispatch: Dispatch): Dispatch
  readonly stores: Pick<ListenerStores, 'caughtUp' | 'onRenewal' | 'validate' | 'renew'>
  /** Warns about dynamic security configs that have no effect on the running broker. */
  readonly configWarnings: Pick<DynamicConfigWarnings, 'report'>
  /** The TLS and SASL settings for connecting to other brokers. Call this for each new connection, because they can change. */
  toBrokers(): PeerSecurity
  toControllers(): PeerSecurity
  /**
   * A starting node may have outdated stores in its dynamic configs, and needs a controller to learn the correct ones. So while it starts
   * with such configs, this returns the settings of `toControllers` with the stores of the properties file. Otherwise it returns undefined.
   */
  toControllersFallback(): PeerSecurity | undefined
  /** Applies properties that have changed. This can switch an authorizer on, but never off. Rejects with ConfigError. */
  reload(): Promise<void>
  /** Injects a fault, or ends the current one if `fault` is undefined. */
  injectFault(fault: BrokerFault | undefined): void
  /**
   * Reports which permissions each user's requests have needed; undefined without an authorizer. From now on, ACLs are not enforced for
   * `unrestrictedUsers`, so that later reports show everything that those users need.
   */
  permissions(unrestrictedUsers?: readonly string[]): PermissionReport | undefined
}

/** A client that has not authenticated within this time is disconnected. */
const authenticationTimeoutMs = 30_000

interface SecurityParts {
  readonly config: BrokerConfig
  /** The sources of configs: the properties file, and the dynamic configs in the metadata image. */
  readonly layers: BrokerLayers
  readonly env: Env
  readonly traffic: Traffic
  /** This node's dynamic configs in its own copy of the metadata log, for the time before it has caught up. */
  readStoredConfigs(): DynamicConfigs
}

/** Sets up a node's security from its properties. Rejects with ConfigError. */
export async function brokerSecurity(parts: SecurityParts): Promise<BrokerSecurity> {
  const security = new NodeSecurity(parts)
  await security.reload()
  return security
}

class NodeSecurity implements BrokerSecurity {
  readonly events: SecurityLog
  readonly tokens: Tokens
  readonly stores: ListenerStores
  readonly configWarnings: DynamicConfigWarnings
  authorizer: Authorizer | undefined
  readonly #config: BrokerConfig
  readonly #layers: BrokerLayers
  readonly #env: Env
  readonly #controllerListener: string
  /** How this node authenticates to other nodes, by listener. */
  readonly #credentials = new Map<string, Pick<PeerSecurity, 'sasl'>>()
  /** The user whose password counts as wrong, while that fault is injected. */
  #userWithChangedPassword: string | undefined

  constructor({ config, env, layers, readStoredConfigs, traffic }: SecurityParts) {
    this.#config = config
    this.#layers = layers
    this.#env = env
    this.#controllerListener = controllerListenerName(config)
    this.stores = new ListenerStores({ layers, env, readStoredConfigs, useOf: listener => this.#describeListenerUse(listener) })
    this.configWarnings = new DynamicConfigWarnings(layers, env.logger)
    this.events = securityLog(env.logger, env.clock, traffic)
    this.tokens = createDelegationTokens(config, () => layers.image(), env)
  }

  /** Whether this node accepts connections on the listener (`isServed`), and whether it connects to it on other nodes (`isDialed`). */
  #describeListenerUse(listener: string): ListenerUse {
    const isControllerListener = listener === this.#controllerListener
    const isControllerNode = this.#config.controllerListener !== undefined
    return {
      isServed: !isControllerListener || isControllerNode,
      isDialed: isControllerListener || listener === this.#config.listener.name,
    }
  }

  async reload(): Promise<void> {
    const { given: properties, listener: interBrokerListener } = this.#config
    const image = () => this.#layers.image()
    this.authorizer ??= authorizerOf({ given: properties, image, events: this.events, clock: this.#env.clock })
    await this.#loadPeerSecurity(interBrokerListener.name, 'sasl.mechanism.inter.broker.protocol')
    await this.#loadPeerSecurity(this.#controllerListener, 'sasl.mechanism.controller.protocol')
  }

  /** Opens the stores and reads the SASL credentials with which this node connects to the same listener on its peers. */
  async #loadPeerSecurity(listener: string, mechanismProperty: string): Promise<void> {
    const settings = currentSettings(this.#layers, listener)
    const interBrokerSettings = currentSettings(this.#layers, this.#config.listener.name)
    const mechanism = interBrokerSettings.value(mechanismProperty) ?? ''
    if (hasTls(settings.protocol)) await withListenerInErrors(listener, () => this.stores.open(listener))
    const credentials = hasSasl(settings.protocol) ? { sasl: peerCredentials(mechanism, settings, this.#env) } : {}
    this.#credentials.set(listener, credentials)
  }

  toBrokers(): PeerSecurity {
    return this.#getPeerSecurity(this.#config.listener.name)
  }

  toControllers(): PeerSecurity {
    return this.#getPeerSecurity(this.#controllerListener)
  }

  toControllersFallback(): PeerSecurity | undefined {
    const tls = this.stores.fallback(this.#controllerListener)
    return tls === undefined ? undefined : { ...this.toControllers(), tls }
  }

  #getPeerSecurity(listener: string): PeerSecurity {
    const tls = this.stores.outgoing(listener)
    return { ...this.#credentials.get(listener), ...(tls === undefined ? {} : { tls }) }
  }

  async listener(name: string): Promise<ListenerSecurity> {
    const { protocol, value: readSetting } = staticSettings(this.#layers, name)
    // The identity is the certificate and the private key that the listener presents to its clients.
    const identity = hasTls(protocol)
      ? await withListenerInErrors(name, async () => serverIdentity(await this.stores.open(name)))
      : undefined
    const mapSubjectToUser = await withListenerInErrors(name, () =>
      principalMapping(readSetting('ssl.principal.mapping.rules') ?? 'DEFAULT'),
    )
    // A client certificate is admitted only if its subject maps to a user, except on a SASL listener, where the user comes from SASL.
    const admits = (subject: string): boolean => hasSasl(protocol) || mapSubjectToUser(subject) !== undefined
    const refused = this.#createRejectionReporter(name)
    return {
      tls: identity === undefined ? undefined : { identity, ...tlsRules(readSetting), admits, refused },
      refused,
      signInMs: () => (hasSasl(this.#findProtocol(name)) ? authenticationTimeoutMs : undefined),
      principalOf({ peerSubject }) {
        const user = peerSubject === undefined ? undefined : mapSubjectToUser(peerSubject)
        return user === undefined ? undefined : `User:${user}`
      },
    }
  }

  #createRejectionReporter(listener: string): ListenerSecurity['refused'] {
    return (client, reason, isSilent) => {
      if (isSilent) this.events.stayedSilent(client, listener)
      else this.events.signInRefused({ client, clientId: '', listener, mechanism: '', user: '', reason })
    }
  }

  dispatch(name: string, dispatch: Dispatch): Dispatch {
    if (!hasSasl(this.#findProtocol(name))) return dispatch
    const settings = currentSettings(this.#layers, name)
    if (name !== this.#controllerListener) this.configWarnings.saslListenerStarted(name)
    return requireSaslAuthentication(dispatch, settings, {
      config: this.#config,
      env: this.#env,
      events: this.events,
      tokens: this.tokens,
      image: () => this.#layers.image(),
      hasChangedPassword: user => user === this.#userWithChangedPassword,
    })
  }

  injectFault(fault: BrokerFault | undefined): void {
    const hasFault = fault !== undefined
    this.events.hasFault = hasFault
    this.events.hasFaultyCertificate = hasFault && fault.changedPassword === undefined && fault.removedPermission === undefined
    this.#userWithChangedPassword = fault?.changedPassword
    this.authorizer?.usage.withhold(fault?.removedPermission)
  }

  permissions(unrestrictedUsers?: readonly string[]): PermissionReport | undefined {
    if (this.authorizer === undefined) return undefined
    return { ...this.authorizer.usage.report(unrestrictedUsers), ...this.events.clients.activity() }
  }

  #findProtocol(listener: string): SecurityProtocol {
    return protocolOf(this.#config.given, listener)
  }
}

/** Returns the name of the controllers' listener. A node that is not a controller takes the first of `controller.listener.names`. */
export function controllerListenerName({ controllerListener, given: properties }: BrokerConfig): string {
  if (controllerListener !== undefined) return controllerListener.name
  const [firstName = ''] = (properties.get('controller.listener.names') ?? 'CONTROLLER').split(',')
  return firstName.trim()
}

/** Runs `read`, and adds the listener's name to any ConfigError. */
async function withListenerInErrors<T>(listener: string, read: () => T | Promise<T>): Promise<T> {
  try {
    return await read()
  } catch (error) {
    throw error instanceof ConfigError ? new ConfigError(`listener ${listener}: ${error.message}`, error.problems) : error
  }
}

type AccessOf = (caller: RequestOrigin, clientId: string | null) => Access | undefined

/**
 * Returns a lookup of what a connection may do. The result is cached until the connection's principal changes. The authorizer is read on
 * each call, because `reload` may create it later.
 */
export function accessChecks(security: Pick<BrokerSecurity, 'authorizer'>): { readonly accessOf: AccessOf } {
  const accessByConnection = new WeakMap<RequestOrigin, { readonly principal: string; readonly access: Access }>()
  return {
    accessOf(caller, clientId) {
      const { authorizer } = security
      if (authorizer === undefined) return undefined
      const { principal, remoteAddress } = caller
      const cached = accessByConnection.get(caller)
      if (cached?.principal === principal) return cached.access
      const access = authorizer.accessOf({ principal, remoteAddress, clientId, isInternal: caller.isInternal === true })
      accessByConnection.set(caller, { principal, access })
      return access
    },
  }
}
