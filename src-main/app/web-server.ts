import { join } from 'node:path'
import type { WebServer } from '../api/web/web-server.ts'
import { messageOf, printError } from '../base/process-end.ts'
import type { RunningApp } from './running-app.ts'

/** The default port of the browser workbench. If it is in use, any free port is chosen. */
const defaultUiPort = 9080

/** Serves the app's workbench to browsers. */
export async function openWebServer(requestedPort: number | undefined, mainFolder: string, app: RunningApp): Promise<WebServer> {
  const { startWebServer } = await import('../api/web/web-server.ts')
  const open = (port: number) =>
    startWebServer({
      root: join(mainFolder, '..', 'renderer'),
      port,
      onPort: app.serveUi,
      report: (error, where) => printError(`internal error in ${where}: ${messageOf(error)}`),
    })
  try {
    return await open(requestedPort ?? defaultUiPort)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
    if (requestedPort !== undefined)
      throw new Error(`port ${requestedPort} on 127.0.0.1 is already in use: choose another with --ui-port`, { cause: error })
    return await open(0)
  }
}
