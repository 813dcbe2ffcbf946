import { setTimeout } from 'node:timers/promises'
import { z } from 'zod'
import { deleteSchemas, registerSchema } from './changes.ts'
import type { RegistryClient } from './client.ts'
import { HttpError } from '../http/http-error.ts'
import { parseResponse } from './schema-reader.ts'
import { subjectPath } from './subjects.ts'

/** This is long, because registering the first schema of a cluster also creates the registry's topic. */
const registerTimeoutMs = 15_000
const retryAfterMs = 500
const deleteTimeoutMs = 5_000
const versionListSchema = z.array(z.number().int())

/** The registry starts after the brokers, and cannot write until they have loaded its topic. */
const isTemporary = (error: unknown): boolean =>
  error instanceof HttpError && (error.kind === 'outage' || error.response?.status === 500)

/** Registers and removes the Avro schemas of the built-in demo data. `schemas` are the versions of a subject, oldest first. */
export function demoSchemas(findClient: () => RegistryClient | undefined) {
  const client = (): RegistryClient => {
    const found = findClient()
    if (found === undefined) throw new HttpError('missing', 'there is no schema registry')
    return found
  }
  const registerWithRetries = async (subject: string, schema: string, signal: AbortSignal): Promise<number> => {
    for (;;)
      try {
        return (await registerSchema(client(), { subject, type: 'AVRO', schema, references: [] }, signal)).id
      } catch (error) {
        if (signal.aborted || !isTemporary(error)) throw error
        await setTimeout(retryAfterMs)
      }
  }
  return {
    /** Returns the schema id of the last version. */
    async register(subject: string, schemas: readonly string[]): Promise<number> {
      const signal = AbortSignal.timeout(registerTimeoutMs)
      // Ignore errors for the earlier versions: a subject that already has a later one rejects them.
      for (const schema of schemas.slice(0, -1)) await registerWithRetries(subject, schema, signal).catch(() => undefined)
      return await registerWithRetries(subject, schemas.at(-1) ?? '', signal)
    },
    /** Deletes the subject permanently, unless the user has added a version of their own. */
    async remove(subject: string, schemas: readonly string[]): Promise<void> {
      const signal = AbortSignal.timeout(deleteTimeoutMs)
      const allVersions = parseResponse(await client().request(`${subjectPath(subject)}/versions`, { signal }), versionListSchema)
      // A lookup fails if the subject does not have that schema.
      const lookUp = (schema: string) => client().request(subjectPath(subject), { method: 'POST', body: { schema }, signal })
      const demoVersions = (await Promise.allSettled(schemas.map(lookUp))).filter(({ status }) => status === 'fulfilled')
      const hasOnlyDemoVersions = allVersions.length === demoVersions.length
      if (hasOnlyDemoVersions) await deleteSchemas(client(), { subject, version: null, isPermanent: true }, signal)
    },
  }
}
