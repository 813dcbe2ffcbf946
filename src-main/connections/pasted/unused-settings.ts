// A user can create a connection by pasting an application's configuration, which may describe other services too. This file finds
// the settings that were not applied although they may be part of Kafka's login, so that the user can be told about them.
// Settings are judged by how near they are to the "address", which is the setting with the bootstrap servers. For `events.brokers`:
// - `events.password` is next to it, and has been applied.
// - `mail.password` belongs to another service, and is ignored.
// - `events.pwd` is next to it, but its name is unknown, so it is reported.
import type { Setting } from './connection-draft.ts'
import { findLoginPart } from './security/login-names.ts'
import {
  asKafkaSpecific,
  belongsTo,
  isKafkaSetting,
  isNestedIn,
  locateByPrefix,
  type SettingLocation,
} from './setting-location.ts'
import { type KnownSetting, lookUpSetting, splitSettingName } from './setting-names.ts'
import { isBlank, isHostOrPort, isTlsSwitch } from './setting-predicates.ts'

export interface UnusedSetting {
  readonly setting: Setting
  /**
   * The examples assume the address `events.brokers`.
   * - `away from address`: one of Kafka's own names, such as `audit.kafka.sasl.password`.
   * - `beside another host`: next to both the address and another host, such as `events.password` beside `events.host`.
   * - `unsupported name`: next to the address, but with an unknown name, such as `events.pwd`.
   * - `nested in address prefix`: may belong to Kafka or to another service, such as `events.db.password`.
   */
  readonly reason: 'away from address' | 'beside another host' | 'unsupported name' | 'nested in address prefix'
}

interface ClassifiedSettings {
  /** The settings that have been applied: their names are known, and they belong to the address. */
  readonly inScope: readonly KnownSetting[]
  /** The settings with known names that have not been applied. */
  readonly outOfScope: readonly KnownSetting[]
  /** The settings with unknown names. */
  readonly unknownSettings: readonly Setting[]
  /** The settings that are next to both a Kafka address and another host, and whose names, such as `password`, would suit either. */
  readonly ambiguousSettings: ReadonlySet<KnownSetting>
  /** Where Kafka's settings are, which is usually where its addresses are. A location is a name's prefix and its section of the text. */
  readonly kafkaLocations: readonly SettingLocation[]
  /** True for the properties file of one of Kafka's Java tools. These ignore prefixed names too, so none is reported as misplaced. */
  readonly isJavaFile: boolean
}

export function findUnusedSettings(classifiedSettings: ClassifiedSettings): UnusedSetting[] {
  const { inScope, outOfScope, unknownSettings, ambiguousSettings, kafkaLocations, isJavaFile } = classifiedSettings
  const appliedNames = inScope.map(it => it.knownName)
  const misplacedLogins = isJavaFile ? [] : outOfScope.filter(it => isMisplacedLogin(it, appliedNames))
  // Ambiguous settings are worth reporting only if Kafka has no password of its own.
  const hasSaslPassword = appliedNames.some(name => /^sasl\.(?:jaas\.config|.*password)$/.test(name))
  const ambiguousLogins = hasSaslPassword ? [] : outOfScope.filter(it => ambiguousSettings.has(it) && mayBeLogin(it))
  // The remaining settings are reported only if they are near the address. The kind `client` leaves out those of the schema registry.
  const otherClientSettings = outOfScope
    .filter(it => it.kind === 'client' && !misplacedLogins.includes(it) && !ambiguousSettings.has(it))
    .map(it => it.setting)
  const remainingSettings = [...unknownSettings, ...otherClientSettings]
  return [
    ...misplacedLogins.map(({ setting }) => ({ setting, reason: 'away from address' }) as const),
    ...ambiguousLogins.map(({ setting }) => ({ setting, reason: 'beside another host' }) as const),
    ...remainingSettings.flatMap(setting => classifyNearbyLogin(setting, kafkaLocations) ?? []),
  ]
}

const mayBeLogin = (setting: KnownSetting): boolean => !isHostOrPort(setting) && !isTlsSwitch(setting) && !isBlank(setting)

/** Whether an out-of-scope setting is clearly Kafka's SASL setting or security protocol, and no setting of that name was applied. */
function isMisplacedLogin(knownSetting: KnownSetting, appliedNames: readonly string[]): boolean {
  const { knownName, setting } = knownSetting
  const isLogin = /^(?:sasl\.|security\.protocol)/.test(knownName)
  // A container's environment variable does not concern the clients outside that container.
  const isContainerVariable = setting.isContainer === true
  return isLogin && isKafkaSetting(knownSetting) && !isContainerVariable && !appliedNames.includes(knownName)
}

/** Classifies a user, password or mechanism by its position relative to the address. Returns undefined for other names or services. */
function classifyNearbyLogin(setting: Setting, kafkaLocations: readonly SettingLocation[]): UnusedSetting | undefined {
  const isUnset = ['', 'null'].includes(setting.value.trim())
  if (isUnset || findLoginPart(setting.name) === undefined) return undefined
  const location = locateLogin(setting)
  if (isNextToAddress(location, kafkaLocations)) return { setting, reason: 'unsupported name' }
  if (isNestedInAddress(location, kafkaLocations)) return { setting, reason: 'nested in address prefix' }
  return undefined
}

function isNextToAddress(location: SettingLocation, kafkaLocations: readonly SettingLocation[]): boolean {
  // A name is Kafka-specific if no other service would use it, such as `sasl.password`. Any other name, such as `password`, is generic.
  // A known generic name only gets here if it has already been found not to belong to the address.
  const isKnownGenericName = !location.isKafkaSpecific && lookUpSetting(location.setting) !== undefined
  if (isKnownGenericName) return false
  return kafkaLocations.some(address => belongsTo(location, address))
}

function isNestedInAddress(location: SettingLocation, kafkaLocations: readonly SettingLocation[]): boolean {
  // Without any location to compare with, every Kafka-specific name may be part of the login.
  if (kafkaLocations.length === 0) return location.isKafkaSpecific
  return kafkaLocations.some(address => isNestedIn(location, address))
}

/** Matches words such as `user`, `pwd`, `scram` and `saslpassword`. Both halves are optional. */
const credentialWord = /^(?:sasl|scram|plain)?(?:user(?:name)?|pass(?:word|wd)?|pwd?|secret|mech(?:anisms?)?)?$/
/** Matches the words that often accompany those, as in `user.name` or `password.file`. */
const accompanyingWord = /^(?:login|jaas|config|name|id|file|path|env)$/
const listIndex = /^\d+$/

/** Whether a word of a setting's name describes a part of a login, instead of naming a service. */
const isLoginWord = (word: string): boolean => credentialWord.test(word) || accompanyingWord.test(word) || listIndex.test(word)

/** The prefix is what precedes the trailing login words: `events` in `events.scram.user.name`. SASL and SCRAM imply Kafka. */
function locateLogin(setting: Setting): SettingLocation {
  const words = splitSettingName(setting)
  const prefixLength = words.findLastIndex(word => !isLoginWord(word)) + 1
  const location = locateByPrefix(setting, words.slice(0, prefixLength))
  const mentionsSasl = words.some(word => /^(?:sasl|scram)/.test(word))
  return mentionsSasl ? asKafkaSpecific(location) : location
}
