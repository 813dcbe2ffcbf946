import { scopeOf } from '../../kafka/model/broker-config-table.ts'
import { listItemsOf } from '../../kafka/model/config-value.ts'
import { ConfigError, type ConfigNotices } from './config-error.ts'
import { hasSasl, hasTls, listenerSettings, prefixed, type ListenerSettings } from './listener-settings.ts'
import { protocolMap, protocolOf } from './security-protocol.ts'
import { enabledMechanisms, jwksUrlProperty, loginOptions, settingError, tokenRulesOf } from './sign-in-config.ts'
import { strayProblems } from './stray-settings.ts'

/**
 * Checks a node's security settings at startup (SEC-09). Throws ConfigError if a setting that should keep clients out would be ignored.
 * Warns about settings that are insecure or have no effect. `listenerNames` are the listeners that this node opens.
 */
export function checkSecurity(
  properties: ReadonlyMap<string, string>,
  listenerNames: readonly string[],
  notices: ConfigNotices,
): void {
  const listeners = listenerNames.map(name =>
    listenerSettings(name, protocolOf(properties, name), fullName => properties.get(fullName)),
  )
  // Nodes often share one configuration, so settings for a declared listener are valid even if only other nodes open it.
  const mappedNames = properties.has('listener.security.protocol.map')
    ? protocolMap(properties.get('listener.security.protocol.map')).keys()
    : []
  const declared = [...listenerNames, ...mappedNames, ...listItemsOf(properties.get('controller.listener.names') ?? '')]
  // A "stray" setting looks like a security setting, but does not apply, for example because its listener prefix is wrong.
  const problems = strayProblems({ given: properties, listeners, declared: declared.map(name => name.toLowerCase()) }, notices)
  if (problems.length > 0) throw new ConfigError(problems.map(({ message }) => message).join('; '), problems)
  for (const listener of listeners) {
    if (hasTls(listener.protocol)) checkTlsVersions(listener)
    if (hasSasl(listener.protocol)) checkSasl(listener, notices)
    warnAboutUnusedSettings(listener, properties, notices)
  }
  const authorizerSetting = ['super.users', 'allow.everyone.if.no.acl.found'].find(name => properties.has(name))
  if (authorizerSetting !== undefined && !properties.get('authorizer.class.name'))
    notices.warn(`${authorizerSetting} has no effect without authorizer.class.name: every client may do everything`)
}

function checkTlsVersions(listener: ListenerSettings): void {
  const versions = listItemsOf(listener.value('ssl.enabled.protocols') ?? '')
  if (versions.length > 0 && !versions.includes('TLSv1.2') && !versions.includes('TLSv1.3'))
    throw settingError(listener, 'ssl.enabled.protocols', `must have TLSv1.2 or TLSv1.3, the versions that are supported`)
}

function checkSasl(listener: ListenerSettings, notices: ConfigNotices): void {
  const mechanisms = enabledMechanisms(listener)
  for (const mechanism of mechanisms) {
    const hasUsers = [...loginOptions(listener, mechanism).keys()].some(
      option => option.startsWith('user_') || option === 'scramUsers',
    )
    if (mechanism === 'PLAIN' && !hasUsers)
      notices.warn(
        `listener ${listener.name} has no users for PLAIN: add user_NAME="PASSWORD" to ${prefixed(listener.name, 'sasl.jaas.config', mechanism)}`,
      )
  }
  if (mechanisms.includes('OAUTHBEARER')) warnAboutOauthSettings(listener, notices)
}

function warnAboutOauthSettings(listener: ListenerSettings, notices: ConfigNotices): void {
  const { audiences, issuer, keysUrl } = tokenRulesOf(listener)
  const warn = (what: string, property: string) =>
    notices.warn(`listener ${listener.name} ${what}: set ${prefixed(listener.name, property, 'OAUTHBEARER')}`)
  if (keysUrl === undefined)
    return warn('takes unsigned tokens, so any client can sign in under any name, which is for development only', jwksUrlProperty)
  if (issuer === undefined && listener.value('sasl.oauthbearer.allow.unverified.issuer', 'OAUTHBEARER') !== 'true')
    warn('does not check the issuer of tokens', 'sasl.oauthbearer.expected.issuer')
  if (audiences?.length === 0) warn('refuses every token that has an audience', 'sasl.oauthbearer.expected.audience')
}

/** Warns about TLS or SASL settings that the listener ignores, because the operator probably believes that they protect it. */
function warnAboutUnusedSettings(
  listener: ListenerSettings,
  properties: ReadonlyMap<string, string>,
  notices: ConfigNotices,
): void {
  const { name, protocol } = listener
  const unused = [...properties.keys()].filter(fullName => {
    const { listener: owner, property } = scopeOf(fullName)
    if (owner !== name.toLowerCase()) return false
    return (property.startsWith('ssl.') && !hasTls(protocol)) || (property.startsWith('sasl.') && !hasSasl(protocol))
  })
  if (unused.length > 0)
    notices.warn(`listener ${name} is ${protocol} in listener.security.protocol.map, so it does not use ${unused.join(', ')}`)
  // A SASL_SSL listener only uses `ssl.client.auth` if it is set with the listener's prefix.
  const lacksOwnClientAuth = protocol === 'SASL_SSL' && listener.source('ssl.client.auth') === undefined
  const hasBrokerWideClientAuth = (properties.get('ssl.client.auth') ?? 'none') !== 'none'
  if (lacksOwnClientAuth && hasBrokerWideClientAuth)
    notices.warn(
      `as in Kafka, ssl.client.auth does not apply to listener ${name}, which is SASL_SSL: to ask for certificates there too, set ${prefixed(name, 'ssl.client.auth')}`,
    )
}
