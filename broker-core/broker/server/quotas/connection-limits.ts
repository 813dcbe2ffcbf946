// Decides whether a listener accepts a new connection, given Kafka's limits on the number and rate of connections.
// Connections from other brokers are exempt. Kafka exempts its inter-broker listener, but here brokers share a listener with the clients,
// so only the client id in a request shows who has connected. `ConnectionAdmission` therefore uses this file in two steps:
// 1. It calls `verdict` for each new socket. Unless the result is `welcome`, it keeps the connection open, but handles no requests.
// 2. It passes the first request of such a connection to `letPast`. If that recognizes a broker, the connection is accepted after all.
import { Reader } from '../../../kafka/base/bytes/reader.ts'
import type { MetadataImage } from '../../controller/image.ts'
import { readRequestHeader } from '../../../kafka/protocol/headers.ts'
import { apiVersions } from '../../../kafka/protocol/messages/18-api-versions.ts'
import { brokerValue, type BrokerLayers } from '../config-layers.ts'
import { ipOf } from '../../../kafka/env/network.ts'
import type { ConnectionQuotas } from './connection-quotas.ts'
import { rateWindow } from './rate-window.ts'
import { Rate } from './rate.ts'

/** What happens to a new connection, unless it turns out to be from a broker. */
export type ConnectionVerdict =
  /** The connection is accepted at once. */
  | { readonly kind: 'welcome' }
  /** Too many connections are open. The new one is closed at its first request, or after `forMs` without a request. */
  | { readonly kind: 'refused'; readonly forMs: number }
  /** The listener gets new connections too fast. This one is accepted, but only after `forMs`. */
  | { readonly kind: 'delayed'; readonly forMs: number }
  /**
   * This address opens connections faster than its quota allows (KIP-612). The connection is closed, but only after `forMs`, so that
   * the client cannot reconnect in a tight loop.
   */
  | { readonly kind: 'turned-away'; readonly forMs: number }

interface ConnectionLimitsOptions {
  /** The broker's static and dynamic configs. */
  readonly layers: BrokerLayers
  readonly nowMs: () => number
  /** The listener's name, as in `listener.name.<name>.max.connections`. */
  readonly listener: string
  /** `waitMs` is above 0 if an address has exceeded its quota of new connections. */
  readonly quotas?: Pick<ConnectionQuotas, 'waitMs'>
  /** Shared by the listeners whose connections count towards the same broker-wide limits. */
  readonly connections?: ConnectionCounts
}

/** The number of open connections, in total and by address. */
export class ConnectionCounts {
  readonly #byAddress = new Map<string, number>()
  open = 0

  at(address: string): number {
    return this.#byAddress.get(address) ?? 0
  }

  add(address: string, count: 1 | -1): void {
    const next = this.at(address) + count
    this.open += count
    if (next <= 0) this.#byAddress.delete(address)
    else this.#byAddress.set(address, next)
  }
}

const welcome: ConnectionVerdict = { kind: 'welcome' }
/** Kafka's default, which means no limit. */
const unlimited = 2_147_483_647
const closeAfterMs = 1_000
/** How many connections of one other broker are exempt from the limits. Further ones are treated like those of clients. */
const exemptPerBrokerMax = 32
/** A connection is delayed by at most one quota window (QUO-03). */
const delayMsMax = 10_000

interface Limits {
  /** The dynamic configs that these limits were read from. The limits are cached until this object is replaced. */
  readonly configs: MetadataImage['configs']
  /** `max.connections` of the whole broker, and of this listener. */
  readonly perBroker: number
  readonly perListener: number
  /** `max.connection.creation.rate`. */
  readonly perSecond: number
  readonly perAddress: number
  /** Replaces `perAddress` for these addresses. */
  readonly overrides: ReadonlyMap<string, number>
}

/**
 * Enforces the connection limits of one listener (QUO-08): `max.connections`, `max.connection.creation.rate`, `max.connections.per.ip`
 * with its overrides, and the quotas of addresses. All can change while the broker is running.
 */
export class ConnectionLimits {
  readonly #options: ConnectionLimitsOptions
  readonly #creationRate: Rate
  readonly #brokerWideCounts: ConnectionCounts
  /** For each broker id, the number of its connections that were accepted beyond a limit. */
  readonly #exemptCounts = new Map<number, number>()
  #openOnListener = 0
  #limits: Limits | undefined

  constructor(options: ConnectionLimitsOptions) {
    this.#options = options
    this.#brokerWideCounts = options.connections ?? new ConnectionCounts()
    // No prefix selects `quota.window.*`, the window of client quotas.
    const configPrefix = ''
    this.#creationRate = new Rate('whole-window', rateWindow(options.layers, configPrefix))
  }

  /** Decides about a connection from `address:port`. Report an accepted or delayed one to `opened` and `closed`. */
  verdict(remoteAddress: string): ConnectionVerdict {
    const { nowMs, quotas } = this.#options
    const limits = this.#readLimits()
    const address = ipOf(remoteAddress)
    if (this.#hasTooManyConnections(address, limits)) return { kind: 'refused', forMs: closeAfterMs }

    const quotaWaitMs = quotas?.waitMs(remoteAddress) ?? 0
    if (quotaWaitMs > 0) return { kind: 'turned-away', forMs: Math.min(quotaWaitMs, closeAfterMs) }

    if (limits.perSecond >= unlimited) return welcome
    this.#creationRate.record(1, nowMs())
    const delayMs = limits.perSecond === 0 ? delayMsMax : this.#creationRate.throttleMs(limits.perSecond, nowMs())
    return delayMs > 0 ? { kind: 'delayed', forMs: Math.min(delayMs, delayMsMax) } : welcome
  }

  #hasTooManyConnections(address: string, limits: Limits): boolean {
    const isBrokerFull = this.#brokerWideCounts.open >= limits.perBroker
    const isListenerFull = this.#openOnListener >= limits.perListener
    const addressLimit = limits.overrides.get(address) ?? limits.perAddress
    return isBrokerFull || isListenerFull || this.#brokerWideCounts.at(address) >= addressLimit
  }

  opened(remoteAddress: string): void {
    this.#openOnListener += 1
    this.#brokerWideCounts.add(ipOf(remoteAddress), 1)
  }

  closed(remoteAddress: string): void {
    this.#openOnListener -= 1
    this.#brokerWideCounts.add(ipOf(remoteAddress), -1)
  }

  /**
   * Exempts a connection from the limits if its first request (`frame`) comes from a broker of this cluster, and returns that broker's
   * id. The client id must be a broker's, and that broker must be registered at this address. As in quotas, the client id is not
   * authenticated. An exempt connection still counts towards the limits of the others.
   */
  letPast(frame: Uint8Array, remoteAddress: string): number | undefined {
    const id = this.#identifyBroker(frame, remoteAddress)
    if (id === undefined) return undefined
    const exemptCount = this.#exemptCounts.get(id) ?? 0
    if (exemptCount >= exemptPerBrokerMax) return undefined
    this.#exemptCounts.set(id, exemptCount + 1)
    return id
  }

  /** Reports that a connection which `letPast` had exempted has closed. */
  wentPast(brokerId: number): void {
    const remainingCount = (this.#exemptCounts.get(brokerId) ?? 1) - 1
    if (remainingCount === 0) this.#exemptCounts.delete(brokerId)
    else this.#exemptCounts.set(brokerId, remainingCount)
  }

  #identifyBroker(frame: Uint8Array, remoteAddress: string): number | undefined {
    // Brokers use client ids such as `broker-2-fetcher-0` and `raft-client-2`.
    const id = /^(?:broker|raft-client)-(\d+)(?:-|$)/.exec(clientIdOf(frame) ?? '')?.[1]
    if (id === undefined) return undefined
    const { brokers, controllers } = this.#options.layers.image()
    const endpoints = [brokers, controllers].flatMap(nodes => nodes.get(Number(id))?.endpoints ?? [])
    // A host name could resolve to any address, so it always matches.
    return endpoints.some(({ host }) => host === ipOf(remoteAddress) || !isIpAddress(host)) ? Number(id) : undefined
  }

  #readLimits(): Limits {
    const { layers, listener } = this.#options
    const { configs } = layers.image()
    if (this.#limits?.configs === configs) return this.#limits
    const prefix = `listener.name.${listener.toLowerCase()}.`
    const readLimit = (name: string) => parseLimit(brokerValue(layers, name))
    this.#limits = {
      configs,
      perBroker: readLimit('max.connections'),
      perListener: readLimit(`${prefix}max.connections`),
      perSecond: Math.min(readLimit('max.connection.creation.rate'), readLimit(`${prefix}max.connection.creation.rate`)),
      perAddress: readLimit('max.connections.per.ip'),
      overrides: parseOverrides(brokerValue(layers, 'max.connections.per.ip.overrides') ?? ''),
    }
    return this.#limits
  }
}

const parseLimit = (text: string | null): number => (text === null || text === '' ? unlimited : Number(text))

/** Parses `max.connections.per.ip.overrides`, which has the form `address:count,…`. Invalid entries are ignored. */
export function parseOverrides(text: string): Map<string, number> {
  const overrides = new Map<string, number>()
  for (const item of text.split(',')) {
    const match = /^\s*(.+):(\d+)\s*$/.exec(item)
    if (match?.[1] !== undefined) overrides.set(match[1], Number(match[2]))
  }
  return overrides
}

const isIpAddress = (host: string): boolean => /^\d+\.\d+\.\d+\.\d+$/.test(host) || host.includes(':')

/** Returns the client id of a request. Null if it has none, or if its header cannot be read. */
export function clientIdOf(frame: Uint8Array): string | null {
  try {
    // The client id is at the same position in every request header, so the lookup need not know any API but ApiVersions.
    return readRequestHeader(new Reader(frame), key => (key === apiVersions.key ? apiVersions : undefined)).clientId
  } catch {
    return null
  }
}
