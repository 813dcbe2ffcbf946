import type { HttpApi } from '../../api/control/http-api.ts'
import type { WebServer } from '../../api/web/web-server.ts'
import type { RunningApp } from '../../app/running-app.ts'
import { securedBootstrapOf } from '../../local-cluster/cluster-shape.ts'

interface Ready {
  readonly app: RunningApp
  readonly server: WebServer | undefined
  readonly dataDirectory: string | undefined
  /** Only a test cluster announces it. */
  readonly httpApi?: HttpApi
}

/** The line that `serve` and `open` print when every broker accepts requests. */
export function formatReady({ app, server, dataDirectory, httpApi }: Ready, asJson: boolean): string {
  const host = app.cluster?.host
  const secure = host && securedBootstrapOf(host.shape)
  const fields = {
    bootstrap: host?.bootstrap,
    registry: app.registryUrl,
    workbench: server?.url,
    api: httpApi?.url,
    token: httpApi?.token,
    secure,
    clients: secure && host?.shape.security?.clientFolder,
  }
  if (asJson) return `${JSON.stringify({ ...fields, dataDirectory, pid: process.pid })}\n`
  const pairs = Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`]))
  return `${['ready', ...pairs].join(' ')}\n`
}
