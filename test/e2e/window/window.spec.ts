import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, type Locator, test } from '@playwright/test'
import { runningFileOf } from '../../../src-main/settings/running-file.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { sourceFiles } from '../../helpers/project/source-files.ts'
import { searchManual } from '../search-manual.ts'
import { brokerRows, positionButton, workbench } from '../../helpers/app/browser-workbench.ts'
import { startDesktop, type Desktop } from './desktop.ts'

let desktop: Desktop
test.beforeAll(async () => {
  desktop = await startDesktop()
  // After a failure the app is restarted, and the next test must find it ready too.
  await expect(desktop.page.getByRole('heading', { name: '3 brokers are running' })).toBeVisible()
})
test.afterAll(() => desktop.close())

test('opens on three running brokers', async () => {
  await expect(brokerRows(desktop.page)).toHaveCount(3)
})

test('starts a worker process only when the user approaches a topic', async () => {
  const { page } = desktop
  const countWorkers = () =>
    desktop.inMain(({ app }) => app.getAppMetrics().filter(({ name }) => name === 'Brokerbench records').length)
  expect(await countWorkers()).toBe(0)
  await page.getByRole('tree').getByText('Topics', { exact: true }).click()
  await expect.poll(countWorkers).toBe(1)
  await page.getByRole('tree').getByText('Overview', { exact: true }).click()
})

test('answers a test once, also when garbage is collected at that moment', async () => {
  const count = () =>
    desktop.inMain(() => {
      process.getBuiltinModule('v8').setFlagsFromString('--expose-gc')
      const collect = process.getBuiltinModule('vm').runInNewContext('gc') as () => void
      for (let later = Promise.resolve(), turn = 0; turn < 8; turn += 1) later = later.then(() => collect())
      return (process.env['COUNTED'] = `${process.env['COUNTED'] ?? ''}+`)
    })
  expect([await count(), await count()]).toEqual(['+', '++'])
})

test('has a schema registry without any settings', async () => {
  const { page } = desktop
  await page.getByRole('tree').getByText('Schemas', { exact: true }).click()
  await expect(page.getByText('No subjects yet')).toBeVisible()
  await page.getByRole('tree').getByText('Overview', { exact: true }).click()
})

test('creates a topic, produces, seeks by time and shows the record in Electron', async () => {
  const bench = workbench(desktop.page)
  await bench.createTopic('window-orders', 3)
  await bench.produce('window-orders', { key: 'A-1', value: '{"id":"A-1","total":9007199254740993}' })
  await bench.openMessages('window-orders')
  await bench.startAt('At time', '-15m')
  const row = desktop.page.getByRole('grid', { name: 'Messages' }).getByRole('row').filter({ hasText: 'A-1' })
  await row.first().click()
  await expect(desktop.page.getByRole('region', { name: 'Inspector' })).toContainText('9007199254740993')
})

test('copies the link to a page, and opens it when the app is started again with it', async () => {
  const { page } = desktop
  const choose = async (text: string, option: RegExp) => {
    await page.getByRole('button', { name: 'Find anything' }).click()
    await page.getByRole('dialog', { name: 'Command palette' }).getByRole('combobox').fill(text)
    await page.getByRole('option', { name: option }).click()
  }
  const copied = () => desktop.inMain(({ clipboard }) => clipboard.readText())
  await choose('copy link', /^Copy link to this page/)
  await expect.poll(copied).toMatch(/^kafka:\/\/[\w.:]+\/window-orders\?cluster=.+&show=messages\/start\/time\/from\/\d+&v=1$/)
  await page.getByRole('button', { name: 'Close window-orders' }).click()
  await expect(page.getByRole('grid', { name: 'Messages' })).toBeHidden()
  await desktop.startAgain(await copied())
  await expect(positionButton(page)).toHaveText(/^From /)
})

test('has no access to Node, and neither navigates away nor opens a window', async () => {
  const { app, page } = desktop
  const globals = await page.evaluate(() =>
    ['require', 'process', 'module', 'global', 'Buffer'].filter(name => name in globalThis),
  )
  expect(globals).toEqual([])
  const preferences = await desktop.inMain(({ BrowserWindow }) => {
    const contents = BrowserWindow.getAllWindows()[0]?.webContents as unknown as {
      getLastWebPreferences(): Record<string, unknown>
    }
    const { sandbox, contextIsolation, nodeIntegration, webviewTag, webSecurity } = contents.getLastWebPreferences()
    return { sandbox, contextIsolation, nodeIntegration, webviewTag, webSecurity }
  })
  expect(preferences).toMatchObject({ sandbox: true, contextIsolation: true, nodeIntegration: false, webviewTag: false })
  expect(preferences['webSecurity']).not.toBe(false)
  const address = page.url()
  await page.evaluate(() => {
    window.open('https://example.invalid/')
    location.href = 'https://example.invalid/'
  })
  await expect.poll(() => app.windows().length).toBe(1)
  expect(page.url()).toBe(address)
})

test('loads nothing from elsewhere, and runs no scripts from text', async () => {
  const { page } = desktop
  const fetched = await page.evaluate(() =>
    fetch('https://example.invalid/').then(
      () => 'fetched',
      () => 'refused',
    ),
  )
  const permission = await page.evaluate(async () => (await navigator.permissions.query({ name: 'geolocation' })).state)
  await page.evaluate(() => {
    const script = document.createElement('script')
    script.textContent = 'window.ranInline = true'
    document.body.append(script)
    // The timer runs the text later, so that the policy of the page applies and not that of the debugger.
    setTimeout('window.ranText = true', 0)
  })
  await page.evaluate(() => new Promise(resolve => setTimeout(resolve, 50)))
  const ran = await page.evaluate(() => ['ranInline', 'ranText'].filter(name => name in window))
  expect({ fetched, permission, ran }).toEqual({ fetched: 'refused', permission: 'denied', ran: [] })
})

/** Electron's security checklist with its numbers. The tests above cover 2, 3, 4, 13 and 14, and packaged.spec.ts covers 19 (fuses). */
test.describe('security checklist', () => {
  test('1, 7, 18: has one page from its own origin, with a policy for scripts', async () => {
    const policy = await desktop.page.evaluate(async () => (await fetch(location.origin)).headers.get('Content-Security-Policy'))
    const rules = new Map((policy ?? '').split('; ').map(rule => [rule.split(' ')[0], rule.split(' ').slice(1)]))
    expect(desktop.page.url()).toMatch(/^https:\/\/brokerbench\.invalid\//)
    expect(rules.get('default-src')).toEqual(["'none'"])
    expect(rules.get('script-src')).toEqual(["'self'"])
    expect(rules.get('connect-src')).toEqual(["'self'"])
    for (const name of ['object-src', 'base-uri', 'form-action', 'frame-ancestors']) expect(rules.get(name)).toEqual(["'none'"])
  })

  test('5: denies every permission', async () => {
    const states = await desktop.page.evaluate(async () => {
      const names = ['geolocation', 'notifications', 'camera', 'microphone', 'midi', 'clipboard-read', 'persistent-storage']
      const asked = names.map(name => navigator.permissions.query({ name: name as PermissionName }).then(status => status.state))
      return [...new Set(await Promise.all(asked))]
    })
    expect(states).toEqual(['denied'])
    const media = await desktop.page.evaluate(() =>
      navigator.mediaDevices.getUserMedia({ audio: true }).then(
        () => 'given',
        (error: Error) => error.name,
      ),
    )
    expect(media).not.toBe('given')
  })

  test('6, 8, 9, 10, 11: keeps the security settings of Chromium, and enables nothing experimental', async () => {
    const preferences = await desktop.inMain(({ BrowserWindow }) => {
      const contents = BrowserWindow.getAllWindows()[0]?.webContents as unknown as {
        getLastWebPreferences(): Record<string, unknown>
      }
      return contents.getLastWebPreferences()
    })
    expect(preferences['webSecurity'] ?? true).toBe(true)
    for (const name of ['allowRunningInsecureContent', 'experimentalFeatures', 'webviewTag', 'nodeIntegrationInSubFrames'])
      expect(preferences[name] ?? false, name).toBe(false)
    expect(preferences['enableBlinkFeatures'] ?? '').toBe('')
  })

  test('12: creates neither a webview nor a frame with content', async () => {
    const { page } = desktop
    const contentsBefore = await desktop.inMain(({ webContents }) => webContents.getAllWebContents().length)
    const frames = await page.evaluate(async () => {
      for (const [tag, address] of [
        ['webview', 'https://example.invalid/'],
        ['iframe', location.href],
      ] as const) {
        const element = document.createElement(tag)
        element.setAttribute('src', address)
        document.body.append(element)
      }
      await new Promise(resolve => setTimeout(resolve, 200))
      const inside = [...document.querySelectorAll('iframe')].map(frame => frame.contentDocument?.body?.childElementCount ?? 0)
      for (const element of document.querySelectorAll('webview, iframe')) element.remove()
      return inside
    })
    expect(frames).toEqual([0])
    expect(await desktop.inMain(({ webContents }) => webContents.getAllWebContents().length)).toBe(contentsBefore)
  })

  test('15, 16: opens only the project’s pages, the manual’s links, a local workbench and the licences in other programs, and pins the same Electron for tests and packages', () => {
    const sources = sourceFiles(['src-main', 'src-renderer', 'broker-core'])
    const calls = sources.flatMap(file => file.text.match(/open(External|Path)\(.*?\)/g) ?? [])
    expect(calls.toSorted()).toEqual([
      'openExternal(issueUrl)',
      'openExternal(linkInManual)',
      'openExternal(loopbackUrl)',
      'openExternal(releasePage)',
      'openPath(path)',
    ])
    const wanted = JSON.parse(readFileSync(join(projectFolder, 'package.json'), 'utf8')) as {
      devDependencies: { electron: string }
    }
    const packaged = /^electronVersion: (\S+)$/m.exec(readFileSync(join(projectFolder, 'electron-builder.yml'), 'utf8'))?.[1]
    expect(wanted.devDependencies.electron).toMatch(/^\d+\.\d+\.\d+$/)
    expect(packaged).toBe(wanted.devDependencies.electron)
  })

  test('17: gives the port of the main process to no other page, even with the same preload script', async () => {
    const preload = join(projectFolder, 'out', 'preload', 'preload.cjs')
    const answer = await desktop.inMain(async ({ BrowserWindow }, file) => {
      const stranger = new BrowserWindow({
        show: false,
        webPreferences: { preload: file, sandbox: true, contextIsolation: true },
      })
      try {
        const listening = "addEventListener('message', event => (document.title = String(event.data)))"
        await stranger.loadURL(`data:text/html,<title>nothing</title><script>${encodeURIComponent(listening)}</script>`)
        await new Promise(resolve => setTimeout(resolve, 500))
        return await stranger.webContents.executeJavaScript('document.title')
      } finally {
        stranger.destroy()
      }
    }, preload)
    expect(answer).toBe('nothing')
  })

  test('20: gives the page a port and nothing of Electron', async () => {
    const own = await desktop.page.evaluate(() =>
      Object.getOwnPropertyNames(window).filter(name => /electron|ipc|brokerbench/i.test(name)),
    )
    expect(own).toEqual([])
  })
})

test('restores the tabs after a reload', async () => {
  const { page } = desktop
  await page.reload()
  await expect(page.getByRole('navigation', { name: 'Open tabs' }).getByText('window-orders', { exact: true })).toBeVisible()
})

test.describe('as a program', () => {
  const title = (text: string) => expect(desktop.page).toHaveTitle(text)

  test('runs every menu item with its shortcut', async () => {
    const { page } = desktop
    await press('CmdOrCtrl+1')
    await title('Overview – Local – Brokerbench')
    await press('CmdOrCtrl+2')
    await title('Topics – Local – Brokerbench')
    // The filter comes with the list of topics, which may be later than the title.
    const filter = page.getByRole('searchbox', { name: 'Filter topics' })
    await expect(filter).toBeVisible()
    await press('CmdOrCtrl+F')
    await expect(filter).toBeFocused()
    await press('CmdOrCtrl+3')
    await title('Groups – Local – Brokerbench')
    await press('CmdOrCtrl+,')
    await title('Settings – Local – Brokerbench')
    await press('CmdOrCtrl+O')
    await title('Connections – Local – Brokerbench')
    await press('CmdOrCtrl+W')
    await expect(page).not.toHaveTitle(/^Connections/)
    await press('CmdOrCtrl+1')
    await title('Overview – Local – Brokerbench')
    await press('Ctrl+Tab')
    await expect(page).not.toHaveTitle(/^Overview/)
    await press('Ctrl+Shift+Tab')
    await title('Overview – Local – Brokerbench')
    await press('CmdOrCtrl+K')
    await expect(page.getByRole('dialog', { name: 'Command palette' })).toBeVisible()
    await page.keyboard.press('Escape')
    await press('F1')
    await expect(page.getByRole('dialog', { name: 'Keyboard shortcuts' })).toBeVisible()
    await page.keyboard.press('Escape')
    await press('CmdOrCtrl+Shift+C')
    const copied = () => desktop.inMain(({ clipboard }) => clipboard.readText())
    await expect.poll(copied).toContain(`127.0.0.1:${desktop.port},`)
  })

  test('runs a tab command once, from its key, the menu or the mouse, and never beneath a dialog', async () => {
    const { page } = desktop
    const overviews = page.getByRole('button', { name: 'Close Overview' })
    await press('CmdOrCtrl+Shift+D')
    await expect(overviews).toHaveCount(2)
    await clickMenu('Close Tab')
    await expect(overviews).toHaveCount(1)
    await press('CmdOrCtrl+Shift+T')
    await expect(overviews).toHaveCount(2)
    await press('F1')
    await expect(page.getByRole('dialog')).toContainText('Reopen closed tab')
    await press('CmdOrCtrl+W')
    await clickMenu('Close Tab')
    await page.getByRole('dialog').getByRole('button', { name: 'Close' }).click()
    await expect(overviews).toHaveCount(2)
    await page.getByRole('tab', { name: 'Timeline' }).click()
    await title('Timeline – Local – Brokerbench')
    const session = await page.context().newCDPSession(page)
    for (const type of ['mousePressed', 'mouseReleased'] as const)
      await session.send('Input.dispatchMouseEvent', { type, button: 'back', x: 600, y: 300, clickCount: 1 })
    await title('Overview – Local – Brokerbench')
    await press(process.platform === 'darwin' ? 'Cmd+]' : 'Alt+Right')
    await title('Timeline – Local – Brokerbench')
    await press('CmdOrCtrl+W')
    await expect(page).not.toHaveTitle(/^Timeline/)
    await expect(overviews).toHaveCount(1)
  })

  test('has native menus for text, in the theme of the page', async () => {
    const { page } = desktop
    await desktop.inMain(({ Menu, clipboard }) => {
      void clipboard.writeText('pasted')
      Menu.prototype.popup = function (this: Electron.Menu) {
        Reflect.set(globalThis, 'shownMenu', this)
      }
    })
    const choose = async (target: Locator, label: string) => {
      await target.click({ button: 'right', position: { x: 12, y: 8 } })
      await expect.poll(() => desktop.inMain(() => Reflect.has(globalThis, 'shownMenu'))).toBe(true)
      await desktop.inMain(({ BrowserWindow }, name) => {
        const [window] = BrowserWindow.getAllWindows()
        const { items } = Reflect.get(globalThis, 'shownMenu') as Electron.Menu
        Reflect.deleteProperty(globalThis, 'shownMenu')
        items.find(item => item.label === name && item.enabled)?.click({}, window, window?.webContents)
      }, label)
    }
    await page.getByRole('tree').getByText('window-orders', { exact: true }).click({ button: 'right' })
    await page.getByRole('menuitem', { name: 'Produce' }).click()
    const key = page.getByRole('textbox', { name: 'Key' })
    await key.clear()
    await choose(key, 'Paste')
    await expect(key).toHaveValue('pasted')
    const editor = page.getByRole('group', { name: 'Value of the record' })
    await choose(editor.locator('.view-lines'), 'Select All')
    await expect(editor.locator('.selected-text').first()).toBeVisible()
    await choose(editor.locator('.view-lines'), 'Paste')
    await expect(editor.locator('.view-lines')).toHaveText('pasted')
    for (const theme of ['dark', 'light']) {
      await page.getByRole('button', { name: `${theme} theme` }).click()
      await expect.poll(() => desktop.inMain(({ nativeTheme }) => nativeTheme.themeSource)).toBe(theme)
    }
    await page.getByRole('button', { name: 'Clear', exact: true }).click()
  })

  test('shows the window of the running app when started again, and opens what was asked for', async () => {
    await desktop.inMain(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.minimize())
    expect(await desktop.startAgain('open', `localhost:${desktop.port}`)).toContain('is already running')
    await title(`Overview – localhost:${desktop.port} – Brokerbench`)
    expect(
      await desktop.inMain(({ BrowserWindow }) => BrowserWindow.getAllWindows().map(window => window.isMinimized())),
    ).toEqual([false])
    await desktop.startAgain('open', `127.0.0.1:${desktop.port}`)
    await title('Overview – Local – Brokerbench')
  })

  test('opens a link that arrives as an event, as on macOS', async () => {
    const openUrl = (link: string) => desktop.inMain(({ app }, url) => app.emit('open-url', { preventDefault() {} }, url), link)
    await openUrl(`kafka://localhost:${desktop.port}`)
    await title(`Overview – localhost:${desktop.port} – Brokerbench`)
    await openUrl(`kafka://127.0.0.1:${desktop.port}`)
    await title('Overview – Local – Brokerbench')
  })

  test('opens the manual in one window of its own', async () => {
    const listPages = () =>
      desktop.inMain(({ BrowserWindow }) => BrowserWindow.getAllWindows().map(window => window.webContents.getURL()))
    const [manual] = await Promise.all([desktop.page.context().waitForEvent('page'), clickMenu('Manual')])
    await manual.getByRole('main').getByRole('link', { name: 'Troubleshooting' }).first().click()
    await expect(manual.getByRole('heading', { level: 1 })).toHaveText('Troubleshooting')
    await desktop.page.evaluate(() => void window.open('manual/reference/findings.html#finding-weak-acks'))
    await expect(manual.locator(':target')).toHaveText('weak-acks')
    expect((await listPages()).filter(url => url.includes('/manual/'))).toHaveLength(1)
    await press('CmdOrCtrl+K', '/manual/')
    await searchManual(manual)
    await press('CmdOrCtrl+W', '/manual/')
    await expect.poll(listPages).toHaveLength(1)
    await title('Overview – Local – Brokerbench')
    await expect(desktop.page.getByRole('dialog')).toBeHidden()
  })

  test('shows its log and the licences of all its parts', async () => {
    await desktop.inMain(({ dialog, shell }) => {
      const paths: string[] = []
      Object.assign(globalThis, { shownPaths: paths })
      dialog.showMessageBox = () => Promise.resolve({ response: 1, checkboxChecked: false })
      shell.showItemInFolder = path => void paths.push(path)
      shell.openPath = path => Promise.resolve(paths.push(path)).then(() => '')
    })
    const shown = () => desktop.inMain(() => Reflect.get(globalThis, 'shownPaths') as string[])
    for (const label of ['Show Logs', 'Licences', 'About Brokerbench']) await clickMenu(label)
    await expect.poll(shown).toHaveLength(process.platform === 'darwin' ? 2 : 3)
    const [log, licences] = (await shown()).map(path => readFileSync(path, 'utf8'))
    expect(log).toMatch(/Brokerbench \d\S+ starts/)
    for (const part of ['Brokerbench', 'electron-updater', 'monaco-editor', 'undici']) expect(licences).toContain(`## ${part}`)
  })

  test('says why a folder cannot be opened', async () => {
    await desktop.inMain(
      ({ dialog }, folder) => {
        dialog.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [folder] })
      },
      join(projectFolder, 'assets'),
    )
    await clickMenu('Open Folder…')
    await expect(desktop.page.getByRole('alert').filter({ hasText: 'Could not open the folder' })).toContainText(
      'contains no partitions',
    )
  })

  test('takes the schema folder from the dialog of the system', async () => {
    const folder = join(projectFolder, 'assets')
    await desktop.inMain(({ dialog }, chosen) => {
      dialog.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [chosen] })
    }, folder)
    await clickMenu('Settings')
    await desktop.page.getByRole('button', { name: 'Choose a folder…' }).click()
    await expect(desktop.page.getByRole('textbox', { name: 'Folder' })).toHaveValue(folder)
    await desktop.page.getByRole('button', { name: 'Stop using it' }).click()
    await desktop.page.getByRole('tree').getByText('Overview', { exact: true }).click()
  })

  test('is not dark before the page knows that its theme is light', async () => {
    const colours = await desktop.page.evaluate(() => {
      const root = document.documentElement
      const known = root.className
      root.removeAttribute('class')
      const found = [getComputedStyle(root).colorScheme, getComputedStyle(document.body).backgroundColor]
      root.className = known
      return found
    })
    expect(colours).toEqual(['light dark', 'rgba(0, 0, 0, 0)'])
  })

  test('opens another window with its own position and tabs', async () => {
    const { app } = desktop
    const [first] = await desktop.inMain(({ BrowserWindow }) => BrowserWindow.getAllWindows().map(window => window.getPosition()))
    const [page] = await Promise.all([app.waitForEvent('window'), clickMenu('New Window')])
    await expect(page).toHaveTitle('Overview – Local – Brokerbench')
    await expect(page.getByRole('navigation', { name: 'Open tabs' }).getByText('window-orders', { exact: true })).toHaveCount(0)
    const places = await desktop.inMain(({ BrowserWindow }) => BrowserWindow.getAllWindows().map(window => window.getPosition()))
    expect(places).toHaveLength(2)
    expect(places).toContainEqual(first)
    expect(new Set(places.map(String)).size).toBe(2)
    // There is no confirmation while the other window is open.
    await Promise.all([page.waitForEvent('close'), page.evaluate(() => window.close())])
    expect(app.windows()).toEqual([desktop.page])
  })

  test('asks before it closes the window, keeps the cluster running, and restores the position of the window', async () => {
    const { app } = desktop
    const area = { x: 40, y: 30, width: 1100, height: 700 }
    const asked = await desktop.inMain(async ({ BrowserWindow, dialog }, bounds) => {
      const [window] = BrowserWindow.getAllWindows()
      window?.setBounds(bounds)
      return await new Promise<string>(resolve => {
        dialog.showMessageBox = (...[, options]: unknown[]) => {
          resolve((options as Electron.MessageBoxOptions).detail ?? '')
          return Promise.resolve({ response: 1, checkboxChecked: false })
        }
        window?.close()
      })
    }, area)
    expect(asked).toContain(`Clients of 127.0.0.1:${desktop.port},`)
    await expect.poll(() => app.windows().length).toBe(0)
    const [page] = await Promise.all([app.waitForEvent('window'), desktop.startAgain()])
    await expect(brokerRows(page)).toHaveCount(3)
    expect(await desktop.inMain(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.getBounds())).toEqual(area)
  })
})

// This ends the app, so it comes last.
test('stops the cluster cleanly when Windows logs off', async () => {
  const runningFile = runningFileOf(desktop.dataFolder)
  expect(existsSync(runningFile)).toBe(true)
  const closed = desktop.app.waitForEvent('close')
  await desktop.inMain(({ BrowserWindow }) => {
    setTimeout(() => BrowserWindow.getAllWindows()[0]?.emit('query-session-end', { preventDefault() {} }))
  })
  await closed
  expect(existsSync(runningFile)).toBe(false)
})

const clickMenu = (label: string): Promise<void> =>
  desktop.inMain(({ Menu }, name) => {
    const items = Menu.getApplicationMenu()?.items.flatMap(({ submenu }) => submenu?.items ?? [])
    const item = items?.find(it => it.label === name)
    if (item === undefined) throw new Error(`no menu has ${name}`)
    item.click()
  }, label)

/** Presses the shortcut of a menu item in the window whose URL contains `path`. */
async function press(accelerator: string, path = ''): Promise<void> {
  await desktop.inMain(
    ({ BrowserWindow }, { keys, urlPart }) => {
      const parts = keys.replace('CmdOrCtrl', process.platform === 'darwin' ? 'Cmd' : 'Ctrl').split('+')
      const keyCode = parts.pop() as string
      const modifiers = parts.map(part => ({ Ctrl: 'control', Cmd: 'meta', Shift: 'shift', Alt: 'alt' })[part]) as 'control'[]
      const contents = BrowserWindow.getAllWindows().find(window => window.webContents.getURL().includes(urlPart))?.webContents
      contents?.focus()
      contents?.sendInputEvent({ type: 'keyDown', keyCode, modifiers })
      contents?.sendInputEvent({ type: 'keyUp', keyCode, modifiers })
    },
    { keys: accelerator, urlPart: path },
  )
}
