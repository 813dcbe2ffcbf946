import { expect, it } from 'vitest'
import { testFolders } from '../setup/test-folders.mjs'
import { sourceFiles } from './source-files.ts'

it('every test file is in the folder of a suite, so that some tier runs it', () => {
  const folders = testFolders.map(({ folder }) => `test/${folder}/`)
  const paths = sourceFiles(['broker-core', 'src-main', 'src-renderer', 'test'], /\.test\.[mc]?[jt]sx?$/).map(file => file.path)
  // The package tests run these as a user's suites.
  const isExample = (path: string) => path.startsWith('test/fixtures/releases/') || path.startsWith('test/package/examples/')
  const isRun = (path: string) => /\.tsx?$/.test(path) && folders.some(folder => path.startsWith(folder))
  expect(paths.filter(path => !isExample(path) && !isRun(path))).toEqual([])
})
