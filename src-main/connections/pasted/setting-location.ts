// Tells from a setting's prefix and section whose setting it is, and whether it belongs to a given Kafka address.
import { isInProfile, type Setting } from './connection-draft.ts'
import { isJavaProperty, type KnownSetting, lookUpSetting } from './setting-names.ts'

export interface SettingLocation {
  readonly setting: Setting
  /** The words of the prefix that say whose setting this is, such as `smtp` or `prod`. */
  readonly owner: readonly string[]
  /** True if the name has Kafka's prefix, or only Kafka's clients use it. Any other name, such as `password`, is generic. */
  readonly isKafkaSpecific: boolean
  /** True for `KAFKA_USER`, but not for `sasl.username`. */
  readonly hasKafkaPrefix: boolean
}

/** Prefixes of frameworks, and words that only group the settings of one client. They do not name a service. */
const groupingWords = String.raw`
  spring\.cloud(?:\.stream)? mp\.messaging\.connector\.smallrye (?:key|value)\.converter schema\.registry spring quarkus binder connector
  properties props configuration config conf settings options default common global general main
  consumer producer streams? clients? connection security authentication auth credentials sasl jaas`
const grouping = new RegExp(String.raw`(?<=^|\.)(?:${groupingWords.trim().split(/\s+/).join('|')})(?=\.|$)`, 'g')
const kafkaWord = /^(?:kafka|(?:lib)?rdkafka|confluent|ccloud|redpanda|msk)$/

/** Names that only Kafka's clients use, or that apply to the whole process. */
const kafkaName =
  /^(?:sasl|security|jaas|java|azure|bootstrap|command|client\.dns|basic\.auth|bearer\.auth|schema\.registry)\b|^krb5/
/** Names that are Kafka's only in Java's or Strimzi's own spelling: `SSL_KEYSTORE_PASSWORD` may well be that of a web server. */
const kafkaProperty = /^(?:ssl\.(?:truststore|keystore|endpoint|key\.password|ca\.location)|ca\.crt|user\.(?:crt|key))/
/** Names that no other service has, whatever their prefix. */
const unmistakableName = /^(?:security\.protocol|sasl\.jaas\.config)$/

export const startsWith = (path: readonly string[], start: readonly string[]): boolean =>
  start.every((part, index) => path[index] === part)

export function locate({ setting, prefix, knownName }: Pick<KnownSetting, 'setting' | 'prefix' | 'knownName'>): SettingLocation {
  const dottedPrefix = prefix.join('.')
  // Confluent's examples call the cluster's key CLUSTER_API_KEY.
  const isConfluentKey = dottedPrefix === 'cluster' && knownName.startsWith('api.')
  const words = isConfluentKey ? ['kafka'] : removeGroupingWords(dottedPrefix)
  const hasKafkaPrefix = words.some(word => kafkaWord.test(word))
  const hasKafkaName = kafkaName.test(knownName) || /\bsasl$/.test(dottedPrefix)
  const isKafkaProperty = kafkaProperty.test(knownName) && isJavaProperty(setting)
  return {
    setting,
    owner: words.filter(word => !kafkaWord.test(word)),
    isKafkaSpecific: hasKafkaPrefix || hasKafkaName || isKafkaProperty,
    hasKafkaPrefix,
  }
}

/** `admin` groups settings only after `kafka`. Elsewhere, it may name a service. */
function removeGroupingWords(dottedPrefix: string): string[] {
  const remaining = dottedPrefix.replace(/(?<=kafka\.)admin\b/, '').replace(grouping, '')
  return remaining.split('.').filter(word => word !== '')
}

/** True if a setting is recognisably Kafka's even without an address next to it. */
export function isKafkaSetting(known: KnownSetting): boolean {
  const { owner, isKafkaSpecific, hasKafkaPrefix } = locate(known)
  return hasKafkaPrefix || (isKafkaSpecific && owner.length === 0) || unmistakableName.test(known.knownName)
}

/** Profiles and containers do not see each other's settings. The variables of a program and the files of a manifest may. */
export function isHiddenFrom(setting: Setting, other: Setting): boolean {
  if (setting.section === other.section) return false
  return isInProfile(setting) || (setting.isContainer === true && other.isContainer === true)
}

/** Kafka's own names also apply from an enclosing prefix. A generic name must be right next to the address. */
export function belongsTo(location: SettingLocation, address: SettingLocation): boolean {
  if (isHiddenFrom(location.setting, address.setting) || !startsWith(address.owner, location.owner)) return false
  return location.isKafkaSpecific || isNextTo(location, address)
}

function isNextTo({ setting, owner }: SettingLocation, address: SettingLocation): boolean {
  // If the address needs Kafka's prefix, names without that prefix are those of other services.
  if (address.hasKafkaPrefix) return false
  if (owner.length !== address.owner.length || setting.section !== address.setting.section) return false
  // Without an owner, `AUTH_USER` and `CLIENT_PASSWORD` could be those of anything, unless the address has the same prefix.
  return owner.length > 0 || startsWith(findPrefix(address.setting), findPrefix(setting))
}

const findPrefix = (setting: Setting): readonly string[] => lookUpSetting(setting)?.prefix ?? []

/** Whether a setting is further inside the prefix of an address, where another service may be too. */
export function isNestedIn(location: SettingLocation, address: SettingLocation): boolean {
  if (isHiddenFrom(location.setting, address.setting)) return false
  // The last word of the address's prefix may be part of its name, as in `seed_brokers`.
  if (location.hasKafkaPrefix) return startsWith(location.owner, address.owner.slice(0, -1))
  const hasOwnPrefix = !address.hasKafkaPrefix && address.owner.length > 0
  return hasOwnPrefix && location.setting.section === address.setting.section && startsWith(location.owner, address.owner)
}
