import type { Endpoint } from '../../kafka/env/network.ts'
import { preferredApiVersionsVersion } from '../../kafka/wire/api-ranges.ts'
import { ClosedAtFirstRequest } from '../../kafka/wire/connection-errors.ts'
import { type ConnectionOptions, openConnection, type OutboundConnection } from '../../kafka/wire/outbound-connection.ts'
import type { ClientEnv, ClientOptions } from '../client-options.ts'

/**
 * Every connection begins with an ApiVersions request, and these are its versions to try in turn. Most brokers respond to an unknown
 * version with the one that they support, but Azure Event Hubs just closes the connection.
 */
const versionsToTry = [preferredApiVersionsVersion, 3, 0]

/** A fallback to an older version expires after this time, because the broker may only have been shutting down. */
const fallbackDurationMs = 600_000

/** `tls` and `sasl` may also be functions, which are called for each new connection. */
type OpenerOptions = Omit<ConnectionOptions, 'tls' | 'sasl'> & {
  readonly tls?: ClientOptions['tls']
  readonly sasl?: ClientOptions['sasl']
}

/** Opens connections to the brokers of one cluster, and remembers which version of ApiVersions they accept. */
export function brokerOpener(
  { tls, sasl, ...commonOptions }: OpenerOptions,
  env: ClientEnv,
): (endpoint: Endpoint) => Promise<OutboundConnection> {
  let fallback: { readonly version: number; readonly untilMs: number } | undefined
  const chooseHighestVersion = (): number => {
    const nowMs = env.clock.monotonicMs()
    return fallback !== undefined && nowMs <= fallback.untilMs ? fallback.version : preferredApiVersionsVersion
  }
  return async endpoint => {
    const credentials = typeof sasl === 'function' ? sasl() : sasl
    const tlsOptions = typeof tls === 'function' ? await tls() : tls
    const options = { ...commonOptions, ...(credentials && { sasl: credentials }), ...(tlsOptions && { tls: tlsOptions }) }
    const highestVersion = chooseHighestVersion()
    let firstError: unknown
    for (const version of versionsToTry.filter(it => it <= highestVersion)) {
      try {
        const connection = await openConnection(endpoint, { ...options, firstVersion: version }, env)
        if (version < highestVersion) fallback = { version, untilMs: env.clock.monotonicMs() + fallbackDurationMs }
        return connection
      } catch (error) {
        if (!(error instanceof ClosedAtFirstRequest)) throw error
        firstError ??= error
      }
    }
    throw firstError
  }
}
