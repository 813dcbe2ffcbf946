import { z } from 'zod'
import type { RegisteredVersion } from '../../contract/views/registry.ts'
import type { RegistryClient } from './client.ts'
import { HttpError } from '../http/http-error.ts'
import { parseResponse, type SubjectSchema } from './schema-reader.ts'
import { subjectPath } from './subjects.ts'

const registerResponse = z.object({ id: z.number().int() })
const lookupResponse = z.object({ version: z.number().int() })

export interface SchemaToRegister extends SubjectSchema {
  /** The registry normalizes the schema first, as it does for a serializer with `normalize.schemas=true`. */
  readonly isNormalized?: boolean
}

const formatQuery = ({ isNormalized }: SchemaToRegister): string => (isNormalized === true ? '?normalize=true' : '')

/** The request body for a schema. */
export const schemaBody = ({ type, schema, references }: Omit<SubjectSchema, 'subject'>): object => ({
  schema,
  // Older registries only support Avro, and do not know `schemaType`.
  ...(type === 'AVRO' ? {} : { schemaType: type }),
  ...(references.length === 0 ? {} : { references }),
})

/** Registers a schema, and returns its id and version. Throws HttpError. */
export async function registerSchema(
  client: RegistryClient,
  given: SchemaToRegister,
  signal: AbortSignal,
): Promise<RegisteredVersion> {
  const body = schemaBody(given)
  const path = `${subjectPath(given.subject)}/versions${formatQuery(given)}`
  const { id } = parseResponse(await client.request(path, { method: 'POST', body, signal }), registerResponse)
  // The response has only the id, so a second request looks up the version. If that fails, the schema is registered anyway.
  return { id, version: await findRegisteredVersion(client, given, signal) }
}

/** Returns the subject's version that has this schema. Null if there is none, or the registry does not say. */
export const findRegisteredVersion = (
  client: RegistryClient,
  given: SchemaToRegister,
  signal: AbortSignal,
): Promise<number | null> =>
  client
    .request(`${subjectPath(given.subject)}${formatQuery(given)}`, { method: 'POST', body: schemaBody(given), signal })
    .then(text => parseResponse(text, lookupResponse).version)
    .catch(() => null)

/** Sets the compatibility level of a subject, or the registry's default if `subject` is null. A null level removes it. Throws HttpError. */
export async function setLevel(
  client: RegistryClient,
  { subject, level }: { readonly subject: string | null; readonly level: string | null },
  signal: AbortSignal,
): Promise<void> {
  const path = subject === null ? '/config' : `/config/${encodeURIComponent(subject)}`
  await (level === null
    ? client.request(path, { method: 'DELETE', signal }).catch(ignoreMissing)
    : client.request(path, { method: 'PUT', body: { compatibility: level }, signal }))
}

/** Deletes a version or a whole subject. Registries require a soft delete before a permanent one. Throws HttpError. */
export async function deleteSchemas(
  client: RegistryClient,
  { subject, version, isPermanent }: { readonly subject: string; readonly version: number | null; readonly isPermanent: boolean },
  signal: AbortSignal,
): Promise<void> {
  const path = version === null ? subjectPath(subject) : `${subjectPath(subject)}/versions/${version}`
  const softDelete = client.request(path, { method: 'DELETE', signal })
  // Before a permanent delete, the soft delete may find nothing because it was done earlier.
  await (isPermanent ? softDelete.catch(ignoreMissing) : softDelete)
  if (isPermanent) await client.request(`${path}?permanent=true`, { method: 'DELETE', signal })
}

/** Ignores the error if there is nothing left to delete. */
function ignoreMissing(error: unknown): void {
  if (!(error instanceof HttpError) || error.kind !== 'missing') throw error
}
