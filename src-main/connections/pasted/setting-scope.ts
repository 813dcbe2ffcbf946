// A user can paste an application's configuration to create a connection. That text also has the passwords and TLS switches of the
// application's database, its mail server and so on. This module decides which of the settings are meant for Kafka, or *in scope*.
//
// It first finds the Kafka *addresses*, which are the settings with bootstrap servers. It then accepts each setting that has a name which
// Kafka's clients use, and the same *location* as an address. A location is a prefix, such as `events`, and a section of the text, such as
// a Spring profile or a container. For example, beside `events.bootstrap.servers`:
// - `events.password` is in scope, and `mail.password` is not. Any service may have a `password`, so this name is called *generic*.
// - `sasl.mechanism` is in scope even without the prefix, because only Kafka uses it. Such a name is called *Kafka-specific*.
// - `events.color` is unknown.
import type { Setting } from './connection-draft.ts'
import { findKafkaLocations, findRegistryLocations, mentionsKafka } from './service-locations.ts'
import { asKafkaSpecific, belongsTo, locate, type SettingLocation } from './setting-location.ts'
import { type KnownSetting, lookUpSetting } from './setting-names.ts'
import { isBlank, isHostOrPort, isTlsSwitch } from './setting-predicates.ts'
import { isTlsHint } from './security/tls-hints.ts'
import { findUnusedSettings, type UnusedSetting } from './unused-settings.ts'

export interface ScopedSettings {
  /** The settings to apply. */
  readonly settings: readonly KnownSetting[]
  /** Known settings that do not affect the connection, such as `group.id`. */
  readonly withoutEffect: readonly Setting[]
  /** The unknown settings. Those with `kafka` in their name come first. */
  readonly unknown: readonly Setting[]
  readonly outOfScope: readonly Setting[]
  /** Settings which suggest that Kafka uses TLS, whether or not they are applied. */
  readonly tlsHints: readonly Setting[]
  /** Settings that are not applied, although they may be part of Kafka's login. */
  readonly unused: readonly UnusedSetting[]
}

/** True for a property of Kafka's Java client in a `--command-config` file. Such a setting is treated as Kafka's tools would treat it. */
type FollowsJavaRules = (setting: Setting) => boolean

/** What the rules need to know about the text as a whole. */
interface ScopeContext {
  /** The prefixes and sections of the Kafka addresses, or in a text without any, of the settings that are most likely Kafka's. */
  readonly kafkaLocations: readonly SettingLocation[]
  readonly registryLocations: readonly SettingLocation[]
  readonly hasAddress: boolean
  /** Whether the text configures Strimzi's OAuth library for Kafka clients. */
  readonly usesStrimzi: boolean
  /** The settings with generic names that are next to both a Kafka address and another host. */
  readonly ambiguousSettings: ReadonlySet<KnownSetting>
  readonly followsJavaRules: FollowsJavaRules
}

/** Sorts the settings of one cluster by whether they are meant for Kafka. */
export function selectInScope(allSettings: readonly Setting[], followsJavaRules: FollowsJavaRules): ScopedSettings {
  const knownSettings = allSettings.flatMap(setting => lookUpSetting(setting) ?? [])
  const unknownSettings = allSettings.filter(setting => lookUpSetting(setting) === undefined)
  const context = createContext(knownSettings, allSettings, followsJavaRules)
  const { kafkaLocations, ambiguousSettings } = context
  const tlsHints = new Set(allSettings.filter(setting => isTlsHint(setting, kafkaLocations)))

  const connectionSettings = knownSettings.filter(it => it.kind !== 'without-effect')
  const { inScope, outOfScope } = splitByScope(connectionSettings, tlsHints, context)
  const isJavaFile = allSettings.some(followsJavaRules)
  return {
    // A blank value counts as not set, except in a Java properties file.
    settings: inScope.filter(it => followsJavaRules(it.setting) || !isBlank(it)),
    withoutEffect: knownSettings.filter(it => it.kind === 'without-effect').map(it => it.setting),
    unknown: unknownSettings.toSorted((a, b) => Number(mentionsKafka(b)) - Number(mentionsKafka(a))),
    outOfScope: outOfScope.map(it => it.setting),
    tlsHints: [...tlsHints],
    unused: findUnusedSettings({ inScope, outOfScope, unknownSettings, ambiguousSettings, kafkaLocations, isJavaFile }),
  }
}

function createContext(
  knownSettings: readonly KnownSetting[],
  allSettings: readonly Setting[],
  followsJavaRules: FollowsJavaRules,
): ScopeContext {
  const kafkaLocations = findKafkaLocations(knownSettings, allSettings)
  const hasAddress = knownSettings.some(it => it.kind === 'address')
  return {
    kafkaLocations,
    registryLocations: findRegistryLocations(knownSettings),
    hasAddress,
    usesStrimzi: knownSettings.some(
      it => it.knownName === 'oauth.token.endpoint.uri' || it.setting.value.includes('io.strimzi.'),
    ),
    ambiguousSettings: new Set(hasAddress ? findAmbiguousSettings(knownSettings, kafkaLocations) : []),
    followsJavaRules,
  }
}

/**
 * Returns the settings with generic names that are next to both a Kafka address and another host or port. For example, beside
 * `brokers=a:9092` and `host=db`, a `password` may be that of either.
 */
function findAmbiguousSettings(
  knownSettings: readonly KnownSetting[],
  addresses: readonly SettingLocation[],
): readonly KnownSetting[] {
  // The kind `client` has all settings for connecting to the brokers, apart from the address itself.
  const genericSettings = knownSettings
    .filter(it => it.kind === 'client')
    .map(knownSetting => ({ knownSetting, location: locate(knownSetting) }))
    .filter(({ location }) => !location.isKafkaSpecific)
  return addresses.flatMap(address => {
    const neighbours = genericSettings.filter(({ location }) => belongsTo(location, address)).map(it => it.knownSetting)
    return hasOtherHost(neighbours, address) ? neighbours : []
  })
}

/** True if the settings next to an address have a host or a port, unless these only repeat the address. */
function hasOtherHost(neighbours: readonly KnownSetting[], address: SettingLocation): boolean {
  const findValue = (name: string) => neighbours.find(it => it.knownName === name)?.setting.value.trim()
  const host = findValue('host')
  const port = findValue('port')
  if (host === undefined && port === undefined) return false
  const repeatsAddress = address.setting.value.includes(`${host}:${port}`)
  return !repeatsAddress
}

/**
 * Kafka's settings are in scope. If none of them says whether to use TLS, a general switch such as `TLS_ENABLED=true` is in scope too.
 * It may be meant for another service, but turning TLS on by mistake cannot leak a secret.
 */
function splitByScope(
  settings: readonly KnownSetting[],
  tlsHints: ReadonlySet<Setting>,
  context: ScopeContext,
): Record<'inScope' | 'outOfScope', readonly KnownSetting[]> {
  const kafkaSettings = settings.filter(it => isMeantForKafka(it, context))
  // The value of an expression, such as `os.environ['TLS']`, is unknown.
  const generalTlsSwitches = settings.filter(it => isTlsSwitch(it) && tlsHints.has(it.setting) && !it.setting.isExpression)
  const isProtocolDecided = kafkaSettings.some(decidesProtocol)
  const inScope = new Set(isProtocolDecided ? kafkaSettings : [...kafkaSettings, ...generalTlsSwitches])
  return { inScope: [...inScope], outOfScope: settings.filter(it => !inScope.has(it)) }
}

const decidesProtocol = (setting: KnownSetting): boolean =>
  (isTlsSwitch(setting) || setting.knownName === 'security.protocol') && !isBlank(setting)

/** The first rule that applies decides. */
function isMeantForKafka(knownSetting: KnownSetting, context: ScopeContext): boolean {
  const { setting, kind } = knownSetting
  if (kind === 'address') return true
  // If the text has bootstrap servers, a separate `host` or `port` is not needed, and may be another service's.
  if (context.hasAddress && isHostOrPort(knownSetting)) return false
  // Kafka's tools apply every top-level property of a Java file. A setting with an implied prefix is not at the top level: for example,
  // `username` gets the prefix `sasl` from the ini section `[sasl]`.
  const isTopLevel = setting.section === undefined && setting.impliedPrefix === undefined
  if (isTopLevel && context.followsJavaRules(setting)) return true
  if (context.ambiguousSettings.has(knownSetting)) return false
  return isInMatchingLocation(knownSetting, context)
}

function isInMatchingLocation(knownSetting: KnownSetting, context: ScopeContext): boolean {
  const { kafkaLocations, registryLocations, usesStrimzi } = context
  // Web applications use names such as `oauth.client.id` too, so these are specific to Kafka only if the text uses Strimzi.
  const isStrimziOption = usesStrimzi && knownSetting.knownName.startsWith('oauth.')
  const location = isStrimziOption ? asKafkaSpecific(locate(knownSetting)) : locate(knownSetting)
  const belongsToAny = (addresses: readonly SettingLocation[]): boolean => addresses.some(address => belongsTo(location, address))
  if (knownSetting.kind !== 'registry') return belongsToAny(kafkaLocations)
  // In a text without any Kafka settings, there is nothing to compare with, so every setting of a schema registry is accepted.
  if (kafkaLocations.length === 0) return true
  // Otherwise, it must be next to the registry's address or next to Kafka's.
  return belongsToAny(registryLocations) || belongsToAny(kafkaLocations)
}
