// Deletes subjects, versions and contexts in the local schema registry. The functions write nothing: they validate a request, and return
// the changes to store in `_schemas` along with the result. A subject or version must be soft-deleted before it is deleted permanently.
import { noActiveVersion, subjectIsAssociated } from './associations/association.ts'
import { findLatestVersion, modeFor, subjectNotFound, versionNumber } from './find.ts'
import { listReferringVersions } from './references.ts'
import { registryCodes, RegistryError } from './registry-error.ts'
import type { RegistryChange, StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-state.ts'
import type { RegistryDecision } from './storage/schema-writer.ts'
import { contextOfSubject } from './subject-name.ts'

/** Returns the numbers of the deleted versions. Soft-deleted schemas can still be read by id; permanently deleted ones cannot. */
export function deleteSubject(state: RegistryView, subject: string, isPermanent: boolean): RegistryDecision<readonly number[]> {
  if (state.versionsOf(subject).length === 0) throw subjectNotFound(subject)
  return isPermanent ? deleteSubjectPermanently(state, subject) : softDeleteSubject(state, subject)
}

function softDeleteSubject(state: RegistryView, subject: string): RegistryDecision<readonly number[]> {
  const activeVersions = state.versionsOf(subject).filter(it => !it.isDeleted)
  if (activeVersions.length === 0)
    throw new RegistryError(
      registryCodes.subjectSoftDeleted,
      `Subject '${subject}' was soft deleted. Set permanent=true to delete permanently`,
    )
  checkWritable(state, subject)
  if (isAssociated(state, subject)) throw subjectIsAssociated(subject)
  const isPermanent = false
  // References within the subject don't count, because all its versions are deleted together.
  for (const version of activeVersions) checkUnused(state, version, isPermanent, it => it.subject !== subject)
  const upTo = activeVersions.at(-1)?.version ?? 0
  return { changes: [{ kind: 'subject deleted', subject, upTo }], result: activeVersions.map(it => it.version) }
}

function deleteSubjectPermanently(state: RegistryView, subject: string): RegistryDecision<readonly number[]> {
  const allVersions = state.versionsOf(subject)
  checkWritable(state, subject)
  if (isAssociated(state, subject)) throw subjectIsAssociated(subject)
  // This only computes the changes. It throws if the subject is referenced, and that error takes precedence over the next one.
  const changes = purgeSubject(state, subject)
  if (allVersions.some(it => !it.isDeleted))
    throw new RegistryError(
      registryCodes.subjectNotSoftDeleted,
      `Subject '${subject}' was not deleted first before being permanently deleted`,
    )
  return { changes, result: allVersions.map(it => it.version) }
}

/** Returns the changes that permanently remove a subject and its settings. Throws if another subject references one of its versions. */
export function purgeSubject(state: RegistryView, subject: string): readonly RegistryChange[] {
  const allVersions = state.versionsOf(subject)
  const isPermanent = true
  for (const version of allVersions) checkUnused(state, version, isPermanent, it => it.subject !== subject)
  return [...removals(state, allVersions), ...listSettingRemovals(state, subject)]
}

/** An association ties a subject to the keys or values of a topic, which then needs the subject to have an active version. */
const isAssociated = (state: RegistryView, subject: string): boolean => state.associations().some(it => it.subject === subject)

export function deleteVersion(
  state: RegistryView,
  subject: string,
  requested: string,
  isPermanent: boolean,
): RegistryDecision<number> {
  const version = findVersionToDelete(state, subject, requested)
  return isPermanent ? deleteVersionPermanently(state, subject, version) : softDeleteVersion(state, subject, version)
}

const describeVersion = (subject: string, { version }: StoredVersion): string => `Subject '${subject}' Version ${version}`

function softDeleteVersion(state: RegistryView, subject: string, version: StoredVersion): RegistryDecision<number> {
  if (version.isDeleted)
    throw new RegistryError(
      registryCodes.versionSoftDeleted,
      `${describeVersion(subject, version)} was soft deleted. Set permanent=true to delete permanently`,
    )
  checkWritable(state, subject)
  const isPermanent = false
  checkUnused(state, version, isPermanent)
  const isLastActiveVersion = state.versionsOf(subject).every(it => it === version || it.isDeleted)
  if (isLastActiveVersion && isAssociated(state, subject)) throw noActiveVersion(subject)
  return { changes: [{ kind: 'version', version: { ...version, isDeleted: true } }], result: version.version }
}

/** The subject's settings are removed together with its last version. */
function deleteVersionPermanently(state: RegistryView, subject: string, version: StoredVersion): RegistryDecision<number> {
  checkWritable(state, subject)
  const isPermanent = true
  checkUnused(state, version, isPermanent)
  if (isAssociated(state, subject)) throw subjectIsAssociated(subject)
  if (!version.isDeleted)
    throw new RegistryError(
      registryCodes.versionNotSoftDeleted,
      `${describeVersion(subject, version)} was not deleted first before being permanently deleted`,
    )
  const isOnlyVersion = state.versionsOf(subject).length === 1
  const changes = [...removals(state, [version]), ...(isOnlyVersion ? listSettingRemovals(state, subject) : [])]
  return { changes, result: version.version }
}

/** `latest` is the newest version that is not deleted. */
function findVersionToDelete(state: RegistryView, subject: string, requested: string): StoredVersion {
  const number = versionNumber(requested)
  const found = number === 'latest' ? findLatestVersion(state, subject) : state.version(subject, number)
  if (found !== undefined) return found
  if (state.versionsOf(subject).length === 0) throw subjectNotFound(subject)
  throw new RegistryError(registryCodes.versionNotFound, `Version ${number === 'latest' ? -1 : number} not found.`)
}

/** Returns the changes that permanently remove these versions. The highest schema ids are stored too, so that no id is ever reused. */
export function removals(state: RegistryView, versions: readonly StoredVersion[]): readonly RegistryChange[] {
  const ids = Object.fromEntries(state.contexts().map(context => [context, state.highestId(context)]))
  return [
    { kind: 'highest ids', ids },
    ...versions.map(({ subject, version }): RegistryChange => ({ kind: 'version removed', subject, version })),
  ]
}

function listSettingRemovals(state: RegistryView, subject: string): readonly RegistryChange[] {
  return [
    ...(state.modeOf(subject) === undefined ? [] : [{ kind: 'mode', subject, mode: null } as const]),
    ...(state.settingsOf(subject) === undefined ? [] : [{ kind: 'settings', subject, settings: null } as const]),
  ]
}

export function checkWritable(state: RegistryView, subject: string | null): void {
  if (modeFor(state, subject).startsWith('READONLY'))
    throw new RegistryError(
      registryCodes.notPermitted,
      `Subject ${subject} in context ${contextOfSubject(subject ?? '')} is in read-only mode`,
    )
}

/**
 * Throws if another schema that `isRelevant` accepts references this version. A permanent deletion is also blocked by references from
 * soft-deleted schemas, which would become unreadable.
 */
export function checkUnused(
  state: RegistryView,
  version: StoredVersion,
  isPermanent: boolean,
  isRelevant: (referrer: StoredVersion) => boolean = () => true,
): void {
  const referrer = listReferringVersions(state, version, isPermanent).find(isRelevant)
  if (referrer === undefined) return
  const { subject, version: number } = version
  throw new RegistryError(
    registryCodes.referenceExists,
    `One or more references exist to the schema {subject=${subject},version=${number}}, such as one in '${referrer.subject}' version ${referrer.version}.`,
  )
}

/** A context is listed until it is deleted, which requires it to have no subjects. */
export function deleteContext(state: RegistryView, context: string): RegistryDecision<undefined> {
  const remainingSubject = state.subjects().find(subject => contextOfSubject(subject) === context)
  if (remainingSubject !== undefined)
    throw new RegistryError(
      registryCodes.contextNotEmpty,
      `The context '${context}' still has subjects, such as '${remainingSubject}'.`,
    )
  return { changes: state.isListed(context) ? [{ kind: 'context', context, isListed: false }] : [], result: undefined }
}
