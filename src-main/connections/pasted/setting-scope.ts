// An application's configuration also has the passwords and TLS switches of its database, its mail server and so on. This module
// alone decides which settings belong to Kafka, by comparing their prefix and section with those of the Kafka address.
import type { Setting } from './connection-draft.ts'
import { findLoginPart } from './login-names.ts'
import {
  belongsTo,
  isHiddenFrom,
  isKafkaSetting,
  isNestedIn,
  locate,
  type SettingLocation,
  startsWith,
} from './setting-location.ts'
import { type KnownSetting, lookUpSetting, splitSettingName } from './setting-names.ts'
import { applyTlsSwitch, isSwitchedOn } from './tls-settings.ts'

export interface ScopedSettings {
  /** The settings to apply. */
  readonly settings: readonly KnownSetting[]
  readonly withoutEffect: readonly Setting[]
  /** The unknown settings. Those with `kafka` in their name come first. */
  readonly unknown: readonly Setting[]
  readonly outOfScope: readonly Setting[]
  /** Settings that suggest TLS and have no other owner, whether or not they are applied. */
  readonly tlsHints: readonly Setting[]
  readonly unused: readonly UnusedSetting[]
}

/** A setting that is not applied, although it may be part of Kafka's login. */
export interface UnusedSetting {
  readonly setting: Setting
  /**
   * `misplaced`: Kafka's own name, away from the address. `ambiguous`: next to both the address and another host. `adjacent`: an
   * unsupported name next to the address. `nested`: further inside the prefix of the address, where another service may be too.
   */
  readonly reason: 'misplaced' | 'ambiguous' | 'adjacent' | 'nested'
}

/** The settings that mark where Kafka's settings are: its addresses, or in a text without any, the best evidence that there is. */
type Anchors = readonly SettingLocation[]

/** What the rules need to know about the text as a whole. */
interface ScopeContext {
  readonly anchors: Anchors
  /** The addresses of schema registries. */
  readonly registries: Anchors
  readonly hasAddress: boolean
  readonly usesStrimzi: boolean
  /** The settings with generic names that are next to both a Kafka address and another host. */
  readonly ambiguous: ReadonlySet<KnownSetting>
  readonly followsJavaRules: (setting: Setting) => boolean
}

/** Bounds the work, since each setting is compared with every anchor. */
const anchorsMax = 200

/** Sorts the settings of one cluster by whether they are meant for Kafka. Outside of sections, one that `followsJavaRules` always is. */
export function selectInScope(all: readonly Setting[], followsJavaRules: (setting: Setting) => boolean): ScopedSettings {
  const known = all.flatMap(setting => lookUpSetting(setting) ?? [])
  const unknown = all.filter(setting => lookUpSetting(setting) === undefined)
  const context = createContext(known, all, followsJavaRules)
  const tlsHints = new Set(all.filter(setting => suggestsTls(setting, context.anchors)))

  const effective = known.filter(it => it.kind !== 'without-effect')
  const owned = effective.filter(it => isInScope(it, context))
  // Switching TLS on leaks nothing, so a switch without an owner counts unless Kafka's own settings decide.
  const ownerlessSwitches = effective.filter(it => isTlsSwitch(it) && tlsHints.has(it.setting) && !it.setting.isExpression)
  const inScope = new Set(owned.some(decidesProtocol) ? owned : [...owned, ...ownerlessSwitches])
  const outOfScope = effective.filter(it => !inScope.has(it))

  const appliedNames = [...inScope].map(it => it.knownName)
  const isJavaFile = all.some(followsJavaRules)
  const misplaced = isJavaFile ? [] : outOfScope.filter(it => isMisplacedLogin(it, appliedNames))
  const ambiguous = findAmbiguousLogin(outOfScope, appliedNames, context)
  const remaining = outOfScope.filter(it => it.kind === 'client' && !misplaced.includes(it) && !context.ambiguous.has(it))
  return {
    settings: [...inScope].filter(it => followsJavaRules(it.setting) || !isBlank(it)),
    withoutEffect: toSettings(known.filter(it => it.kind === 'without-effect')),
    unknown: unknown.toSorted((a, b) => Number(mentionsKafka(b)) - Number(mentionsKafka(a))),
    outOfScope: toSettings(outOfScope),
    tlsHints: [...tlsHints],
    unused: [
      ...misplaced.map(({ setting }) => ({ setting, reason: 'misplaced' }) as const),
      ...ambiguous.map(({ setting }) => ({ setting, reason: 'ambiguous' }) as const),
      ...[...unknown, ...toSettings(remaining)].flatMap(setting => classifyUnusedLogin(setting, context.anchors) ?? []),
    ],
  }
}

const toSettings = (known: readonly KnownSetting[]): Setting[] => known.map(it => it.setting)
const mentionsKafka = ({ name }: Setting): boolean => /kafka/i.test(name)
const isHostOrPort = ({ knownName }: KnownSetting): boolean => knownName === 'host' || knownName === 'port'
const isTlsSwitch = ({ apply }: KnownSetting): boolean => apply === applyTlsSwitch
const decidesProtocol = (known: KnownSetting): boolean =>
  (isTlsSwitch(known) || known.knownName === 'security.protocol') && !isBlank(known)

/** Templates leave unused settings empty. Only for a few settings does an empty value mean something. */
function isBlank({ setting, knownName, kind }: KnownSetting): boolean {
  const isEmptyMeaningful = kind === 'address' || /^(?:ssl|tls)$|algorithm$/.test(knownName)
  return setting.value.trim() === '' && !isEmptyMeaningful
}

function createContext(
  known: readonly KnownSetting[],
  all: readonly Setting[],
  followsJavaRules: ScopeContext['followsJavaRules'],
): ScopeContext {
  const anchors = findAnchors(known, all)
  const registryUrls = known.filter(it => /^schema\.registry(?:\.url)?$/.test(it.knownName))
  const hasAddress = known.some(it => it.kind === 'address')
  return {
    anchors,
    registries: registryUrls.slice(0, anchorsMax).map(locate),
    hasAddress,
    usesStrimzi: known.some(it => it.knownName === 'oauth.token.endpoint.uri' || it.setting.value.includes('io.strimzi.')),
    ambiguous: new Set(hasAddress ? findNextToOtherHost(known, anchors) : []),
    followsJavaRules,
  }
}

function findAnchors(known: readonly KnownSetting[], all: readonly Setting[]): Anchors {
  const clientSettings = known.filter(({ kind }) => kind === 'client' || kind === 'address')
  const kafkaSettings = clientSettings.filter(isKafkaSetting)
  // Bare names such as `host` and `password` are Kafka's only if nothing in the text suggests several services.
  const isOneService = all.every(it => it.section === all[0]?.section && !mentionsKafka(it))
  const bareSettings = clientSettings.filter(({ prefix }) => prefix.every(word => word === 'default'))
  const bestFirst = [
    clientSettings.filter(it => it.kind === 'address'),
    kafkaSettings.filter(it => it.knownName === 'host'),
    kafkaSettings.filter(it => locate(it).owner.length === 0),
    kafkaSettings,
    isOneService ? bareSettings : [],
  ]
  const best = bestFirst.find(candidates => candidates.length > 0) ?? []
  return best.slice(0, anchorsMax).map(locate)
}

/** Returns the settings with generic names that may as well belong to a separate host or port next to a Kafka address. */
function findNextToOtherHost(known: readonly KnownSetting[], addresses: Anchors): readonly KnownSetting[] {
  const located = known.filter(it => it.kind === 'client').map(it => ({ ...locate(it), known: it }))
  const generic = located.filter(it => !it.isKafkaSpecific)
  return addresses.flatMap(address => {
    const neighbours = generic.filter(it => belongsTo(it, address)).map(it => it.known)
    const findValue = (name: string) => neighbours.find(it => it.knownName === name)?.setting.value.trim()
    const host = findValue('host')
    const port = findValue('port')
    if (host === undefined && port === undefined) return []
    const repeatsAddress = address.setting.value.includes(`${host}:${port}`)
    return repeatsAddress ? [] : neighbours
  })
}

function isInScope(known: KnownSetting, context: ScopeContext): boolean {
  const { setting, knownName, kind } = known
  const { anchors, registries } = context
  if (kind === 'address') return true
  if (context.hasAddress && isHostOrPort(known)) return false
  const isOutsideSections = setting.section === undefined && setting.subject === undefined
  if (isOutsideSections && context.followsJavaRules(setting)) return true
  if (context.ambiguous.has(known)) return false
  // Web applications use the same names as Strimzi for their own logins, so these are Kafka's only if the text uses Strimzi.
  const isStrimziOption = context.usesStrimzi && knownName.startsWith('oauth.')
  const location = isStrimziOption ? { ...locate(known), isKafkaSpecific: true } : locate(known)
  const belongsToAny = (candidates: Anchors): boolean => candidates.some(anchor => belongsTo(location, anchor))
  if (kind !== 'registry') return belongsToAny(anchors)
  // In a text without Kafka's settings, a registry's setting is its own anchor.
  return belongsToAny(registries) || belongsToAny(anchors.length === 0 ? [location] : anchors)
}

/** True for a setting that suggests TLS and that no other service owns, such as `TLS_ENABLED=true`. Its name may be unknown. */
function suggestsTls(setting: Setting, anchors: Anchors): boolean {
  const words = splitSettingName(setting).filter(word => !/^(?:use|enabled?|require)$/.test(word))
  const tlsIndex = words.findIndex(word => word === 'ssl' || word === 'tls')
  const isForRegistry = words.join('.').includes('schema.registry')
  if (tlsIndex < 0 || isForRegistry || !isSwitchedOn(setting.value)) return false
  const { owner } = locate({ setting, prefix: words.slice(0, tlsIndex), knownName: '' })
  if (owner.length === 0 && !setting.section) return true
  // A container may get its variables from another manifest, such as a ConfigMap.
  const isVariable = /^[A-Z_]+$/.test(setting.name)
  const isVisibleTo = (other: Setting): boolean =>
    isVariable ? !isHiddenFrom(setting, other) : setting.section === other.section
  return anchors.some(anchor => startsWith(anchor.owner, owner) && isVisibleTo(anchor.setting))
}

/** True for one of Kafka's own login settings that is out of scope, and that no applied setting replaces. */
function isMisplacedLogin(known: KnownSetting, appliedNames: readonly string[]): boolean {
  const isLogin = /^(?:sasl\.|security\.protocol)/.test(known.knownName)
  return isLogin && isKafkaSetting(known) && !known.setting.isContainer && !appliedNames.includes(known.knownName)
}

/** Ambiguous settings are worth reporting only if Kafka has no password of its own. */
function findAmbiguousLogin(
  outOfScope: readonly KnownSetting[],
  appliedNames: readonly string[],
  { ambiguous }: ScopeContext,
): readonly KnownSetting[] {
  const hasOwnPassword = appliedNames.some(name => /^sasl\.(?:jaas\.config|.*password)$/.test(name))
  if (hasOwnPassword) return []
  return outOfScope.filter(it => ambiguous.has(it) && !isHostOrPort(it) && !isTlsSwitch(it) && !isBlank(it))
}

/** Words that name or group the parts of a login, and list indexes. They do not name a service. */
const loginWord =
  /^(?:\d*|(?:sasl|scram|plain)?(?:user(?:name)?|pass(?:word|wd)?|pwd?|secret|mech(?:anisms?)?)?|login|jaas|config|name|id|file|path|env)$/

/** Relates the name of a user, password or mechanism to the Kafka addresses. Undefined for other names and other services. */
function classifyUnusedLogin(setting: Setting, anchors: Anchors): UnusedSetting | undefined {
  const isUnset = ['', 'null'].includes(setting.value.trim())
  if (isUnset || findLoginPart(setting.name) === undefined) return undefined
  const words = splitSettingName(setting)
  const prefixLength = words.findLastIndex(word => !loginWord.test(word)) + 1
  const hasSaslWord = words.some(word => /^(?:sasl|scram)/.test(word))
  const location = locate({ setting, prefix: words.slice(0, prefixLength), knownName: hasSaslWord ? 'sasl' : '' })
  const canBeAdjacent = location.isKafkaSpecific || lookUpSetting(setting) === undefined
  if (canBeAdjacent && anchors.some(anchor => belongsTo(location, anchor))) return { setting, reason: 'adjacent' }
  const isNested = anchors.length === 0 ? location.isKafkaSpecific : anchors.some(anchor => isNestedIn(location, anchor))
  return isNested ? { setting, reason: 'nested' } : undefined
}
