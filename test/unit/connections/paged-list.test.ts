import { expect, it } from 'vitest'
import type { RegistryClient } from '../../../src-main/connections/registry/client.ts'
import { subjectList } from '../../../src-main/connections/registry/subjects.ts'

/** Like Confluent's registry, it replaces a limit above its maximum with its default. Without `limitMax`, it ignores the parameters. */
async function listSubjects(count: number, limitMax?: number) {
  const names = Array.from({ length: count }, (_, index) => `subject-${index}`)
  let requests = 0
  const client: RegistryClient = {
    async request(path) {
      const { pathname, searchParams } = new URL(path, 'http://localhost')
      if (pathname === '/config') return '{}'
      requests += 1
      if (limitMax === undefined) return JSON.stringify(names)
      const offset = Number(searchParams.get('offset'))
      return JSON.stringify(names.slice(offset, offset + Math.min(limitMax, Number(searchParams.get('limit') ?? limitMax))))
    },
  }
  const { subjects, missing } = await subjectList(client, { withDeleted: false, signal: new AbortController().signal })
  return { subjects: subjects.length, missing, requests }
}

it.each([
  ['a short list takes one request', 99, 1_000, 1],
  ['a list continues after the default limit', 25_000, 20_000, 3],
  ['a page may be shorter than requested', 2_050, 1_000, 3],
  ['a registry may ignore offset and limit', 12_000, undefined, 2],
])('%s', async (_name, subjects, limitMax, requests) => {
  expect(await listSubjects(subjects, limitMax)).toEqual({ subjects, missing: [], requests })
})

it('a list that is cut says so', async () => {
  expect(await listSubjects(100_500, 20_000)).toMatchObject({
    subjects: 100_000,
    missing: ['subjects (all but the first 100,000)'],
  })
  expect(await listSubjects(20_001, 100)).toEqual({
    subjects: 20_000,
    missing: ['subjects (all but the first 20,000)'],
    requests: 200,
  })
})
