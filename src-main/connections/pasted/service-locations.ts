// Finds where a pasted text has its settings for Kafka and for the schema registry, which means under which prefix and in which
// section. Only the settings in these locations are applied later.
// A `KnownSetting` is one whose name ends with a name that Kafka clients use (`knownName`). The words before that are its `prefix`.
// Example: `events.bootstrap.servers` shows that Kafka's settings are under `events`. In a text without any address, such as one with
// only `KAFKA_USER` and `DB_USER`, the location is that of `KAFKA_USER`.
import type { Setting } from './connection-draft.ts'
import { isKafkaSetting, locate, type SettingLocation } from './setting-location.ts'
import type { KnownSetting } from './setting-names.ts'

/** Bounds the work, since each setting is compared with every location. */
const locationsMax = 200

export const mentionsKafka = ({ name }: Setting): boolean => /kafka/i.test(name)

/** Returns the locations of the Kafka addresses. In a text without any, returns those of the settings that are most likely Kafka's. */
export function findKafkaLocations(
  knownSettings: readonly KnownSetting[],
  allSettings: readonly Setting[],
): readonly SettingLocation[] {
  // The settings for connecting to brokers, as opposed to those of the schema registry. An `address` has the bootstrap servers.
  const clientSettings = knownSettings.filter(({ kind }) => kind === 'client' || kind === 'address')
  const addresses = clientSettings.filter(it => it.kind === 'address')
  // The settings whose name alone shows that they are Kafka's, such as `KAFKA_USER` or `sasl.mechanism`.
  const kafkaSettings = clientSettings.filter(isKafkaSetting)
  const kafkaHosts = kafkaSettings.filter(it => it.knownName === 'host')
  // For example `spring.kafka.sasl.mechanism`, but not `audit.kafka.sasl.mechanism`, which names the service `audit`.
  const kafkaSettingsWithoutService = kafkaSettings.filter(it => locate(it).servicePath.length === 0)
  // Names without a prefix, such as `host` and `password`, are Kafka's only if nothing in the text suggests several services.
  const unprefixedSettings = suggestsSeveralServices(allSettings) ? [] : clientSettings.filter(hasNoPrefix)

  const candidatesByPreference = [addresses, kafkaHosts, kafkaSettingsWithoutService, kafkaSettings, unprefixedSettings]
  return toLocations(candidatesByPreference.find(candidates => candidates.length > 0) ?? [])
}

/** A text that has several sections, or that marks some names with `kafka`, probably configures other services too. */
const suggestsSeveralServices = (settings: readonly Setting[]): boolean =>
  settings.some(it => it.section !== settings[0]?.section || mentionsKafka(it))

/** The word `default`, as in the ini section `[default]`, does not count as a prefix. */
const hasNoPrefix = ({ prefix }: KnownSetting): boolean => prefix.every(word => word === 'default')

/** Returns the locations of the schema registries' URLs. */
export function findRegistryLocations(knownSettings: readonly KnownSetting[]): readonly SettingLocation[] {
  return toLocations(knownSettings.filter(it => /^schema\.registry(?:\.url)?$/.test(it.knownName)))
}

const toLocations = (settings: readonly KnownSetting[]): readonly SettingLocation[] => settings.slice(0, locationsMax).map(locate)
