import { randomBytes } from 'node:crypto'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { Port, ToWindow } from '../../contract/messages.ts'
import { pageHeaders, readStaticFile } from './static-files.ts'
import { isOwnHost, listenOnLoopback, loopback } from '../../base/process/listen-on-loopback.ts'
import type { SocketOptions, WebSockets } from './web-sockets.ts'

export interface WebServer {
  /** Contains the token. Anyone who has it can do everything that the UI can. */
  readonly url: string
  readonly port: number
  close(): Promise<void>
}

export interface WebServerOptions {
  /** The folder of the built renderer. */
  readonly root: string
  /** 0 chooses a free port. */
  readonly port: number
  readonly onPort: (port: Port<unknown, ToWindow>) => void
  readonly report: (error: unknown, where: string) => void
}

/** Serves the UI to browsers on this machine, on loopback only. Rejects if the port is in use. */
export async function startWebServer(options: WebServerOptions): Promise<WebServer> {
  const token = randomBytes(24).toString('base64url')
  const server = createServer({ maxHeaderSize: 16_384, requestTimeout: 30_000 })
  const listener = await listenOnLoopback(server, options.port)
  const { port } = listener
  const host = `${loopback}:${port}`
  server.on('request', (request, response) => {
    serveFile(request, response, { root: options.root, host }).catch((error: unknown) => {
      options.report(error, 'static file')
      response.destroy()
    })
  })
  const sockets = lazyWebSockets(server, { host, token, onPort: options.onPort })
  return {
    url: `http://${host}/#token=${token}`,
    port,
    async close() {
      await sockets.close()
      await listener.close()
    },
  }
}

async function serveFile(
  request: IncomingMessage,
  response: ServerResponse,
  options: { root: string; host: string },
): Promise<void> {
  const refuse = (status: number, text: string) => {
    response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8', ...pageHeaders(undefined) }).end(`${text}\n`)
  }
  if (!isOwnHost(request.headers.host, options.host)) return refuse(421, 'This host name is not allowed.')
  if (request.method !== 'GET' && request.method !== 'HEAD') return refuse(405, 'Only GET and HEAD are supported.')
  const pathname = (request.url ?? '/').split('?', 1)[0] as string
  const file = await readStaticFile(options.root, pathname)
  if (file === undefined) return refuse(404, 'Not found.')
  response.writeHead(200, {
    'Content-Type': file.contentType,
    'Content-Length': file.bytes.length,
    'Cache-Control': file.immutable ? 'public, max-age=31536000, immutable' : 'no-store',
    // The policy cannot name an IPv6 address. Current browsers allow the socket anyway, as 'self'.
    ...pageHeaders(request.headers.host?.startsWith('[') ? undefined : `ws://${request.headers.host}`),
  })
  response.end(request.method === 'HEAD' ? undefined : file.bytes)
}

/** Loads the WebSocket code at the first connection, because most test clusters never get one. */
function lazyWebSockets(server: Server, options: SocketOptions): { close(): Promise<void> } {
  let loaded: Promise<WebSockets> | undefined
  server.on('upgrade', (request, socket, head) => {
    // Ignore the error: nothing is left to do for a connection that broke meanwhile.
    socket.on('error', () => undefined)
    loaded ??= import('./web-sockets.ts').then(({ createWebSockets }) => createWebSockets(options))
    void loaded.then(sockets => sockets.upgrade(request, socket, head))
  })
  return { close: async () => (await loaded)?.close() }
}
