import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { projectFolder } from '../helpers/project/source-files.ts'

const readText = (path: string) => readFileSync(join(projectFolder, path), 'utf8')

/** Returns the first group of every match, sorted, with duplicates. */
const findAll = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, name = '']) => name).sort()

it('http-api.md names exactly the calls of the OpenAPI file', () => {
  const calls = findAll(readText('docs/reference/openapi.yaml'), /^ {2}\/(\w+\.\w+):$/gm)
  const named = findAll(readText('docs/reference/http-api.md'), /`((?:testCluster|local|faults|snapshots)\.\w+)`/g)
  expect([...new Set(named)]).toEqual(calls)
})

it('performance.md names only benchmarks that exist', () => {
  const named = findAll(readText('docs/reference/performance.md'), /npm run bench -- ([a-z-]+)/g)
  const benchmarks = findAll(readText('test/bench/benchmark-list.mjs'), /^ {2}'?([\w-]+)'?: \{\s+file:/gm)
  expect(benchmarks).toEqual(expect.arrayContaining(named))
})

it('performance.md has a marked section for every benchmark with published parts, and for no other', () => {
  const published = findAll(readText('test/bench/benchmark-list.mjs'), /^ {2}'?([\w-]+)'?: \{[^}]*publishedParts:/gm)
  const marked = findAll(readText('docs/reference/performance.md'), /^<!-- ([a-z-]+) -->\n[^]*?^<!-- \/\1 -->$/gm)
  expect(marked).toEqual(published)
})
