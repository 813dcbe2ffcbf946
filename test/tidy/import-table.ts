import { readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { projectFolder } from '../helpers/project/source-files.ts'

/** Each folder with the folders that it may import, in the order of the table in docs/internals/layers.md. */
export type ImportTable = ReadonlyMap<string, readonly string[]>

const sharedInMain = ['kafka', 'client', 'traffic', 'contract', 'shared', 'base', 'settings', 'formats']

/** Reads the table between the two markers of this name. Throws if a row names a folder that no earlier row has. */
export function readImportTable(marker: 'imports' | 'layers'): ImportTable {
  const page = readFileSync(join(projectFolder, 'docs', 'internals', 'layers.md'), 'utf8')
  const text = page.split(`<!-- ${marker} -->`)[1]?.split(`<!-- /${marker} -->`)[0] ?? ''
  const prefix = marker === 'layers' ? 'broker-core/' : ''
  const table = new Map<string, readonly string[]>()
  for (const [, pattern = '', names = ''] of text.matchAll(/^\| `([a-z/{},-]+)` \|.*\| ([^|]*) \|$/gm)) {
    const folders = expandBraces(prefix + pattern)
    const findEarlier = (name: string) => [...table.keys()].findLast(folder => posix.basename(folder) === name)
    const named = (names === '–' ? [] : names.split(', ')).map(name => {
      const folder = findEarlier(name)
      if (folder === undefined) throw new Error(`The row of ${pattern} names "${name}", which no earlier row has.`)
      return folder
    })
    const implied = findImpliedNames(pattern).flatMap(name => findEarlier(name) ?? [])
    for (const folder of folders) table.set(folder, [...folders, ...named, ...implied])
  }
  return table
}

/** Turns `a/{b,c}` into `a/b` and `a/c`. */
export function expandBraces(pattern: string): readonly string[] {
  const [parent = '', names] = pattern.split(/[{}]/)
  return names === undefined ? [parent] : names.split(',').map(name => parent + name)
}

/** Returns what a folder may import without naming it in its row. */
function findImpliedNames(folder: string): readonly string[] {
  if (folder.startsWith('src-renderer/')) return ['contract', 'shared']
  const isSelfContained = ['src-main/contract', 'src-main/shared', 'src-main/setup'].includes(folder)
  return folder.startsWith('src-main/') && !isSelfContained ? sharedInMain : []
}

/** Returns the innermost folder of the table that contains this file. */
export function rowOf(path: string, table: ImportTable): string | undefined {
  return [...table.keys()].filter(folder => path.startsWith(`${folder}/`)).sort((a, b) => b.length - a.length)[0]
}
