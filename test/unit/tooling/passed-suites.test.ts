import { join } from 'node:path'
import { expect, it } from 'vitest'
import { createProject } from '../../helpers/fakes/fake-project.ts'
import { PassedSuites } from '../../setup/passed-suites.mjs'

it('resumes after the suites whose last run passed, until a run starts afresh', () => {
  const path = join(createProject({ 'passed.json': '{ damaged' }).root, 'passed.json')
  const first = new PassedSuites(path, { resume: true })
  const suites = ['unit', 'java', 'wine']
  for (const name of suites) first.record({ name, seconds: 1, outcome: { files: [], errors: [] } }, 'a')
  first.record({ name: 'java', seconds: 1, outcome: { files: [], errors: ['it left no report'] } }, 'b')
  first.record({ name: 'wine', reason: 'Wine is not installed' }, 'b')
  const open = (resume: boolean) => suites.map(suite => new PassedSuites(path, { resume }).findRevision(suite))
  expect(open(true)).toEqual(['a', undefined, undefined])
  open(false)
  expect(open(true)).toEqual([undefined, undefined, undefined])
})
