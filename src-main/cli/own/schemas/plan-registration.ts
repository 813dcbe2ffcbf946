// Works out what registering a schema file would do, without changing anything. The file and each file that it imports become a *draft*
// for a subject, which the registry has already or has yet to get. An import without a file refers to a registered version.
import { realpathSync } from 'node:fs'
import { contextPrefix, inContextOf } from '../../../connections/registry/schema-reader.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { SchemaType, SchemaVerdict, SchemaVersion } from '../../../contract/views/registry.ts'
import { DecodeError } from '../../../formats/decoders/decoder.ts'
import { isBuiltinImport } from '../../../formats/decoders/protobuf/parsing/definition-index.ts'
import { findImportedFile, listSchemaNames, type SchemaNames } from '../../../formats/decoders/schemas/schema-imports.ts'
import { referencesMax, type SchemaReference } from '../../../formats/decoders/schemas/schema-references.ts'
import type { DeclaredSchema } from '../../../settings/project/cluster-description.ts'
import { shellText } from '../../../shared/text/shell-text.ts'
import type { RegistryApi } from '../../connection/command-api.ts'
import { findCommandProject } from '../../connection/default-folder.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { readImportedFile, type SchemaSource } from './schema-file.ts'

export interface Draft {
  readonly subject: string
  readonly source: SchemaSource
  readonly links: readonly Link[]
  /** The subject's latest version. Undefined if there is no such subject. */
  readonly latest: number | undefined
  readonly verdict: SchemaVerdict
}

/** A reference. It has a `version`, unless it leads to a draft that is not registered. */
export interface Link {
  readonly name: string
  readonly subject: string
  readonly version: number | undefined
  readonly draft?: Draft
}

export interface Plan {
  readonly main: Draft
  /** Each comes after those that it refers to, so `main` is the last. */
  readonly drafts: readonly Draft[]
}

interface PlanRequest {
  readonly subject: string
  readonly source: SchemaSource
  /** The subjects that `--reference` has chosen, by import. */
  readonly chosenSubjects: ReadonlyMap<string, string>
  readonly isNormalized: boolean
}

export async function planRegistration(registry: RegistryApi, request: PlanRequest, io: CommandIo): Promise<Plan> {
  const planner = new Planner(registry, request, io)
  const main = await planner.planMain(request.subject, request.source).catch((error: unknown) => {
    throw error instanceof DecodeError ? new CommandFailure(error.message) : error
  })
  const { drafts } = planner
  const names = drafts.flatMap(draft => draft.links.map(it => it.name))
  const unused = [...request.chosenSubjects.keys()].find(name => !names.includes(name))
  if (unused !== undefined && main.verdict.state !== 'invalid')
    throw new UsageFailure(`--reference ${unused}: ${request.source.label} has no such reference`)
  const pending = drafts.filter(isPending)
  for (const draft of pending) {
    // Each was checked against the subject as it is now, which the first of them would change.
    const other = pending.find(it => it !== draft && it.subject === draft.subject)
    if (other !== undefined)
      throw new CommandFailure(`${draft.source.label} and ${other.source.label} would both be new versions of ${draft.subject}.`)
  }
  return { main, drafts }
}

export const isPending = ({ verdict }: Draft): boolean => verdict.registeredAs === undefined

/** Returns undefined if the subject does not exist, or has only deleted versions. */
export async function findLatestVersion(registry: RegistryApi, subject: string): Promise<number | undefined> {
  try {
    return (await registry.call('registry.subject', { subject })).versions.findLast(it => !it.isDeleted)?.version
  } catch (error) {
    if (error instanceof FailureError && error.failure.code === 'NOT_FOUND') return undefined
    throw error
  }
}

/** Serializers leave out the context that a reference shares with its schema, and a registry compares references literally. */
export function toStoredReference(referrer: string, { name, subject, version }: SchemaReference): SchemaReference {
  const context = contextPrefix(referrer)
  return { name, subject: subject.startsWith(context) ? subject.slice(context.length) : subject, version }
}

/** An invalid schema imports nothing. The check says what is wrong with it. */
function listNamesIfValid(type: SchemaType, text: string): SchemaNames {
  try {
    return listSchemaNames(type, text)
  } catch {
    return { imports: [], exports: [], definitions: [] }
  }
}

class Planner {
  readonly drafts: Draft[] = []
  readonly #registry: RegistryApi
  readonly #chosenSubjects: ReadonlyMap<string, string>
  readonly #isNormalized: boolean
  readonly #io: CommandIo
  readonly #versions = new Map<string, SchemaVersion>()
  /** The files whose imports are being resolved, outermost first. */
  readonly #importers: SchemaSource[] = []

  constructor(registry: RegistryApi, { chosenSubjects, isNormalized }: PlanRequest, io: CommandIo) {
    this.#registry = registry
    this.#chosenSubjects = chosenSubjects
    this.#isNormalized = isNormalized
    this.#io = io
  }

  async planMain(subject: string, source: SchemaSource): Promise<Draft> {
    const declared = await this.#readProjectSchemas(source)
    const entries = declared.filter(it => it.path === realpathSync.native(source.path))
    const entry = entries.findLast(it => it.subject === subject) ?? entries.at(-1)
    if (entry === undefined) return await this.#planFile(subject, source)
    return await this.#planEntry(subject, { ...source, type: entry.type }, declared.slice(0, declared.indexOf(entry) + 1))
  }

  async #readProjectSchemas({ type, text, pinned }: SchemaSource): Promise<readonly DeclaredSchema[]> {
    if (pinned !== undefined || listNamesIfValid(type, text).imports.length === 0) return []
    const { file } = findCommandProject(this.#io)
    if (file === undefined) return []
    return (await import('../../../settings/project/read-project.ts')).readProject(file).description.schemas
  }

  /** Plans the last of a project's `entries`. It has the references that `up` would give it. */
  async #planEntry(subject: string, source: SchemaSource, entries: readonly DeclaredSchema[]): Promise<Draft> {
    const links: Link[] = []
    for (const reference of entries.at(-1)?.references ?? []) {
      const earlier = entries.slice(0, entries.slice(0, -1).findLastIndex(it => it.subject === reference.subject) + 1)
      const { path, type } = earlier.at(-1) as DeclaredSchema
      const imported = readImportedFile(path as string, type, this.#io)
      const importedSubject = inContextOf(subject, this.#chosenSubjects.get(reference.name) ?? reference.subject)
      const draft =
        this.drafts.find(it => it.source.path === path && it.subject === importedSubject) ??
        (await this.#planEntry(importedSubject, imported, earlier))
      links.push(linkTo(reference.name, draft))
    }
    return await this.#judge(subject, source, links, await findLatestVersion(this.#registry, subject))
  }

  async #planFile(subject: string, source: SchemaSource): Promise<Draft> {
    const planned = this.drafts.find(it => it.source.path === source.path)
    if (planned !== undefined) return planned
    const chain = [...this.#importers, source].map(it => it.label).join(' → ')
    if (this.#importers.some(it => it.path === source.path))
      throw new CommandFailure(`A registry cannot store schemas that refer to each other: ${chain}`)
    if (this.drafts.length + this.#importers.length > referencesMax)
      throw new CommandFailure(`${this.#importers[0]?.label} refers to more than ${referencesMax} schemas.`)
    this.#importers.push(source)
    const latest = await findLatestVersion(this.#registry, subject)
    const links = await this.#resolveImports(subject, source, latest)
    this.#importers.pop()
    return await this.#judge(subject, source, links, latest)
  }

  async #resolveImports(subject: string, source: SchemaSource, latest: number | undefined): Promise<Link[]> {
    const links: Link[] = []
    if (source.pinned !== undefined) {
      for (const { name, ...pinned } of source.pinned) {
        const registered = { name, subject: inContextOf(subject, pinned.subject), version: pinned.version }
        links.push((await this.#linkChosenSubject(subject, name)) ?? registered)
      }
      return links
    }
    const { type } = source
    const { imports } = listNamesIfValid(type, source.text)
    const previous = latest === undefined ? undefined : await this.#fetchVersion(subject, latest)
    const previousImports = previous?.type === type ? listNamesIfValid(type, previous.schema).imports : []
    const hasSameImports = imports.length === previousImports.length && imports.every(it => previousImports.includes(it))
    const isImported = async (link: Link) => (await this.#listProvidedNames(type, link)).some(it => imports.includes(it))

    // The references of the latest version keep their names, subjects and order. Otherwise an unchanged file would be a new version.
    for (const reference of previous?.type === type ? previous.references : []) {
      if (!(hasSameImports && imports.length > 0) && !(await isImported(reference))) continue
      const { schema } = await this.#fetchVersion(reference.subject, reference.version)
      const [typeName = reference.name] = type === 'AVRO' ? listNamesIfValid(type, schema).exports : []
      links.push((await this.#linkImport(subject, source, reference.name, typeName, reference)) as Link)
    }
    const isLinked = async (name: string) => {
      for (const link of links) if ((await this.#listProvidedNames(type, link)).includes(name)) return true
      return false
    }
    for (const name of imports) {
      const link = (await isLinked(name)) ? undefined : await this.#linkImport(subject, source, name, name, this.#findKnown(name))
      if (link !== undefined) links.push(link)
    }
    for (const name of imports) {
      // The registry has accepted the imports of the latest version as they are.
      if ((await isLinked(name)) || isBuiltin(type, name) || previousImports.includes(name)) continue
      const advice = `If the registry has it, add --reference ${shellText(`${name}=SUBJECT`)}.`
      throw new CommandFailure(`${source.label} refers to ${name}, but no file or subject of that name was found. ${advice}`)
    }
    return links
  }

  /** A file takes precedence over a registered version, so that a change to it is never overlooked. */
  async #linkImport(
    referrer: string,
    source: SchemaSource,
    name: string,
    nameOfFile: string,
    known: SchemaReference | undefined,
  ): Promise<Link | undefined> {
    const path = findImportedFile(source.type, nameOfFile, source.path)
    // Confluent's serializers name a subject after the reference.
    const subject = inContextOf(referrer, this.#chosenSubjects.get(name) ?? known?.subject ?? name.replace(/^(\.\.?\/)+/, ''))
    if (path !== undefined) return linkTo(name, await this.#planFile(subject, readImportedFile(path, source.type, this.#io)))
    const link = (await this.#linkChosenSubject(referrer, name)) ?? known
    if (link !== undefined || isBuiltin(source.type, name)) return link
    const version = await findLatestVersion(this.#registry, subject)
    return version === undefined ? undefined : { name, subject, version }
  }

  async #linkChosenSubject(referrer: string, name: string): Promise<Link | undefined> {
    const chosen = this.#chosenSubjects.get(name)
    if (chosen === undefined) return undefined
    const subject = inContextOf(referrer, chosen)
    const version = await findLatestVersion(this.#registry, subject)
    if (version === undefined) throw new CommandFailure(`--reference ${name}: the registry has no subject ${subject}.`)
    return { name, subject, version }
  }

  /** Finds the reference of this name in the versions that were read so far. */
  #findKnown(name: string): SchemaReference | undefined {
    return [...this.#versions.values()].flatMap(it => it.references).find(it => it.name === name)
  }

  /** The imports that a link satisfies. In Avro, those are all types that it defines, directly or not. */
  async #listProvidedNames(type: SchemaType, link: Link): Promise<string[]> {
    if (type !== 'AVRO') return [link.name]
    const names: string[] = []
    const links = new Set([link])
    // The loop also visits the links that are added on the way.
    for (const { subject, version, draft } of links) {
      const { schema, references } = draft
        ? { schema: draft.source.text, references: draft.links }
        : await this.#fetchVersion(subject, version as number)
      names.push(...listNamesIfValid(type, schema).definitions)
      for (const next of references) links.add(next)
    }
    return [link.name, ...names]
  }

  async #fetchVersion(subject: string, version: number): Promise<SchemaVersion> {
    const key = `${version} ${subject}`
    const fetched = this.#versions.get(key) ?? (await this.#registry.call('registry.version', { subject, version }))
    this.#versions.set(key, fetched)
    return fetched
  }

  async #judge(subject: string, source: SchemaSource, links: readonly Link[], latest: number | undefined): Promise<Draft> {
    const references: SchemaReference[] = []
    const unregistered = new Map<Draft, { name: string; schema: string }>()
    const add = ({ draft, version, ...link }: Link): void => {
      if (version !== undefined) return void references.push(toStoredReference(subject, { ...link, version }))
      if (draft === undefined || unregistered.has(draft)) return
      draft.links.forEach(add)
      unregistered.set(draft, { name: link.name, schema: draft.source.text })
    }
    links.forEach(add)
    const schema = { subject, type: source.type, schema: source.text, references }
    const verdict = await this.#registry.call('registry.judge', {
      ...schema,
      unregistered: [...unregistered.values()],
      isStrict: true,
      isNormalized: this.#isNormalized,
    })
    const draft = { subject, source, links, latest, verdict }
    this.drafts.push(draft)
    return draft
  }
}

const isBuiltin = (type: SchemaType, name: string): boolean => type === 'PROTOBUF' && isBuiltinImport(name)

const linkTo = (name: string, draft: Draft): Link => ({
  name,
  subject: draft.subject,
  version: draft.verdict.registeredAs,
  draft,
})
