import { expect, it } from 'vitest'
import { listFiles } from '../helpers/project/source-files.ts'
import { formatChecksum, readChecksums } from '../helpers/releases/frozen-files.ts'

const frozenPaths = [
  'releases',
  'documented',
  'app-files',
  'bundles',
  'lag-history',
  'saved-files',
  'log-directories/release-0.1.0.tar.gz',
  'log-directories/secured-by-f8258ef0.tar.gz',
].map(name => `test/fixtures/${name}`)

// A project-wide rename would otherwise change a released name together with the fixtures that guard it.
it('no fixture of a release is changed, removed or added without its checksum', () => {
  const pinned = readChecksums()
  const actual = listFiles(frozenPaths)
    .filter(path => !path.endsWith('/.DS_Store'))
    .map(formatChecksum)
  const changedOrRemoved = pinned.filter(line => !actual.includes(line))
  expect(changedOrRemoved, 'Restore these files: they record what users of a release rely on').toEqual([])
  const added = actual.filter(line => !pinned.includes(line))
  expect(added, 'Pin these files: see "Freezing a release" in docs/internals/releasing.md').toEqual([])
})
