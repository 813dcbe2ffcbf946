import { expect, it } from 'vitest'
import { sourceFiles } from '../helpers/project/source-files.ts'

const pages = sourceFiles(['docs/rules'], /\.md$/)
const defined = pages.flatMap(page => [...page.text.matchAll(/\*\*([A-Z]+-\d\d)\*\*/g)].map(match => match[1] as string))
const prefixes = [...new Set(defined.map(id => id.split('-')[0]))].join('|')

/** Every rule id that the files mention, with the first file that does. */
function citedIn(folders: readonly string[]): Map<string, string> {
  const cited = new Map<string, string>()
  for (const file of sourceFiles(folders).filter(it => !it.path.startsWith('test/tidy/')))
    for (const [id] of file.text.matchAll(new RegExp(`\\b(?:${prefixes})-\\d\\d\\b`, 'g')))
      if (!cited.has(id)) cited.set(id, file.path)
  return cited
}

it('every rule id that is cited is defined on exactly one page of docs/rules', () => {
  const known = new Set(defined)
  expect(defined.filter((id, index) => defined.indexOf(id) !== index)).toEqual([])
  const unknown = [...citedIn(['broker-core', 'src-main', 'src-renderer', 'test'])].filter(([id]) => !known.has(id))
  expect(unknown.map(([id, path]) => `${id} in ${path}`)).toEqual([])
})
