// Reads and validates the SASL settings of a listener: its mechanisms, its JAAS options, and the rules for OAUTHBEARER tokens.
// `listener.value` returns a property's effective value. `listener.source` returns the full name under which the user has set it, such
// as `listener.name.external.oauthbearer.sasl.jaas.config`, or undefined if it has its default.
import { unsupportedProblem } from '../../kafka/model/broker-config-rules.ts'
import { signatureValidators } from '../../kafka/model/broker-configs/restricted.ts'
import { saslMechanisms } from '../../kafka/model/broker-configs/secured.ts'
import { listItemsOf } from '../../kafka/model/config-value.ts'
import { JaasError, parseLoginModule, type LoginModule } from '../../kafka/model/jaas.ts'
import { wrongValue, type ConfigError } from './config-error.ts'
import { prefixed, type ListenerSettings } from './listener-settings.ts'

/** What a listener requires of an OAUTHBEARER token. */
export interface TokenRules {
  /** The JWKS endpoint with the signing keys. If undefined, only unsigned tokens are accepted, which is meant for development. */
  readonly keysUrl: string | undefined
  readonly refreshMs: number
  readonly issuer: string | undefined
  /** The token must have one of these audiences. If the list is empty, it must have none. If it is undefined, any audience is accepted. */
  readonly audiences: readonly string[] | undefined
  readonly userClaim: string
  readonly clockSkewMs: number
  readonly scopeClaim: string
  /** The token must have all of these scopes. */
  readonly scopes: readonly string[]
}

export const jwksUrlProperty = 'sasl.oauthbearer.jwks.endpoint.url'
const oauth = 'OAUTHBEARER'
const loginModules = ['plain.PlainLoginModule', 'scram.ScramLoginModule', 'oauthbearer.OAuthBearerLoginModule'].map(
  name => `org.apache.kafka.common.security.${name}`,
)

/** Creates an error about a listener's property. It uses the name under which the property was set, or else the listener-specific name. */
export function settingError(listener: ListenerSettings, property: string, problem: string, mechanism?: string): ConfigError {
  const name = listener.source(property, mechanism) ?? prefixed(listener.name, property, mechanism)
  return wrongValue(name, `${name} ${problem}`)
}

/** The mechanisms of a listener with SASL. Throws ConfigError for one that is not supported. */
export function enabledMechanisms(listener: ListenerSettings): readonly string[] {
  const property = 'sasl.enabled.mechanisms'
  const names = listItemsOf(listener.value(property) ?? '')
  const unknown = names.find(name => !saslMechanisms.includes(name))
  if (unknown === undefined) return names
  const reason = unknown === 'GSSAPI' ? 'GSSAPI is Kerberos, which is not supported' : `${unknown} is not supported`
  throw settingError(listener, property, `must be among ${saslMechanisms.join(', ')}: ${reason}`)
}

/** Returns the options of a mechanism's JAAS login module. They are empty if no module is configured. Throws ConfigError. */
export function loginOptions(listener: ListenerSettings, mechanism: string): ReadonlyMap<string, string> {
  const text = listener.value('sasl.jaas.config', mechanism)
  if (text === null) return new Map()
  const createJaasError = (problem: string) => settingError(listener, 'sasl.jaas.config', problem, mechanism)
  let login: LoginModule
  try {
    login = parseLoginModule(text)
  } catch (error) {
    throw error instanceof JaasError ? createJaasError(`cannot be read at ${error.message}`) : error
  }
  if (loginModules.includes(login.module)) return new Map(Object.entries(login.options))
  throw createJaasError(
    `names the login module ${login.module}, but a class in Java cannot run here: use ${loginModules.join(' or ')}`,
  )
}

/** Throws ConfigError if the settings request a check of tokens that this broker would not perform. */
export function tokenRulesOf(listener: ListenerSettings): TokenRules {
  // The property names in this function leave out their common prefix.
  const value = (property: string) => listener.value(`sasl.oauthbearer.${property}`, oauth) ?? ''
  const options = loginOptions(listener, oauth)
  const keysUrl = readKeysUrl(listener)
  const acceptsUnsignedTokens = keysUrl === undefined
  const expectedAudiences = listItemsOf(value('expected.audience'))
  // If no audience is expected, a signed token must have none, because it may have been issued for another service. The user can turn
  // that check off, and it does not apply to unsigned tokens.
  const maySkipAudienceCheck = acceptsUnsignedTokens || value('allow.unverified.audience').toLowerCase() === 'true'
  const acceptsAnyAudience = expectedAudiences.length === 0 && maySkipAudienceCheck
  const rules: TokenRules = {
    keysUrl,
    refreshMs: Number(value('jwks.endpoint.refresh.ms')),
    issuer: value('expected.issuer') || undefined,
    audiences: acceptsAnyAudience ? undefined : expectedAudiences,
    userClaim: value('sub.claim.name'),
    clockSkewMs: Number(value('clock.skew.seconds')) * 1000,
    scopeClaim: value('scope.claim.name'),
    scopes: [],
  }
  return acceptsUnsignedTokens ? withUnsignedOptions(rules, options, listener) : rules
}

/** Returns the JWKS endpoint, if there is one. Throws ConfigError if it is invalid, or does not fit the configured validator classes. */
function readKeysUrl(listener: ListenerSettings): string | undefined {
  const url = listener.value(jwksUrlProperty, oauth)
  if (url !== null && !/^(file:|https?:\/\/)./i.test(url))
    throw settingError(
      listener,
      jwksUrlProperty,
      'must be the address of the keys, beginning with https://, http:// or file:',
      oauth,
    )
  for (const property of validatorClassProperties) checkValidatorClass(listener, property, { hasKeys: url !== null })
  return url ?? undefined
}

/** In Kafka, these properties name the Java class that validates tokens. */
const validatorClassProperties = ['sasl.server.callback.handler.class', 'sasl.oauthbearer.jwt.validator.class']

/**
 * This broker runs no Java class, but the name of the class shows which validation the user expects. Throws ConfigError if that is
 * unsupported, or needs signing keys that the listener does not have.
 */
function checkValidatorClass(listener: ListenerSettings, property: string, { hasKeys }: { readonly hasKeys: boolean }): void {
  const name = listener.source(property, oauth)
  if (name === undefined) return
  const className = listener.value(property, oauth) ?? ''
  // The startup makes this check too, but not for a value that comes from a dynamic config.
  const problem = unsupportedProblem(name, className)
  if (problem !== undefined) throw wrongValue(name, problem)
  const requiresSignedTokens = signatureValidators.includes(className)
  if (hasKeys || !requiresSignedTokens) return
  const advice = `set ${prefixed(listener.name, jwksUrlProperty, oauth)}`
  throw wrongValue(name, `${name} asks for signed tokens, but listener ${listener.name} has no keys for them: ${advice}`)
}

/** The JAAS options for unsigned tokens that this broker supports. */
const unsignedOptionNames = {
  userClaim: 'unsecuredValidatorPrincipalClaimName',
  scopeClaim: 'unsecuredValidatorScopeClaimName',
  requiredScopes: 'unsecuredValidatorRequiredScope',
  clockSkewMs: 'unsecuredValidatorAllowableClockSkewMs',
}
const validatorOptions = Object.values(unsignedOptionNames)

/**
 * As in Kafka, the rules for unsigned tokens come from the login module's `unsecuredValidator…` options. Any other option that seems to
 * configure a token check is rejected, because ignoring it would leave the listener less secure than the user expects.
 */
function withUnsignedOptions(rules: TokenRules, options: ReadonlyMap<string, string>, listener: ListenerSettings): TokenRules {
  const createJaasError = (problem: string) => settingError(listener, 'sasl.jaas.config', problem, oauth)
  const looksLikeTokenCheck = (name: string) => /^unsecuredValid|jwks|introspection|issuer|audience/i.test(name)
  const unsupportedOption = [...options.keys()].find(name => looksLikeTokenCheck(name) && !validatorOptions.includes(name))
  if (unsupportedOption !== undefined)
    throw createJaasError(
      `has the option ${unsupportedOption}, which nothing reads here: set ${prefixed(listener.name, jwksUrlProperty, oauth)} for signed tokens, or use ${validatorOptions.join(', ')} for unsigned ones`,
    )
  // An empty option counts as not set.
  const readOption = (name: string) => options.get(name)?.trim() || undefined
  const skewMs = readOption(unsignedOptionNames.clockSkewMs)
  if (!/^\d+$/.test(skewMs ?? '0'))
    throw createJaasError('needs a number of milliseconds in unsecuredValidatorAllowableClockSkewMs')
  // Unsigned tokens get no clock skew by default, so the broker's property applies only if it was set explicitly.
  const isSkewSet = listener.source('sasl.oauthbearer.clock.skew.seconds', oauth) !== undefined
  return {
    ...rules,
    userClaim: readOption(unsignedOptionNames.userClaim) ?? rules.userClaim,
    scopeClaim: readOption(unsignedOptionNames.scopeClaim) ?? rules.scopeClaim,
    scopes: readOption(unsignedOptionNames.requiredScopes)?.split(/ +/) ?? [],
    clockSkewMs: Number(skewMs ?? (isSkewSet ? rules.clockSkewMs : 0)),
  }
}
