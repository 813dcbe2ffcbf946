import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import { buildManual } from '../../packaging/manual/build-manual.mjs'
import { readStaticFile } from '../../src-main/api/web/static-files.ts'
import { openManual } from '../../src-main/base/process/open-manual.ts'
import { findingIds } from '../../src-main/contract/finding-ids.ts'
import { failureLinks, formatFailureCommand, linkToFinding } from '../../src-main/shared/wording/manual-links.ts'
import { projectFolder } from './source-files.ts'

let out: string
let manual: string
let files: string[]
let pages: Map<string, string>

beforeAll(() => {
  out = mkdtempSync(join(tmpdir(), 'brokerbench-manual-'))
  manual = join(out, 'renderer', 'manual')
  buildManual(projectFolder, manual)
  files = readdirSync(manual, { recursive: true, encoding: 'utf8' })
    .map(path => path.replaceAll('\\', '/'))
    .filter(path => path.includes('.'))
  pages = new Map(files.filter(path => path.endsWith('.html')).map(path => [path, readFileSync(join(manual, path), 'utf8')]))
})
afterAll(() => rmSync(out, { recursive: true, force: true }))

function isBroken(link: string): boolean {
  const [path = '', anchor] = link.split('#')
  return anchor === undefined ? !files.includes(path) : pages.get(path)?.includes(` id="${anchor}"`) !== true
}

it('has the section that each finding and failure links to', () => {
  expect([...findingIds.map(linkToFinding), ...Object.values(failureLinks)].filter(isBroken)).toEqual([])
})

it('has no broken link, and loads nothing from the network', () => {
  const broken = [...pages].flatMap(([page, html]) =>
    [...html.replace(/<a href="https?:[^>]*>/g, '').matchAll(/ (?:href|src|srcset)="([^"]*)"/g)]
      .filter(([, link = '']) => isBroken(posix.join(posix.dirname(page), link)))
      .map(([attribute]) => page + attribute),
  )
  expect(broken).toEqual([])
})

it('lists each page for users in the navigation', () => {
  const [navigation = ''] = pages.get('index.html')?.split('<main>') ?? []
  const forUsers = [...pages.keys()].filter(page => /^(getting-started|guides|reference)\//.test(page))
  expect(forUsers.filter(page => !navigation.includes(`href="${page}"`))).toEqual([])
})

it('has only files that the server delivers', async () => {
  const served = await Promise.all(files.map(path => readStaticFile(join(out, 'renderer'), `/manual/${path}`)))
  expect(files.filter((_, index) => served[index] === undefined)).toEqual([])
})

it('opens at a page or a finding, and rejects other names', async () => {
  const read = async (topic?: string) => readFileSync(fileURLToPath(await openManual(join(out, 'main'), topic, false)), 'utf8')
  expect(await read()).toBe(pages.get('index.html'))
  expect(formatFailureCommand({ code: 'UNREACHABLE' })).toBe('brokerbench help manual troubleshooting')
  expect(await read('troubleshooting')).toContain('url=../getting-started/troubleshooting.html"')
  for (const id of findingIds) expect(await read(id)).toContain(`url=../${linkToFinding(id)}"`)
  for (const topic of ['nothing', '../index']) await expect(read(topic)).rejects.toThrow(/has no page or finding/)
})

it('packs every file that the README links to', () => {
  const readme = readFileSync(join(projectFolder, 'README.md'), 'utf8')
  const targets = [...readme.matchAll(/(?:\]\(|src=")(?!https?:)([^)#"\s]+)/g)].map(([, target = '']) => target)
  const isPacked = (target: string) => [...manifest.files, 'LICENSE'].some(entry => `${target}/`.startsWith(`${entry}/`))
  expect(targets.filter(target => !isPacked(target) || !existsSync(join(projectFolder, target)))).toEqual([])
})
