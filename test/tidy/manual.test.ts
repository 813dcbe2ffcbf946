import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runInNewContext } from 'node:vm'
import { afterAll, beforeAll, expect, it } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import { buildManual } from '../../packaging/manual/build-manual.mjs'
import { readStaticFile } from '../../src-main/api/web/static-files.ts'
import { openManual } from '../../src-main/base/process/open-manual.ts'
import { findingIds } from '../../src-main/contract/finding-catalogue.ts'
import { failureLinks, formatFailureCommand, linkToFinding } from '../../src-main/shared/wording/manual-links.ts'
import type { ManualSearch } from '../../src-renderer/app/palette/use-manual-actions.ts'
import { projectFolder, sourceFiles } from '../helpers/project/source-files.ts'

let out: string
let manual: string
let files: string[]
let pages: Map<string, string>
let search: ManualSearch

beforeAll(async () => {
  out = mkdtempSync(join(tmpdir(), 'brokerbench-manual-'))
  manual = join(out, 'renderer', 'manual')
  buildManual(projectFolder, manual)
  files = readdirSync(manual, { recursive: true, encoding: 'utf8' })
    .map(path => path.replaceAll('\\', '/'))
    .filter(path => path.includes('.'))
  pages = new Map(files.filter(path => path.endsWith('.html')).map(path => [path, readFileSync(join(manual, path), 'utf8')]))
  search = await runInNewContext(readFileSync(join(manual, 'static', 'search-index.js'), 'utf8'), { setTimeout })
}, 120_000)
afterAll(() => rmSync(out, { recursive: true, force: true }))

function isBroken(link: string): boolean {
  const [path = '', anchor] = link.split('#')
  return anchor === undefined ? !files.includes(path) : pages.get(path)?.includes(` id="${anchor}"`) !== true
}

it('has the section that each finding and failure links to', () => {
  expect([...findingIds.map(linkToFinding), ...Object.values(failureLinks)].filter(isBroken)).toEqual([])
})

it('has every page that the app tells users to open with "help manual"', () => {
  const topics = sourceFiles(['broker-core', 'src-main', 'src-renderer', 'packaging'], /\.(ts|tsx|mjs)$/).flatMap(({ text }) =>
    [...text.matchAll(/help manual ([a-z-]+)/g)].map(([, topic]) => `topics/${topic}.html`),
  )
  expect(topics).not.toEqual([])
  expect(topics.filter(isBroken)).toEqual([])
})

// These are spelled out, because they stay in logs and tickets after the source has stopped printing them.
it.each([
  ['older-tutorials', 'getting-started'],
  ['troubleshooting', 'getting-started'],
  ['image', 'guides'],
  ['connections', 'guides'],
  ['moving-data', 'guides'],
])('still opens "help manual %s", which a release prints, in %s', (topic, folder) => {
  expect(pages.get(`topics/${topic}.html`)).toContain(`url=../${folder}/${topic}.html"`)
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

it.each([
  ['max.poll.interval.ms', 'reference/findings'],
  ['poll.interval', 'reference/findings'],
  ['--registry-port', 'reference/command-line'],
  ['how do I replay dead letters?', 'guides/dead-letters'],
  ['update consumer offset for a partition', 'guides/ui/lag'],
  ['timezone', 'guides/ui/window'],
  ['anonymize', 'guides/masking'],
  ['kerb', 'guides/authentication'],
  ['kerbreos', 'guides/authentication'],
])('finds %s in %s', (query, page) => {
  const links = search(query, 5).map(({ link }) => link)
  expect(links.join()).toContain(`${page}.html#`)
  expect(links.filter(isBroken)).toEqual([])
})

it('finds each finding by its id', () => {
  expect(findingIds.filter(id => !search(id, 20).some(({ link }) => link.startsWith('reference/findings.html#')))).toEqual([])
  expect(search('weak-acks', 1)[0]?.link).toBe(linkToFinding('weak-acks'))
})

it('ranks a guide above internals that have the query as their title', () => {
  expect(search('lag history', 1)[0]?.link).toMatch(/^guides/)
})

it('marks the matches that lack a word', () => {
  expect(['kerberos', 'kerberos qqqxxxzzz'].map(query => search(query, 1)[0]?.isPartial)).toEqual([false, true])
})

it('ignores stop words and endings', () => {
  expect(search('how do I compare the topics', 5)).toEqual(search('comparing topic', 5))
})

it('quotes the match as plain text', () => {
  expect(search('max.poll.interval.ms', 1)[0]?.excerpt).toContain('max.poll.interval.ms')
  expect(JSON.stringify(search('json', 50))).not.toMatch(/<code>|&quot;|&#39;/)
})

it.each(['', ' ', '(*[', 'qqqxxxzzz'])('finds nothing for %j', query => {
  expect(search(query, 5)).toHaveLength(0)
})

it('packs every file that the README links to', () => {
  const readme = readFileSync(join(projectFolder, 'README.md'), 'utf8')
  const targets = [...readme.matchAll(/(?:\]\(|src=")(?!https?:)([^)#"\s]+)/g)].map(([, target = '']) => target)
  const isPacked = (target: string) => [...manifest.files, 'LICENSE'].some(entry => `${target}/`.startsWith(`${entry}/`))
  expect(targets.filter(target => !isPacked(target) || !existsSync(join(projectFolder, target)))).toEqual([])
})
