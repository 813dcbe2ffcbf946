import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { projectFolder, sourceFiles } from '../helpers/project/source-files.ts'
import { findMissingPaths } from './source-paths.ts'

const foldersWithReadmes = ['broker-core', 'src-main', 'src-renderer']

/** Code between backticks is blanked out, since it has no links. */
const pages = sourceFiles(['README.md', 'CONTRIBUTING.md', 'CHANGELOG.md', 'docs', ...foldersWithReadmes], /\.md$/).map(
  ({ path, text }) => ({
    path,
    text: text.replace(/`[^`\n]*`/g, code => 'x'.repeat(code.length)),
  }),
)

/** The anchors of a page, as forges make them from its headings. */
function anchorsOf(path: string): readonly string[] {
  const text = readFileSync(join(projectFolder, path), 'utf8')
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
}

it('every link between the pages leads to a file and a heading', () => {
  const broken = pages.flatMap(({ path, text }) =>
    [...text.matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g)].flatMap(([link, target = '', anchor]) => {
      const file = target === '' ? path : join(dirname(path), target)
      const isThere = existsSync(join(projectFolder, file)) && (anchor === undefined || anchorsOf(file).includes(anchor))
      return isThere ? [] : [`${path}: ${link}`]
    }),
  )
  expect(broken).toEqual([])
})

it('every source path that the pages for contributors name exists', () => {
  const forContributors = sourceFiles(['CONTRIBUTING.md', 'docs/internals', 'docs/rules', ...foldersWithReadmes], /\.md$/)
  const missing = forContributors.flatMap(({ path, text }) => findMissingPaths(text).map(name => `${path}: ${name}`))
  expect(missing).toEqual([])
})

it.for([
  ['`records/reading`, `base/files/file-operations.ts`, `use-*.ts`, `test/integration/failover`', []],
  ['`records/gone`, `base/file-operations.ts`, `gone.ts`', ['records/gone', 'base/file-operations.ts', 'gone.ts']],
  ['`ecords/reading`, `decoders/avro*.ts`', ['ecords/reading', 'decoders/avro*.ts']],
  ['`src-main/{contract,gone}`, `node test/gone.mjs a/b`', ['src-main/gone', 'test/gone.mjs']],
] as const)('finds the missing paths among %s', ([text, missing]) => {
  expect(findMissingPaths(text)).toEqual(missing)
})
