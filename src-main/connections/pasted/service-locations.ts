// To create a connection, a user can paste an application's whole configuration, which may also cover its database or mail server:
//
//   events.bootstrap.servers=kafka:9092
//   events.password=…
//   mail.password=…
//
// This file finds the *locations* of Kafka's settings: their prefix, and the section of the text that they are in. Here, the bootstrap
// servers show that the prefix is `events`. The caller then uses `events.password` for Kafka, and ignores `mail.password`.
import type { Setting } from './connection-draft.ts'
import { isKafkaSetting, locate, type SettingLocation } from './setting-location.ts'
import type { KnownSetting } from './setting-names.ts'

/** Bounds the work, since each setting is compared with every location. */
const locationsMax = 200

export const mentionsKafka = ({ name }: Setting): boolean => /kafka/i.test(name)

/**
 * Returns the locations of Kafka's settings, or none if nothing seems to be meant for Kafka. `knownSettings` are those whose name ends with
 * a name that Kafka's clients use. Each is split into that `knownName`, such as `password`, and a `prefix`, such as `mail`.
 */
export function findKafkaLocations(
  knownSettings: readonly KnownSetting[],
  allSettings: readonly Setting[],
): readonly SettingLocation[] {
  return toLocations(findBestKafkaEvidence(knownSettings.filter(isForConnectingToBrokers), allSettings))
}

/** Excludes the settings of a schema registry, and those that do not affect the connection, such as `group.id`. */
const isForConnectingToBrokers = ({ kind }: KnownSetting): boolean => kind === 'client' || kind === 'address'

/**
 * Returns the settings that show best where Kafka is configured. The steps go from the strongest evidence to the weakest. Only the first
 * step that finds something counts, because each further location could let in the password of another service.
 */
function findBestKafkaEvidence(settings: readonly KnownSetting[], allSettings: readonly Setting[]): readonly KnownSetting[] {
  // 1. The bootstrap servers. The settings next to them are meant for that cluster.
  const bootstrapServers = settings.filter(it => it.kind === 'address')
  if (bootstrapServers.length > 0) return bootstrapServers

  // Steps 2 to 4 use the settings whose name alone shows that they are Kafka's, such as `KAFKA_USER` or `sasl.mechanism`.
  const kafkaSettings = settings.filter(isKafkaSetting)

  // 2. A host, such as `KAFKA_HOST`, which takes the place of the bootstrap servers.
  const kafkaHosts = kafkaSettings.filter(it => it.knownName === 'host')
  if (kafkaHosts.length > 0) return kafkaHosts

  // 3. The application's general Kafka settings, such as `spring.kafka.sasl.mechanism`.
  const generalKafkaSettings = kafkaSettings.filter(it => !hasServiceInPrefix(it))
  if (generalKafkaSettings.length > 0) return generalKafkaSettings

  // 4. The Kafka settings of a particular service, such as `audit.kafka.sasl.mechanism`.
  if (kafkaSettings.length > 0) return kafkaSettings

  // 5. Plain names, such as `host` and `password`. Any service has those, so they count only if the text seems to be about just one.
  return suggestsSeveralServices(allSettings) ? [] : settings.filter(hasNoPrefix)
}

/** `servicePath` is what remains of the prefix without words such as `spring` and `kafka`. For `audit.kafka`, that is `audit`. */
const hasServiceInPrefix = (setting: KnownSetting): boolean => locate(setting).servicePath.length > 0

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
