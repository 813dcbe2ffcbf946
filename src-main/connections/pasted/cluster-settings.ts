// Splits a text that describes several Kafka clusters into the settings of each.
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
  /** The part of the name that is known, such as `bootstrap.servers`. */
  readonly knownName: string | undefined
  readonly isAddress: boolean
  readonly belongsToKafka: boolean
  /** A Kafka login in a profile marks a cluster, even if the profile has no addresses. */
  readonly isProfileLogin: boolean
}

interface Cluster {
  readonly name: string
  readonly members: readonly LocatedSetting[]
}

/**
 * Separates the settings of several clusters, so that a password is never sent to the wrong one. The object, prefix or section around a
 * cluster's addresses belongs to that cluster alone. Settings outside of these apply to all. Returns at least one cluster.
 */
export function splitByCluster(settings: readonly Setting[]): readonly PastedClusterSettings[] {
  const singleCluster = [{ name: '', settings }]
  const located = settings.map(locateSetting)
  const clusterPaths = findClusterPaths(located)
  if (clusterPaths.length < 2) return singleCluster

  const roots = clusterPaths.map(path => findRoot(path, clusterPaths))
  const membersByRoot = groupedBy(located, setting => findInnermostRoot(roots, setting))
  const common = membersByRoot.get(undefined) ?? []
  const clusters = mergeClusters(roots.map(root => createCluster(root, membersByRoot.get(root) ?? [])))
  if (clusters.length < 2) return singleCluster

  const names = clusters.map(({ name }) => name)
  return clusters.map(({ name, members }, index) => {
    const isNameRepeated = names.indexOf(name) < index
    const applicable = new Set([...selectInherited(common, members), ...members].map(({ setting }) => setting))
    return {
      name: isNameRepeated ? `${name} (${index + 1})` : name,
      settings: settings.filter(setting => applicable.has(setting)),
    }
  })
}

function locateSetting(setting: Setting): LocatedSetting {
  const known = lookUpSetting(setting)
  const prefix = known?.prefix ?? splitSettingName(setting).slice(0, -1)
  const knownName = known?.kind === 'without-effect' ? undefined : known?.knownName
  const isKafkaHost = knownName === 'host' && prefix.at(-1) === 'kafka'
  const belongsToKafka = knownName !== undefined && known !== undefined && isKafkaSetting(known)
  return {
    setting,
    path: setting.section === undefined ? prefix : [setting.section, ...prefix],
    knownName,
    isAddress: known?.kind === 'address' || isKafkaHost,
    belongsToKafka,
    isProfileLogin: belongsToKafka && /^(?:sasl|security)\./.test(knownName) && isInProfile(setting),
  }
}

/** Returns the distinct paths that suggest a cluster: those of addresses, and of profiles that have a login but no address. */
function findClusterPaths(located: readonly LocatedSetting[]): Path[] {
  const sectionsWithAddress = new Set(located.filter(it => it.isAddress).map(it => it.setting.section))
  const paths: Path[] = []
  for (const { setting, path, isAddress, isProfileLogin } of located) {
    if (isAddress) paths.push(path)
    else if (isProfileLogin && !sectionsWithAddress.has(setting.section)) paths.push(path.slice(0, 1))
  }
  return [...new Map(paths.map(path => [JSON.stringify(path), path])).values()]
}

/** Returns the outermost part of a cluster's path that contains no other cluster. */
function findRoot(path: Path, clusterPaths: readonly Path[]): Path {
  const others = clusterPaths.filter(other => other !== path)
  for (let length = 0; length < path.length; length += 1) {
    const root = path.slice(0, length)
    if (!others.some(other => startsWith(other, root))) return root
  }
  return path
}

/** Returns undefined for a setting that is outside of every root. */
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

/** Returns undefined for commands and for objects without a variable, whose sections are only numbered. */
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
    const earlier = merged[index]
    if (earlier === undefined) merged.push(cluster)
    else merged[index] = { name: earlier.name, members: [...earlier.members, ...cluster.members] }
  }
  return merged
}

const findAddresses = ({ members }: Cluster): string | undefined => members.find(it => it.isAddress)?.setting.value

/** Compares only the known settings that both clusters have. */
function haveSameValues(one: Cluster, other: Cluster): boolean {
  const values = new Map(one.members.map(({ knownName, setting }) => [knownName, setting.value]))
  const shared = other.members.filter(({ knownName }) => knownName !== undefined && values.has(knownName))
  return shared.every(({ knownName, setting }) => values.get(knownName) === setting.value)
}

/** A cluster inherits the common settings that it does not override, unless they are in another section. */
function selectInherited(common: readonly LocatedSetting[], members: readonly LocatedSetting[]): readonly LocatedSetting[] {
  const addressSections = new Set(members.filter(it => it.isAddress).map(it => it.setting.section))
  const overridden = new Set(members.filter(it => it.belongsToKafka).map(it => it.knownName))
  const isVisible = ({ section }: Setting): boolean => section === undefined || addressSections.has(section)
  return common.filter(({ knownName, setting }) => !overridden.has(knownName) && isVisible(setting))
}

/**
 * Assigns sections if the same address setting occurs twice, as when two files were pasted one below the other. Otherwise the second
 * cluster would get the password of the first.
 */
export function separateRepeatedAddresses(settings: readonly Setting[]): readonly Setting[] {
  const addresses = findRepeatedAddresses(settings)
  if (addresses === undefined) return settings
  const inSameSection = settings.filter(it => it.section === addresses[0]?.section)
  const newSections = new Map<Setting, string>()
  let start = 0
  for (const [index, address] of addresses.entries()) {
    const nextAddress = addresses[index + 1]
    const end = nextAddress === undefined ? inSameSection.length : findClusterEnd(inSameSection, start, address, nextAddress)
    for (const setting of inSameSection.slice(start, end)) newSections.set(setting, `[${address.value.trim()}]`)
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

/** A cluster ends before the first repeated name after its address, or before that name's paragraph. Returns an index in `settings`. */
function findClusterEnd(settings: readonly Setting[], start: number, address: Setting, nextAddress: Setting): number {
  const addressIndex = settings.indexOf(address)
  const names = new Set(settings.slice(start, addressIndex + 1).map(it => it.name))
  let end = addressIndex + 1
  for (const { name } of settings.slice(end, settings.indexOf(nextAddress))) {
    if (names.has(name)) break
    names.add(name)
    end += 1
  }
  const paragraph = settings[end]?.paragraph
  if (paragraph === undefined) return end
  const paragraphStart = settings.findIndex(it => it.paragraph === paragraph)
  return paragraphStart > addressIndex ? paragraphStart : end
}
