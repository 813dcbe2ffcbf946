import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { projectFolder } from '../tidy/source-files.ts'

// test/jvm runs the guide's examples, but only in the full run, which is too late to notice a new version.
it("names the package's version in the guide's dependencies for Maven and Gradle", () => {
  const read = (path: string) => readFileSync(join(projectFolder, path), 'utf8')
  const { version } = JSON.parse(read('package.json')) as { version: string }
  const guide = read('docs/guides/testing-jvm.md')
  expect(guide).toContain(`<version>${version}</version>`)
  expect(guide).toContain(`brokerbench-junit:${version}"`)
})
