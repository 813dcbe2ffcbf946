import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectFolder } from '../project/source-files.ts'

export const releasesFolder = join(projectFolder, 'test', 'fixtures', 'releases')

export type Passwords = Readonly<Record<'admin' | 'app', string>>

/** What one release stored. Each field is a JSON file in the release's folder, which is missing if it lacked the feature. */
export interface Frozen {
  /** What it read from `data.tar.gz`: records, offsets, settings, connections, schemas and names of properties. */
  readonly stored: Readonly<Record<string, unknown>>
  readonly manifest: { readonly version: string }
  readonly commit?: { readonly timeMs: number }
  /** What it read after restoring the snapshot in `data.tar.gz`. */
  readonly snapshot?: Readonly<Record<string, unknown>>
  /** What it read from `sample.bundle`. */
  readonly bundle?: Readonly<Record<string, unknown>>
  /** What it made of the bundle's customers with `masking-rules.json` and this secret. */
  readonly masked?: { readonly secret: string; readonly records: readonly object[] }
  /** The same with `masking-rules-2.json`, a file of version 2. */
  readonly anonymized?: readonly object[]
  /** The same with `masking-rules-3.json`. */
  readonly 'kept-safe'?: readonly object[]
  /** The same with `masking-rules-joined.json`, whose unrelated fields share their pseudonyms only because it has version 1. */
  readonly joined?: readonly object[]
  /** What it read after starting the project in `project.tar.gz` again. */
  readonly project?: object
  /** How it judged a correct application in one of the files in `scenarios`. */
  readonly verdict?: { readonly file: string; readonly outcome: string; readonly states: readonly string[] }
  /** The credentials for `secured.tar.gz`, and what it read with them. */
  readonly secured?: { readonly ca: string; readonly passwords: Passwords; readonly contents: object }
}

export interface Release extends Frozen {
  readonly name: string
  readonly folder: string
}

/** The newest comes last. */
export const releases = (): readonly Release[] =>
  readdirSync(releasesFolder)
    .map(readRelease)
    .sort((a, b) => (a.commit?.timeMs ?? 0) - (b.commit?.timeMs ?? 0))

/** The contents of the files in a folder, by name. A missing folder has none. */
export const readFiles = (folder: string): Record<string, string> =>
  Object.fromEntries(
    (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
      .filter(entry => entry.isFile())
      .map(({ name }) => [name, readFileSync(join(folder, name), 'utf8')]),
  )

function readRelease(name: string): Release {
  const folder = join(releasesFolder, name)
  const files = readdirSync(folder).filter(file => file.endsWith('.json'))
  const parts = files.map(file => [file.replace('.json', ''), JSON.parse(readFileSync(join(folder, file), 'utf8'))])
  return { ...(Object.fromEntries(parts) as Frozen), name, folder }
}
