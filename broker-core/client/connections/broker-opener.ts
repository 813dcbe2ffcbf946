import type { Endpoint } from '../../kafka/env/network.ts'
import { newestFirstVersion } from '../../kafka/wire/api-ranges.ts'
import { ClosedAtFirstRequest } from '../../kafka/wire/connection-errors.ts'
import { type ConnectionOptions, openConnection, type OutboundConnection } from '../../kafka/wire/outbound-connection.ts'
import type { ClientEnv, ClientOptions } from '../client-options.ts'

/**
 * The versions to try in turn for a connection's first request, ApiVersions.
 * Azure Event Hubs closes the connection if it does not know the version of ApiVersions,
 * while other brokers answer with the version that they support.
 */
const firstVersions = [newestFirstVersion, 3, 0]

/** A broker that is shutting down closes the connection, too. Therefore the newest version is tried again after this time. */
const retryNewestAfterMs = 600_000

type OpenerOptions = Omit<ConnectionOptions, 'tls' | 'sasl'> & {
  readonly tls?: ClientOptions['tls']
  readonly sasl?: ClientOptions['sasl']
}

/** Opens connections to the brokers of one cluster, and remembers which version of ApiVersions they accept. */
export function brokerOpener(
  { tls, sasl, ...commonOptions }: OpenerOptions,
  env: ClientEnv,
): (endpoint: Endpoint) => Promise<OutboundConnection> {
  let accepted = { version: newestFirstVersion, untilMs: Number.POSITIVE_INFINITY }
  return async endpoint => {
    const credentials = typeof sasl === 'function' ? sasl() : sasl
    const optionsWithSasl = credentials === undefined ? commonOptions : { ...commonOptions, sasl: credentials }
    const options =
      tls === undefined ? optionsWithSasl : { ...optionsWithSasl, tls: typeof tls === 'function' ? await tls() : tls }
    if (env.clock.monotonicMs() > accepted.untilMs) accepted = { version: newestFirstVersion, untilMs: Number.POSITIVE_INFINITY }
    const highestVersion = accepted.version
    let firstError: unknown
    for (const firstVersion of firstVersions.filter(version => version <= highestVersion)) {
      try {
        const connection = await openConnection(endpoint, { ...options, firstVersion }, env)
        if (firstVersion < highestVersion)
          accepted = { version: firstVersion, untilMs: env.clock.monotonicMs() + retryNewestAfterMs }
        return connection
      } catch (error) {
        if (!(error instanceof ClosedAtFirstRequest)) throw error
        firstError ??= error
      }
    }
    throw firstError
  }
}
