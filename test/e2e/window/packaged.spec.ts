import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { FuseV1Options, getCurrentFuseWire } from '@electron/fuses'
import { type Browser, chromium, expect, test } from '@playwright/test'
import { tryCommands } from '../../../packaging/try-program.mjs'
import { versionOf } from '../../../src-main/base/process/installation.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { brokerRows } from '../../helpers/app/browser-workbench.ts'

test.skip(process.platform !== 'linux', 'the unpacked build of other systems is started by the release workflow')
test.describe.configure({ mode: 'serial' })

const output = newDataFolder()
const program = join(output, 'linux-unpacked', 'brokerbench')
const releases = releasePage()
test.beforeAll(async () => {
  packageInto(output, await releases.address)
})
test.afterAll(() => {
  releases.close()
  removeDataFolder(output)
})

/** From Electron's security checklist: other programs must not be able to misuse this one. */
test('has its fuses set', async () => {
  const wire = await getCurrentFuseWire(program)
  // The binary has a digit for each fuse: `1` is on, `0` is off, and others mean that the fuse is unknown.
  const isOn = (fuse: FuseV1Options) => String.fromCharCode(Number(wire[fuse])) === '1'
  expect({
    runAsNode: isOn(FuseV1Options.RunAsNode),
    nodeOptions: isOn(FuseV1Options.EnableNodeOptionsEnvironmentVariable),
    nodeInspect: isOn(FuseV1Options.EnableNodeCliInspectArguments),
    cookieEncryption: isOn(FuseV1Options.EnableCookieEncryption),
    asarIntegrity: isOn(FuseV1Options.EnableEmbeddedAsarIntegrityValidation),
    onlyAsar: isOn(FuseV1Options.OnlyLoadAppFromAsar),
    ownSnapshot: isOn(FuseV1Options.LoadBrowserProcessSpecificV8Snapshot),
    filePrivileges: isOn(FuseV1Options.GrantFileProtocolExtraPrivileges),
  }).toEqual({
    runAsNode: false,
    nodeOptions: false,
    nodeInspect: false,
    ownSnapshot: false,
    filePrivileges: false,
    cookieEncryption: false,
    asarIntegrity: true,
    onlyAsar: true,
  })
})

test('prints its version and serves a cluster without a display', async () => {
  const env = { DISPLAY: '', WAYLAND_DISPLAY: '' }
  expect(run(['--version'], env).trim()).toContain(versionOf(join(projectFolder, 'out', 'main')))
  expect(run(['--help'], env)).toContain('[DIR | HOST:PORT]')
  const args = [...ownArguments(output), 'serve', '--ephemeral', '--ready-json', '--brokers', '1']
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'ignore'], env: { ...process.env, ...env } })
  const ended = new Promise(resolve => child.once('exit', resolve))
  const [line] = (await once(createInterface({ input: child.stdout }), 'line')) as [string]
  const ready = JSON.parse(line) as { readonly bootstrap: string; readonly workbench: string }
  expect(ready.bootstrap).toMatch(/^127\.0\.0\.1:\d+$/)
  // A worker process produces the record. In the packaged app, that is a second instance of the same executable.
  const calls = await connectWorkbench(ready.workbench)
  const topic = { connection: 'local', topic: 'orders' }
  await calls.call('topics.create', { ...topic, partitions: 1, replicationFactor: 1 })
  expect(await calls.call('records.produce', { ...topic, value: { encoding: 'text', text: 'first' } })).toMatchObject({
    offset: 0,
  })
  calls.close()
  child.kill('SIGTERM')
  expect(await ended).toBe(0)
})

test('opens a bundle in a temporary cluster', async () => {
  const bundle = join(projectFolder, 'test', 'fixtures', 'releases', 'e1fe98f5', 'sample.bundle')
  const args = [...ownArguments(output), 'open', bundle]
  // Without a display, no browser is opened.
  const env = { ...process.env, DISPLAY: '', WAYLAND_DISPLAY: '' }
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'ignore'], env })
  const ended = once(child, 'exit')
  const [line] = (await Promise.race([once(createInterface({ input: child.stdout }), 'line'), ended])) as [unknown]
  const [, bootstrap = ''] = /^ready bootstrap=(\S+)/.exec(String(line)) ?? []
  expect(bootstrap, 'the command printed no ready line').not.toBe('')
  const listing = [...ownArguments(output), 'topics', '--bootstrap-server', bootstrap, '--list']
  expect(spawnSync(program, listing, { encoding: 'utf8', timeout: 60_000 }).stdout).toContain('orders')
  child.kill('SIGTERM')
  expect(await ended).toEqual([0, null])
})

test("runs the manual's examples through the command of the Linux packages, as the release check does", async () => {
  const command = join(dirname(program), 'resources', 'linux-command.sh')
  chmodSync(command, 0o755)
  await tryCommands({ words: [command] })
})

test('ends after a mistake instead of waiting for a click, and says when there is no display', () => {
  const [mistaken, blind] = [[['open', 'nowhere'], {}] as const, [[], { DISPLAY: '', WAYLAND_DISPLAY: '' }] as const].map(
    ([args, env]) =>
      spawnSync(program, [...ownArguments(join(output, 'profile')), '--data', join(output, 'data'), ...args], {
        encoding: 'utf8',
        timeout: 60_000,
        killSignal: 'SIGKILL',
        env: { ...process.env, ...env },
      }),
  )
  expect(mistaken).toMatchObject({ status: 1, stderr: expect.stringContaining('nowhere') })
  expect(blind).toMatchObject({ status: 1, stderr: expect.stringContaining('there is no display') })
})

test('starts with three brokers and a sandboxed page, and announces a new version', async () => {
  const started = await startPackaged()
  try {
    const page = started.browser.contexts()[0]?.pages()[0]
    if (page === undefined) throw new Error('the packaged program has no page')
    page.setDefaultTimeout(60_000)
    await expect(brokerRows(page)).toHaveCount(3)
    expect(await page.evaluate(() => ['require', 'process', 'module', 'Buffer'].filter(name => name in globalThis))).toEqual([])
    await page.evaluate(() => void (location.hash = '#/settings'))
    await page.getByRole('button', { name: 'Notices' }).click()
    await expect(page.getByRole('table', { name: 'Notices' })).toContainText('Brokerbench 99.0.0 is available')
    expect(releases.asked).toEqual(['HEAD /releases/latest'])
  } finally {
    await started.close()
  }
})

/** The release page of a project whose latest version is 99. Its URL is built into the app for these tests. */
function releasePage() {
  const asked: string[] = []
  const server = createServer((request, response) => {
    asked.push(`${request.method} ${request.url}`)
    response.writeHead(302, { location: '/releases/tag/v99.0.0' }).end()
  }).listen(0, '127.0.0.1')
  const address = once(server, 'listening').then(
    () => `http://127.0.0.1:${(server.address() as AddressInfo).port}/releases/latest`,
  )
  return { asked, address, close: () => server.close() }
}

interface Packaged {
  readonly browser: Browser
  close(): Promise<void>
}

/** Connects through Chromium's debugging port, because Node's inspector is disabled. */
async function startPackaged(): Promise<Packaged> {
  const [dataFolder, profileFolder] = [newDataFolder(), newDataFolder()]
  const args = [
    ...ownArguments(profileFolder),
    // As the command on Windows passes its arguments.
    '--',
    '--remote-debugging-port=0',
    '--port',
    String(await freePortRun(3)),
    '--data',
    dataFolder,
  ]
  const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'] })
  // A test that times out never reaches `close`.
  process.once('exit', () => child.kill('SIGKILL'))
  const ended = new Promise(resolve => child.once('exit', resolve))
  const address = await debuggerAddress(child)
  await waitForPage(address)
  const browser = await chromium.connectOverCDP(address, { timeout: 60_000 })
  return {
    browser,
    async close() {
      await browser.close()
      child.kill('SIGTERM')
      await ended
      for (const folder of [dataFolder, profileFolder]) rmSync(folder, { recursive: true, force: true })
    },
  }
}

/** The debugging port opens before the window does. A page has its title only once its document is loading. */
async function waitForPage(address: string): Promise<void> {
  const listTargets = async (): Promise<unknown> => (await fetch(`http://${new URL(address).host}/json/list`)).json()
  await expect
    .poll(listTargets)
    .toContainEqual(expect.objectContaining({ type: 'page', title: expect.stringContaining('Brokerbench') }))
}

/** Chromium's sandbox cannot run as root. */
const ownArguments = (profileFolder: string): string[] => [
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
  `--user-data-dir=${profileFolder}`,
]

function debuggerAddress(child: ChildProcess): Promise<string> {
  return new Promise((resolve, reject) => {
    let said = ''
    child.once('exit', status => reject(new Error(`the packaged program ended with status ${status}: ${said}`)))
    if (child.stderr === null) throw new Error('the packaged program has no stderr')
    createInterface({ input: child.stderr }).on('line', line => {
      said += `${line}\n`
      const address = /DevTools listening on (ws:\S+)/.exec(line)?.[1]
      if (address !== undefined) resolve(address)
    })
  })
}

function run(args: readonly string[], env: NodeJS.ProcessEnv): string {
  const profileFolder = newDataFolder()
  const all = [...ownArguments(profileFolder), ...args, '--data', join(profileFolder, 'data')]
  const answer = spawnSync(program, all, { encoding: 'utf8', timeout: 60_000, env: { ...process.env, ...env } })
  rmSync(profileFolder, { recursive: true, force: true })
  return `${answer.stdout}${answer.stderr}`
}

/** Packages the app with electron-builder and the Electron runtime of the tests, without downloading anything. */
function packageInto(folder: string, releaseAddress: string): void {
  const runtime = dirname(process.env['BROKERBENCH_ELECTRON'] ?? '')
  const versionFile = join(runtime, 'version')
  const version = existsSync(versionFile) ? readFileSync(versionFile, 'utf8').trim().replace(/^v/, '') : undefined
  const result = spawnSync(
    process.execPath,
    [
      join(projectFolder, 'node_modules', 'electron-builder', 'cli.js'),
      '--linux',
      'dir',
      `-c.electronDist=${runtime}`,
      ...(version === undefined ? [] : [`-c.electronVersion=${version}`]),
      `-c.directories.output=${folder}`,
      `-c.extraMetadata.releasePage=${releaseAddress}`,
    ],
    { cwd: projectFolder, encoding: 'utf8', timeout: 150_000 },
  )
  expect(result.status, `${result.stdout}\n${result.stderr}`).toBe(0)
}
