// The title of an ini section or a Spring profile names either a cluster or a subject, which only groups the settings of one
// cluster. A cluster becomes the `section` of its settings, and a subject later acts as a prefix of their names.
// Examples: `[prod]` → section `[prod]`. `[sasl]` → subject `sasl`. `[prod.sasl]` → section `[prod]` and subject `sasl`.
import type { Setting } from '../connection-draft.ts'

/** A section header of an ini or TOML file. */
export const sectionHeader = /^[ \t]*\[\[?[^[\]\n=,]*\]\]?[ \t]*(?:#.*)?$/gm

/** Titles that group the settings of one cluster by subject, and the empty title. */
const subjectTitle =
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

type SectionTags = Pick<Setting, 'section' | 'subject'>

const toSubjectTag = (subject: string): SectionTags => (subject === '' ? {} : { subject })

function parseTitle(title: string, occurrence: number): SectionTags {
  // In `[prod.sasl]`, only the first part may name a cluster.
  const [cluster = '', ...subjectParts] = title.split('.')
  if (subjectTitle.test(cluster) || subjectTitle.test(title)) return toSubjectTag(title)
  const section = occurrence > 1 ? `[${cluster} ${occurrence}]` : `[${cluster}]`
  return { section, ...toSubjectTag(subjectParts.join('.')) }
}

function parseProfile(profile: string, title: string): SectionTags {
  const isSubject = subjectTitle.test(profile) || subjectTitle.test(title)
  return isSubject ? toSubjectTag(profile) : { section: `[${profile}]` }
}
