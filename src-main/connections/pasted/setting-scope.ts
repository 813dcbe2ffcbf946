// An application's configuration also has the passwords and TLS switches of its database, its mail server and so on. This module
// decides which pasted settings are in scope, which means that they are meant for Kafka.
// - A setting is known if its name ends with one that Kafka's clients use. That ending is its `knownName`.
// - A known setting is in scope if its prefix and section match those of an anchor. Normally, the anchors are the Kafka addresses.
// Example: with the anchor `events.bootstrap.servers`, `events.password` is in scope, `mail.password` is out of scope, and
// `events.color` is unknown.
import type { Setting } from './connection-draft.ts'
import { type Anchors, findKafkaAnchors, findRegistryAnchors, mentionsKafka } from './setting-anchors.ts'
import { asKafkaSpecific, belongsTo, locate, type SettingLocation } from './setting-location.ts'
import { type KnownSetting, lookUpSetting } from './setting-names.ts'
import { isBlank, isHostOrPort, isTlsSwitch } from './setting-predicates.ts'
import { isTlsHint } from './tls-hints.ts'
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

/** True for one of Java's own property names in a command's file. Such a setting is treated as Kafka's tools would treat it. */
type FollowsJavaRules = (setting: Setting) => boolean

/** What the rules need to know about the text as a whole. */
interface ScopeContext {
  readonly kafkaAnchors: Anchors
  readonly registryAnchors: Anchors
  readonly hasAddress: boolean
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
  const { kafkaAnchors: anchors, ambiguousSettings } = context
  const tlsHints = new Set(allSettings.filter(setting => isTlsHint(setting, anchors)))

  const connectionSettings = knownSettings.filter(it => it.kind !== 'without-effect')
  const { inScope, outOfScope } = splitByScope(connectionSettings, tlsHints, context)
  const isJavaFile = allSettings.some(followsJavaRules)
  return {
    settings: inScope.filter(it => followsJavaRules(it.setting) || !isBlank(it)),
    withoutEffect: knownSettings.filter(it => it.kind === 'without-effect').map(it => it.setting),
    unknown: unknownSettings.toSorted((a, b) => Number(mentionsKafka(b)) - Number(mentionsKafka(a))),
    outOfScope: outOfScope.map(it => it.setting),
    tlsHints: [...tlsHints],
    unused: findUnusedSettings({ inScope, outOfScope, unknownSettings, ambiguousSettings, anchors, isJavaFile }),
  }
}

function createContext(
  knownSettings: readonly KnownSetting[],
  allSettings: readonly Setting[],
  followsJavaRules: FollowsJavaRules,
): ScopeContext {
  const kafkaAnchors = findKafkaAnchors(knownSettings, allSettings)
  const hasAddress = knownSettings.some(it => it.kind === 'address')
  return {
    kafkaAnchors,
    registryAnchors: findRegistryAnchors(knownSettings),
    hasAddress,
    usesStrimzi: knownSettings.some(
      it => it.knownName === 'oauth.token.endpoint.uri' || it.setting.value.includes('io.strimzi.'),
    ),
    ambiguousSettings: new Set(hasAddress ? findAmbiguousSettings(knownSettings, kafkaAnchors) : []),
    followsJavaRules,
  }
}

/**
 * Returns the settings with generic names that are next to both a Kafka address and another host or port. For example, beside
 * `brokers=a:9092` and `host=db`, a `password` may be that of either.
 */
function findAmbiguousSettings(knownSettings: readonly KnownSetting[], addresses: Anchors): readonly KnownSetting[] {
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
 * Kafka's settings are in scope. If none of them decides the protocol, so is a general switch such as `TLS_ENABLED=true`, because
 * turning TLS on by mistake cannot leak a secret.
 */
function splitByScope(
  settings: readonly KnownSetting[],
  tlsHints: ReadonlySet<Setting>,
  context: ScopeContext,
): Record<'inScope' | 'outOfScope', readonly KnownSetting[]> {
  const kafkaSettings = settings.filter(it => isMeantForKafka(it, context))
  const tlsSwitches = settings.filter(it => isTlsSwitch(it) && tlsHints.has(it.setting) && !it.setting.isExpression)
  const inScope = new Set(kafkaSettings.some(decidesProtocol) ? kafkaSettings : [...kafkaSettings, ...tlsSwitches])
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
  const isOutsideSections = setting.section === undefined && setting.subject === undefined
  if (isOutsideSections && context.followsJavaRules(setting)) return true
  if (context.ambiguousSettings.has(knownSetting)) return false
  return belongsToAnchor(knownSetting, context)
}

function belongsToAnchor(knownSetting: KnownSetting, { kafkaAnchors, registryAnchors, usesStrimzi }: ScopeContext): boolean {
  // Web applications use names such as `oauth.client.id` too, so these are specific to Kafka only if the text uses Strimzi.
  const isStrimziOption = usesStrimzi && knownSetting.knownName.startsWith('oauth.')
  const location = isStrimziOption ? asKafkaSpecific(locate(knownSetting)) : locate(knownSetting)
  const belongsToAny = (anchors: Anchors): boolean => anchors.some(anchor => belongsTo(location, anchor))
  if (knownSetting.kind !== 'registry') return belongsToAny(kafkaAnchors)
  // A registry's setting may be next to the registry's address or Kafka's. In a text without Kafka's settings, it is its own anchor.
  const fallbackAnchors = kafkaAnchors.length === 0 ? [location] : kafkaAnchors
  return belongsToAny(registryAnchors) || belongsToAny(fallbackAnchors)
}
