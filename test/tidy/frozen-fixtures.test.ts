import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { listFiles, projectFolder } from '../helpers/project/source-files.ts'

const frozenPaths = [
  'releases',
  'app-files',
  'bundles',
  'lag-history',
  'saved-files',
  'log-directories/release-0.1.0.tar.gz',
  'log-directories/secured-by-f8258ef0.tar.gz',
].map(name => `test/fixtures/${name}`)

/** The bytes are the same on Windows, because `.gitattributes` checks text out with LF. */
const hashFile = (path: string): string =>
  createHash('sha256')
    .update(readFileSync(join(projectFolder, path)))
    .digest('hex')

// A project-wide rename would otherwise change a released name together with the fixtures that guard it.
it('no fixture of a release is changed, removed or added without its checksum', () => {
  const pinned = readFileSync(join(projectFolder, 'test', 'fixtures', 'frozen.sha256'), 'utf8')
    .trim()
    .split('\n')
  const actual = listFiles(frozenPaths)
    .filter(path => !path.endsWith('/.DS_Store'))
    .map(path => `${hashFile(path)}  ${path}`)
  const changedOrRemoved = pinned.filter(line => !actual.includes(line))
  expect(changedOrRemoved, 'Restore these files: they record what users of a release rely on').toEqual([])
  const added = actual.filter(line => !pinned.includes(line))
  expect(added, 'Pin these files: see "Freezing a release" in docs/internals/releasing.md').toEqual([])
})
