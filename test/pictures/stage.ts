import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { chromium, type Page } from '@playwright/test'
import { longBrokerTimeouts } from '../helpers/app/shared-serve.ts'
import { removeDataFolder, startServe } from '../helpers/app/serve-process.ts'
import { connectWorkbench, type WorkbenchCalls } from '../helpers/app/workbench-call.ts'

/** The running product, of which the pictures are taken. */
export interface Stage {
  readonly bootstrap: string
  readonly registry: string
  readonly call: WorkbenchCalls['call']
  /** A new browser tab, in which the workbench has only this page open. */
  open(address: string): Promise<Page>
  /** Connects to the local cluster as if it were another one. */
  addConnection(name: string): Promise<void>
  startShop(): Promise<void>
  /** Resolves when the sample shop has run for this long. */
  shopAge(seconds: number): Promise<void>
  /** For what a scene leaves open. */
  atEnd(close: () => unknown): void
  close(): Promise<void>
}

/** The port that the manual names. */
const port = 9092

export async function openStage(): Promise<Stage> {
  const dataFolder = mkdtempSync(join(tmpdir(), 'brokerbench-'))
  const serve = await startServe({ port, dataFolder, args: [...longBrokerTimeouts, '--ui-port', '0', '--registry'] })
  process.once('exit', () => serve.process.kill())
  const workbench = await connectWorkbench(serve.workbench)
  const browser = await chromium.launch({ executablePath: process.env.CHROME_PATH ?? '', args: ['--disable-gpu'] })
  const context = await browser.newContext({
    viewport: { width: 1440, height: 900 },
    colorScheme: 'light',
    reducedMotion: 'reduce',
    locale: 'en-US',
    timezoneId: 'UTC',
  })
  const closers: (() => unknown)[] = []
  const connectionIds = new Map<string, string>()
  let shopStartedMs = 0
  return {
    bootstrap: serve.bootstrap,
    registry: /registry=(\S+)/.exec(serve.readyLine)?.[1] ?? '',
    call: (name, input) => workbench.call(name, input),
    async open(address) {
      for (const previous of context.pages()) {
        await previous.evaluate('globalThis.windowHooks?.discard()')
        await previous.close()
      }
      const page = await context.newPage()
      const route = address.replace(/^[^/]+/, name => connectionIds.get(name) ?? name)
      await page.goto(serve.workbench.replace('#', `#/${route}&`))
      await page.getByRole('tabpanel').first().waitFor()
      return page
    },
    async addConnection(name) {
      const added = await workbench.call('connections.add', { name, bootstrap: serve.bootstrap.split(',') })
      connectionIds.set(name, (added as { id: string }).id)
    },
    async startShop() {
      await workbench.call('sampleShop.start', { connection: 'local' })
      shopStartedMs = Date.now()
    },
    shopAge: seconds => sleep(Math.max(0, shopStartedMs + seconds * 1_000 - Date.now())),
    atEnd: close => void closers.push(close),
    async close() {
      await browser.close()
      for (const close of closers) await close()
      workbench.close()
      await serve.stop()
      removeDataFolder(dataFolder)
    },
  }
}
