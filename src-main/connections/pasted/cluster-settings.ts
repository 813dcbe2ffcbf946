import type { Setting } from './connection-draft.ts'
import { mayContainSecret } from './preview-secrets.ts'
import { lookUpSetting, partsOfName, partsOfSetting } from './setting-names.ts'
import { isKafkaSetting, startsWith } from './setting-scope.ts'

/**
 * Assigns sections if the same address setting occurs twice, as when two files were pasted one below the other. Otherwise the second
 * cluster would get the password of the first.
 */
export function separateRepeatedAddresses(settings: readonly Setting[]): readonly Setting[] {
  const addresses = settings.filter(it => lookUpSetting(it)?.kind === 'address')
  const same = (one: Setting) =>
    addresses.filter(it => it.name === one.name && it.section === one.section && it.subject === one.subject)
  const repeated = addresses.map(same).find(some => new Set(some.map(it => it.value.trim())).size > 1)
  if (repeated === undefined) return settings
  const own = settings.filter(it => it.section === repeated[0]?.section)
  const sections = new Map<Setting, string>()
  let from = 0
  for (const [index, address] of repeated.entries()) {
    const next = repeated[index + 1]
    const to = next === undefined ? own.length : startOfNext(own, from, own.indexOf(address), own.indexOf(next))
    for (const setting of own.slice(from, to)) sections.set(setting, `[${address.value.trim()}]`)
    from = to
  }
  return settings.map(setting => {
    const section = sections.get(setting)
    return section === undefined ? setting : { ...setting, section }
  })
}

/** The next cluster starts at the first repeated name, or at the start of that name's paragraph. */
function startOfNext(settings: readonly Setting[], from: number, address: number, nextAddress: number): number {
  const names = new Set(settings.slice(from, address + 1).map(it => it.name))
  let at = address + 1
  for (; at < nextAddress && !names.has(settings[at]?.name ?? ''); at++) names.add(settings[at]?.name ?? '')
  const paragraph = settings[at]?.paragraph
  const start = settings.findIndex(it => it.paragraph === paragraph)
  return paragraph !== undefined && start > address ? start : at
}

/** The settings of one cluster. */
export interface PastedClusterSettings {
  readonly name: string
  readonly settings: readonly Setting[]
}

/** A setting with the path of its enclosing objects and sections, outermost first. */
interface LocatedSetting {
  readonly setting: Setting
  readonly path: readonly string[]
  /** The part of the name that is known, such as `bootstrap.servers`. */
  readonly known: string | undefined
  readonly isAddress: boolean
  readonly belongsToKafka: boolean
  /** A Kafka login in a profile marks a cluster, even if the profile has no addresses. */
  readonly isProfileLogin: boolean
}

/**
 * Separates the settings of several clusters, so that a password is never sent to the wrong one. The object, prefix or section around a
 * cluster's addresses belongs to that cluster alone. Settings outside of these apply to all. Returns at least one cluster.
 */
export function splitByCluster(settings: readonly Setting[]): readonly PastedClusterSettings[] {
  const located = settings.map(locateSetting)
  const addresses = located.filter(it => it.isAddress)
  const withAddress = new Set(addresses.map(({ setting }) => setting.section))
  const anchors = distinct(
    located.flatMap(({ isAddress, isProfileLogin, path, setting: { section } }) =>
      isAddress ? [path] : isProfileLogin && !withAddress.has(section) ? [path.slice(0, 1)] : [],
    ),
  )
  const only = [{ name: '', settings }]
  if (anchors.length < 2) return only
  const roots = anchors.map(anchor => rootOf(anchor, anchors))
  const groups = roots.map(() => [] as LocatedSetting[])
  const common: LocatedSetting[] = []
  for (const one of located) {
    const owner = findInnermostRoot(roots, one)
    if (owner === undefined) common.push(one)
    else groups[owner]?.push(one)
  }
  const clusters = mergeClusters(groups.map((group, index) => ({ name: nameOf(group, roots[index] ?? []), group })))
  if (clusters.length < 2) return only
  const names = clusters.map(({ name }) => name)
  return clusters.map(({ name, group }, index) => {
    const own = new Set([...selectInherited(common, group), ...group].map(({ setting }) => setting))
    return {
      name: names.indexOf(name) === index ? name : `${name} (${index + 1})`,
      settings: settings.filter(setting => own.has(setting)),
    }
  })
}

/** A cluster inherits the common settings that it does not override, unless they are in another section. */
function selectInherited(common: readonly LocatedSetting[], group: readonly LocatedSetting[]): readonly LocatedSetting[] {
  const addresses = group.filter(it => it.isAddress)
  const overridden = new Set(group.flatMap(({ known, belongsToKafka }) => (belongsToKafka ? [known] : [])))
  return common.filter(
    ({ known, setting: { section } }) =>
      !overridden.has(known) && (section === undefined || addresses.some(it => it.setting.section === section)),
  )
}

function locateSetting(setting: Setting): LocatedSetting {
  const found = lookUpSetting(setting)
  const around = found?.prefix ?? partsOfSetting(setting).slice(0, -1)
  const known = found?.kind === 'without-effect' ? undefined : found?.known
  const isAddress = found?.kind === 'address' || (known === 'host' && around.at(-1) === 'kafka')
  const belongsToKafka = known !== undefined && found !== undefined && isKafkaSetting(found)
  const isProfileLogin = belongsToKafka && /^(?:sasl|security)\./.test(known) && setting.section?.startsWith('[') === true
  return {
    setting,
    path: setting.section === undefined ? around : [setting.section, ...around],
    known,
    isAddress,
    belongsToKafka,
    isProfileLogin,
  }
}

const distinct = (paths: readonly (readonly string[])[]): (readonly string[])[] => [
  ...new Map(paths.map(path => [JSON.stringify(path), path])).values(),
]

/** Returns the outermost path that contains no other cluster. */
function rootOf(anchor: readonly string[], anchors: readonly (readonly string[])[]): readonly string[] {
  for (let length = 0; length < anchor.length; length += 1) {
    const start = anchor.slice(0, length)
    if (anchors.every(other => other === anchor || !startsWith(other, start))) return start
  }
  return anchor
}

/** Returns the index of the innermost root that contains a setting. */
function findInnermostRoot(roots: readonly (readonly string[])[], { path, setting }: LocatedSetting): number | undefined {
  const whole = setting.section === undefined ? partsOfSetting(setting) : path
  const around = roots.flatMap((root, index) => (startsWith(whole, root) ? [{ index, length: root.length }] : []))
  return around.sort((a, b) => b.length - a.length)[0]?.index
}

interface Cluster {
  readonly name: string
  readonly group: readonly LocatedSetting[]
}

/** Merges clusters that have the same addresses and no conflicting values, such as the settings of a consumer and a producer. */
function mergeClusters(clusters: readonly Cluster[]): readonly Cluster[] {
  const result: Cluster[] = []
  for (const cluster of clusters) {
    const same = result.findIndex(other => addressesOf(other) === addressesOf(cluster) && agree(other, cluster))
    const into = result[same]
    if (into === undefined) result.push(cluster)
    else result[same] = { name: into.name, group: [...into.group, ...cluster.group] }
  }
  return result
}

const addressesOf = ({ group }: Cluster): string | undefined => group.find(it => it.isAddress)?.setting.value

function agree(one: Cluster, other: Cluster): boolean {
  const values = new Map(one.group.map(({ known, setting }) => [known, setting.value]))
  return other.group.every(
    ({ known, setting }) => known === undefined || !values.has(known) || values.get(known) === setting.value,
  )
}

function nameOf(group: readonly LocatedSetting[], root: readonly string[]): string {
  const address = group.find(it => it.isAddress)
  const given = group.find(
    ({ setting, path }) => partsOfName(setting.name).at(-1) === 'name' && startsWith(address?.path ?? [], path),
  )?.setting.value
  const addresses = address?.setting.value ?? ''
  // Commands, and objects without a variable, have only a number.
  const last = (root.at(-1) ?? '')
    .replace(/^\[(.*)\]$/, '$1')
    .replace(/^command|(?:^| )\d+(?: \d+)*$/g, '')
    .trim()
  const name = given ?? (last === '' ? addresses : last)
  return mayContainSecret(name) ? 'cluster' : name
}
