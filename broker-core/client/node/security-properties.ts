import { type Security } from '../properties/client-properties.ts'
import { securityNames } from '../properties/security-names.ts'
import { TokenUnavailable } from '../../kafka/wire/connection-errors.ts'
import type { SaslCredentials } from '../../kafka/wire/sasl-client.ts'
import { JaasError, parseJaas, parseLoginModule } from '../../kafka/model/jaas.ts'
import { invalidConfig, type TlsProperties, tlsOf } from './tls-properties.ts'

/** Properties for clusters that require TLS or authentication. */
export interface SecurityProperties extends TlsProperties {
  readonly 'security.protocol'?: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'
  readonly 'sasl.mechanism'?: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER'
  /** librdkafka's name for `sasl.mechanism`. */
  readonly 'sasl.mechanisms'?: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER'
  /** Used with `sasl.password`, instead of `sasl.jaas.config`. */
  readonly 'sasl.username'?: string
  readonly 'sasl.password'?: string
  /** A login module with user name and password, as in the Java client. */
  readonly 'sasl.jaas.config'?: string
  /** Returns a valid token for each new connection (OAUTHBEARER). */
  readonly 'sasl.login.callback.handler.class'?: () => Promise<string>
  /**
   * With OAUTHBEARER, `name=value` pairs for the broker, comma-separated, such as `logicalCluster=lkc-1,identityPoolId=pool-1` for
   * Confluent Cloud. Java's `extension_NAME` in `sasl.jaas.config` means the same.
   */
  readonly 'sasl.oauthbearer.extensions'?: string
}

const securityPropertyNames: ReadonlySet<string> = new Set(securityNames)

/** Separates the security properties from the others. Throws INVALID_CONFIG. */
export function splitOffSecurity<P extends object>(
  given: P & SecurityProperties,
): { readonly rest: P; readonly security: Security } {
  const rest = Object.entries(given).filter(([name]) => !securityPropertyNames.has(name))
  return { rest: Object.fromEntries(rest) as P, security: parseSecurity(given) }
}

const protocols: readonly string[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

function parseSecurity(given: SecurityProperties): Security {
  // A program in plain JavaScript may give any value.
  const givenProtocol: unknown = given['security.protocol'] ?? 'PLAINTEXT'
  const protocol = String(givenProtocol).toUpperCase()
  if (!protocols.includes(protocol))
    throw invalidConfig(`security.protocol must be one of ${protocols.join(', ')}, not "${protocol}".`)
  // A property that the protocol doesn't use is an error, so that a password or certificate is not ignored without notice.
  const ignoredProperty = Object.keys(given).find(
    name => (name.startsWith('sasl.') && !protocol.startsWith('SASL')) || (name.startsWith('ssl.') && !protocol.endsWith('SSL')),
  )
  if (ignoredProperty !== undefined && securityPropertyNames.has(ignoredProperty))
    throw invalidConfig(`${ignoredProperty} has no effect with security.protocol=${protocol}.`)
  return {
    ...(protocol.endsWith('SSL') ? { tls: tlsOf(given) } : {}),
    ...(protocol.startsWith('SASL') ? { sasl: parseSasl(given) } : {}),
  }
}

function parseSasl(given: SecurityProperties): SaslCredentials {
  const mechanism = given['sasl.mechanism'] ?? given['sasl.mechanisms']
  const token = given['sasl.login.callback.handler.class']
  switch (mechanism) {
    case 'OAUTHBEARER':
      if (typeof token === 'function')
        return { mechanism, token: wrapTokenErrors(token), extensions: parseOAuthExtensions(given) }
      throw invalidConfig(
        'sasl.mechanism=OAUTHBEARER needs a function in sasl.login.callback.handler.class that resolves with a token.',
      )
    case 'PLAIN':
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512':
      return { mechanism, ...parseUser(given) }
    default:
      throw invalidConfig(
        `sasl.mechanism must be one of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, not "${mechanism ?? ''}".`,
      )
  }
}

/**
 * As in Java's client, a failure to get the first token is fatal, because the settings are probably wrong. Once a token has been
 * obtained, failures count as temporary, so that the client retries.
 */
function wrapTokenErrors(token: () => Promise<string>): () => Promise<string> {
  let hasWorked = false
  return async () => {
    try {
      const text = await token()
      hasWorked = true
      return text
    } catch (error) {
      throw new TokenUnavailable(error, hasWorked)
    }
  }
}

const jaasExtensionPrefix = 'extension_'

function parseOAuthExtensions(given: SecurityProperties): Readonly<Record<string, string>> {
  const options = Object.entries(parseJaas(given['sasl.jaas.config'] ?? '')?.options ?? {})
  const fromJaas = options.flatMap(([name, value]) =>
    name.startsWith(jaasExtensionPrefix) ? [[name.slice(jaasExtensionPrefix.length), value] as const] : [],
  )
  const pairs = (given['sasl.oauthbearer.extensions'] ?? '').split(',').filter(pair => pair.trim() !== '')
  const fromProperty = pairs.map(pair => {
    const at = pair.indexOf('=')
    if (at < 1) throw invalidConfig(`sasl.oauthbearer.extensions must be name=value pairs, comma separated, not "${pair}".`)
    return [pair.slice(0, at).trim(), pair.slice(at + 1).trim()] as const
  })
  return Object.fromEntries([...fromJaas, ...fromProperty])
}

function parseUser(given: SecurityProperties): { readonly username: string; readonly password: string; readonly isToken?: true } {
  const jaas = given['sasl.jaas.config']
  const options = jaas === undefined ? {} : parseJaas(jaas)?.options
  const username = given['sasl.username'] ?? options?.['username']
  const password = given['sasl.password'] ?? options?.['password']
  // With `tokenauth`, the user name and the password are those of a delegation token.
  const tokenFlag = options?.['tokenauth'] === 'true' ? { isToken: true as const } : {}
  if (username !== undefined && password !== undefined) return { username, password, ...tokenFlag }
  // If a syntax error is why the credentials are missing, report that instead.
  if (jaas !== undefined) checkJaasSyntax(jaas)
  throw invalidConfig('Signing in needs sasl.username and sasl.password, or both in sasl.jaas.config.')
}

function checkJaasSyntax(jaas: string): void {
  try {
    parseLoginModule(jaas)
  } catch (error) {
    throw error instanceof JaasError ? invalidConfig(`sasl.jaas.config: ${error.message}.`, error) : error
  }
}
