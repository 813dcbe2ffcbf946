import { existsSync, readFileSync, renameSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { security } from '../contract/calls/app.ts'
import { registry, registryPort } from '../contract/calls/registry.ts'
import { route } from '../contract/calls/route.ts'
import type { RouteSettings } from '../contract/views/route.ts'
import { readJsonFile, writeJsonFile } from './json-file.ts'

const profile = z.object({
  id: z.string().min(1).max(64),
  name: z.string().min(1).max(100),
  bootstrap: z.array(z.string().max(300)).min(1).max(100),
  readOnly: z.boolean(),
  colour: z.string().max(32).nullable(),
  security: security.nullable().default(null),
  registry: registry.nullable().default(null),
})
/** A saved connection to another cluster, without its secrets. */
export type ConnectionProfile = z.output<typeof profile> & { readonly route?: RouteSettings | null | undefined }

/**
 * Format 2 is that of a connection with a route. An older release would drop a field that it does not know, and send the password straight to
 * the address. This shape it cannot read, so it hides the connection and keeps it as it is.
 */
const routedProfile = z
  .object({ id: profile.shape.id, version: z.literal(2), connection: profile.omit({ id: true }).extend({ route }) })
  .transform(({ id, connection }): ConnectionProfile => ({ id, ...connection }))

const storedProfile = z.union([routedProfile, profile])

const asStored = ({ id, route: settings, ...others }: ConnectionProfile): object =>
  settings ? { id, version: 2, connection: { ...others, route: settings } } : { id, ...others }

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

/** Unknown keys are of later releases, and stay. */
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

/**
 * Released versions rename `settings.json` and start with defaults if one connection in it is unknown to them, and drop unknown
 * fields. So it contains only what all of them read, and this file beside it the rest.
 */
export const newerSettingsPath = (path: string): string => join(dirname(path), 'newer-settings.json')

export function readSettingsFiles(path: string, onProblem: (problem: string) => void): SettingsContent {
  const { registryPort: port, profiles, ...main } = readJsonFile(path, mainFile, initialMain, onProblem)
  const newer = readJsonFile(newerSettingsPath(path), newerFile, initialNewer, onProblem)
  // After a crash between the two writes, a connection is in both files.
  const all = new Map([...profiles, ...newer.profiles].map(it => [idOf(it), it]))
  return { ...main, registryPort: port === undefined ? newer.registryPort : port, ...sorted([...all.values()]) }
}

/**
 * True if an older release has dropped a field from `settings.json`. Write the settings again then: the next older one might know the
 * field, and would take it for the default.
 */
export function lacksFields(path: string): boolean {
  const port = readJsonFile(path, mainFile, initialMain, () => undefined).registryPort
  return (
    port === undefined && readJsonFile(newerSettingsPath(path), newerFile, initialNewer, () => undefined).registryPort !== null
  )
}

export function writeSettingsFiles(path: string, { profiles, unreadable, ...main }: SettingsContent): void {
  const stored = profiles.map(asStored)
  const newer = { registryPort: main.registryPort, profiles: [...stored.filter(it => !isReadByFirstRelease(it)), ...unreadable] }
  const before = readJsonFile(newerSettingsPath(path), newerFile, initialNewer, () => undefined)
  const next = { ...before, ...newer }
  if (!isDeepStrictEqual(asWritten(before), asWritten(next))) writeJsonFile(newerSettingsPath(path), next)
  writeJsonFile(path, { ...main, profiles: stored.filter(isReadByFirstRelease) })
}

const asWritten = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

/** Returns the saved connections in the text of one of the two files. Throws if the text is not one. */
export const savedProfiles = (text: string): readonly ConnectionProfile[] =>
  sorted(z.object({ profiles: z.array(z.unknown()) }).parse(JSON.parse(text)).profiles).profiles

function sorted(profiles: readonly unknown[]): Pick<SettingsContent, 'profiles' | 'unreadable'> {
  const read = profiles.map(raw => ({ raw, parsed: storedProfile.safeParse(raw) }))
  return {
    profiles: read.flatMap(({ parsed }) => (parsed.success ? [parsed.data] : [])),
    unreadable: read.flatMap(({ raw, parsed }) => (parsed.success ? [] : [raw])),
  }
}

const idOf = (raw: unknown): unknown => (typeof raw === 'object' && raw !== null && 'id' in raw ? raw.id : raw)

/**
 * Returns the settings together with those in `settings.json.bad`, if that is a file that an older release could not read but this
 * one can. What was changed since wins. Undefined if there is no such file.
 */
export function withSetAside(path: string, current: SettingsContent): SettingsContent | undefined {
  const aside = readSetAside(`${path}.bad`)
  if (aside === undefined) return undefined
  const { profiles, ...main } = aside
  const known = new Set([...current.profiles, ...current.unreadable].map(idOf))
  const more = sorted(profiles.filter(it => !known.has(idOf(it))))
  const changed = Object.entries(current).filter(([key, value]) => !isDeepStrictEqual(value, initialOf(key)))
  return {
    ...current,
    ...main,
    ...Object.fromEntries(changed),
    registryPort: current.registryPort ?? main.registryPort ?? null,
    window: { ...main.window, ...current.window },
    profiles: [...current.profiles, ...more.profiles],
    unreadable: [...current.unreadable, ...more.unreadable],
  }
}

const initialOf = (key: string): unknown => (initialMain as Record<string, unknown>)[key]

/** Call this when the restored settings are saved, so that a connection that is deleted later does not come back. */
export const forgetSetAside = (path: string): void => renameSync(`${path}.bad`, `${path}.restored`)

function readSetAside(path: string): MainFile | undefined {
  if (!existsSync(path)) return undefined
  try {
    return mainFile.parse(JSON.parse(readFileSync(path, 'utf8')))
  } catch {
    return undefined
  }
}

/** What the first release reads of a connection. Never change this: it describes programs that people have. */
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

/** False if the first release would refuse the connection, or lose a part of it when it saves its settings. */
function isReadByFirstRelease(connection: unknown): boolean {
  const { success, data } = firstProfile.safeParse(connection)
  return success && isDeepStrictEqual(withoutDefaults(data), withoutDefaults(connection))
}

/** All later fields are optional, and mean the same when they are missing, null or true. */
const withoutDefaults = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_key, part: unknown) => (part === null || part === true ? undefined : part)))
