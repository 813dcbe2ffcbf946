import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { pathToFileURL } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { projectFolder } from '../helpers/app/serve-process.ts'

/** Logs each build. It fails if the file `fail` exists, and waits for as long as the file `hold` exists. */
const fakeBuilder = `
const fs = require('node:fs')
const { BuildStamp } = require('../../../src-main/setup/build-stamp.mjs')
const inputs = { main: ['broker-core/client/a.ts', 'src-main/shared/a.ts'], renderer: ['src-renderer/a.ts'], manual: ['docs'] }
const parts = process.env.BROKERBENCH_BUILD_PARTS.replace('renderer', 'renderer,manual').split(',')
const finishers = parts.map(part => new BuildStamp('.', part).startBuild())
fs.appendFileSync('steps.log', 'build\\n')
fs.writeFileSync('parts.log', parts.join())
fs.mkdirSync('out/main', { recursive: true })
fs.writeFileSync('out/main/serve.js', 'process.exit(9)')
fs.copyFileSync('src-main/shared/a.ts', 'out/main/kafka-commands.js')
if (fs.existsSync('fail')) process.exit(1)
const timer = setInterval(() => {
  if (fs.existsSync('hold')) return
  fs.writeFileSync('out/main/serve.js', 'console.log("started")')
  finishers.forEach((finish, index) => finish(inputs[parts[index]] ?? []))
  clearInterval(timer)
}, 5)`

const fakeNpm = `
const fs = require('node:fs')
fs.appendFileSync('steps.log', 'install\\n')
fs.mkdirSync('node_modules/electron-vite/bin', { recursive: true })
fs.writeFileSync('node_modules/electron-vite/bin/electron-vite.js', ${JSON.stringify(fakeBuilder)})
fs.copyFileSync('package-lock.json', 'node_modules/.package-lock.json')`

/** A checkout with the real setup scripts, whose npm and bundler are fakes. */
function createCheckout() {
  const parent = mkdtempSync(join(tmpdir(), 'brokerbench-checkout-'))
  onTestFinished(() => rmSync(parent, { recursive: true, force: true }))
  const path = (name: string) => join(parent, 'checkout', name)
  const write = (name: string, content: string, mode?: number) => {
    mkdirSync(dirname(path(name)), { recursive: true })
    writeFileSync(path(name), content, { mode })
  }
  cpSync(join(projectFolder, 'src-main/setup'), path('src-main/setup'), { recursive: true })
  const sources = ['broker-core/client/a.ts', 'src-main/shared/a.ts', 'src-renderer/a.ts', 'docs/README.md']
  for (const name of ['electron.config.ts', ...sources]) write(name, '')
  write('package-lock.json', '{ "packages": {} }')
  write('npm.cjs', fakeNpm)

  function start(script = 'brokerbench.mjs', args = ['serve'], nodeFlags: string[] = []) {
    const env = { ...process.env, npm_execpath: path('npm.cjs'), DISPLAY: ':0', ELECTRON_OVERRIDE_DIST_PATH: '' }
    const child = spawn(process.execPath, [...nodeFlags, path(`src-main/setup/${script}`), ...args], { env })
    let stderr = ''
    child.stderr.on('data', chunk => (stderr += String(chunk)))
    const result = Promise.all([text(child.stdout), once(child, 'close')]).then(([stdout, [status]]) => ({ stdout, status }))
    return { child, result, stderr: () => stderr }
  }
  const steps = () => (existsSync(path('steps.log')) ? readFileSync(path('steps.log'), 'utf8').trim().split('\n') : [])
  return { path, write, start, steps }
}

const started = { stdout: 'started\n', status: 0 }

it('installs and builds once for parallel starts, and writes nothing on later starts', async () => {
  const { path, write, start, steps } = createCheckout()
  write('hold', '')
  const starts = Array.from({ length: 6 }, () => start())
  await expect.poll(() => starts.filter(one => /Building|Waiting for process \d+/.test(one.stderr())).length).toBe(6)
  rmSync(path('hold'))
  expect(await Promise.all(starts.map(one => one.result))).toEqual(starts.map(() => started))
  expect(steps()).toEqual(['install', 'build'])

  const stampChangedAt = () => statSync(path('out/.stamps/main.json'), { bigint: true }).ctimeNs
  const before = stampChangedAt()
  expect(await start().result).toEqual(started)
  expect(stampChangedAt()).toBe(before)
  expect(steps()).toEqual(['install', 'build'])
})

it("installs nothing after the user's own npm ci", async () => {
  const { path, start, steps } = createCheckout()
  execFileSync(process.execPath, ['npm.cjs'], { cwd: path('') })
  expect(await start().result).toEqual(started)
  expect(steps()).toEqual(['install', 'build'])
})

it('builds only the manual after a change to it', async () => {
  const { write, start, steps } = createCheckout()
  write('packaging/manual/run.mjs', "import { appendFileSync } from 'node:fs'; appendFileSync('steps.log', 'manual\\n')")
  await start().result
  write('docs/guide.md', '# Guide')
  expect(await start().result).toEqual(started)
  expect(steps()).toEqual(['install', 'build', 'manual'])
})

it('runs the edited code of a command, and builds no other part for it', async () => {
  const { path, write, start } = createCheckout()
  await start().result
  write('src-main/shared/a.ts', 'console.log("edited")')
  write('src-renderer/a.ts', 'edited')
  expect((await start('brokerbench.mjs', ['browse']).result).stdout).toBe('edited\n')
  expect(readFileSync(path('parts.log'), 'utf8')).toBe('main')
  await start().result
  expect(readFileSync(path('parts.log'), 'utf8')).toBe('renderer,manual')
})

it('builds again after a failed build, even if the sources were changed back', async () => {
  const { path, write, start, steps } = createCheckout()
  await start().result
  write('broker-core/client/a.ts', 'changed')
  write('fail', '')
  const failed = start()
  expect((await failed.result).status).toBe(1)
  expect(failed.stderr()).toContain('The build failed')

  write('broker-core/client/a.ts', '')
  rmSync(path('fail'))
  expect(await start().result).toEqual(started)
  expect(steps()).toEqual(['install', 'build', 'build', 'build'])
})

it('takes over the lock of a start that was killed', async () => {
  const { path, write, start, steps } = createCheckout()
  write('hold', '')
  const killed = start()
  await expect.poll(steps).toEqual(['install', 'build'])
  killed.child.kill('SIGKILL')
  rmSync(path('hold'))
  await killed.result
  expect(existsSync(path('out/.setup-lock'))).toBe(true)
  expect(await start().result).toEqual(started)
})

it.runIf(process.platform !== 'win32')('npm start runs no program outside the checkout to get Electron', async () => {
  const { path, write, start } = createCheckout()
  const program = `#!/bin/sh\ntouch '${path('executed')}'\n`
  write('../shared/electron-runtime/fetch', program, 0o755)
  write('../electron', program, 0o755)
  // Earlier releases could remember such a runtime.
  for (const remembered of ['', JSON.stringify({ path: path('../electron') })]) {
    write('node_modules/.brokerbench-electron.json', remembered)
    expect(await start('start.mjs', []).result).toEqual(started)
    expect(existsSync(path('executed'))).toBe(false)
  }
})

/** On Windows, `kill` ends a process at once, whatever the signal. */
const windowsSignals = `
const { prototype } = require('node:child_process').ChildProcess
const { kill } = prototype
prototype.kill = function () { return kill.call(this, 'SIGKILL') }
Object.defineProperty(process, 'platform', { value: 'win32' })`

it.runIf(process.platform !== 'win32')(
  'Ctrl+C lets the cluster of npm start stop cleanly, with the signals of Windows',
  async () => {
    const { path, write, start } = createCheckout()
    write('windows.cjs', windowsSignals)
    const asOnWindows = ['--require', path('windows.cjs')]
    expect(await start('start.mjs', ['--browser'], asOnWindows).result).toEqual(started)
    write('out/main/serve.js', `import('${pathToFileURL(join(projectFolder, 'out/main/serve.js')).href}')`)
    const { child, result, stderr } = start('start.mjs', ['--ephemeral', '--brokers', '1'], asOnWindows)
    onTestFinished(() => void child.kill('SIGKILL'))
    await expect.poll(stderr).toContain('in your browser')
    child.kill('SIGINT')
    expect((await result).status).toBe(0)
  },
)
