import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build } from 'vite'
import { describe, expect, it, onTestFinished } from 'vitest'
import { openSettings } from '../../src-main/settings/settings.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'

function newPath(): string {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return join(folder, 'settings.json')
}
const noProblem = (problem: string) => expect.fail(problem)
const open = (path: string, program?: string) => openSettings(path, noProblem, program)

const profile = (id: string, changes: object = {}) => ({
  id,
  name: id,
  bootstrap: ['h:1'],
  readOnly: true,
  colour: null,
  security: null,
  registry: null,
  ...changes,
})
const signIn = (changes: object) => ({
  protocol: 'sasl-tls',
  mechanism: 'PLAIN',
  username: 'me',
  caPem: null,
  certificatePem: null,
  serverName: null,
  verify: true,
  ...changes,
})
const oauth = profile('oauth', {
  security: signIn({
    mechanism: 'OAUTHBEARER',
    oauth: { tokenUrl: 'https://t/x', scope: null, extensions: {}, caPem: null, command: null },
  }),
})
const plain = profile('plain', { security: signIn({ verifyName: true, oauth: null, aws: null }) })
const idsOf = (profiles: readonly { readonly id: string }[]) => profiles.map(({ id }) => id).toSorted()

/** For a child process that cannot load TypeScript. */
async function asJavaScript(module: string): Promise<string> {
  const outDir = dirname(newPath())
  const ssr = join(projectFolder, module)
  await build({ configFile: false, logLevel: 'error', ssr: { noExternal: true }, build: { ssr, outDir, emptyOutDir: false } })
  return join(outDir, basename(module).replace('.ts', '.js'))
}

describe('settings that several processes have open', () => {
  it('keep what each of them saves', () => {
    const path = newPath()
    const [one, other] = [open(path), open(path, 'other clusters')]
    other.changeProfiles(all => [...all, profile('a')])
    one.change({ theme: 'dark', window: { first: '1' } })
    other.change({ density: 'comfortable', window: { second: '2' } })
    one.changeProfiles(all => [...all, profile('b')])
    const again = open(path)
    expect(idsOf(again.profiles())).toEqual(['a', 'b'])
    expect(again.preferences()).toMatchObject({ theme: 'dark', density: 'comfortable', window: { first: '1', second: '2' } })
  })

  it('read only their own tabs from tabs.json', () => {
    const path = newPath()
    const programs = { 'other clusters': { tabs: 'of the other' } }
    writeFileSync(join(dirname(path), 'tabs.json'), JSON.stringify({ version: 1, programs }))
    expect(open(path, 'other clusters').preferences().window).toEqual({ tabs: 'of the other' })
    expect(open(path, 'folder /x').preferences().window).toEqual({})
  })

  it('lose no connection when two processes write at the same time', async () => {
    const path = newPath()
    const count = 20
    const module = pathToFileURL(await asJavaScript('src-main/settings/settings.ts')).href
    const script = `
      import { openSettings } from ${JSON.stringify(module)}
      const [path, name] = process.argv.slice(-2)
      const settings = openSettings(path, problem => { console.error(problem); process.exit(1) })
      process.stdout.write('ready')
      process.stdin.once('data', () => {
        for (let at = 0; at < ${count}; at += 1) {
          const added = { id: name + at, name, bootstrap: ['h:1'], readOnly: true, colour: null, security: null, registry: null }
          settings.changeProfiles(all => [...all, added])
        }
        process.exit(0)
      })`
    const writers = ['a', 'b'].map(name =>
      spawn(process.execPath, ['--input-type=module', '-e', script, '--', path, name], {
        stdio: ['pipe', 'pipe', 'inherit'],
      }),
    )
    await Promise.all(writers.map(writer => once(writer.stdout, 'data')))
    const ended = writers.map(writer => once(writer, 'exit'))
    for (const writer of writers) writer.stdin.write('go')
    expect((await Promise.all(ended)).map(([status]) => status as number)).toEqual([0, 0])
    expect(open(path).profiles()).toHaveLength(2 * count)
  })
})

it('two commands that check a stopped directory at the same time both find it unused', async () => {
  const folder = dirname(newPath())
  writeFileSync(join(folder, '.lock'), '')
  const module = pathToFileURL(await asJavaScript('src-main/cli/own/project/project-process.ts')).href
  const script = `
    import { isDirectoryInUse } from ${JSON.stringify(module)}
    process.stdout.write('ready')
    process.stdin.once('data', () => process.exit(Array.from({ length: 5 }, () => isDirectoryInUse(process.argv.at(-1))).filter(Boolean).length))`
  const commands = [1, 2].map(() =>
    spawn(process.execPath, ['--input-type=module', '-e', script, '--', folder], { stdio: ['pipe', 'pipe', 'inherit'] }),
  )
  await Promise.all(commands.map(command => once(command.stdout, 'data')))
  const ended = commands.map(command => once(command, 'exit'))
  for (const command of commands) command.stdin.write('go')
  expect((await Promise.all(ended)).map(([status]) => status as number)).toEqual([0, 0])
})

it('settings that an older release has renamed to .bad come back once, merged with what was saved since', () => {
  const path = newPath()
  const aside = { version: 1, theme: 'dark', density: 'compact', timeZone: 'UTC', window: {}, profiles: [oauth, plain] }
  writeFileSync(`${path}.bad`, JSON.stringify(aside))
  const since = { ...aside, theme: 'system', density: 'comfortable', timeZone: 'system', profiles: [profile('since')] }
  writeFileSync(path, JSON.stringify(since))
  const problems: string[] = []
  const settings = openSettings(path, problem => problems.push(problem))
  expect(idsOf(settings.profiles())).toEqual(['oauth', 'plain', 'since'])
  expect(settings.preferences()).toMatchObject({ theme: 'dark', density: 'comfortable', timeZone: 'UTC' })
  expect(problems).toEqual([expect.stringContaining('with 2 connections')])
  settings.changeProfiles(all => all.filter(({ id }) => id !== 'oauth'))
  expect(idsOf(open(path).profiles())).toEqual(['plain', 'since'])
  expect(existsSync(`${path}.bad`)).toBe(false)
})

it('entries that only a later release can read stay in the file', () => {
  const path = newPath()
  const later = profile('later', { security: signIn({ mechanism: 'OF-2030' }) })
  open(path).changeProfiles(() => [oauth, plain] as never)
  const content = JSON.parse(readFileSync(path, 'utf8')) as { connections: unknown[] }
  writeFileSync(path, JSON.stringify({ ...content, sound: 'on', connections: [...content.connections, later] }))
  const settings = open(path)
  expect(idsOf(settings.profiles())).toEqual(['oauth', 'plain'])
  settings.changeProfiles(all => all.filter(({ id }) => id !== 'oauth'))
  expect(JSON.parse(readFileSync(path, 'utf8'))).toMatchObject({ sound: 'on', connections: [{ id: 'plain' }, later] })
})
