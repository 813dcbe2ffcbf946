import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { readProject } from '../../../src-main/settings/project/read-project.ts'
import { parseSaved } from '../../../src-main/settings/saved-format.ts'

const locateFixture = (path: string) => fileURLToPath(new URL(`../../fixtures/saved-files/${path}`, import.meta.url))
const readFixture = (path: string) => readFileSync(locateFixture(path), 'utf8')

it.each([
  [1, '0.4.0'],
  [2, '0.4.0'],
  [3, '0.4.0'],
  [4, '0.5.0'],
  [5, '0.5.0'],
  [6, '0.6.0'],
  [7, '0.7.0'],
])('reads from a saved file of format %i what %s read', (format, version) => {
  const name = `${version}/format-${format}`
  expect(parseSaved(readFixture(`${name}.yaml`))).toMatchObject(JSON.parse(readFixture(`${name}.json`)) as object)
})

it('reads from a project file the cluster that 0.5.0 read', () => {
  const resolvePaths = (key: string, value: string) => (key === 'path' ? locateFixture(`0.5.0/${value}`) : value)
  const { description } = readProject(locateFixture('0.5.0/format-5.yaml'))
  expect(description).toMatchObject(JSON.parse(readFixture('0.5.0/project.json'), resolvePaths) as object)
})
