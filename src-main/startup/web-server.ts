import { join } from 'node:path'
import type { WebServer, WebServerOptions } from '../api/web/web-server.ts'
import { describePortError, openOnFirstFreePort } from '../base/process/listen-on-loopback.ts'
import { messageOf, printError } from '../base/process/process-end.ts'
import { defaultServicePorts } from '../local-cluster/project-ports.ts'
import type { RunningApp } from './running-app.ts'

const anyFreePort = 0

/** Serves the UI to browsers. `mainFolder` has the main process's bundle, and the UI's files are in a folder beside it. */
export async function openWebServer(
  requestedPort: number | undefined,
  mainFolder: string,
  app: RunningApp,
  published?: WebServerOptions['published'],
): Promise<WebServer> {
  const { startWebServer } = await import('../api/web/web-server.ts')
  const open = (port: number) =>
    startWebServer({
      root: join(mainFolder, '..', 'renderer'),
      port,
      published,
      // Each browser tab gets a message port (not a TCP port), over which it calls the app's API.
      onPort: app.serveUi,
      report: (error, where) => printError(`internal error in ${where}: ${messageOf(error)}`),
    })
  const preferredPort = (app.cluster?.servicePorts ?? defaultServicePorts).ui
  if (requestedPort === undefined) return (await openOnFirstFreePort([preferredPort], open)) ?? (await open(anyFreePort))
  try {
    return await open(requestedPort)
  } catch (error) {
    const problem = describePortError(error, requestedPort)
    throw problem === undefined
      ? error
      : new Error(`${problem}: choose another with ${published ? 'BROKERBENCH_UI_PORT' : '--ui-port'}`, { cause: error })
  }
}
