// Finds "stray" settings, which the broker would ignore because their name is mistyped or their listener prefix is wrong.
// Public Compose files are full of harmless ones, so a stray setting prevents startup only if it was probably meant to restrict access.
// Example: `authorizer.class=…` resembles `authorizer.class.name`. Ignoring it would leave the broker without ACLs.
// Each stray setting is checked in two steps: which of the `guards` does its name resemble, and would its value make that guard stricter?
import { editDistance } from '../../kafka/base/closest-name.ts'
import { unsupportedProblem } from '../../kafka/model/broker-config-rules.ts'
import { brokerConfigEntry, scopeOf } from '../../kafka/model/broker-config-table.ts'
import { signatureValidators } from '../../kafka/model/broker-configs/restricted.ts'
import { saslMechanisms } from '../../kafka/model/broker-configs/secured.ts'
import { listItemsOf } from '../../kafka/model/config-value.ts'
import type { ConfigNotices, ConfigProblem } from './config-error.ts'
import { hasSasl, hasTls, prefixed, type ListenerSettings } from './listener-settings.ts'
import { jwksUrlProperty } from './sign-in-config.ts'

interface NodeSettings {
  /** The settings as the user wrote them. */
  readonly given: ReadonlyMap<string, string>
  /** The listeners that this node opens. */
  readonly listeners: readonly ListenerSettings[]
  /** The names of all listeners in the settings, including those of other nodes, in lower case. */
  readonly declared: readonly string[]
}

/** A guard is a property that restricts which clients get access. */
interface Guard {
  readonly property: string
  /** The SASL mechanism that the property belongs to. */
  readonly mechanism?: string
  /** Matches common wrong names, in lower case and without dots, such as `authorizationenabled`. Small typos need no pattern. */
  readonly aliases?: RegExp
  /** Whether the property has any effect on a listener. Undefined for a broker-wide property. */
  readonly concerns?: (listener: ListenerSettings) => boolean
  /** Whether the stray setting's value is stricter than the current one. Without this function, every non-default value is. */
  readonly isStricter?: (wanted: string, current: string) => boolean
}

const usesTls = ({ protocol }: ListenerSettings): boolean => hasTls(protocol)
const usesSasl = ({ protocol }: ListenerSettings): boolean => hasSasl(protocol)
const asksForCertificates = (listener: ListenerSettings): boolean =>
  usesTls(listener) && listener.value('ssl.client.auth') !== 'none'
const acceptsTokens = (listener: ListenerSettings): boolean =>
  usesSasl(listener) && listItemsOf(listener.value('sasl.enabled.mechanisms') ?? '').includes('OAUTHBEARER')
const acceptsUnsignedTokens = (listener: ListenerSettings): boolean =>
  acceptsTokens(listener) && listener.value(jwksUrlProperty, 'OAUTHBEARER') === null

/** Whether a value turns a feature off. */
const isOff = (value: string): boolean => /^(none|false)$/i.test(value)
/** A property that only matters on listeners that accept OAuth tokens. */
const tokenGuard = (property: string, aliases?: RegExp): Guard => ({
  property,
  mechanism: 'OAUTHBEARER',
  concerns: acceptsTokens,
  ...(aliases === undefined ? {} : { aliases }),
})
/** A property that names a Java plug-in. A class that this broker cannot run might restrict access, so it counts as stricter. */
const javaClassGuard = (property: string, aliases: RegExp): Guard => ({
  property,
  aliases,
  isStricter: wanted => unsupportedProblem(property, wanted) !== undefined,
})
/** A property that names the validator of tokens. Naming one that checks signatures counts as stricter. */
const validatorClassGuard = (property: string, aliases: RegExp): Guard => ({
  ...tokenGuard(property, aliases),
  concerns: acceptsUnsignedTokens,
  isStricter: wanted => signatureValidators.includes(wanted),
})

/** The two properties that name a token validator are listed twice, because a value can be stricter for either of two reasons. */
const guards: readonly Guard[] = [
  {
    property: 'authorizer.class.name',
    aliases: /^authori[sz](er|ation)(class.*|name|enabled?)?$/,
    isStricter: (wanted, current) => current === '' && !isOff(wanted),
  },
  { property: 'allow.everyone.if.no.acl.found', aliases: /^alloweveryone/, isStricter: isOff },
  {
    property: 'listener.security.protocol.map',
    aliases: /^(listeners?)?securityprotocolmap/,
    isStricter: wanted => /:\s*(SASL|SSL)/i.test(wanted),
  },
  {
    property: 'ssl.client.auth',
    aliases: /^(ssl|tls)?(need|require)?client(auth|cert)/,
    concerns: usesTls,
    isStricter: (wanted, current) => current !== 'required' && !isOff(wanted),
  },
  { property: 'ssl.principal.mapping.rules', aliases: /^(ssl)?principalmap/, concerns: asksForCertificates },
  { property: 'ssl.truststore.location', aliases: /^(ssl|tls)truststore(path|file)?$/, concerns: asksForCertificates },
  { property: 'ssl.truststore.certificates', concerns: asksForCertificates },
  { property: 'ssl.enabled.protocols', aliases: /^(ssl|tls)protocols$/, concerns: usesTls },
  { property: 'ssl.cipher.suites', aliases: /^(ssl|tls)(enabled)?cipher/, concerns: usesTls },
  {
    property: 'sasl.enabled.mechanisms',
    concerns: usesSasl,
    isStricter: (wanted, current) => listItemsOf(current).some(name => !listItemsOf(wanted).includes(name)),
  },
  { property: 'connections.max.reauth.ms', aliases: /^connections?.*reauth/, concerns: usesSasl },
  // Any name with `jwk` counts, except for durations such as `jwks.endpoint.refresh.ms`.
  tokenGuard(jwksUrlProperty, /jwks?(?!.*(ms|seconds)$)/),
  tokenGuard('sasl.oauthbearer.expected.issuer', /(expected|valid|oauth|bearer)iss/),
  tokenGuard('sasl.oauthbearer.expected.audience', /(expected|valid|oauth|bearer)aud/),
  tokenGuard('sasl.oauthbearer.sub.claim.name'),
  tokenGuard('sasl.oauthbearer.clock.skew.seconds'),
  // The JAAS options can configure how tokens are validated.
  {
    ...tokenGuard('sasl.jaas.config'),
    concerns: acceptsUnsignedTokens,
    isStricter: wanted => /unsecuredValidator|jwks/.test(wanted),
  },
  validatorClassGuard('sasl.server.callback.handler.class', /^(sasl)?servercallback/),
  validatorClassGuard('sasl.oauthbearer.jwt.validator.class', /validatorclass$/),
  javaClassGuard('sasl.server.callback.handler.class', /^(sasl)?servercallback/),
  javaClassGuard('sasl.oauthbearer.jwt.validator.class', /^(sasl)?oauth.*validatorclass$/),
  javaClassGuard('principal.builder.class', /^principalbuilder/),
  javaClassGuard('ssl.engine.factory.class', /^sslenginefactory/),
  javaClassGuard('create.topic.policy.class.name', /^createtopics?policy/),
  javaClassGuard('alter.config.policy.class.name', /^alterconfigs?policy/),
]

/** Returns the stray settings that must prevent startup. Warns about harmless wrong prefixes. Unknown names are reported elsewhere. */
export function strayProblems(node: NodeSettings, notices: ConfigNotices): ConfigProblem[] {
  const problems: ConfigProblem[] = []
  for (const [name, value] of node.given) {
    const isKnown = brokerConfigEntry(name) !== undefined
    const whyIgnored = isKnown ? findPrefixProblem(name, node.declared) : 'there is no property of that name'
    if (whyIgnored === undefined) continue
    const similarGuards = findSimilarGuards(name, node.declared)
    const [intendedName] = similarGuards.flatMap(guard => listIntendedNames(guard, name, value.trim(), node))
    const wouldRestrictAccess = intendedName !== undefined
    if (wouldRestrictAccess) {
      const message = `${name} would be ignored, and more clients let in than it says: ${whyIgnored}. Write ${intendedName}, or remove it`
      problems.push({ name, message })
    } else if (isKnown) {
      notices.warn(`${name} is ignored: ${whyIgnored}`)
    }
  }
  return problems
}

/** The properties that take no listener prefix. */
const brokerWideProperty =
  /^(authorizer\.|super\.users|allow\.everyone\.|delegation\.token\.|listener\.security\.|security\.inter\.)/
/** The properties that can be set for each SASL mechanism of a listener. */
const perMechanismProperty =
  /^(sasl\.(jaas\.config|login\.|kerberos\.|\w+\.callback\.handler\.class)|connections\.max\.reauth\.ms)/

/** Explains why a known property is ignored under its prefix, `listener.name.<listener>.[<mechanism>.]`. Undefined if it is not. */
function findPrefixProblem(name: string, declared: readonly string[]): string | undefined {
  const { listener, mechanism, property } = scopeOf(name)
  if (listener === undefined) return undefined
  if (brokerWideProperty.test(property)) return `${property} is for the whole broker, and takes no prefix`
  if (listener !== listener.toLowerCase()) return 'the name of the listener must be in lower case there'
  if (!declared.includes(listener)) return `there is no listener ${listener.toUpperCase()}`
  if (mechanism === undefined) return undefined
  const knownMechanisms = [...saslMechanisms, 'GSSAPI'].map(one => one.toLowerCase())
  if (!knownMechanisms.includes(mechanism)) return `${mechanism} is none of the mechanisms ${knownMechanisms.join(', ')}`
  const isRead = perMechanismProperty.test(property) || (mechanism === 'oauthbearer' && property.startsWith('sasl.oauthbearer.'))
  return isRead ? undefined : `${property} cannot be set for the mechanism ${mechanism}`
}

/** Returns the guards that the user may have meant by this name. */
function findSimilarGuards(name: string, declared: readonly string[]): readonly Guard[] {
  // In a known name, only the prefix is wrong, so the property itself must match exactly.
  if (brokerConfigEntry(name) !== undefined) return guards.filter(({ property }) => property === scopeOf(name).property)
  // An unknown name is compared without its case and separators, so `ssl_client_auth` becomes `sslclientauth`.
  const words = name.toLowerCase().split(/[^a-z0-9]+/)
  const wholeName = words.join('')
  const [firstWord = ''] = words
  if (!hasBrokerPrefix(name, firstWord, declared)) return guards.filter(guard => resemblesGuard(wholeName, guard))
  // The prefix may have any length, so every ending is tried: `kafka.ssl.auth` gives `kafkasslauth`, `sslauth` and `auth`.
  const endings = words.map((_, at) => words.slice(at).join(''))
  return guards.filter(guard => wholeName.endsWith(removeDots(guard.property)) || endings.some(it => resemblesGuard(it, guard)))
}

/** Whether a name starts with a prefix that seems meant for the broker. Others, as in `confluent.metrics.reporter.…`, are for plug-ins. */
function hasBrokerPrefix(name: string, firstWord: string, declared: readonly string[]): boolean {
  return (
    isClose(firstWord, 'listener') ||
    firstWord.startsWith('listener') ||
    ['kafka', 'cfg', 'plain', 'scram', 'oauthbearer'].includes(firstWord) ||
    declared.some(listener => name.toLowerCase().startsWith(`${listener}.`))
  )
}

const removeDots = (property: string): string => property.replaceAll('.', '')

/** Whether a name, in lower case and without separators, is a common wrong name for the guard's property, or a typo of it. */
const resemblesGuard = (joinedName: string, { aliases, property }: Guard): boolean =>
  aliases?.test(joinedName) === true || isClose(joinedName, removeDots(property))

function isClose(typed: string, correct: string): boolean {
  const typosMax = correct.length < 20 ? 2 : 3
  return Math.abs(typed.length - correct.length) <= typosMax && editDistance(typed, correct) <= typosMax
}

/**
 * Assumes that the stray setting `strayName=wanted` was meant to set this guard. Returns the correct names under which that value would
 * restrict access further: one for each affected listener, or one for the whole broker. The result is empty if the setting is harmless.
 */
function listIntendedNames(guard: Guard, strayName: string, wanted: string, node: NodeSettings): string[] {
  const { concerns, mechanism, property } = guard
  const isBrokerWide = concerns === undefined
  if (isBrokerWide) {
    const current = node.given.get(property) ?? findDefault(property)
    return isStricterValue(guard, wanted, current) ? [property] : []
  }
  // If the stray name mentions a listener, only that one is considered.
  const namedListener = node.declared.find(listener => listener === scopeOf(strayName).listener?.toLowerCase())
  return node.listeners
    .filter(listener => namedListener === undefined || namedListener === listener.name.toLowerCase())
    .filter(listener => concerns(listener) && isStricterValue(guard, wanted, listener.value(property, mechanism) ?? ''))
    .map(listener => prefixed(listener.name, property, mechanism))
}

function isStricterValue({ isStricter, property }: Guard, wanted: string, current: string): boolean {
  if (wanted === '' || wanted === current) return false
  return isStricter === undefined ? wanted !== findDefault(property) : isStricter(wanted, current)
}

const findDefault = (property: string): string => brokerConfigEntry(property)?.fallback ?? ''
