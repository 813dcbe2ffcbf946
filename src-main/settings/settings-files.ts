// Reads and writes the user's settings and saved connections ("profiles"), so that older and newer releases can share the same files.
// An older release renames `settings.json` to `settings.json.bad` and starts with defaults if it cannot parse one of its connections,
// and it drops the fields that it does not know. So there are two files:
//
//   settings.json         the settings, and the connections that even the first release can read
//   newer-settings.json   all other connections, and a copy of `registryPort` in case an older release drops it
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { renamePathSync } from '../base/files/file-operations.ts'
import { security } from '../contract/calls/app.ts'
import { registry, registryPort } from '../contract/calls/registry.ts'
import { route } from '../contract/calls/tunnel.ts'
import type { TunnelOptions } from '../contract/views/tunnels.ts'
import { readJsonFile, writeJsonFile } from './json-file.ts'

const profile = z.object({
  id: z.string().min(1).max(64),
  name: z.string().min(1).max(100),
  bootstrap: z.array(z.string().max(300)).min(1).max(100),
  readOnly: z.boolean(),
  backgroundLagHistory: z.boolean().optional(),
  colour: z.string().max(32).nullable(),
  security: security.nullable().default(null),
  registry: registry.nullable().default(null),
})
/** A saved connection to another cluster, without its secrets. */
export type ConnectionProfile = z.output<typeof profile> & { readonly route?: TunnelOptions | null | undefined }

/**
 * Format 2 is for connections with a `route`, that is, a tunnel or address mappings. In the plain format above, an older release would
 * drop that field and send the password directly to the broker's address. So format 2 nests the fields under `connection`: an older release
 * cannot parse that, and hides the connection but preserves it.
 */
const tunneledProfile = z
  .object({ id: profile.shape.id, version: z.literal(2), connection: profile.omit({ id: true }).extend({ route }) })
  .transform(({ id, connection }): ConnectionProfile => ({ id, ...connection }))

/** Formats 3 and 4 likewise hide a connection from the releases that would ignore some of its OAuth or Kerberos settings. */
const loginProfile = z
  .object({
    id: profile.shape.id,
    version: z.literal([3, 4]),
    connection: profile.omit({ id: true }).extend({ route: route.optional() }),
  })
  .transform(({ id, connection }): ConnectionProfile => ({ id, ...connection }))

const storedProfile = z.union([loginProfile, tunneledProfile, profile])

/** Converts a connection to the oldest format that supports all its settings. */
function toStoredProfile({ id, route: tunnel, ...others }: ConnectionProfile): object {
  const { oauth, kerberos } = others.security ?? {}
  const connection = tunnel ? { ...others, route: tunnel } : others
  if (others.registry?.oauth || oauth?.urlencodesHeader || kerberos?.prefersTicketCache || kerberos?.resolvesAliases)
    return { id, version: 4, connection }
  if (oauth?.method !== undefined || oauth?.audience !== undefined) return { id, version: 3, connection }
  return tunnel ? { id, version: 2, connection } : { id, ...others }
}

const mainShape = {
  version: z.literal(1),
  theme: z.enum(['system', 'light', 'dark']),
  density: z.enum(['compact', 'comfortable']),
  timeZone: z.string().min(1).max(64),
  schemaFolder: z.string().max(4_096).nullable().default(null),
  registryPort: registryPort.nullable().optional(),
  window: z.record(z.string(), z.string()),
  profiles: z.array(z.unknown()).max(1_000),
}
type MainFile = z.output<z.ZodObject<typeof mainShape>>

const newerShape = {
  version: z.literal(1),
  registryPort: registryPort.nullable().default(null),
  profiles: z.array(z.unknown()).max(1_000),
}
type NewerFile = z.output<z.ZodObject<typeof newerShape>>

/** Unknown keys come from later releases, and are preserved. */
const mainFile = z.looseObject(mainShape) as unknown as z.ZodType<MainFile>
const newerFile = z.looseObject(newerShape) as unknown as z.ZodType<NewerFile>

export interface SettingsContent extends Omit<MainFile, 'profiles' | 'registryPort'> {
  readonly registryPort: z.output<typeof registryPort> | null
  readonly profiles: readonly ConnectionProfile[]
  /** Connections that only a later release can read. They are kept as they are. */
  readonly unreadable: readonly unknown[]
}

const initialMain: MainFile = {
  version: 1,
  theme: 'system',
  density: 'compact',
  timeZone: 'system',
  schemaFolder: null,
  window: {},
  profiles: [],
}
const initialNewer: NewerFile = { version: 1, registryPort: null, profiles: [] }

/** Here and below, `path` is that of `settings.json`. */
export const newerSettingsPath = (path: string): string => join(dirname(path), 'newer-settings.json')

export function readSettingsFiles(path: string, onProblem: (problem: string) => void): SettingsContent {
  const { registryPort: port, profiles, ...main } = readJsonFile(path, mainFile, initialMain, onProblem)
  const newer = readJsonFile(newerSettingsPath(path), newerFile, initialNewer, onProblem)
  // After a crash between the two writes, a connection may be in both files. The one in the newer file wins.
  const profilesById = new Map([...profiles, ...newer.profiles].map(it => [getProfileId(it), it]))
  return { ...main, registryPort: port === undefined ? newer.registryPort : port, ...parseProfiles([...profilesById.values()]) }
}

/**
 * True if an older release has dropped `registryPort` from `settings.json`. The settings should then be rewritten, because another older
 * release might know the field and would assume its default.
 */
export function lacksFields(path: string): boolean {
  const port = readJsonFile(path, mainFile, initialMain, () => undefined).registryPort
  return (
    port === undefined && readJsonFile(newerSettingsPath(path), newerFile, initialNewer, () => undefined).registryPort !== null
  )
}

export function writeSettingsFiles(path: string, { profiles, unreadable, ...main }: SettingsContent): void {
  const stored = profiles.map(toStoredProfile)
  const newer = { registryPort: main.registryPort, profiles: [...stored.filter(it => !isReadByFirstRelease(it)), ...unreadable] }
  const before = readJsonFile(newerSettingsPath(path), newerFile, initialNewer, () => undefined)
  const next = { ...before, ...newer }
  if (!isDeepStrictEqual(roundTripJson(before), roundTripJson(next))) writeJsonFile(newerSettingsPath(path), next)
  writeJsonFile(path, { ...main, profiles: stored.filter(isReadByFirstRelease) })
}

/** Returns the value as it would be read back from a file, that is, without its undefined fields. */
const roundTripJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

/** Parses the saved connections from the content of either settings file. Throws if it is invalid. */
export const savedProfiles = (text: string): readonly ConnectionProfile[] =>
  parseProfiles(z.object({ profiles: z.array(z.unknown()) }).parse(JSON.parse(text)).profiles).profiles

function parseProfiles(profiles: readonly unknown[]): Pick<SettingsContent, 'profiles' | 'unreadable'> {
  const read = profiles.map(raw => ({ raw, parsed: storedProfile.safeParse(raw) }))
  return {
    profiles: read.flatMap(({ parsed }) => (parsed.success ? [parsed.data] : [])),
    unreadable: read.flatMap(({ raw, parsed }) => (parsed.success ? [] : [raw])),
  }
}

const getProfileId = (raw: unknown): unknown => (typeof raw === 'object' && raw !== null && 'id' in raw ? raw.id : raw)

/**
 * Recovers the settings from `settings.json.bad`, if an older release renamed a file that this one can read, and returns undefined
 * otherwise. What the user has changed since then takes precedence: the current settings that differ from their initial values.
 */
export function mergeRenamedSettings(path: string, current: SettingsContent): SettingsContent | undefined {
  const renamed = readRenamedSettings(`${path}.bad`)
  if (renamed === undefined) return undefined
  const { profiles, ...main } = renamed
  const knownIds = new Set([...current.profiles, ...current.unreadable].map(getProfileId))
  const recovered = parseProfiles(profiles.filter(it => !knownIds.has(getProfileId(it))))
  const changedSettings = Object.entries(current).filter(([key, value]) => !isDeepStrictEqual(value, getInitialValue(key)))
  return {
    ...current,
    ...main,
    ...Object.fromEntries(changedSettings),
    registryPort: current.registryPort ?? main.registryPort ?? null,
    window: { ...main.window, ...current.window },
    profiles: [...current.profiles, ...recovered.profiles],
    unreadable: [...current.unreadable, ...recovered.unreadable],
  }
}

const getInitialValue = (key: string): unknown => (initialMain as Record<string, unknown>)[key]

/** Call this when the restored settings are saved, so that a connection that is deleted later does not come back. */
export const markRestored = (path: string): void => renamePathSync(`${path}.bad`, `${path}.restored`)

function readRenamedSettings(path: string): MainFile | undefined {
  if (!existsSync(path)) return undefined
  try {
    return mainFile.parse(JSON.parse(readFileSync(path, 'utf8')))
  } catch {
    return undefined
  }
}

/** The connection format of the first release. Never change it: it describes versions that users have installed. */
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
function isReadByFirstRelease(connection: unknown): boolean {
  const { success, data } = firstProfile.safeParse(connection)
  return success && isDeepStrictEqual(withoutDefaults(data), withoutDefaults(connection))
}

/** Removes every null and true. For all fields added since the first release, these values mean the same as a missing field. */
const withoutDefaults = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_key, part: unknown) => (part === null || part === true ? undefined : part)))
