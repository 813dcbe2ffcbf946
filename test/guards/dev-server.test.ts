import { get, type OutgoingHttpHeaders } from 'node:http'
import { normalizePath } from 'vite'
import { expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { startDevServer } from '../../packaging/dev/dev-server.ts'
import { startWebServer } from '../../src-main/api/web/web-server.ts'
import { webSocketProtocol } from '../../src-main/contract/messages.ts'
import { createProject } from '../helpers/fakes/fake-project.ts'

async function start() {
  const { root } = createProject({
    'src-renderer/index.html': '<p>page',
    'src-renderer/main.tsx': '',
    '.dev/data/users.json': '{}',
  })
  const server = await startDevServer(root, 0)
  onTestFinished(() => server.close())
  return { root, server, url: new URL(server.url) }
}

it('the development server gives the UI’s sources to its own page, and nothing else to anyone', async () => {
  const { root, url } = await start()
  const getStatus = (path: string, headers: OutgoingHttpHeaders = {}) =>
    new Promise(resolve =>
      get({ host: url.hostname, port: url.port, path, headers }, response => resolve(response.resume().statusCode)),
    )
  expect(await getStatus('/', { 'Sec-Fetch-Site': 'cross-site' })).toBe(200)
  expect(await getStatus('/main.tsx', { Origin: url.origin, 'Sec-Fetch-Site': 'same-origin' })).toBe(200)
  expect(await getStatus('/main.tsx', { Host: `other.example:${url.port}` })).toBe(421)
  expect(await getStatus('/main.tsx', { Origin: 'http://localhost:1' })).toBe(403)
  expect(await getStatus('/main.tsx', { 'Sec-Fetch-Site': 'same-site' })).toBe(403)
  expect(await getStatus(normalizePath(`/@fs/${root}/.dev/data/users.json`))).toBe(403)
  expect(await getStatus('/assets/../.dev/data/users.json')).toBe(404)
})

it('the development server forwards only its own page with the token, also to a restarted workbench', async () => {
  const { root, server, url } = await start()
  const connect = ({
    origin = url.origin,
    token = url.hash.replace('#token=', ''),
    path = '/bridge',
    protocol = webSocketProtocol as string,
  }) =>
    new Promise(resolve => {
      const socket = new WebSocket(`ws://${url.host}${path}`, path === '/bridge' ? [protocol, `token.${token}`] : protocol, {
        origin,
      })
      socket.on('unexpected-response', (_, response) => resolve(response.resume().statusMessage))
      socket.on('error', resolve)
      socket.on('open', () => {
        socket.terminate()
        resolve('open')
      })
    })
  expect(await connect({})).toBe('Service Unavailable')
  for (const origin of [url.origin, 'https://brokerbench.invalid'])
    expect(await connect({ origin, path: '/hot-reload', protocol: 'vite-ping' })).toBe('open')
  for (let run = 0; run < 2; run++) {
    const workbench = await startWebServer({ root, port: 0, report: () => undefined, onPort: () => undefined })
    server.forwardTo(workbench.url)
    expect(await connect({})).toBe('open')
    expect(await connect({ token: 'other' })).toBe('Forbidden (wrong-token)')
    expect(await connect({ origin: 'http://localhost:1' })).toBe('Forbidden (wrong-origin)')
    expect(await connect({ origin: 'http://localhost:1', path: '/hot-reload', protocol: 'vite-ping' })).toBe(
      'Forbidden (wrong-origin)',
    )
    await workbench.close()
  }
})
