// A user can paste an application's configuration to create a connection. It may also have settings for other services, such as a database.
// This file decides whether a setting belongs to a Kafka *address*, which is a setting with bootstrap servers.
// A name is split into a *prefix* and a *known name*: `spring.mail` and `password`. The prefix gives the setting its *location*.
// Example: `events.password` and `sasl.mechanism` belong to the address `events.bootstrap.servers`. `mail.password` and a plain `password`
// do not. `events.db.password` does not either, but is *nested* in it.
import { isInProfile, type Setting } from './connection-draft.ts'
import { isJavaProperty, type KnownSetting, lookUpSetting } from './setting-names.ts'

export interface SettingLocation {
  readonly setting: Setting
  /** The words of the prefix that name a service: `mail` in `spring.mail.password`. Empty for `spring.kafka.password`. */
  readonly servicePath: readonly string[]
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
/** Matches any of the grouping words as a whole part of a dotted name. */
const grouping = new RegExp(String.raw`(?<=^|\.)(?:${groupingWords.trim().split(/\s+/).join('|')})(?=\.|$)`, 'g')
const kafkaProductName = /^(?:kafka|(?:lib)?rdkafka|confluent|ccloud|redpanda|msk)$/

/** Names that only Kafka's clients use, or that apply to the whole process. */
const kafkaOnlyName =
  /^(?:sasl|security|jaas|java|azure|bootstrap|command|client\.dns|basic\.auth|bearer\.auth|schema\.registry)\b|^krb5/
/** Names that are Kafka's only in Java's or Strimzi's own spelling: `SSL_KEYSTORE_PASSWORD` may well be that of a web server. */
const kafkaOnlyInJavaSpelling = /^(?:ssl\.(?:truststore|keystore|endpoint|key\.password|ca\.location)|ca\.crt|user\.(?:crt|key))/
/** Names that are Kafka's whatever their prefix, because no other service has them. */
const kafkaOnlyWithAnyPrefix = /^(?:security\.protocol|sasl\.jaas\.config)$/

export const startsWith = (path: readonly string[], start: readonly string[]): boolean =>
  start.every((part, index) => path[index] === part)

/** Locates a setting by its prefix alone, such as `spring.mail` in `spring.mail.password`. This also works for an unknown name. */
export function locateByPrefix(setting: Setting, prefix: readonly string[]): SettingLocation {
  const dottedPrefix = prefix.join('.')
  const words = removeGroupingWords(dottedPrefix)
  const hasKafkaPrefix = words.some(word => kafkaProductName.test(word))
  const prefixEndsWithSasl = /\bsasl$/.test(dottedPrefix)
  return {
    setting,
    servicePath: words.filter(word => !kafkaProductName.test(word)),
    isKafkaSpecific: hasKafkaPrefix || prefixEndsWithSasl,
    hasKafkaPrefix,
  }
}

export const asKafkaSpecific = (location: SettingLocation): SettingLocation => ({ ...location, isKafkaSpecific: true })

/** Locates a setting by its prefix, and by whether only Kafka uses its known name. */
export function locate({ setting, prefix, knownName }: KnownSetting): SettingLocation {
  // Confluent's examples call the Kafka credentials CLUSTER_API_KEY and CLUSTER_API_SECRET, so there `cluster` means `kafka`.
  const isConfluentKey = prefix.join('.') === 'cluster' && knownName.startsWith('api.')
  const location = locateByPrefix(setting, isConfluentKey ? ['kafka'] : prefix)
  const hasKafkaName = kafkaOnlyName.test(knownName) || (kafkaOnlyInJavaSpelling.test(knownName) && isJavaProperty(setting))
  return hasKafkaName ? asKafkaSpecific(location) : location
}

/** `admin` is a grouping word only in `kafka.admin`. Elsewhere, as in `admin.password`, it may name a service. */
function removeGroupingWords(dottedPrefix: string): string[] {
  const remainingPrefix = dottedPrefix.replace(/(?<=kafka\.)admin\b/, '').replace(grouping, '')
  return remainingPrefix.split('.').filter(word => word !== '')
}

/** True if a setting is recognisably Kafka's even without an address next to it. */
export function isKafkaSetting(knownSetting: KnownSetting): boolean {
  const { servicePath, isKafkaSpecific, hasKafkaPrefix } = locate(knownSetting)
  return hasKafkaPrefix || (isKafkaSpecific && servicePath.length === 0) || kafkaOnlyWithAnyPrefix.test(knownSetting.knownName)
}

/**
 * True if `setting` cannot apply to `other`, because it is in another *section* of the pasted text. That is the case if its section is a
 * Spring profile or an ini section, or if the two are in different containers. Other sections, such as two commands, share their settings.
 */
export function isHiddenFrom(setting: Setting, other: Setting): boolean {
  if (setting.section === other.section) return false
  return isInProfile(setting) || (setting.isContainer === true && other.isContainer === true)
}

/**
 * True if the setting applies to the address. A name that only Kafka uses may have a shorter prefix than the address, so a plain
 * `sasl.mechanism` applies to `events.bootstrap.servers`. A generic name, such as `password`, must be right next to the address.
 */
export function belongsTo(location: SettingLocation, address: SettingLocation): boolean {
  if (isHiddenFrom(location.setting, address.setting)) return false
  const hasSameOrBroaderService = startsWith(address.servicePath, location.servicePath)
  if (!hasSameOrBroaderService) return false
  return location.isKafkaSpecific || isNextTo(location, address)
}

/** True if a generic setting is in the same section as the address, and has the same service. */
function isNextTo(location: SettingLocation, address: SettingLocation): boolean {
  // Beside `KAFKA_BROKERS`, Kafka's password would be `KAFKA_PASSWORD`, so a plain `PASSWORD` belongs to another service.
  if (address.hasKafkaPrefix) return false
  return location.setting.section === address.setting.section && hasSameService(location, address)
}

function hasSameService({ setting, servicePath }: SettingLocation, address: SettingLocation): boolean {
  const hasSamePath = servicePath.length === address.servicePath.length && startsWith(address.servicePath, servicePath)
  if (!hasSamePath) return false
  if (servicePath.length > 0) return true
  // Neither names a service, so their full prefixes decide: `CLIENT_PASSWORD` belongs to `CLIENT_BROKERS`, but not to `BROKERS`.
  return startsWith(findPrefix(address.setting), findPrefix(setting))
}

const findPrefix = (setting: Setting): readonly string[] => lookUpSetting(setting)?.prefix ?? []

/**
 * True if the setting's service path starts with the address's, as with `events.db.password` and `events.bootstrap.servers`. Such a
 * setting may be Kafka's or another service's, so it is reported but not applied.
 */
export function isNestedIn(location: SettingLocation, address: SettingLocation): boolean {
  if (isHiddenFrom(location.setting, address.setting)) return false
  return location.hasKafkaPrefix ? isNestedByKafkaPrefix(location, address) : isNestedByServiceName(location, address)
}

/**
 * The last word of the address's service path is ignored, because it may not name a service at all. For example, `kafka.seed_brokers` has
 * the service path `seed`, but `kafka.login.password` should still count as nested in it.
 */
function isNestedByKafkaPrefix(location: SettingLocation, address: SettingLocation): boolean {
  const pathWithoutLastWord = address.servicePath.slice(0, -1)
  return startsWith(location.servicePath, pathWithoutLastWord)
}

/** A setting without `kafka` in its prefix can only be nested in an address like `events.brokers`, which has no `kafka` either. */
function isNestedByServiceName(location: SettingLocation, address: SettingLocation): boolean {
  if (address.hasKafkaPrefix || address.servicePath.length === 0) return false
  const isInSameSection = location.setting.section === address.setting.section
  return isInSameSection && startsWith(location.servicePath, address.servicePath)
}
