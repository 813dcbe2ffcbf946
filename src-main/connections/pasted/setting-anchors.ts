// An anchor is a setting that shows where Kafka's settings are in a pasted text. Other settings are applied only if their prefix and
// section match those of an anchor. Normally, the anchors are the Kafka addresses.
// Example: in a text with `events.bootstrap.servers`, that setting is the anchor. In a text with only `KAFKA_USER` and `DB_USER`,
// the anchor is `KAFKA_USER`.
import type { Setting } from './connection-draft.ts'
import { isKafkaSetting, locate, type SettingLocation } from './setting-location.ts'
import type { KnownSetting } from './setting-names.ts'

export type Anchors = readonly SettingLocation[]

/** Bounds the work, since each setting is compared with every anchor. */
const anchorsMax = 200

export const mentionsKafka = ({ name }: Setting): boolean => /kafka/i.test(name)

/** Returns the Kafka addresses, or in a text without any, the settings that are most likely Kafka's. */
export function findKafkaAnchors(knownSettings: readonly KnownSetting[], allSettings: readonly Setting[]): Anchors {
  const clientSettings = knownSettings.filter(({ kind }) => kind === 'client' || kind === 'address')
  const addresses = clientSettings.filter(it => it.kind === 'address')
  const kafkaSettings = clientSettings.filter(isKafkaSetting)
  const kafkaHosts = kafkaSettings.filter(it => it.knownName === 'host')
  // For example `spring.kafka.sasl.mechanism`, but not `audit.kafka.sasl.mechanism`, which names the service `audit`.
  const kafkaSettingsWithoutService = kafkaSettings.filter(it => locate(it).servicePath.length === 0)
  // Names without a prefix, such as `host` and `password`, are Kafka's only if nothing in the text suggests several services.
  const isOneService = allSettings.every(it => it.section === allSettings[0]?.section && !mentionsKafka(it))
  const unprefixedSettings = isOneService ? clientSettings.filter(({ prefix }) => prefix.every(word => word === 'default')) : []

  const candidatesByPreference = [addresses, kafkaHosts, kafkaSettingsWithoutService, kafkaSettings, unprefixedSettings]
  return toAnchors(candidatesByPreference.find(candidates => candidates.length > 0) ?? [])
}

/** Returns the addresses of schema registries, which are the anchors for a registry's settings. */
export function findRegistryAnchors(knownSettings: readonly KnownSetting[]): Anchors {
  return toAnchors(knownSettings.filter(it => /^schema\.registry(?:\.url)?$/.test(it.knownName)))
}

const toAnchors = (settings: readonly KnownSetting[]): Anchors => settings.slice(0, anchorsMax).map(locate)
