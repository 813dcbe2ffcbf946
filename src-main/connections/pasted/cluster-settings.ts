// Splits a pasted text that describes several Kafka clusters into the settings of each. Terms:
// - The path of a setting is its section and the prefix of its name: `prod.kafka.bootstrap.servers` has the path prod, kafka.
// - The root of a cluster is the shortest start of its address's path that contains no other cluster.
// - The members of a cluster are the settings under its root. Settings under no root are common, and clusters inherit them.
// Example: `prod.kafka.bootstrap.servers` and `test.kafka.bootstrap.servers` result in the roots `prod` and `test`. Then
// `prod.sasl.password` is a member of `prod` only, and a plain `security.protocol` applies to both clusters.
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

/** The names of the enclosing section and objects, outermost first, such as `[prod]`, `spring`, `kafka`. */
type Path = readonly string[]

interface LocatedSetting {
  readonly setting: Setting
  readonly path: Path
  /** The end of the name that Kafka's clients know, such as `bootstrap.servers`. Undefined if the setting is unknown or has no effect. */
  readonly knownName: string | undefined
  readonly isAddress: boolean
  readonly belongsToKafka: boolean
  /** True for a SASL or security setting in a Spring profile or ini section. It indicates a cluster even without an address. */
  readonly isProfileLogin: boolean
}

interface Cluster {
  readonly name: string
  readonly members: readonly LocatedSetting[]
}

/** Separates the settings of several clusters, so that a password is never sent to the wrong one. Returns at least one cluster. */
export function splitByCluster(settings: readonly Setting[]): readonly PastedClusterSettings[] {
  const singleCluster = [{ name: '', settings }]
  const locatedSettings = settings.map(locateSetting)
  const clusterPaths = findClusterPaths(locatedSettings)
  if (clusterPaths.length < 2) return singleCluster

  const roots = clusterPaths.map(path => findRoot(path, clusterPaths))
  const membersByRoot = groupedBy(locatedSettings, setting => findInnermostRoot(roots, setting))
  const commonSettings = membersByRoot.get(undefined) ?? []
  const clusters = mergeClusters(roots.map(root => createCluster(root, membersByRoot.get(root) ?? [])))
  if (clusters.length < 2) return singleCluster

  const names = clusters.map(({ name }) => name)
  return clusters.map(({ name, members }, index) => {
    const isNameRepeated = names.indexOf(name) < index
    const clusterSettings = new Set([...selectInherited(commonSettings, members), ...members].map(({ setting }) => setting))
    return {
      name: isNameRepeated ? `${name} (${index + 1})` : name,
      settings: settings.filter(setting => clusterSettings.has(setting)),
    }
  })
}

function locateSetting(setting: Setting): LocatedSetting {
  const knownSetting = lookUpSetting(setting)
  const prefix = knownSetting?.prefix ?? splitSettingName(setting).slice(0, -1)
  const knownName = knownSetting?.kind === 'without-effect' ? undefined : knownSetting?.knownName
  const isKafkaHost = knownName === 'host' && prefix.at(-1) === 'kafka'
  const belongsToKafka = knownName !== undefined && knownSetting !== undefined && isKafkaSetting(knownSetting)
  return {
    setting,
    path: setting.section === undefined ? prefix : [setting.section, ...prefix],
    knownName,
    isAddress: knownSetting?.kind === 'address' || isKafkaHost,
    belongsToKafka,
    isProfileLogin: belongsToKafka && /^(?:sasl|security)\./.test(knownName) && isInProfile(setting),
  }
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

/** Returns the shortest start of a cluster's path that no other cluster's path starts with, or else the whole path. */
function findRoot(path: Path, clusterPaths: readonly Path[]): Path {
  const otherPaths = clusterPaths.filter(other => other !== path)
  for (let length = 0; length < path.length; length += 1) {
    const root = path.slice(0, length)
    if (!otherPaths.some(other => startsWith(other, root))) return root
  }
  return path
}

/** Returns the longest root that contains the setting, or undefined if the setting is outside of every root. */
function findInnermostRoot(roots: readonly Path[], { path, setting }: LocatedSetting): Path | undefined {
  const settingPath = setting.section === undefined ? splitSettingName(setting) : path
  const enclosing = roots.filter(root => startsWith(settingPath, root))
  return enclosing.toSorted((a, b) => b.length - a.length)[0]
}

/** A cluster is named after its `name` setting, or else its section or object, or else its addresses. */
function createCluster(root: Path, members: readonly LocatedSetting[]): Cluster {
  const address = members.find(it => it.isAddress)
  const isNameSetting = ({ setting, path }: LocatedSetting): boolean =>
    splitName(setting.name).at(-1) === 'name' && startsWith(address?.path ?? [], path)
  const name = members.find(isNameSetting)?.setting.value ?? findLabel(root) ?? address?.setting.value ?? ''
  return { name: mayContainSecret(name) ? 'cluster' : name, members }
}

/**
 * Derives a cluster's name from the last part of its root: `[prod]` and `prod 3` both result in `prod`. Returns undefined for a
 * section that is only numbered, such as `command 2`.
 */
function findLabel(root: Path): string | undefined {
  const withoutBrackets = (root.at(-1) ?? '').replace(/^\[(?<title>.*)\]$/, '$<title>')
  const withoutNumbers = withoutBrackets.replace(/^command|(?:^| )\d+(?: \d+)*$/g, '').trim()
  return withoutNumbers === '' ? undefined : withoutNumbers
}

/** Merges clusters that have the same addresses and no conflicting values, such as the settings of a consumer and a producer. */
function mergeClusters(clusters: readonly Cluster[]): readonly Cluster[] {
  const merged: Cluster[] = []
  for (const cluster of clusters) {
    const index = merged.findIndex(other => findAddresses(other) === findAddresses(cluster) && haveSameValues(other, cluster))
    const earlierCluster = merged[index]
    if (earlierCluster === undefined) merged.push(cluster)
    else merged[index] = { name: earlierCluster.name, members: [...earlierCluster.members, ...cluster.members] }
  }
  return merged
}

const findAddresses = ({ members }: Cluster): string | undefined => members.find(it => it.isAddress)?.setting.value

/** Compares only the known settings that both clusters have. */
function haveSameValues(one: Cluster, other: Cluster): boolean {
  const values = new Map(one.members.map(({ knownName, setting }) => [knownName, setting.value]))
  const sharedSettings = other.members.filter(({ knownName }) => knownName !== undefined && values.has(knownName))
  return sharedSettings.every(({ knownName, setting }) => values.get(knownName) === setting.value)
}

/** A cluster inherits the common settings that it does not override, unless they are in another section. */
function selectInherited(
  commonSettings: readonly LocatedSetting[],
  members: readonly LocatedSetting[],
): readonly LocatedSetting[] {
  const addressSections = new Set(members.filter(it => it.isAddress).map(it => it.setting.section))
  const overriddenNames = new Set(members.filter(it => it.belongsToKafka).map(it => it.knownName))
  const isVisible = ({ section }: Setting): boolean => section === undefined || addressSections.has(section)
  return commonSettings.filter(({ knownName, setting }) => !overriddenNames.has(knownName) && isVisible(setting))
}

/**
 * Handles two files that were pasted one below the other, so that the same address setting occurs twice. Gives the settings of
 * each file a section that is named after its address, such as `[a:9092]`. Otherwise the second cluster would get the password of the first.
 */
export function separateRepeatedAddresses(settings: readonly Setting[]): readonly Setting[] {
  const addresses = findRepeatedAddresses(settings)
  if (addresses === undefined) return settings
  const sectionSettings = settings.filter(it => it.section === addresses[0]?.section)
  const newSections = new Map<Setting, string>()
  let start = 0
  for (const [index, address] of addresses.entries()) {
    const nextAddress = addresses[index + 1]
    const end = nextAddress === undefined ? sectionSettings.length : findClusterEnd(sectionSettings, start, address, nextAddress)
    for (const setting of sectionSettings.slice(start, end)) newSections.set(setting, `[${address.value.trim()}]`)
    start = end
  }
  return settings.map(setting => {
    const section = newSections.get(setting)
    return section === undefined ? setting : { ...setting, section }
  })
}

/** Returns all occurrences of the first address setting that has different values within one section. */
function findRepeatedAddresses(settings: readonly Setting[]): readonly Setting[] | undefined {
  const addresses = settings.filter(it => lookUpSetting(it)?.kind === 'address')
  const occurrences = groupedBy(addresses, ({ name, section, subject }) => JSON.stringify([name, section, subject]))
  return [...occurrences.values()].find(sameName => new Set(sameName.map(it => it.value.trim())).size > 1)
}

/**
 * Returns the index in `settings` at which the next file begins. That is the first setting after `address` whose name has already
 * occurred in this file, or else `nextAddress`. If the paragraph of that setting starts after `address`, the whole paragraph
 * belongs to the next file. A paragraph is a run of lines with no empty line or comment between them.
 */
function findClusterEnd(settings: readonly Setting[], start: number, address: Setting, nextAddress: Setting): number {
  const addressIndex = settings.indexOf(address)
  const seenNames = new Set(settings.slice(start, addressIndex + 1).map(it => it.name))
  let end = addressIndex + 1
  for (const { name } of settings.slice(end, settings.indexOf(nextAddress))) {
    if (seenNames.has(name)) break
    seenNames.add(name)
    end += 1
  }
  const paragraph = settings[end]?.paragraph
  if (paragraph === undefined) return end
  const paragraphStart = settings.findIndex(it => it.paragraph === paragraph)
  return paragraphStart > addressIndex ? paragraphStart : end
}
