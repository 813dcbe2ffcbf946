import { expect, it } from 'vitest'
import { listAllTests, listSeededTests } from '../setup/select-tests.mjs'
import { suitesByTier } from '../setup/suite-list.mjs'
import { testFolders } from '../setup/test-folders.mjs'
import { sourceFiles } from '../helpers/project/source-files.ts'

const vitestFolders = testFolders.map(({ folder }) => `test/${folder}/`)
const isVitestFile = (path: string) => /\.test\.tsx?$/.test(path) && vitestFolders.some(folder => path.startsWith(folder))
const isPlaywrightFile = (path: string) => /^test\/e2e\/(browser|window|wine)\/.*\.spec\.ts$/.test(path)
/** The package tests run these as a user's suites. */
const isExample = (path: string) => path.startsWith('test/package/examples/')

it('every test file is in the folder of a suite, so that some tier runs it', () => {
  const files = sourceFiles(['broker-core', 'packaging', 'src-main', 'src-renderer', 'test'], /\.(test|spec)\.[mc]?[jt]sx?$/)
  const paths = files.map(file => file.path)
  expect(paths.filter(path => !isVitestFile(path) && !isPlaywrightFile(path) && !isExample(path))).toEqual([])
})

it('the shards of test:full have every test file once', () => {
  const tests = listAllTests()
  const suites = suitesByTier.all(tests) as readonly { readonly files?: readonly string[] }[]
  expect(suites.flatMap(({ files = [] }) => files).sort()).toEqual(tests.toSorted())
})

it('the seeded tests of every tier get new inputs', () => {
  const seeded = ['unit/kafka/base/bytes', 'simulation/quorum', 'simulation/power-cut', 'integration/selection-model']
  expect(listSeededTests()).toEqual(expect.arrayContaining(seeded.map(name => `test/${name}.test.ts`)))
})
