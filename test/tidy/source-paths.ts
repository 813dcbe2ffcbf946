import { readdirSync } from 'node:fs'
import { expandBraces } from './import-table.ts'
import { listFiles, projectFolder } from '../helpers/project/source-files.ts'

const sourceFolders = ['.ci', 'broker-core', 'docs', 'packaging', 'src-main', 'src-renderer', 'test']
const projectPaths = [...readdirSync(projectFolder), ...listFiles(sourceFolders)]
/** The unit tests mirror the source folders, so they would hide a folder that has moved. */
const pathsWithoutUnitTests = projectPaths.filter(path => !path.startsWith('test/unit/'))

/** The starts of names that look like source paths, but are build output, stored data, an import or outside the project. */
const otherPrefixes = ['out/', 'lag-history/CONNECTION/', 'v2/', 'rebuilt/', 'brokerbench/', '../', '/']

/** Returns the source paths in a page's code spans that match no file or folder. A path may omit its first folders and its extension. */
export function findMissingPaths(markdown: string): readonly string[] {
  const codeSpans = [...markdown.matchAll(/`(?<code>[^`\n]+)`/g)].map(({ groups }) => groups?.['code'] ?? '')
  return codeSpans
    .flatMap(extractPaths)
    .flatMap(expandBraces)
    .filter(path => !exists(path))
}

function extractPaths(code: string): readonly string[] {
  const words = code.split(' ')
  const isCommand = words.length > 1
  const candidates = isCommand ? words.filter(word => sourceFolders.some(folder => word.startsWith(`${folder}/`))) : words
  return candidates.filter(isSourcePath)
}

function isSourcePath(word: string): boolean {
  const hasOnlyPathCharacters = /^[\w.*{},/-]+$/.test(word)
  const hasFolderOrExtension = word.includes('/') || /\.(tsx?|m[jt]s|css)$/.test(word)
  return hasOnlyPathCharacters && hasFolderOrExtension && !otherPrefixes.some(prefix => word.startsWith(prefix))
}

function exists(path: string): boolean {
  // The recipes write `NN-name` for any API.
  const glob = path.replace('NN-name', '*').replace(/\/$/, '')
  const segments = glob.replaceAll('.', '\\.').replaceAll('*', '[^/]*')
  const pattern = new RegExp(`(^|/)${segments}($|[/.])`)
  const namesTest = path.startsWith('test/') || /\.test\.tsx?$/.test(path)
  return (namesTest ? projectPaths : pathsWithoutUnitTests).some(candidate => pattern.test(candidate))
}
