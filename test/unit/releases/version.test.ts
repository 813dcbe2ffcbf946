import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { version } from '../../helpers/project/version.ts'
import { releases } from '../../helpers/releases/frozen.ts'

const read = (path: string) => readFileSync(join(projectFolder, path), 'utf8')

it('no frozen release has the current version', () => {
  expect(releases().map(({ manifest }) => manifest.version)).not.toContain(version)
})

it('the changelog begins with the current version', () => {
  expect(/^## (.*)$/m.exec(read('CHANGELOG.md'))?.[1]).toBe(version)
})

it('the lock file has the current version', () => {
  expect(JSON.parse(read('package-lock.json'))).toMatchObject({ version, packages: { '': { version } } })
})

it.for([
  ['README.md', `brokerbench-${version}.tgz`],
  ['docs/getting-started/installing.md', `brokerbench-${version}.tgz`],
  ['docs/getting-started/installing.md', `download v${version} `],
  ['docs/guides/image.md', `download v${version} `],
  ['docs/guides/image.md', `brokerbench-${version}-image-`],
  ['docs/guides/testing-jvm.md', `<version>${version}</version>`],
  ['docs/guides/testing-jvm.md', `brokerbench-junit:${version}"`],
] as const)('%s installs %s', ([page, text]) => {
  expect(read(page)).toContain(text)
})
