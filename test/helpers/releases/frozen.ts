import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectFolder } from '../app/serve-process.ts'
import type { Example } from '../project/documentation.ts'
import type { JsonSchema } from './narrowed-inputs.ts'

export const releasesFolder = join(projectFolder, 'test', 'fixtures', 'releases')

/** By command: its actions and flags, as `describe`, `-b`, `--json`, `--topic VALUE` and `--state [VALUE]`. */
export type CommandWords = Readonly<Record<string, readonly string[]>>

export type Passwords = Readonly<Record<'admin' | 'app', string>>

export interface PythonApi {
  /** One line for each name, parameter, default, fixture and pytest option. */
  readonly offered: readonly string[]
  /** The parameters without a default, by function or class. */
  readonly required: Readonly<Record<string, readonly string[]>>
}

/**
 * What users of one release could write, and what it stored. Each field is a JSON file in the folder of the release; those of features
 * that it lacked are empty or missing. `data.tar.gz` beside them is its data directory, `types.tar.gz` has its type declarations,
 * `openapi.yaml` describes its HTTP API, and `suites` has test suites that pass on it.
 */
export interface Frozen {
  /** The TypeScript examples of its manual. */
  readonly examples: readonly Example[]
  /** The whole test files that its manual offered to copy, by file name. */
  readonly 'test-files': Readonly<Record<string, string>>
  /** By entry of the package: the path of its declarations. */
  readonly types: Readonly<Record<string, string>>
  readonly commands: CommandWords
  /** The inputs of its MCP tools. */
  readonly tools: Readonly<Record<string, JsonSchema>>
  /** The inputs of its calls and streams that are not internal, as `call topics.create`. */
  readonly contract: Readonly<Record<string, JsonSchema>>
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
  /** What it read after starting the project in `project.tar.gz` again. */
  readonly project?: object
  /** How it judged a correct application in one of the files in `scenarios`. */
  readonly verdict?: { readonly file: string; readonly outcome: string; readonly states: readonly string[] }
  /** The credentials for `secured.tar.gz`, and what it read with them. */
  readonly secured?: { readonly ca: string; readonly passwords: Passwords; readonly contents: object }
  /** What the programs in `result-programs.ts` returned, by their names. */
  readonly results?: Readonly<Record<string, unknown>>
  /** What the commands in `awkward-programs.ts` made of the awkward topics. */
  readonly awkward?: Readonly<Record<string, Readonly<Record<string, string>>>>
  /** By API: the errors that it injected, with or without `applied`. */
  readonly 'fault-errors'?: Readonly<Record<string, Readonly<Record<'plain' | 'applied', readonly string[]>>>>
  readonly 'python-api'?: PythonApi['offered']
  readonly 'python-required'?: PythonApi['required']
  /** The examples of its Python guide. */
  readonly 'python-examples'?: readonly Example[]
  /** The public signatures of its JUnit library. */
  readonly 'jvm-api'?: readonly string[]
  /** The Java examples of its JVM guide. */
  readonly 'jvm-examples'?: readonly Example[]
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
