import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { promisify } from 'node:util'
import { _electron as electron, type ElectronApplication, type Page } from '@playwright/test'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'

type MainAction<A, R> = (electron: typeof Electron.CrossProcessExports, argument: A) => R

export interface Desktop {
  readonly app: Pick<ElectronApplication, 'waitForEvent' | 'windows'>
  /** Runs `action` once in the main process. It sees only its arguments. */
  inMain<R, A = undefined>(action: MainAction<A, R>, argument?: A): Promise<Awaited<R>>
  readonly page: Page
  readonly port: number
  readonly dataFolder: string
  /** Starts the app a second time with these additional arguments, and returns its output once it has exited. */
  startAgain(...words: readonly string[]): Promise<string>
  /** Ends the app with this signal, and starts it again with the same folders and ports. `entry` is a script that loads the app. */
  restart(signal: NodeJS.Signals, entry?: string): Promise<Desktop>
  /** Quits the app and removes its files. */
  close(): Promise<void>
}

/** Starts the desktop app like `npm start`, with free ports and temporary folders. */
export async function startDesktop(
  options: { executablePath?: string; dataFolder?: string; entry?: string } = {},
): Promise<Desktop> {
  const dataFolder = options.dataFolder ?? newDataFolder()
  const profileFolder = newDataFolder()
  const port = await freePortRun(3)
  const executablePath = options.executablePath ?? process.env['BROKERBENCH_ELECTRON']
  if (executablePath === undefined) throw new Error('BROKERBENCH_ELECTRON names no Electron; run these tests with `npm test`')
  const args = [
    // Chromium's sandbox cannot run as root.
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    `--user-data-dir=${profileFolder}`,
    ...(options.executablePath === undefined ? [projectFolder] : []),
    '--port',
    String(port),
    '--data',
    dataFolder,
  ]
  return await launch({ executablePath, args, port, dataFolder, profileFolder }, options.entry)
}

interface Launch extends Pick<Desktop, 'port' | 'dataFolder'> {
  readonly executablePath: string
  readonly args: string[]
  readonly profileFolder: string
}

async function launch(options: Launch, entry = projectFolder): Promise<Desktop> {
  const { executablePath, args, port, dataFolder, profileFolder } = options
  const app = await electron.launch({ executablePath, args: args.map(it => (it === projectFolder ? entry : it)) })
  // The app responds to `beforeunload` itself. Without a listener, Playwright would try to as well.
  app.context().on('dialog', () => undefined)
  const page = await app.firstWindow({ timeout: 90_000 })
  return {
    app,
    inMain: (action, argument) => inMain(app, action, argument),
    page,
    port,
    dataFolder,
    async startAgain(...words) {
      const { stderr } = await promisify(execFile)(executablePath, [...args, ...words])
      return stderr
    },
    async restart(signal, nextEntry) {
      const exited = once(app.process(), 'exit')
      process.kill(await inMain(app, () => process.pid, undefined), signal)
      await exited
      return await launch(options, nextEntry)
    },
    async close() {
      await app.close()
      removeDataFolder(dataFolder)
      rmSync(profileFolder, { recursive: true, force: true })
    },
  }
}

let calls = 0

/**
 * The debugger holds the answer to `evaluate` weakly, and loses it if garbage is collected at that moment. Therefore the main process
 * keeps each result, and is asked for it again. The action waits for a turn of its own, because the debugger interrupts running code.
 */
async function inMain<R, A>(app: ElectronApplication, action: MainAction<A, R>, argument: A | undefined): Promise<Awaited<R>> {
  calls += 1
  const call = { id: `testCall${calls}`, source: `(${String(action)})`, argument: argument as unknown }
  for (;;)
    try {
      return (await app.evaluate((electron, { id, source, argument: given }) => {
        const results = globalThis as unknown as Record<string, Promise<unknown> | undefined>
        const run = process.getBuiltinModule('vm').runInThisContext(source) as MainAction<unknown, unknown>
        results[id] ??= new Promise(resolve => setImmediate(resolve)).then(() => run(electron, given))
        return results[id]
      }, call)) as Awaited<R>
    } catch (error) {
      if (!String(error).includes('promise was garbage collected')) throw error
    }
}
