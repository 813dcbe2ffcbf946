import { readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, normalize, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

export const projectFolder = dirname(dirname(dirname(dirname(fileURLToPath(import.meta.url)))))

export interface SourceFile {
  /** Relative to the project folder, with `/`. */
  readonly path: string
  readonly text: string
}

/** Many tests read the same sources, which don't change during a run. */
function memoize<Key, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const cache = new Map<Key, Value>()
  return key => {
    const value = cache.get(key) ?? compute(key)
    cache.set(key, value)
    return value
  }
}

const listFolder = memoize((folder: string) =>
  walk(join(projectFolder, folder)).map(path => relative(projectFolder, path).split(sep).join('/')),
)
const readSource = memoize((path: string): SourceFile => ({ path, text: readFileSync(join(projectFolder, path), 'utf8') }))

/** The paths of all files below the folders, relative to the project folder and with `/`. */
export function listFiles(folders: readonly string[]): string[] {
  return folders.flatMap(listFolder)
}

/** All source files below the folders, sorted by path. */
export function sourceFiles(folders: readonly string[], pattern = /\.(ts|tsx|mts|mjs)$/): SourceFile[] {
  return listFiles(folders)
    .filter(path => pattern.test(path) && !path.endsWith('.d.ts'))
    .map(readSource)
    .sort((a, b) => (a.path < b.path ? -1 : 1))
}

const importPattern =
  /(?:^|\n)\s*(?:import|export)\s(?:[^'"`;]*?\sfrom\s)?['"]([^'"]+)['"]|import\(\s*(?:\/\*.*?\*\/\s*)?['"`]([^'"`$]+)['"`]\s*\)/g
const lineComment = /(?<=^|\s)\/\/ .*/g

/** What a file imports: project paths for relative imports, bare names for others. */
export const importsOf = memoize((file: SourceFile): string[] => {
  const found = [...file.text.replaceAll(lineComment, '').matchAll(importPattern)].map(match => match[1] ?? match[2] ?? '')
  return found.map(target =>
    target.startsWith('.')
      ? normalize(join(dirname(file.path), target))
          .split(sep)
          .join('/')
      : target,
  )
})

const namedImportPattern = /(?:^|\n)(?:import|export)\s+(type\s+)?([^'"`;]*?)\sfrom\s+['"](\.[^'"]+)['"]/g

export interface NamedImport {
  /** Project path of the imported file. */
  readonly target: string
  /** Names as the imported file exports them. Undefined if all are imported (`* as`). */
  readonly names: readonly string[] | undefined
  /** False if only types are imported, since nothing of them is left at run time. */
  readonly hasValues: boolean
}

/** The static imports and re-exports of project files. */
export function namedImportsOf(file: SourceFile): NamedImport[] {
  return [...file.text.matchAll(namedImportPattern)].map(([, type, clause = '', target = '']) => {
    const list = /\{([^}]*)\}/.exec(clause)?.[1]
    const items = (list ?? '').split(',').map(item => item.trim())
    const isAllTypes = list !== undefined && items.every(item => item === '' || item.startsWith('type '))
    const names = items.filter(item => item !== '').map(item => item.replace(/^type\s+/, '').split(/\s+as\s+/)[0] as string)
    return {
      target: normalize(join(dirname(file.path), target))
        .split(sep)
        .join('/'),
      names: clause.includes('*') ? undefined : names,
      hasValues: type === undefined && !isAllTypes,
    }
  })
}

function walk(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) return []
  if (!stats.isDirectory()) return [path]
  return readdirSync(path, { withFileTypes: true })
    .filter(entry => entry.name !== 'node_modules')
    .flatMap(entry => (entry.isFile() ? [join(path, entry.name)] : walk(join(path, entry.name))))
}
