import { realpathSync, watch, type FSWatcher } from 'node:fs'
import { readFile, readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { decodeText } from '../../../shared/text/decode-text.ts'
import type { SchemaFolderView } from '../../../contract/views/app.ts'
import { watched, type Watched } from '../../../base/scheduling/watch.ts'
import { noSchemas, readSchemas, type LocalSchemas, type ReadSchemas } from './local-schemas.ts'
import type { SchemaFile } from './schema-files.ts'

const filesMax = 2_000
const fileBytesMax = 4_194_304
const allBytesMax = 67_108_864
const depthMax = 5
/** Changes are debounced, because editors write a file in several steps. */
const debounceMs = 150

/** The configured schema folder, which is reloaded whenever a file in it changes. */
export interface SchemaFolder {
  readonly view: Watched<SchemaFolderView>
  readonly schemas: LocalSchemas
  /** Null means no folder. Resolves when the folder has been read. */
  use(folder: string | null): Promise<void>
  close(): void
}

/** `reportProblem` is called once for each problem, and again if it comes back. */
export function openSchemaFolder(nowMs: () => number, reportProblem: (file: string, problem: string) => void): SchemaFolder {
  const view = watched<SchemaFolderView>({ folder: null, schemas: [], problems: [], asOfMs: 0 })
  let read: ReadSchemas = noSchemas
  let folder: string | null = null
  let watcher: FSWatcher | undefined
  let timer: NodeJS.Timeout | undefined
  let knownProblems: ReadonlySet<string> = new Set()
  const load = async (): Promise<void> => {
    const of = folder
    const next = of === null ? noSchemas : await readSchemaFolder(of)
    // Another folder was chosen in the meantime.
    if (of !== folder) return
    read = next
    const problems = new Map(next.problems.map(it => [`${it.file} ${it.message}`, it]))
    for (const [key, { file, message }] of problems) if (!knownProblems.has(key)) reportProblem(file, message)
    knownProblems = new Set(problems.keys())
    view.set({ folder: of, schemas: next.schemas, problems: next.problems, asOfMs: nowMs() })
  }
  const scheduleLoad = () => {
    clearTimeout(timer)
    timer = setTimeout(() => void load(), debounceMs)
  }
  const stopWatching = () => {
    clearTimeout(timer)
    watcher?.close()
    watcher = undefined
  }
  return {
    view,
    schemas: {
      named: name => read.named(name),
      encoder: name => read.encoder(name),
      ofTopic: (topic, part) => read.ofTopic(topic, part),
      ofFingerprint: bytes => read.ofFingerprint(bytes),
      message: name => read.message(name),
    },
    async use(next) {
      stopWatching()
      folder = next
      if (next !== null) watcher = watchFolder(next, scheduleLoad)
      await load()
    },
    close: stopWatching,
  }
}

/** If the folder cannot be watched, or disappears, reading it again reports the problem. */
function watchFolder(folder: string, changed: () => void): FSWatcher | undefined {
  try {
    // On Windows, libuv aborts the process at the first change below a path with a short name, such as PROGRA~1.
    const watcher = watch(realpathSync.native(folder), { recursive: true, persistent: false }, changed)
    watcher.on('error', changed)
    return watcher
  } catch {
    return undefined
  }
}

/** Never rejects: unreadable files are listed as problems. */
export async function readSchemaFolder(folder: string): Promise<ReadSchemas> {
  const problems: { file: string; message: string }[] = []
  const reportProblem = (file: string, message: string) => problems.push({ file, message })
  try {
    const paths = await schemaPaths(folder, '', depthMax)
    if (paths.length > filesMax) reportProblem('', `only the first ${filesMax} of ${paths.length} files are read`)
    const files = await readAll(folder, paths.slice(0, filesMax), reportProblem)
    const read = readSchemas(files)
    return { ...read, problems: [...problems, ...read.problems] }
  } catch (error) {
    return { ...noSchemas, problems: [{ file: '', message: `the folder cannot be read: ${(error as Error).message}` }] }
  }
}

async function schemaPaths(folder: string, under: string, depth: number): Promise<string[]> {
  const entries = await readdir(join(folder, under), { withFileTypes: true })
  const paths: string[] = []
  for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const path = under === '' ? entry.name : `${under}/${entry.name}`
    if (entry.isFile() && /\.(avsc|avpr|proto|json)$/i.test(entry.name)) paths.push(path)
    if (entry.isDirectory() && depth > 0 && !entry.name.startsWith('.') && entry.name !== 'node_modules')
      paths.push(...(await schemaPaths(folder, path, depth - 1)))
    if (paths.length > filesMax * 2) break
  }
  return paths
}

async function readAll(
  folder: string,
  paths: readonly string[],
  reportProblem: (file: string, message: string) => void,
): Promise<SchemaFile[]> {
  const files: SchemaFile[] = []
  let bytes = 0
  for (const path of paths) {
    try {
      const { size } = await stat(join(folder, path))
      if (size > fileBytesMax) reportProblem(path, 'skipped: larger than 4 MiB')
      else if (bytes + size > allBytesMax) reportProblem(path, 'skipped: the folder contains more than 64 MiB of schemas')
      else {
        bytes += size
        files.push({ path, text: decodeText(await readFile(join(folder, path))).text })
      }
    } catch (error) {
      reportProblem(path, (error as Error).message)
    }
  }
  return files
}
