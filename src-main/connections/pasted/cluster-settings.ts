// Splits a pasted text that describes several Kafka clusters into the settings of each.
// It finds the addresses, takes the part of the prefix that tells them apart as each cluster's namespace, and assigns every setting
// to the namespace that it is in. Namespaces that turn out to describe the same cluster are merged.
// Example: `prod.kafka.bootstrap.servers` and `test.kafka.bootstrap.servers` result in two clusters, with the namespaces `prod` and
// `test`. Then `prod.sasl.password` applies only to the first, and a plain `security.protocol` applies to both.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { isInProfile, type Setting } from './connection-draft.ts'
import { mayContainSecret } from './preview-secrets.ts'
import { lookUpSetting, splitName, splitSettingName } from './setting-names.ts'
import { isKafkaSetting, startsWith } from './setting-location.ts'

/** The settings of one cluster. */
export interface PastedClusterSettings {
  readonly name: string
  readonly settings: readonly Setting[]
}

/**
 * Says where a setting is: its section, if it has one, followed by the words that precede the name that Kafka's clients know. For
 * `spring.kafka.bootstrap.servers` in the section `[prod]`, the path is `['[prod]', 'spring', 'kafka']`. A section is the part of the text
 * that contains the setting: an ini section or Spring profile (`[prod]`), or a variable, container or command (`command 2`).
 */
type Path = readonly string[]

interface LocatedSetting {
  readonly setting: Setting
  readonly path: Path
  /** The end of the name that Kafka's clients know, such as `bootstrap.servers`. Undefined if the setting is unknown or has no effect. */
  readonly knownName: string | undefined
  readonly isAddress: boolean
  /** True if the name alone shows that the setting is Kafka's. A known name such as `username` could also be another service's. */
  readonly belongsToKafka: boolean
  /** True for a SASL or security setting in a Spring profile or ini section. It indicates a cluster even without an address. */
  readonly isProfileLogin: boolean
}

interface Cluster {
  readonly name: string
  /** The settings in the cluster's namespace, without the common ones that it inherits. */
  readonly ownSettings: readonly LocatedSetting[]
}

/** Separates the settings of several clusters, so that a password is never sent to the wrong one. Returns at least one cluster. */
export function splitByCluster(settings: readonly Setting[]): readonly PastedClusterSettings[] {
  const singleCluster = [{ name: '', settings }]
  const locatedSettings = settings.map(locateSetting)
  const clusterPaths = findClusterPaths(locatedSettings)
  if (clusterPaths.length < 2) return singleCluster

  const namespaces = clusterPaths.map(path => findNamespace(path, clusterPaths))
  const settingsByNamespace = groupedBy(locatedSettings, setting => findInnermostNamespace(namespaces, setting))
  // Settings outside of every namespace are common to all clusters.
  const commonSettings = settingsByNamespace.get(undefined) ?? []
  const clusters = mergeClusters(namespaces.map(namespace => createCluster(namespace, settingsByNamespace.get(namespace) ?? [])))
  if (clusters.length < 2) return singleCluster

  const names = numberRepeatedNames(clusters.map(({ name }) => name))
  return clusters.map(({ ownSettings }, index) => {
    const inheritedSettings = selectInherited(commonSettings, ownSettings)
    const clusterSettings = new Set([...inheritedSettings, ...ownSettings].map(({ setting }) => setting))
    // Filtering the whole list keeps the settings in the order of the text.
    return { name: names[index] as string, settings: settings.filter(setting => clusterSettings.has(setting)) }
  })
}

/** Turns `a`, `b`, `a` into `a`, `b`, `a (3)`. */
const numberRepeatedNames = (names: readonly string[]): string[] =>
  names.map((name, index) => (names.indexOf(name) < index ? `${name} (${index + 1})` : name))

function locateSetting(setting: Setting): LocatedSetting {
  const knownSetting = lookUpSetting(setting)
  // The prefix of an unknown name is taken to be all words but the last.
  const prefix = knownSetting?.prefix ?? splitSettingName(setting).slice(0, -1)
  const path = setting.section === undefined ? prefix : [setting.section, ...prefix]
  if (knownSetting === undefined || knownSetting.kind === 'without-effect')
    return { setting, path, knownName: undefined, isAddress: false, belongsToKafka: false, isProfileLogin: false }

  const { knownName, kind } = knownSetting
  // A name such as `kafka.host` counts as an address too.
  const isKafkaHost = knownName === 'host' && prefix.at(-1) === 'kafka'
  const belongsToKafka = isKafkaSetting(knownSetting)
  const isProfileLogin = belongsToKafka && /^(?:sasl|security)\./.test(knownName) && isInProfile(setting)
  return { setting, path, knownName, isAddress: kind === 'address' || isKafkaHost, belongsToKafka, isProfileLogin }
}

/** Returns the distinct paths that suggest a cluster: those of addresses, and of profiles that have a login but no address. */
function findClusterPaths(locatedSettings: readonly LocatedSetting[]): Path[] {
  const sectionsWithAddress = new Set(locatedSettings.filter(it => it.isAddress).map(it => it.setting.section))
  const paths: Path[] = []
  for (const { setting, path, isAddress, isProfileLogin } of locatedSettings) {
    if (isAddress) paths.push(path)
    else if (isProfileLogin && !sectionsWithAddress.has(setting.section)) {
      const profilePath = path.slice(0, 1)
      paths.push(profilePath)
    }
  }
  return [...new Map(paths.map(path => [JSON.stringify(path), path])).values()]
}

/** Returns the shortest start of the path that tells it apart from all others: `prod` for `prod.kafka` beside `test.kafka`. */
function findNamespace(path: Path, clusterPaths: readonly Path[]): Path {
  const otherPaths = clusterPaths.filter(other => other !== path)
  for (let length = 0; length < path.length; length += 1) {
    const namespace = path.slice(0, length)
    if (!otherPaths.some(other => startsWith(other, namespace))) return namespace
  }
  return path
}

/** Returns the longest namespace that contains the setting, or undefined if the setting is outside of every namespace. */
function findInnermostNamespace(namespaces: readonly Path[], { path, setting }: LocatedSetting): Path | undefined {
  // For a setting without a section, the namespace may reach into the known name. For example, `kafka.ssl.key.password` is in the
  // namespace `kafka.ssl`, although its path is only `kafka`.
  const settingPath = setting.section === undefined ? splitSettingName(setting) : path
  const enclosing = namespaces.filter(namespace => startsWith(settingPath, namespace))
  return enclosing.toSorted((a, b) => b.length - a.length)[0]
}

/** A cluster is named after its `name` setting, or else its namespace, or else its addresses. */
function createCluster(namespace: Path, ownSettings: readonly LocatedSetting[]): Cluster {
  const address = ownSettings.find(it => it.isAddress)
  const name = findExplicitName(ownSettings, address?.path ?? []) ?? deriveName(namespace) ?? address?.setting.value ?? ''
  return { name: mayContainSecret(name) ? 'cluster' : name, ownSettings }
}

/**
 * Finds a setting such as `clusters.0.name` for the address `clusters.0.kafka.bootstrap.servers`. The address's path must start with the
 * path of the name. Any other `name`, such as `clusters.0.topic.name`, may be that of a topic or a user.
 */
function findExplicitName(settings: readonly LocatedSetting[], addressPath: Path): string | undefined {
  const nameSettings = settings.filter(({ setting }) => splitName(setting.name).at(-1) === 'name')
  return nameSettings.find(({ path }) => startsWith(addressPath, path))?.setting.value
}

/**
 * Derives a cluster's name from the last part of its namespace: `[prod]` and `prod 3` both result in `prod`. Returns undefined for a
 * section that is only numbered, such as `command 2`.
 */
function deriveName(namespace: Path): string | undefined {
  const withoutBrackets = (namespace.at(-1) ?? '').replace(/^\[(?<title>.*)\]$/, '$<title>')
  // Removes the word `command` at the start, and any space-separated numbers at the end.
  const withoutNumbers = withoutBrackets.replace(/^command|(?:^| )\d+(?: \d+)*$/g, '').trim()
  return withoutNumbers === '' ? undefined : withoutNumbers
}

/** Merges clusters that have the same addresses and no conflicting values, such as the settings of a consumer and a producer. */
function mergeClusters(clusters: readonly Cluster[]): readonly Cluster[] {
  const merged: Cluster[] = []
  for (const cluster of clusters) {
    const index = merged.findIndex(
      other => findBootstrapAddresses(other) === findBootstrapAddresses(cluster) && haveSameValues(other, cluster),
    )
    const earlierCluster = merged[index]
    if (earlierCluster === undefined) merged.push(cluster)
    else merged[index] = { name: earlierCluster.name, ownSettings: [...earlierCluster.ownSettings, ...cluster.ownSettings] }
  }
  return merged
}

const findBootstrapAddresses = ({ ownSettings }: Cluster): string | undefined =>
  ownSettings.find(it => it.isAddress)?.setting.value

/** Compares only the known settings that both clusters have. */
function haveSameValues(one: Cluster, other: Cluster): boolean {
  const values = new Map(one.ownSettings.map(({ knownName, setting }) => [knownName, setting.value]))
  const sharedSettings = other.ownSettings.filter(({ knownName }) => knownName !== undefined && values.has(knownName))
  return sharedSettings.every(({ knownName, setting }) => values.get(knownName) === setting.value)
}

/** A cluster inherits the common settings that it does not override. A setting in a section must be in that of the cluster's address. */
function selectInherited(
  commonSettings: readonly LocatedSetting[],
  ownSettings: readonly LocatedSetting[],
): readonly LocatedSetting[] {
  const addressSections = new Set(ownSettings.filter(it => it.isAddress).map(it => it.setting.section))
  const overriddenNames = new Set(ownSettings.filter(it => it.belongsToKafka).map(it => it.knownName))
  const isVisible = ({ section }: Setting): boolean => section === undefined || addressSections.has(section)
  return commonSettings.filter(({ knownName, setting }) => !overriddenNames.has(knownName) && isVisible(setting))
}
