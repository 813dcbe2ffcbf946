// Builds the server properties of a secured local cluster. It has three listeners: PLAINTEXT and CONTROLLER, which Brokerbench uses
// itself, and the secured one (by default SASL_SSL) for applications. The user can close the plaintext listener to applications. The
// first two then keep their names, but require SASL and accept only Brokerbench's own user.
// In `ClusterSecurity`, `isPlainClosed` says whether that is the case, `own` is that user, and `isReachable` says whether other machines
// may connect to the secured listener.
import type { BrokerFault } from '../../../broker-core/broker/security/broker-security.ts'
import type { ClusterUser } from './client-files.ts'
import type { ClusterSecurity, SecurityFile } from './cluster-security.ts'
import { isLoopbackName } from './host-name.ts'
import type { ListenerOptions } from './listener-options.ts'
import { authenticationSkipped } from '../../../broker-core/kafka/wire/connection-errors.ts'

export const plainListener = 'PLAINTEXT'
const controllerListener = 'CONTROLLER'
export const securedListener = 'SASL_SSL'
const scramMechanisms = 'SCRAM-SHA-512,SCRAM-SHA-256'
export const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
export const listLocalListeners = ({ protocol }: ListenerOptions): string[] => [plainListener, protocol, controllerListener]

/** A security failure that the user has injected to test an application. It applies to all brokers. */
export interface HostFault extends BrokerFault {
  /** The path of a certificate that the brokers present instead of their own. */
  readonly keyStore?: string
}

type Properties = [name: string, value: string][]

/** The part of `server.properties` that adds the secured listener to the plaintext one. */
export function securedProperties(security: ClusterSecurity, fault: HostFault | undefined): Properties {
  const { protocol, mechanism } = security.listener
  const internalProtocol = security.isPlainClosed ? 'SASL_PLAINTEXT' : 'PLAINTEXT'
  // While the plaintext listener is open, unauthenticated brokers and clients may do everything.
  const superUsers = [security.administrator.name, security.own.name, ...(security.isPlainClosed ? [] : ['ANONYMOUS'])]
  return [
    [
      'listener.security.protocol.map',
      `${plainListener}:${internalProtocol},${protocol}:${protocol},${controllerListener}:${internalProtocol}`,
    ],
    ['inter.broker.listener.name', plainListener],
    ['sasl.enabled.mechanisms', scramMechanisms],
    ['ssl.keystore.type', 'PEM'],
    ['ssl.keystore.location', fault?.keyStore ?? security.keyStore],
    ['delegation.token.secret.key', security.tokenKey],
    ['authorizer.class.name', standardAuthorizer],
    ['super.users', superUsers.map(name => `User:${name}`).join(';')],
    ...(mechanism === 'PLAIN' ? enablePlainMechanism(security) : []),
    ...(security.isReachable ? listHostAliases(security) : []),
    ...(security.isPlainClosed ? restrictToOwnUser(security) : []),
  ]
}

function enablePlainMechanism({ listener }: ClusterSecurity): Properties {
  const prefix = `listener.name.${listener.protocol.toLowerCase()}`
  return [
    [`${prefix}.sasl.enabled.mechanisms`, `PLAIN,${scramMechanisms}`],
    [`${prefix}.plain.sasl.jaas.config`, 'org.apache.kafka.common.security.plain.PlainLoginModule required scramUsers=true;'],
  ]
}

/** `names` are the host names and addresses in the brokers' certificate. */
const listNonLoopbackNames = ({ names }: ClusterSecurity): string[] => names.filter(name => !isLoopbackName(name))

/** `advertised.host.aliases` is Brokerbench's own setting: a client that connects by one of these names is advertised that name. */
const listHostAliases = (security: ClusterSecurity): Properties => [
  ['advertised.host.aliases', listNonLoopbackNames(security).join()],
]

/** The address that the secured listeners are bound to. `[::]` includes IPv4, but not every machine has IPv6. */
export function securedBindHost(security: ClusterSecurity, loopback: string): string {
  if (!security.isReachable) return loopback
  const hasIpv6Name = listNonLoopbackNames(security).some(name => name.includes(':'))
  return hasIpv6Name ? '[::]' : '0.0.0.0'
}

/**
 * When authentication is required, the plaintext and controller listeners accept only Brokerbench's own user. The brokers, the app and
 * the schema registry keep using these listeners, so that a security fault cannot lock them out.
 */
function restrictToOwnUser({ own }: ClusterSecurity): Properties {
  return [
    ['sasl.mechanism.inter.broker.protocol', 'PLAIN'],
    ['sasl.mechanism.controller.protocol', 'PLAIN'],
    ...[plainListener, controllerListener].flatMap(
      (listener): Properties => [
        [`listener.name.${listener.toLowerCase()}.sasl.enabled.mechanisms`, 'PLAIN'],
        [`listener.name.${listener.toLowerCase()}.plain.sasl.jaas.config`, plainLogin(own)],
      ],
    ),
  ]
}

/** The JAAS config of a listener that authenticates as this user, and accepts no other. */
export const plainLogin = ({ name, password }: ClusterUser): string =>
  `org.apache.kafka.common.security.plain.PlainLoginModule required username="${name}" password="${password}" user_${name}="${password}";`

/**
 * Returns the reason to show for a rejected connection. On the closed plaintext listener, the broker's own reason would advise the
 * client to authenticate. That is replaced, because applications have no user there.
 */
export const refusalReason = (listener: string, reason: string): string =>
  listener === plainListener && reason === authenticationSkipped ? 'it uses the plain address, which is closed' : reason

/** The SASL credentials of Brokerbench's own clients on the plaintext listener. Undefined while it needs no authentication. */
export function localSaslCredentials(
  security: Pick<SecurityFile, 'isPlainClosed' | 'own'> | undefined,
): { readonly mechanism: 'PLAIN'; readonly username: string; readonly password: string } | undefined {
  if (security?.isPlainClosed !== true || security.own === undefined) return undefined
  return { mechanism: 'PLAIN', username: security.own.name, password: security.own.password }
}

/** Matches `listeners`, and names that start with one of these prefixes and a dot, such as `ssl.keystore.type`. */
const securityPropertyPattern =
  /^(listeners$|(advertised|listener|inter\.broker\.listener|ssl|sasl|delegation|authorizer|super)\.)/

/** The properties for a running broker: the security properties from `requested`, and all others unchanged. */
export const withSecurityOf = (
  requested: ReadonlyMap<string, string>,
  running: ReadonlyMap<string, string>,
): Map<string, string> =>
  new Map([
    ...[...running].filter(([name]) => !securityPropertyPattern.test(name)),
    ...[...requested].filter(([name]) => securityPropertyPattern.test(name)),
  ])
