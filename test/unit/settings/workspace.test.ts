import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { openDesktopSession } from '../../../src-main/desktop/desktop-session.ts'
import { locateWorkspace } from '../../../src-main/settings/workspace-files.ts'
import { openWorkspace } from '../../../src-main/settings/workspace.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'

function setUp(files: Record<string, string> = {}) {
  const data = newDataFolder()
  onTestFinished(() => removeDataFolder(data))
  const location = locateWorkspace(data, undefined)
  mkdirSync(location.folder)
  for (const [name, text] of Object.entries(files)) writeFileSync(join(location.folder, name), text)
  const problems: string[] = []
  const onProblem = (problem: string) => void problems.push(problem)
  return {
    problems,
    start: (bootstrap?: string[], timeout = AbortSignal.abort()) =>
      openWorkspace({
        ...locateWorkspace(data, bootstrap && { bootstrap }),
        isDesktop: false,
        createReleaseTimeout: () => timeout,
        onProblem,
      }),
    startSession: () => openDesktopSession(location, onProblem),
    readFiles: () =>
      Object.fromEntries(readdirSync(location.folder).map(name => [name, readFileSync(join(location.folder, name), 'utf8')])),
  }
}

function createPage(id: string) {
  const page = { id, close: (): void => undefined, onClose: (listener: () => void) => void (page.close = listener) }
  return page
}

const toText = (...connections: string[]) =>
  JSON.stringify({ version: 1, tabs: connections.map(connection => ({ entries: [{ connection }], state: [{ connection }] })) })

it('gives a duplicated page its own window, and a new page the one that was closed', async () => {
  const { start } = setUp()
  const workspace = await start()
  const first = createPage('first')
  const copy = createPage('copy')
  await workspace.open('recent', first)
  await Promise.all(['old', 'a'].map(name => workspace.save(toText(name), first)))
  expect(await workspace.open(1, copy)).toEqual({ window: 2, text: null })
  await workspace.save(toText('b'), copy)
  copy.close()
  await expect(workspace.save(null, copy)).rejects.toThrow('has not opened')
  expect(await workspace.open('new', createPage('moved'))).toEqual({ window: 3, text: null })
  expect(await workspace.open('recent', createPage('next'))).toEqual({ window: 2, text: toText('b') })
  expect(await (await start()).open(1, first)).toEqual({ window: 1, text: toText('a') })
})

it('lets a reloaded page wait for its window', async () => {
  const workspace = await setUp().start(undefined, new AbortController().signal)
  const before = createPage('before')
  await workspace.open(2, before)
  const opening = workspace.open(2, createPage('after'))
  await workspace.save(toText('last'), before)
  before.close()
  expect(await opening).toEqual({ window: 2, text: toText('last') })
})

it('sets a damaged file aside, removes leftovers, and leaves newer and unrelated files untouched', async () => {
  const untouched = { 'local-window-2.json': '{"version":2}', 'local-desktop.json': '{"version":2}', 'notes.tmp': 'mine' }
  const { start, startSession, problems, readFiles } = setUp({
    ...untouched,
    'local-window-1.json': '{"ver',
    'local-window-1.json.1-2.tmp': '',
  })
  const workspace = await start()
  const page = createPage('page')
  expect(await workspace.open(2, page)).toEqual({ window: 2, text: null })
  await expect(workspace.save(toText('a'), page)).rejects.toThrow('newer version')
  startSession().change({ isClusterStopped: true })
  expect(readFiles()).toEqual({ ...untouched, 'local-window-1.json.bad': '{"ver' })
  expect(problems.sort()).toEqual([expect.stringContaining('is damaged'), expect.stringContaining('newer version')])
})

it('keeps opened clusters apart, and removes a deleted connection from all of them', async () => {
  const { start, readFiles } = setUp({ 'local-window-3.json': toText('gone', 'opened') })
  const page = createPage('page')
  for (const address of ['staging:9092', 'production:9092']) {
    const workspace = await start([address])
    expect(await workspace.open('recent', page)).toEqual({ window: 1, text: null })
    await workspace.save(toText('gone', 'opened'), page)
  }
  await (await start()).forgetConnection('gone')
  expect(Object.values(readFiles())).toEqual([toText('opened'), toText('opened'), toText('opened')])
})

it('keeps the cluster stopped if the list of windows is damaged', () => {
  const { startSession } = setUp({ 'local-desktop.json': '{"version":1,"windows":[0],"isClusterStopped":true}' })
  expect(startSession().value).toEqual({ windows: [1], isClusterStopped: true })
})
