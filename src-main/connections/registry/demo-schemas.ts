import { setTimeout } from 'node:timers/promises'
import { z } from 'zod'
import { deleteSchemas, registerSchema } from './changes.ts'
import type { RegistryClient } from './client.ts'
import { HttpError } from '../http/http-error.ts'
import { parseResponse } from './schema-reader.ts'
import { subjectPath } from './subjects.ts'

/** The first schema of a cluster also creates the registry's topic. */
const registerWithinMs = 15_000
const retryAfterMs = 500
const deleteWithinMs = 5_000
const versions = z.array(z.number().int())

/** The registry starts after the brokers, and cannot write until they have loaded its topic. */
const isTemporary = (error: unknown): boolean =>
  error instanceof HttpError && (error.kind === 'outage' || error.response?.status === 500)

/** Registers and removes the schemas of demo data. */
export function demoSchemas(clientOf: () => RegistryClient | undefined) {
  const client = (): RegistryClient => {
    const found = clientOf()
    if (found === undefined) throw new HttpError('missing', 'there is no schema registry')
    return found
  }
  const register = async (subject: string, schema: string, signal: AbortSignal): Promise<number> => {
    for (;;)
      try {
        return (await registerSchema(client(), { subject, type: 'AVRO', schema, references: [] }, signal)).id
      } catch (error) {
        if (signal.aborted || !isTemporary(error)) throw error
        await setTimeout(retryAfterMs)
      }
  }
  return {
    async register(subject: string, schemas: readonly string[]): Promise<number> {
      const signal = AbortSignal.timeout(registerWithinMs)
      // Ignore errors for the earlier versions: a subject that already has a later one rejects them.
      for (const schema of schemas.slice(0, -1)) await register(subject, schema, signal).catch(() => undefined)
      return await register(subject, schemas.at(-1) ?? '', signal)
    },
    async remove(subject: string, schemas: readonly string[]): Promise<void> {
      const signal = AbortSignal.timeout(deleteWithinMs)
      const { length } = parseResponse(await client().request(`${subjectPath(subject)}/versions`, { signal }), versions)
      const lookUp = (schema: string) => client().request(subjectPath(subject), { method: 'POST', body: { schema }, signal })
      const own = (await Promise.allSettled(schemas.map(lookUp))).filter(({ status }) => status === 'fulfilled')
      // If the user has added a version, the subject is still in use.
      if (length === own.length) await deleteSchemas(client(), { subject, version: null, isPermanent: true }, signal)
    },
  }
}
