import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { openAppLog, withoutSecrets } from '../../../src-main/base/process/app-log.ts'
import { watched } from '../../../src-main/base/scheduling/watch.ts'
import { connectionHash, connectionIn } from '../../../src-main/desktop/shown-connection.ts'
import { asRoot, commandScript, newIssueUrl } from '../../../src-main/desktop/help-menu.ts'
import {
  emptyMenus,
  menuTemplate,
  toClusterMenuState,
  watchClusterMenu,
  type MenuActions,
  type MenuState,
} from '../../../src-main/desktop/menu.ts'
import { isNewer } from '../../../src-main/base/process/installation.ts'
import { isCheckDue, parseReleaseVersion } from '../../../src-main/desktop/updates.ts'
import type { DesktopState } from '../../../src-main/desktop/desktop-state.ts'
import { findHiddenSwitches, parseLaunchRequest } from '../../../src-main/desktop/launch-request.ts'
import { openingArea, openPositionStore } from '../../../src-main/desktop/window-position.ts'
import { UsageFailure } from '../../../src-main/cli/shell/failure.ts'
import { runShell } from '../../helpers/system/platform.ts'

const isFolder = (path: string) => path === 'kafka-logs'
const isBundle = (path: string) => path === 'bug.zip'
const request = (...args: string[]) => parseLaunchRequest(args, { hasAppPath: false, isFolder, isBundle })
const window = { kind: 'window', args: [], open: undefined, connection: undefined }

describe('the command line of the desktop app', () => {
  it('ignores the switches of Chromium', () => {
    const args = ['--no-sandbox', '--user-data-dir=/x', '/project', '--port', '19092', '--data=/d', '--inspect=0']
    expect(parseLaunchRequest(args, { hasAppPath: true, isFolder, isBundle })).toEqual({
      ...window,
      args: ['--port', '19092', '--data=/d'],
    })
  })

  it('opens an address or a folder, with options before or after it', () => {
    expect(request('open', 'kafka:9092')).toEqual({ ...window, open: 'kafka:9092' })
    expect(request('--data', '/d', 'open', '--no-sandbox', '/logs')).toEqual({ ...window, args: ['--data', '/d'], open: '/logs' })
    expect(request('--open=kafka:9092', '--connection', 'a=b')).toEqual({ ...window, open: 'kafka:9092', connection: 'a=b' })
  })

  it.each(['.', './logs', '/var/lib/kafka', 'C:\\kafka', 'kafka-logs', 'kafka:9092', 'a:1,b:2', 'kafka://h/orders', 'file:///x'])(
    'opens %s without the word open',
    target => {
      expect(request(target)).toEqual({ ...window, open: target })
      expect(request('--port', '1', target)).toEqual({ ...window, args: ['--port', '1'], open: target })
    },
  )

  it.each([
    ['open bug.zip', 'bug.zip'],
    ['--no-sandbox --data /d open bug.zip --no-sandbox', 'bug.zip --data /d'],
    ['open kafka:9092 --ephemeral', 'kafka:9092 --ephemeral'],
    ['open kafka-logs --ui-port=1', 'kafka-logs --ui-port=1'],
  ])('serves %s to a browser, as the npm package does', (line, args) => {
    expect(request(...line.split(' '))).toEqual({ kind: 'command', name: 'open', args: args.split(' ') })
  })

  it('passes everything after its name to a command without a window', () => {
    const args = ['--port', '1', '--no-ui', '--ui-port', '2']
    expect(request('--no-sandbox', 'serve', ...args)).toEqual({ kind: 'command', name: 'serve', args })
    expect(request('serve', '--no-sandbox', '--no-ui')).toEqual({ kind: 'command', name: 'serve', args: ['--no-ui'] })
    expect(request('format', '--release-version', '4.0')).toMatchObject({ kind: 'command', name: 'format' })
  })

  it("runs Kafka's commands with all arguments after the name", () => {
    const args = ['--bootstrap-server', 'kafka:9092', '--describe', '--topic', 'serve', '--help', '--version']
    const command = { kind: 'command', name: 'kafka-commands' }
    expect(request('--no-sandbox', 'topics', ...args)).toEqual({ ...command, args: ['topics', ...args] })
    expect(request('lag', '--watch', '--no-sandbox')).toEqual({ ...command, args: ['lag', '--watch'] })
    expect(parseLaunchRequest(['/project', 'mcp'], { hasAppPath: true, isFolder, isBundle })).toEqual({
      ...command,
      args: ['mcp'],
    })
  })

  it.each([
    [['topics', '--bootstrap-server', 'localhost:9092', '--topic', '', '--type=classic', '--', '-h']],
    [['scenario', 'all', '--', 'app', '--help', '--no-sandbox']],
    [['localhost:9092', '--data', 'C:\\data']],
    [['serve', '--help']],
    [['--version']],
    [[]],
  ])('means the same after the -- of a launcher: %j', args => {
    expect(request('--', ...args)).toEqual(request(...args))
    expect(parseLaunchRequest(['/project', '--', ...args], { hasAppPath: true, isFolder, isBundle })).toEqual(request(...args))
  })

  it("finds Chromium's switches after the -- of a launcher", () => {
    const args = ['--seen', '--', '--data', 'd', '--disable-gpu', '--port=1', '--user-data-dir=a=b']
    expect(findHiddenSwitches(args)).toEqual([
      ['disable-gpu', ''],
      ['user-data-dir', 'a=b'],
    ])
    expect(findHiddenSwitches(['--disable-gpu'])).toEqual([])
  })

  it('opens a link as the Windows installer registers it', () => {
    const installer = readFileSync(new URL('../../../packaging/installer.nsh', import.meta.url), 'utf8')
    const before = /_APP\}" (.*) "%1"/.exec(installer)?.[1]?.split(' ') ?? []
    expect(before).toEqual(['--open-url', '--'])
    expect(request(...before, 'kafka://h/orders')).toEqual({ ...window, open: 'kafka://h/orders' })
  })

  it.each([[['kafka://h', '--disable-gpu']], [['kafka://h', '--data', 'd']], [['serve']], [['--help']], [['file:///x']], [[]]])(
    'rejects a link that arrives as %j',
    parts => {
      expect(() => request('--open-url', '--', ...parts)).toThrow('a link must look like')
      expect(findHiddenSwitches(['--open-url', '--', ...parts])).toEqual([])
    },
  )

  it('knows --help and --version', () => {
    for (const word of ['--help', '-h']) expect(request(word)).toEqual({ kind: 'help' })
    expect(request('help')).toEqual({ kind: 'manual', words: [] })
    expect(request('help', 'manual', 'weak-acks')).toEqual({ kind: 'manual', words: ['manual', 'weak-acks'] })
    for (const word of ['--version', '-v']) expect(request('--no-sandbox', word)).toEqual({ kind: 'version' })
  })

  it.each([
    [['stray'], 'there is no command stray'],
    [['kafka-topics.sh', '--create', '--topic', 'test'], 'there is no command kafka-topics.sh; did you mean topics?'],
    [['console-consumr', '--topic', 'test'], 'did you mean console-consumer?'],
    [['zookeeper-server-start', 'zookeeper.properties'], 'the brokers need no ZooKeeper'],
    [['-e', 'console.log()'], 'there is no such command'],
    [['open'], 'open needs a DIR or HOST:PORT'],
    [['open', 'a:1', 'b:1'], 'what is "b:1"?'],
    [['--open='], '--open needs a value'],
    [['--broker=1'], 'there is no option --broker: did you mean --brokers?'],
    [['--dat', '/d'], 'did you mean --data?'],
  ])('rejects %j in one line', (args, message) => {
    expect(() => request(...args)).toThrow(UsageFailure)
    expect(() => request(...args)).toThrow(message)
  })
})

describe('where the window opens', () => {
  const [main, second] = [
    { x: 0, y: 0, width: 1920, height: 1040 },
    { x: 1920, y: 0, width: 1280, height: 1000 },
  ]
  const before = { x: 2000, y: 50, width: 1000, height: 700 }

  it('is where it was before', () => {
    expect(openingArea(before, [main, second])).toEqual(before)
  })
  it('is chosen by the system at the first start and when the display is gone', () => {
    expect(openingArea(null, [main])).toEqual({ width: 1440, height: 900 })
    expect(openingArea(before, [main])).toEqual({ width: 1000, height: 700 })
  })
  it('has enough space for the whole window', () => {
    expect(openingArea(null, [{ x: 0, y: 0, width: 1280, height: 680 }])).toEqual({ width: 1280, height: 680 })
    expect(openingArea({ ...before, width: 3000 }, [main, second])).toMatchObject({ x: 2000, width: 1280 })
  })
  it('keeps the title bar within reach', () => {
    expect(openingArea({ ...before, x: 3150 }, [main, second])).not.toHaveProperty('x')
    expect(openingArea({ ...before, y: -300 }, [main, second])).not.toHaveProperty('y')
  })
})

describe('the check for new versions', () => {
  it('reads the version from the address of a release page', () => {
    expect(parseReleaseVersion('https://example.com/o/r/releases/tag/v1.12.3')).toBe('1.12.3')
    for (const address of ['', 'https://example.com/o/r/releases', 'https://example.com/login?v=/1.2.3x'])
      expect(parseReleaseVersion(address)).toBeUndefined()
  })
  it.each([
    ['0.2.0', '0.1.9', true],
    ['0.10.0', '0.9.0', true],
    ['1.0.0', '1.0.0', false],
    ['1.0.0', '1.0.1', false],
    ['1.0.0', '1.0.0-beta.1', true],
  ])('%s is newer than %s: %s', (candidate, current, answer) => {
    expect(isNewer(candidate, current)).toBe(answer)
  })
  it('runs once a day, even after the clock was set back', () => {
    const day = 86_400_000
    expect([isCheckDue(0, day), isCheckDue(1, day), isCheckDue(10 * day, day)]).toEqual([true, false, true])
  })
})

describe('the menus', () => {
  const actions = new Proxy({}, { get: () => () => undefined }) as MenuActions
  const state: MenuState = {
    platform: 'linux',
    recent: [{ id: 'a', name: 'R&D' }],
    cluster: { canStart: false, canStop: true },
    onClose: 'ask',
    checksForUpdates: undefined,
    update: undefined,
  }
  const itemsOf = (changes: Partial<MenuState>) =>
    menuTemplate({ ...state, ...changes }, actions).flatMap(({ submenu }) => (Array.isArray(submenu) ? submenu : []))

  it.each(['linux', 'win32', 'darwin'])('give each shortcut to one item on %s', platform => {
    const keys = itemsOf({ platform }).flatMap(({ accelerator }) => accelerator ?? [])
    expect(keys.length).toBeGreaterThan(10)
    expect(new Set(keys).size).toBe(keys.length)
  })
  it.each([
    [
      ['running', 'running'],
      [false, true],
    ],
    [
      ['running', 'stopped'],
      [true, true],
    ],
    [
      ['failed', 'stopped'],
      [true, false],
    ],
  ] as const)('enable starting and stopping of brokers that are %j', (states, enabled) => {
    const items = itemsOf({ cluster: toClusterMenuState(states.map(brokerState => ({ state: brokerState }))) })
    expect(items.filter(({ label }) => label?.endsWith('All Brokers')).map(item => item.enabled)).toEqual(enabled)
  })
  it('are rebuilt only once while three brokers start', async () => {
    const toView = (...states: ('stopped' | 'starting' | 'running')[]) => ({ brokers: states.map(it => ({ state: it })) })
    const cluster = watched(toView('stopped', 'stopped', 'stopped'))
    const rebuilt: unknown[] = []
    const ended = new AbortController()
    onTestFinished(() => ended.abort())
    void watchClusterMenu(cluster, () => rebuilt.push(cluster.value), ended.signal)
    const views = [
      toView('starting', 'starting', 'starting'),
      toView('running', 'starting', 'starting'),
      toView('running', 'running', 'running'),
      toView('running', 'running', 'stopped'),
    ]
    for (const view of views) {
      cluster.set(view)
      await new Promise(resolve => setImmediate(resolve))
    }
    expect(rebuilt).toEqual([views[0], views[3]])
  })
  it('mention versions only if there is a release page', () => {
    const labels = (changes: Partial<MenuState>) => itemsOf(changes).map(({ label }) => label)
    expect(labels({})).not.toContain('Check for Updates Daily')
    expect(labels({ checksForUpdates: true })).toContain('Check for Updates')
    expect(labels({ checksForUpdates: true, update: { version: '2.0.0', step: 'manual' } })).toContain(
      'Version 2.0.0 Is Available',
    )
  })
  it.each(['linux', 'win32'])('reserve their space in the window before the app has loaded on %s', platform => {
    expect(emptyMenus(platform).map(({ label }) => label)).toEqual(
      menuTemplate({ ...state, platform }, actions).map(({ label }) => label),
    )
  })
})

describe('issue reports', () => {
  it('name the versions, on the page for a new issue', () => {
    const facts = { version: '1.2.3', runtime: 'Electron 45', platform: 'linux', arch: 'x64', system: '6.1' }
    const page = new URL(newIssueUrl('https://example.com/o/r/releases/latest', facts))
    expect(page.origin + page.pathname).toBe('https://example.com/o/r/issues/new')
    expect(page.searchParams.get('body')).toContain('Brokerbench 1.2.3 · Electron 45 · linux x64 (6.1)')
  })

  it.each([
    ['sasl failed: password=hunter2, user=me', 'sasl failed: password=…, user=me'],
    ['"clientSecret": "a b", "x": 1', '"clientSecret": …, "x": 1'],
    ['GET http://me:hunter2@registry:8081/subjects', 'GET http://…@registry:8081/subjects'],
    ['Authorization: Bearer abc.def-1', 'Authorization: Bearer …'],
    ['bad key -----BEGIN PRIVATE KEY-----\nabc\n-----END PRIVATE KEY----- here', 'bad key (private key) here'],
    ['topic tokens: 3 partitions', 'topic tokens: 3 partitions'],
    ['x'.repeat(1_000_000), 'x'.repeat(20_000)],
  ])('the log has no secret of %j', (line, logged) => {
    expect(withoutSecrets(line)).toBe(logged)
  })

  it('the log keeps three files of about 1 MB', () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const log = openAppLog(join(folder, 'logs', 'b.log'), () => 0)
    for (let line = 0; line < 220; line += 1) log.add(`${line} ${'x'.repeat(30_000)}`)
    expect(readdirSync(join(folder, 'logs')).toSorted()).toEqual(['b.log', 'b.log.1', 'b.log.2'])
    expect(readFileSync(log.path, 'utf8')).toMatch(/^1970-01-01T00:00:00.000Z \d+ 2\d\d x/)
  })
})

it('the wrapper that is installed on macOS and for AppImages starts the app, whatever its path', () => {
  const passed = (...args: string[]) => String(runShell(commandScript('/bin/echo', 'darwin'), ...args))
  expect(passed('topics', 'a b', '--type=c')).toBe('-- topics a b --type=c\n')
  expect(passed('h:1', '--no-sandbox')).toBe('h:1 --no-sandbox\n')
  expect(commandScript("/Ada's/B", 'linux')).toContain(`program='/Ada'\\''s/B'\n`)
  expect(asRoot('/usr/local/bin/b', '/A "B"')).toMatch(/^do shell script ".*\\"\$@\\"\\n.*" with administrator privileges$/)
})

it('each window has its own position, and a new one does not cover the first', () => {
  const place = { x: 10, y: 20, width: 900, height: 700, isMaximized: true, isFullScreen: false }
  let value = { window: place, places: {} } as unknown as DesktopState
  const memory = {
    get value() {
      return value
    },
    change: (patch: Partial<DesktopState>) => void (value = { ...value, ...patch }),
  }
  expect(openPositionStore(memory, { instanceName: '', number: 1 }).before).toEqual(place)
  expect(openPositionStore(memory, { instanceName: '', number: 2 }).before).toEqual({
    ...place,
    x: 42,
    y: 52,
    isMaximized: false,
  })
  openPositionStore(memory, { instanceName: '', number: 2 }).remember({ ...place, x: 42, y: 52 })
  expect(openPositionStore(memory, { instanceName: '/other', number: 1 }).before).toMatchObject({ x: 74, y: 84 })
  openPositionStore(memory, { instanceName: '/other', number: 1 }).remember({ ...place, x: 500 })
  expect([
    openPositionStore(memory, { instanceName: '/other', number: 1 }).before?.x,
    openPositionStore(memory, { instanceName: '', number: 1 }).before?.x,
  ]).toEqual([500, 10])
})

it("the page's address contains the current connection", () => {
  expect(connectionIn(`https://brokerbench.invalid/${connectionHash('a/b', 'topics')}`)).toBe('a/b')
  expect(connectionIn('https://brokerbench.invalid/#/settings')).toBeUndefined()
})
