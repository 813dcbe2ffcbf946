// Interprets the title of an ini section or the name of a Spring profile. A title such as `[prod]` names a cluster, and becomes the
// `section` of its settings. A title such as `[sasl]` only groups the settings of one cluster, and becomes their `impliedPrefix`.
// `[prod.sasl]` does both.
import type { Setting } from '../connection-draft.ts'

/** A section header of an ini or TOML file: a line such as `[prod]` or `[[clusters]]`, which may end with a `#` comment. */
export const sectionHeader = /^[ \t]*\[\[?[^[\]\n=,]*\]\]?[ \t]*(?:#.*)?$/gm

/** Titles that only group the settings of one cluster. The pattern also matches the empty title. */
const groupingTitle =
  /^(?:default|common|global|general|main|kafka|clients?|consumer|producer|admin|streams?|security|sasl|ssl|tls|auth(?:entication)?|credentials?|schema[ ._-]?registry|registry)?$/i
const profileSetting = /^spring\.(?:config\.activate\.on-profile|profiles)$/

/**
 * Tags settings with their Spring profile, or else with their section's title. `occurrence` is 2 for the second section with that
 * title, and so on.
 */
export function assignSection(settings: readonly Setting[], title: string, occurrence = 1): Setting[] {
  const profile = settings.find(({ name }) => profileSetting.test(name))?.value
  const tags = profile === undefined ? parseTitle(title, occurrence) : parseProfile(profile, title)
  return settings.map(setting => ({ ...setting, ...tags }))
}

type SectionTags = Pick<Setting, 'section' | 'impliedPrefix'>

const toPrefixTag = (impliedPrefix: string): SectionTags => (impliedPrefix === '' ? {} : { impliedPrefix })

function parseTitle(title: string, occurrence: number): SectionTags {
  // In `[prod.sasl]`, only the first part may name a cluster.
  const [cluster = '', ...prefixParts] = title.split('.')
  if (groupingTitle.test(cluster) || groupingTitle.test(title)) return toPrefixTag(title)
  const section = occurrence > 1 ? `[${cluster} ${occurrence}]` : `[${cluster}]`
  return { section, ...toPrefixTag(prefixParts.join('.')) }
}

/**
 * A profile becomes the `impliedPrefix` if its name is a grouping title such as `default`, or if the enclosing section has such a title
 * or none. Otherwise it becomes the `section`.
 */
function parseProfile(profile: string, title: string): SectionTags {
  const onlyGroupsSettings = groupingTitle.test(profile) || groupingTitle.test(title)
  return onlyGroupsSettings ? toPrefixTag(profile) : { section: `[${profile}]` }
}
