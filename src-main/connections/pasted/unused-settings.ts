// Finds the pasted settings that were not applied, although they may be part of Kafka's login, so that the user can be told.
// It examines the settings with unknown names, and those that are out of scope: their name is known, but their prefix or section
// does not match that of a Kafka address.
import type { Setting } from './connection-draft.ts'
import { findLoginPart } from './login-names.ts'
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
  /** Where Kafka's settings are in the pasted text, usually at its addresses. A location is a setting's prefix and section. */
  readonly kafkaLocations: readonly SettingLocation[]
  /** True for a command's properties file. Kafka's tools ignore prefixed names there, so none is reported as misplaced. */
  readonly isJavaFile: boolean
}

export function findUnusedSettings(classifiedSettings: ClassifiedSettings): UnusedSetting[] {
  const { inScope, outOfScope, unknownSettings, ambiguousSettings, kafkaLocations, isJavaFile } = classifiedSettings
  const appliedNames = inScope.map(it => it.knownName)
  const misplacedLogins = isJavaFile ? [] : outOfScope.filter(it => isMisplacedLogin(it, appliedNames))
  // Ambiguous settings are worth reporting only if Kafka has no password of its own.
  const hasSaslPassword = appliedNames.some(name => /^sasl\.(?:jaas\.config|.*password)$/.test(name))
  const ambiguousLogins = hasSaslPassword ? [] : outOfScope.filter(it => ambiguousSettings.has(it) && mayBeLogin(it))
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

/** True for a SASL setting or protocol that is recognizably Kafka's, unless it belongs to another container or was applied elsewhere. */
function isMisplacedLogin(knownSetting: KnownSetting, appliedNames: readonly string[]): boolean {
  const { knownName, setting } = knownSetting
  const isLogin = /^(?:sasl\.|security\.protocol)/.test(knownName)
  return isLogin && isKafkaSetting(knownSetting) && !setting.isContainer && !appliedNames.includes(knownName)
}

/** Classifies a user, password or mechanism by its position relative to the address. Returns undefined for other names or services. */
function classifyNearbyLogin(setting: Setting, kafkaLocations: readonly SettingLocation[]): UnusedSetting | undefined {
  const isUnset = ['', 'null'].includes(setting.value.trim())
  if (isUnset || findLoginPart(setting.name) === undefined) return undefined
  const location = locateLogin(setting)
  // A known generic name, such as `password`, has already been compared with Kafka's locations and did not belong to any.
  const mayBeNextToAddress = location.isKafkaSpecific || lookUpSetting(setting) === undefined
  if (mayBeNextToAddress && kafkaLocations.some(address => belongsTo(location, address)))
    return { setting, reason: 'unsupported name' }
  // Without any location to compare with, every name that is specific to Kafka may be part of the login.
  const isNested =
    kafkaLocations.length === 0 ? location.isKafkaSpecific : kafkaLocations.some(address => isNestedIn(location, address))
  return isNested ? { setting, reason: 'nested in address prefix' } : undefined
}

/** Matches list indexes, and words that name a part of a login instead of a service, such as `user`, `saslpassword`, `pwd` or `file`. */
const loginWord =
  /^(?:\d*|(?:sasl|scram|plain)?(?:user(?:name)?|pass(?:word|wd)?|pwd?|secret|mech(?:anisms?)?)?|login|jaas|config|name|id|file|path|env)$/

/** The prefix is what precedes the trailing login words: `events` in `events.scram.user.name`. SASL and SCRAM imply Kafka. */
function locateLogin(setting: Setting): SettingLocation {
  const words = splitSettingName(setting)
  const prefixLength = words.findLastIndex(word => !loginWord.test(word)) + 1
  const location = locateByPrefix(setting, words.slice(0, prefixLength))
  const mentionsSasl = words.some(word => /^(?:sasl|scram)/.test(word))
  return mentionsSasl ? asKafkaSpecific(location) : location
}
