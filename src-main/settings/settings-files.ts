// Reads and writes the user's settings and saved connections ("profiles"), so that older and newer releases can share the same files.
// An older release renames `settings.json` to `settings.json.bad` and starts with defaults if it cannot parse one of its connections,
// and it drops the fields that it does not know. So there are two files:
//
//   settings.json         the settings, and the connections that even the first release can read
//   newer-settings.json   all other connections, and a copy of `registryPort` in case an older release drops it
//
// The parameter `path` of the exported functions is always that of `settings.json`.
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { renamePathSync } from '../base/files/file-operations.ts'
import { registryPort } from '../contract/calls/registry.ts'
import { readJsonFile, writeJsonFile } from './json-file.ts'
import { isReadByFirstRelease, storedProfile, toStoredProfile } from './profile-formats.ts'

/** A saved connection to another cluster, without its secrets. */
export type ConnectionProfile = z.output<typeof storedProfile>

/** The content of `settings.json`. Its connections are parsed one by one, so that an unreadable one does not invalidate the file. */
const mainShape = {
  version: z.literal(1),
  theme: z.enum(['system', 'light', 'dark']),
  density: z.enum(['compact', 'comfortable']),
  timeZone: z.string().min(1).max(64),
  schemaFolder: z.string().max(4_096).nullable().default(null),
  /** Null if the user has chosen no port. The field is missing if an older release has dropped it. */
  registryPort: registryPort.nullable().optional(),
  window: z.record(z.string(), z.string()),
  profiles: z.array(z.unknown()).max(1_000),
}
type MainFile = z.output<z.ZodObject<typeof mainShape>>

/** The content of `newer-settings.json`. */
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

export const newerSettingsPath = (path: string): string => join(dirname(path), 'newer-settings.json')

export function readSettingsFiles(path: string, onProblem: (problem: string) => void): SettingsContent {
  const { registryPort: port, profiles, ...main } = readJsonFile(path, mainFile, initialMain, onProblem)
  const newer = readJsonFile(newerSettingsPath(path), newerFile, initialNewer, onProblem)
  // The files are written one after the other, so a crash may leave a connection in both. The one in the newer file wins.
  const profilesById = new Map([...profiles, ...newer.profiles].map(it => [getProfileId(it), it]))
  const wasPortDropped = port === undefined
  return { ...main, registryPort: wasPortDropped ? newer.registryPort : port, ...parseProfiles([...profilesById.values()]) }
}

/**
 * True if an older release has dropped `registryPort` from `settings.json`, so that only the copy is left. The caller should then rewrite
 * the settings, because some releases read the port only from `settings.json` and would use their default.
 */
export function lacksFields(path: string): boolean {
  const wasPortDropped = readJsonFile(path, mainFile, initialMain, ignoreProblem).registryPort === undefined
  return wasPortDropped && readNewerFile(path).registryPort !== null
}

const ignoreProblem = (): void => undefined
const readNewerFile = (path: string): NewerFile => readJsonFile(newerSettingsPath(path), newerFile, initialNewer, ignoreProblem)

export function writeSettingsFiles(path: string, { profiles, unreadable, ...main }: SettingsContent): void {
  const stored = profiles.map(toStoredProfile)
  const newerProfiles = [...stored.filter(it => !isReadByFirstRelease(it)), ...unreadable]
  const newerBefore = readNewerFile(path)
  const newerAfter = { ...newerBefore, registryPort: main.registryPort, profiles: newerProfiles }
  const hasNewerChanged = !isDeepStrictEqual(roundTripJson(newerBefore), roundTripJson(newerAfter))
  if (hasNewerChanged) writeJsonFile(newerSettingsPath(path), newerAfter)
  writeJsonFile(path, { ...main, profiles: stored.filter(isReadByFirstRelease) })
}

/** Returns the value as it would be read back from a file, that is, without its undefined fields. */
const roundTripJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

/** Parses the saved connections from the content of either settings file. Throws if it is invalid. */
export const parseSavedProfiles = (text: string): readonly ConnectionProfile[] =>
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
 * Recovers the settings from `settings.json.bad`, the file that an older release has renamed. Returns undefined if that file is missing or
 * invalid. The older release started again with defaults, so a current setting that differs from its default was changed by the user since
 * then, and takes precedence.
 */
export function mergeRenamedSettings(path: string, current: SettingsContent): SettingsContent | undefined {
  const renamedFile = readRenamedSettings(`${path}.bad`)
  if (renamedFile === undefined) return undefined
  const { profiles: renamedProfiles, ...renamedSettings } = renamedFile
  const knownIds = new Set([...current.profiles, ...current.unreadable].map(getProfileId))
  const recovered = parseProfiles(renamedProfiles.filter(it => !knownIds.has(getProfileId(it))))
  const changedSettings = Object.entries(current).filter(([key, value]) => !isDeepStrictEqual(value, getInitialValue(key)))
  return {
    ...current,
    ...renamedSettings,
    ...Object.fromEntries(changedSettings),
    registryPort: current.registryPort ?? renamedSettings.registryPort ?? null,
    window: { ...renamedSettings.window, ...current.window },
    profiles: [...current.profiles, ...recovered.profiles],
    unreadable: [...current.unreadable, ...recovered.unreadable],
  }
}

const getInitialValue = (key: string): unknown => (initialMain as Record<string, unknown>)[key]

/** Call this after saving the result of `mergeRenamedSettings`, so that a connection that is deleted later does not come back. */
export const markRestored = (path: string): void => renamePathSync(`${path}.bad`, `${path}.restored`)

function readRenamedSettings(path: string): MainFile | undefined {
  if (!existsSync(path)) return undefined
  try {
    return mainFile.parse(JSON.parse(readFileSync(path, 'utf8')))
  } catch {
    return undefined
  }
}
