// Checks whether a registry would accept a new schema for a subject. The registry decides whether it is compatible, but says little about
// why not. So our own compatibility rules then find the reason, locate it in the schema's text (`places`), and suggest a repair.
import { z } from 'zod'
import { locateMessages, locateProblems, suggestRepair } from './repair.ts'
import type { IncompatibleWith, SchemaVerdict, SubjectDetail } from '../../contract/views/registry.ts'
import { findFirstIncompatibility } from '../../schema-registry/compatibility-check.ts'
import { problemsMax } from '../../formats/compatibility/problem.ts'
import { type ReadSchema, readSchema } from '../../schema-registry/read-schema.ts'
import { compatibilityLevelOf } from '../../schema-registry/settings.ts'
import type { ReferencedSchema } from '../../formats/decoders/schemas/schema-references.ts'
import type { RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import { type SchemaToRegister, schemaBody } from '../../connections/registry/changes.ts'
import type { RegistryClient } from '../../connections/registry/client.ts'
import { HttpError } from '../../connections/http/http-error.ts'
import {
  contextPrefix,
  hasFailedReference,
  parseResponse,
  type SchemaReader,
  schemaReader,
  type SubjectSchema,
} from '../../connections/registry/schema-reader.ts'
import { fetchOwnConfig, schemaVersion, subjectDetail } from '../../connections/registry/subjects.ts'

const compatibilityResponse = z.object({ is_compatible: z.boolean(), messages: z.array(z.string()).nullish() })
/** The maximum number of versions to compare if the registry does not say which one is incompatible. */
const comparedVersionsMax = 20

export interface DraftSchema extends SchemaToRegister {
  /** The referenced schemas that the registry lacks, in dependency order. What they refer to in the registry is part of `references`. */
  readonly unregistered?: readonly ReferencedSchema[]
  /** Where our own parser decides, it applies the rules for new schemas, which older registries lack. */
  readonly isStrict?: boolean
}

/** The registry has responded, but neither it nor our own rules can tell whether the schema is compatible. */
export class UndecidedError extends HttpError {
  constructor(reason: string) {
    super('refused', reason)
  }
}

/**
 * Has the registry check the schema, then uses our own rules to locate the reason in its text. Throws HttpError.
 * The verdict is `compatible`, `incompatible`, or `invalid` if the text is not a schema at all.
 */
export async function checkSchema(client: RegistryClient, candidate: DraftSchema, signal: AbortSignal): Promise<SchemaVerdict> {
  const detail = await subjectDetail(client, candidate.subject, signal).catch(ignoreNotFound)
  const versions = detail?.versions.flatMap(it => (it.isDeleted ? [] : [it.version])) ?? []
  const level = detail === undefined ? null : await fetchEffectiveLevel(client, detail, signal)
  // An error of our own parser does not end the check, because the registry may accept the schema all the same.
  const ownParseErrors = await findParseErrors(client, candidate)
  // `messages` are shown to the user. The position of the error is taken from our own parser if that has failed too.
  const createInvalidVerdict = (messages: readonly string[]) => ({
    ...createVerdict('invalid', level),
    messages,
    places: locateMessages(candidate.schema, ownParseErrors ?? messages),
  })

  // The registry has nothing to compare a first version with, and cannot parse a schema whose references it lacks.
  if (versions.length === 0 || (candidate.unregistered?.length ?? 0) > 0) {
    if (ownParseErrors !== undefined) return createInvalidVerdict(ownParseErrors)
    return await checkWithOwnRules(client, candidate, { level, versions, signal })
  }

  let response: z.output<typeof compatibilityResponse>
  try {
    response = await requestCompatibility(client, candidate, { level, versions, signal })
  } catch (error) {
    // The status 422 means that the registry cannot parse the schema.
    if (!(error instanceof HttpError) || error.response?.status !== 422) throw error
    // Apicurio's check ignores references, although its registration resolves them.
    if (ownParseErrors === undefined && candidate.references.length > 0)
      return await checkWithOwnRules(client, candidate, { level, versions, signal })
    return createInvalidVerdict(ownParseErrors ?? [error.response.message ?? error.message])
  }
  if (response.is_compatible) return createVerdict('compatible', level)

  const registryMessages = response.messages ?? []
  // Newer registries report an invalid schema as incompatible, and not with 422. Our own parser tells the two cases apart.
  if (ownParseErrors !== undefined) return createInvalidVerdict(registryMessages.length > 0 ? registryMessages : ownParseErrors)
  // NONE rejects nothing. Apicurio 2 reports it for a subject that inherits the registry's level.
  const appliedLevel = level === 'NONE' ? (detail?.registryLevel ?? null) : level
  const versionsToCompare = listVersionsToCompare(registryMessages, versions, appliedLevel)
  const findIncompatibility = createLocalCheck(client, candidate, { level: appliedLevel, versions: versionsToCompare, signal })
  return {
    ...createVerdict('incompatible', appliedLevel),
    ...(await explainIncompatibility(candidate, findIncompatibility)),
    messages: registryMessages.filter(message => !isContextMessage(message)),
  }
}

/** Whether a message of the registry names no problem, but only gives context, such as the whole earlier schema. */
const isContextMessage = (message: string): boolean => /^\{(oldSchema|compatibility|validateFields)\b/.test(message)

/** A subject has its own level, or else that of its context, or else the registry's. */
async function fetchEffectiveLevel(client: RegistryClient, detail: SubjectDetail, signal: AbortSignal): Promise<string | null> {
  const context = contextPrefix(detail.subject)
  if (detail.level !== null || context === '') return detail.level ?? detail.registryLevel
  return (await fetchOwnConfig(client, context, signal)).level ?? detail.registryLevel
}

async function checkWithOwnRules(client: RegistryClient, candidate: DraftSchema, options: CheckOptions): Promise<SchemaVerdict> {
  const { level, versions, signal } = options
  if (versions.length === 0 || level === 'NONE') return createVerdict('compatible', level)
  if (compatibilityLevelOf(level ?? '') === undefined) throw new UndecidedError(unknownLevel)
  const compared = isTransitive(level) ? versions.toReversed() : versions.slice(-1)
  const findIncompatibility = createLocalCheck(client, candidate, { level, versions: compared, signal })
  const reason = await findIncompatibility(candidate.schema).catch((error: Error) => {
    throw error instanceof HttpError ? error : new UndecidedError(error.message)
  })
  if (reason === null) return createVerdict('compatible', level)
  return { ...createVerdict('incompatible', level), ...(await explainIncompatibility(candidate, findIncompatibility)) }
}

const unknownLevel = 'the registry does not report the compatibility level'
const isTransitive = (level: string | null): boolean => level?.endsWith('_TRANSITIVE') === true

/** Checks a schema against one that is to be registered just before it, at the level that the subject has or would inherit. */
export async function checkSuccessorLocally(
  client: RegistryClient,
  subject: string,
  { earlier, next }: Readonly<Record<'earlier' | 'next', RegisteredSchema>>,
  signal: AbortSignal,
): Promise<SchemaVerdict> {
  try {
    const level = (await fetchOwnConfig(client, subject, signal)).level ?? (await fetchOwnConfig(client, null, signal)).level
    const versions = [{ version: 1, read: () => parseSchema(earlier) }]
    const found = findFirstIncompatibility(parseSchema(next), versions, compatibilityLevelOf(level ?? '') ?? 'NONE')
    const messages = found?.problems.map(it => it.text) ?? []
    return { ...createVerdict(found === undefined ? 'compatible' : 'incompatible', level), messages }
  } catch {
    // The level cannot be read, or a schema cannot be parsed here. The registry decides on registration.
    return createVerdict('compatible', null)
  }
}

const createVerdict = (state: SchemaVerdict['state'], level: string | null): SchemaVerdict => ({
  state,
  level,
  reason: null,
  messages: [],
  places: [],
  repair: null,
})

function ignoreNotFound(error: unknown): undefined {
  if (error instanceof HttpError && error.kind === 'missing') return undefined
  throw error
}

/** Compares with every version that the level covers. */
async function requestCompatibility(
  client: RegistryClient,
  candidate: SchemaToRegister,
  { level, versions, signal }: CheckOptions,
): Promise<z.output<typeof compatibilityResponse>> {
  const path = `/compatibility/subjects/${encodeURIComponent(candidate.subject)}/versions`
  const query = candidate.isNormalized === true ? 'verbose=true&normalize=true' : 'verbose=true'
  const post = async (url: string) =>
    parseResponse(
      await client.request(`${url}?${query}`, { method: 'POST', body: schemaBody(candidate), signal }),
      compatibilityResponse,
    )
  if (level !== null && !isTransitive(level)) return await post(`${path}/latest`)
  try {
    return await post(path)
  } catch (error) {
    const status = error instanceof HttpError ? error.response?.status : undefined
    if (status !== 404 && status !== 405) throw error
  }
  // This registry compares with one version at a time.
  const latest = await post(`${path}/latest`)
  if (!latest.is_compatible) return latest
  for (const version of versions.slice(0, -1).toReversed()) {
    const response = await post(`${path}/${version}`)
    if (response.is_compatible) continue
    if (level === null) throw new UndecidedError(`${unknownLevel}, which decides whether version ${version} counts`)
    return { ...response, messages: [...(response.messages ?? []), `{oldSchemaVersion: ${version}}`] }
  }
  return latest
}

/** Lists the versions to search for the reason: the one that the registry names, then the others that the level covers, newest first. */
function listVersionsToCompare(
  messages: readonly string[],
  versions: readonly number[],
  level: string | null,
): readonly number[] {
  const namedVersion = messages.map(message => /oldSchemaVersion:\s*(\d+)/.exec(message)?.[1]).find(it => it !== undefined)
  const coveredVersions = isTransitive(level) ? versions.toReversed().slice(0, comparedVersionsMax) : versions.slice(-1)
  return namedVersion === undefined ? coveredVersions : [...new Set([Number(namedVersion), ...coveredVersions])]
}

/** Returns our own parser's error as a list of one message, or undefined if it accepts the schema. */
async function findParseErrors(client: RegistryClient, candidate: DraftSchema): Promise<readonly string[] | undefined> {
  try {
    const { type, schema, references } = await buildDraft(schemaReader(client), candidate)
    readSchema(type, schema, references, { isNew: candidate.isStrict === true })
    return undefined
  } catch (error) {
    if (hasFailedReference(error)) throw new UndecidedError(error.message)
    return [(error as Error).message]
  }
}

async function buildDraft(reader: SchemaReader, draft: DraftSchema): Promise<RegisteredSchema> {
  const built = await reader.built(draft)
  return { ...built, references: [...built.references, ...(draft.unregistered ?? [])] }
}

const parseSchema = ({ type, schema, references }: RegisteredSchema) => readSchema(type, schema, references)

/** Checks the text of a schema against the earlier versions. Resolves to null if it is compatible. */
type FindIncompatibility = (schema: string) => Promise<IncompatibleWith | null>

/** Returns the reason and a repair. The result is empty if our own rules find no problem, or cannot read one of the schemas. */
async function explainIncompatibility(
  { type, schema }: SubjectSchema,
  findIncompatibility: FindIncompatibility,
): Promise<Partial<SchemaVerdict>> {
  const reason = await findIncompatibility(schema).catch(() => null)
  if (reason === null) return {}
  const repair = await suggestRepair(type, schema, findIncompatibility).catch(() => null)
  return { reason, places: locateProblems(type, schema, reason), repair }
}

interface CheckOptions {
  readonly level: string | null
  readonly versions: readonly number[]
  readonly signal: AbortSignal
}

/** Creates a check with our own rules, for the candidate and for attempts to repair it. Each earlier version is fetched once. */
function createLocalCheck(
  client: RegistryClient,
  candidate: DraftSchema,
  { level, versions, signal }: CheckOptions,
): FindIncompatibility {
  const registryReader = schemaReader(client)
  // If the level is unknown, both directions are checked.
  const checkedLevel = compatibilityLevelOf(level ?? '') ?? 'FULL'
  const loadedVersions = new Map<number, { readonly text: string; readonly schema: ReadSchema }>()
  const load = async (version: number) => {
    const built = await registryReader.built(await schemaVersion(client, { subject: candidate.subject, version }, signal))
    return { text: built.schema, schema: parseSchema(built) }
  }
  return async schema => {
    const newSchema = parseSchema(await buildDraft(registryReader, { ...candidate, schema }))
    for (const version of versions) {
      const earlier = loadedVersions.get(version) ?? (await load(version))
      loadedVersions.set(version, earlier)
      const incompatibility = findFirstIncompatibility(newSchema, [{ version, read: () => earlier.schema }], checkedLevel)
      if (incompatibility === undefined) continue
      const problems = incompatibility.problems.slice(0, problemsMax)
      // `reader` says which of the two schemas cannot read the other's data.
      return { version, reader: incompatibility.direction === 'BACKWARD' ? 'new' : 'earlier', problems, schema: earlier.text }
    }
    return null
  }
}
