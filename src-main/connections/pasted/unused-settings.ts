// Finds the pasted settings that were not applied, although they may be part of Kafka's login, so that the user can be told.
// A setting is out of scope if its name is known, but its prefix or section does not match an anchor, which is a Kafka address.
// `UnusedSetting.reason` has an example for each case.
import type { Setting } from './connection-draft.ts'
import { findLoginPart } from './login-names.ts'
import type { Anchors } from './setting-anchors.ts'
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
   * - `misplaced`: one of Kafka's own names, away from the address, such as `audit.kafka.sasl.password`.
   * - `ambiguous`: next to both the address and another host, such as `events.password` beside `events.host`.
   * - `adjacent`: an unsupported name next to the address, such as `events.pwd`.
   * - `nested`: below the prefix of the address, where another service may be too, such as `events.db.password`.
   */
  readonly reason: 'misplaced' | 'ambiguous' | 'adjacent' | 'nested'
}

interface SortedSettings {
  readonly inScope: readonly KnownSetting[]
  readonly outOfScope: readonly KnownSetting[]
  readonly unknownSettings: readonly Setting[]
  /** The settings with generic names that are next to both a Kafka address and another host. */
  readonly ambiguousSettings: ReadonlySet<KnownSetting>
  readonly anchors: Anchors
  /** True for a command's properties file. Kafka's tools ignore prefixed names there, so none is reported as misplaced. */
  readonly isJavaFile: boolean
}

export function findUnusedSettings(sortedSettings: SortedSettings): UnusedSetting[] {
  const { inScope, outOfScope, unknownSettings, ambiguousSettings, anchors, isJavaFile } = sortedSettings
  const appliedNames = inScope.map(it => it.knownName)
  const misplacedLogins = isJavaFile ? [] : outOfScope.filter(it => isMisplacedLogin(it, appliedNames))
  // Ambiguous settings are worth reporting only if Kafka has no password of its own.
  const hasSaslPassword = appliedNames.some(name => /^sasl\.(?:jaas\.config|.*password)$/.test(name))
  const ambiguousLogins = hasSaslPassword ? [] : outOfScope.filter(it => ambiguousSettings.has(it) && mayBeLogin(it))
  const otherClientSettings = outOfScope
    .filter(it => it.kind === 'client' && !misplacedLogins.includes(it) && !ambiguousSettings.has(it))
    .map(it => it.setting)
  return [
    ...misplacedLogins.map(({ setting }) => ({ setting, reason: 'misplaced' }) as const),
    ...ambiguousLogins.map(({ setting }) => ({ setting, reason: 'ambiguous' }) as const),
    ...[...unknownSettings, ...otherClientSettings].flatMap(setting => classifyNearbyLogin(setting, anchors) ?? []),
  ]
}

const mayBeLogin = (setting: KnownSetting): boolean => !isHostOrPort(setting) && !isTlsSwitch(setting) && !isBlank(setting)

/** True for one of Kafka's own login settings, unless a setting with the same known name was applied or it is a container's. */
function isMisplacedLogin(knownSetting: KnownSetting, appliedNames: readonly string[]): boolean {
  const { knownName, setting } = knownSetting
  const isLogin = /^(?:sasl\.|security\.protocol)/.test(knownName)
  return isLogin && isKafkaSetting(knownSetting) && !setting.isContainer && !appliedNames.includes(knownName)
}

/** Classifies a user, password or mechanism as adjacent or nested. Returns undefined for other names and other services. */
function classifyNearbyLogin(setting: Setting, anchors: Anchors): UnusedSetting | undefined {
  const isUnset = ['', 'null'].includes(setting.value.trim())
  if (isUnset || findLoginPart(setting.name) === undefined) return undefined
  const location = locateLogin(setting)
  // A known generic name, such as `password`, has already been compared with the anchors and did not belong to any.
  const canBeAdjacent = location.isKafkaSpecific || lookUpSetting(setting) === undefined
  if (canBeAdjacent && anchors.some(anchor => belongsTo(location, anchor))) return { setting, reason: 'adjacent' }
  const isNested = anchors.length === 0 ? location.isKafkaSpecific : anchors.some(anchor => isNestedIn(location, anchor))
  return isNested ? { setting, reason: 'nested' } : undefined
}

/** Words that name or group the parts of a login, and list indexes. They do not name a service. */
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
