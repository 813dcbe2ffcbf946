// A user can create a connection by pasting an application's configuration, which may describe other services too. This file finds
// the settings that were not applied although they may be part of Kafka's login, so that the user can be told about them.
// The "address" is the setting with the bootstrap servers, such as `events.brokers`. Other settings are judged by their "location",
// which is their prefix and their section of the text. `events.password` is next to that address, so it is "in scope" and is applied.
// `mail.password` is "out of scope". `events.pwd` is neither, because its name is unknown.
// A name is "Kafka-specific" if no other service would use it, such as `sasl.password`. A name such as `password` is "generic".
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
  readonly inScope: readonly KnownSetting[]
  readonly outOfScope: readonly KnownSetting[]
  readonly unknownSettings: readonly Setting[]
  /** The settings with generic names that are next to both a Kafka address and another host. */
  readonly ambiguousSettings: ReadonlySet<KnownSetting>
  /** Where Kafka's settings are in the pasted text. These are usually the locations of its addresses. */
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
  // Client settings are those for connecting to the brokers, as opposed to the schema registry.
  const otherClientSettings = outOfScope
    .filter(it => it.kind === 'client' && !misplacedLogins.includes(it) && !ambiguousSettings.has(it))
    .map(it => it.setting)
  return [
    ...misplacedLogins.map(({ setting }) => ({ setting, reason: 'away from address' }) as const),
    ...ambiguousLogins.map(({ setting }) => ({ setting, reason: 'beside another host' }) as const),
    ...[...unknownSettings, ...otherClientSettings].flatMap(setting => classifyNearbyLogin(setting, kafkaLocations) ?? []),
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
  // A known generic name, such as `password`, only gets here if it has already been found to be out of scope.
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
