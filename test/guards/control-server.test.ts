import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { startControlServer } from '../../src-main/api/control/control-socket.ts'
import { createDispatcher } from '../../src-main/base/calls/dispatcher.ts'
import type { Handlers } from '../../src-main/base/calls/handlers.ts'
import { listenOnLoopback } from '../../src-main/base/listen-on-loopback.ts'
import { runningFile, runningFileOf } from '../../src-main/settings/running-file.ts'
import { newDataFolder, removeDataFolder } from '../helpers/serve-process.ts'
import { runOurs } from '../interop/kafka-commands/run-ours.ts'

async function startServer() {
  const folder = newDataFolder()
  const listFaults = vi.fn<Handlers['faults.list']>(async () => [])
  const handlers: Partial<Handlers> = { 'faults.list': listFaults }
  const server = await startControlServer({
    folder,
    dispatcher: transport => createDispatcher({ transport, loadHandlers: () => handlers as Handlers }),
    brokerPorts: () => [],
    changes: async function* () {},
  })
  onTestFinished(() => {
    server.close()
    removeDataFolder(folder)
  })
  return { path: runningFileOf(folder), httpApi: server.httpApi, listFaults }
}

describe('the control socket', () => {
  it('responds only to the token in a file that only its owner can read', async () => {
    const { path, listFaults } = await startServer()
    const { port, token } = runningFile.parse(JSON.parse(readFileSync(path, 'utf8')))
    const send = (line: string) => {
      const socket = connect({ host: '127.0.0.1', port })
      socket.write(`${line}\n`)
      return text(socket).catch(() => '')
    }
    const request = { name: 'faults.list', transport: 'cli', input: { connection: 'local' } }
    const rejected = [{ request }, { token: 'wrong', request }, { token: 'wrong', question: { name: 'ping' } }, null]

    for (const message of rejected) expect(await send(JSON.stringify(message))).toBe('')
    expect(await send(JSON.stringify({ token, request, padding: 'x'.repeat(300_000) }))).toBe('')
    expect(listFaults).not.toHaveBeenCalled()
    expect(await send(JSON.stringify({ token, request }))).toContain('"answer":[]')
    if (process.platform !== 'win32') expect(statSync(path).mode & 0o077).toBe(0)
  })

  it('is not confused with a process that has taken over the port of a crashed cluster', async () => {
    const folder = newDataFolder()
    const other = createServer(socket => socket.resume().end('{"answer":[]}'))
    onTestFinished(() => {
      other.close()
      removeDataFolder(folder)
    })
    const port = await listenOnLoopback(other, 0)
    writeFileSync(runningFileOf(folder), JSON.stringify({ port, token: 'a', proof: 'b', brokerPorts: [] }))

    expect(await runOurs(['doctor', '--data', folder])).toMatchObject({
      status: 2,
      stdout: '',
      stderr: expect.stringContaining('no cluster is'),
    })
  })
})

describe('the HTTP API', () => {
  it('rejects calls without the token, and calls from web pages', async () => {
    const { httpApi, listFaults } = await startServer()
    const post = async (headers: Record<string, string>) =>
      (await fetch(`${httpApi.url}/faults.list`, { method: 'POST', headers })).status
    const Authorization = `Bearer ${httpApi.token}`

    expect(await post({})).toBe(401)
    expect(await post({ Authorization: 'Bearer wrong' })).toBe(401)
    expect(await post({ Authorization, Origin: 'http://localhost' })).toBe(401)
    expect(listFaults).not.toHaveBeenCalled()
    expect(await post({ Authorization })).toBe(200)
  })

  it('serves the faults only at the URL with the token, and not to web pages', async () => {
    const { httpApi, listFaults } = await startServer()
    const { faultsUrl, token } = httpApi

    expect((await fetch(faultsUrl.replace(token, 'guessed'))).status).toBe(404)
    expect((await fetch(faultsUrl, { headers: { Origin: 'https://example.com' } })).status).toBe(403)
    expect(listFaults).not.toHaveBeenCalled()
    expect((await fetch(faultsUrl)).status).toBe(200)
  })
})
