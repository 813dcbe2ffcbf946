// The formats in which a saved connection ("profile") is stored. Releases of different ages may share the settings, and an older release
// drops the fields that it does not know. That is dangerous: without its tunnel, a connection would send the password directly to the
// broker's address. So a connection with such fields is nested and gets a version. An older release cannot parse that format, and hides the
// connection but preserves it.
//
//   { id, name, bootstrap, … }                  the plain format
//   { id, version: 2, connection: { name, … } } with a `route`, that is, a tunnel or address mappings
//   { id, version: 3, connection: { name, … } } with an OAuth method or audience
//   { id, version: 4, connection: { name, … } } with later OAuth or Kerberos settings
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { security } from '../contract/calls/app.ts'
import { registry } from '../contract/calls/registry.ts'
import { route } from '../contract/calls/tunnel.ts'
import type { TunnelOptions } from '../contract/views/tunnels.ts'

const plainProfile = z.object({
  id: z.string().min(1).max(64),
  name: z.string().min(1).max(100),
  bootstrap: z.array(z.string().max(300)).min(1).max(100),
  readOnly: z.boolean(),
  backgroundLagHistory: z.boolean().optional(),
  colour: z.string().max(32).nullable(),
  security: security.nullable().default(null),
  registry: registry.nullable().default(null),
})

/** A connection in memory, whatever format it is stored in. */
type Profile = z.output<typeof plainProfile> & { readonly route?: TunnelOptions | null | undefined }

const tunneledProfile = z
  .object({ id: plainProfile.shape.id, version: z.literal(2), connection: plainProfile.omit({ id: true }).extend({ route }) })
  .transform(({ id, connection }): Profile => ({ id, ...connection }))

const loginProfile = z
  .object({
    id: plainProfile.shape.id,
    version: z.literal([3, 4]),
    connection: plainProfile.omit({ id: true }).extend({ route: route.optional() }),
  })
  .transform(({ id, connection }): Profile => ({ id, ...connection }))

/** Parses a connection in any of the formats. */
export const storedProfile: z.ZodType<Profile> = z.union([loginProfile, tunneledProfile, plainProfile])

/** Converts a connection to the oldest format that supports all its settings. */
export function toStoredProfile({ id, route: tunnel, ...others }: Profile): object {
  const { oauth, kerberos } = others.security ?? {}
  const connection = tunnel ? { ...others, route: tunnel } : others
  if (others.registry?.oauth || oauth?.urlencodesHeader || kerberos?.prefersTicketCache || kerberos?.resolvesAliases)
    return { id, version: 4, connection }
  if (oauth?.method !== undefined || oauth?.audience !== undefined) return { id, version: 3, connection }
  return tunnel ? { id, version: 2, connection } : { id, ...others }
}

/** The plain format as the first release knows it. Never change it: it describes versions that users have installed. */
const firstProfile = z.object({
  id: z.string().min(1).max(64),
  name: z.string().min(1).max(100),
  bootstrap: z.array(z.string().max(300)).min(1).max(100),
  readOnly: z.boolean(),
  colour: z.string().max(32).nullable(),
  security: z
    .object({
      protocol: z.enum(['plaintext', 'tls', 'sasl-plaintext', 'sasl-tls']),
      mechanism: z.enum(['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512']).nullable(),
      username: z.string().min(1).max(1_000).nullable(),
      caPem: z.string().max(262_144).nullable(),
      certificatePem: z.string().max(262_144).nullable(),
      serverName: z.string().min(1).max(253).nullable(),
      verify: z.boolean(),
    })
    .nullable(),
  registry: z.object({ url: z.string().max(2_000), username: z.string().min(1).max(1_000).nullable() }).nullable(),
})

/** False if the first release would reject the connection, or lose part of it when saving its settings. */
export function isReadByFirstRelease(connection: unknown): boolean {
  // Parsing drops the unknown fields, just as the first release does.
  const { success, data } = firstProfile.safeParse(connection)
  return success && isDeepStrictEqual(withoutDefaults(data), withoutDefaults(connection))
}

/** Removes every null and true. For all fields added since the first release, these values mean the same as a missing field. */
const withoutDefaults = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_key, part: unknown) => (part === null || part === true ? undefined : part)))
