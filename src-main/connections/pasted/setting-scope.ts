// An application's configuration also has the passwords and TLS switches of its database, its mail server and so on. This module
// alone decides which settings belong to Kafka, by comparing their prefix and section with those of the Kafka address.
import type { Setting } from './connection-draft.ts'
import { describeSetting, isJavaProperty, type KnownSetting, lookUpSetting } from './setting-names.ts'

/** Prefixes of frameworks, and words that only group the settings of one client. They do not name a service. */
const grouping = new RegExp(
  String.raw`(?<=^|\.)(?:spring\.cloud(?:\.stream)?|mp\.messaging\.connector\.smallrye|(?:key|value)\.converter|schema\.registry|spring|quarkus|binder|` +
    String.raw`connector|properties|props|configuration|config|conf|settings|options|default|common|global|general|main|consumer|producer|streams?|clients?|connection|` +
    String.raw`security|authentication|auth|credentials|sasl|jaas)(?=\.|$)`,
  'g',
)
const kafkaWord = /^(?:kafka|confluent|ccloud|redpanda|msk)$/

/** Names that only Kafka's clients use, or that apply to the whole process. Any other name is generic. */
const kafkaName =
  /^(?:sasl|security|jaas|java|azure|bootstrap|command|client\.dns|basic\.auth|bearer\.auth|schema\.registry)\b|^krb5/
/** The same, but only in Java's or Strimzi's own spelling: `SSL_KEYSTORE_PASSWORD` may well be that of a web server. */
const kafkaProperty = /^(?:ssl\.(?:truststore|keystore|endpoint|key\.password|ca\.location)|ca\.crt|user\.(?:crt|key))/
/** Names that no other service has, whatever their prefix. */
const unmistakableName = /^(?:security\.protocol|sasl\.jaas\.config)$/

export const startsWith = (path: readonly string[], start: readonly string[]): boolean =>
  start.every((part, at) => path[at] === part)

interface Location {
  readonly setting: Setting
  /** The words of the prefix that say whose setting this is, such as `smtp` or `prod`. */
  readonly owner: readonly string[]
  /** True if the prefix, or the name itself, says that it is for Kafka. */
  readonly isForKafka: boolean
  readonly hasKafkaPrefix: boolean
}

function locate({ setting, prefix, known }: Pick<KnownSetting, 'setting' | 'prefix' | 'known'>): Location {
  const whole = prefix.join('.')
  // Confluent's examples call the cluster's key CLUSTER_API_KEY.
  const words = (whole === 'cluster' && known.startsWith('api.') ? 'kafka' : whole)
    .replace(/(?<=kafka\.)admin\b/, '')
    .replace(grouping, '')
    .split('.')
    .filter(word => word !== '')
  const hasKafkaPrefix = words.some(word => kafkaWord.test(word))
  const isKafkaName = kafkaName.test(known) || /\bsasl$/.test(whole) || (kafkaProperty.test(known) && isJavaProperty(setting))
  return {
    setting,
    owner: words.filter(word => !kafkaWord.test(word)),
    isForKafka: hasKafkaPrefix || isKafkaName,
    hasKafkaPrefix,
  }
}

/** True if a setting is recognisably Kafka's even without an address next to it. */
export function isKafkaSetting(known: KnownSetting): boolean {
  const { owner, isForKafka, hasKafkaPrefix } = locate(known)
  return hasKafkaPrefix || (isForKafka && owner.length === 0) || unmistakableName.test(known.known)
}

/** Profiles and containers do not see each other's settings. The variables of a program and the files of a manifest may. */
const areSeparate = (one: Setting, other: Setting): boolean =>
  one.section !== other.section &&
  (one.section?.startsWith('[') === true || (one.isContainer === true && other.isContainer === true))

/** Kafka's own names also apply from an enclosing prefix. A generic name must be right next to the address. */
function belongsTo(location: Location, address: Location): boolean {
  const { setting, owner, isForKafka } = location
  if (areSeparate(setting, address.setting) || !startsWith(address.owner, owner)) return false
  if (isForKafka) return true
  // Without an owner, `AUTH_USER` and `CLIENT_PASSWORD` could be those of anything.
  const isPrefixAllowed =
    owner.length > 0 || startsWith(lookUpSetting(address.setting)?.prefix ?? [], lookUpSetting(setting)?.prefix ?? [])
  return (
    !address.hasKafkaPrefix &&
    owner.length === address.owner.length &&
    setting.section === address.setting.section &&
    isPrefixAllowed
  )
}

/** Returns the settings that mark Kafka's scope: the addresses, or in a text without any, the best evidence that there is. */
function findAnchors(settings: readonly KnownSetting[], all: readonly Setting[]): readonly Location[] {
  const clients = settings.filter(({ kind }) => kind === 'client' || kind === 'address')
  // Bare names such as `host` and `password` are Kafka's only if nothing in the text suggests that they are one service's of several.
  const isOneService = all.every(({ name, section }) => section === all[0]?.section && !/kafka/i.test(name))
  const candidates = [
    clients.filter(({ kind }) => kind === 'address'),
    clients.filter(it => it.known === 'host' && isKafkaSetting(it)),
    clients.filter(it => isKafkaSetting(it) && locate(it).owner.length === 0),
    clients.filter(isKafkaSetting),
    isOneService ? clients.filter(({ prefix }) => prefix.every(word => word === 'default')) : [],
  ]
  return (candidates.find(found => found.length > 0) ?? []).slice(0, anchorsMax).map(locate)
}

/** Bounds the work, since each setting is compared with every anchor. */
const anchorsMax = 200

export interface Scope {
  /** The settings to apply. */
  readonly settings: readonly KnownSetting[]
  readonly withoutEffect: readonly Setting[]
  /** Those with Kafka's prefix come first. */
  readonly unknown: readonly Setting[]
  readonly outOfScope: readonly Setting[]
  readonly problems: readonly string[]
}

/** Sorts the settings of one cluster by whether they are meant for Kafka. Outside of sections, one that `isLiteral` always is. */
export function selectInScope(all: readonly Setting[], isLiteral: (setting: Setting) => boolean): Scope {
  const known = all.flatMap(setting => lookUpSetting(setting) ?? [])
  const anchors = findAnchors(known, all)
  const registries = known
    .filter(it => /^schema\.registry(?:\.url)?$/.test(it.known))
    .slice(0, anchorsMax)
    .map(locate)
  const hasAddress = known.some(({ kind }) => kind === 'address')
  // Web applications use the same names as Strimzi for their own logins.
  const usesStrimzi = known.some(it => it.known === 'oauth.token.endpoint.uri' || it.setting.value.includes('io.strimzi.'))
  const isInScope = (one: KnownSetting): boolean => {
    if (hasAddress && (one.known === 'host' || one.known === 'port')) return false
    const location = { ...locate(one), ...(usesStrimzi && one.known.startsWith('oauth.') ? { isForKafka: true } : {}) }
    const scopes = one.kind === 'registry' ? [...anchors, ...registries, ...(anchors.length === 0 ? [location] : [])] : anchors
    const isProperty = isLiteral(one.setting) && (one.setting.section ?? one.setting.subject) === undefined
    return one.kind === 'address' || isProperty || scopes.some(anchor => belongsTo(location, anchor))
  }
  const effective = known.filter(({ kind }) => kind !== 'without-effect')
  const inScope = new Set(effective.filter(isInScope))
  const outside = effective.filter(it => !inScope.has(it))
  const names = new Set([...inScope].map(it => it.known))
  const isStray = (one: KnownSetting): boolean =>
    !names.has(one.known) && !one.setting.isContainer && isKafkaSetting(one) && /^(?:sasl\.|security\.protocol)/.test(one.known)
  const unknown = all.filter(setting => lookUpSetting(setting) === undefined)
  return {
    settings: [...inScope].filter(it => isLiteral(it.setting) || !isBlank(it)),
    withoutEffect: known.filter(({ kind }) => kind === 'without-effect').map(({ setting }) => setting),
    unknown: unknown.toSorted((a, b) => Number(/kafka/i.test(b.name)) - Number(/kafka/i.test(a.name))),
    outOfScope: outside.map(({ setting }) => setting),
    problems: (all.some(isLiteral) ? [] : outside.filter(isStray)).map(
      ({ setting }) =>
        `${describeSetting(setting)} was not used, because it is not in the prefix or section of the Kafka address.`,
    ),
  }
}

/** Templates leave unused settings empty. Only for a few settings does an empty value mean something. */
const isBlank = ({ setting, known, kind }: KnownSetting): boolean =>
  setting.value.trim() === '' && kind !== 'address' && !/^(?:ssl|tls)$|algorithm$/.test(known)
