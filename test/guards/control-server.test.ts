import { getEventListeners } from 'node:events'
import { cpSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { dirname, join, relative } from 'node:path'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { startControlServer } from '../../src-main/api/control/control-socket.ts'
import type { HttpApiSettings } from '../../src-main/api/control/http-api.ts'
import { createDispatcher } from '../../src-main/base/calls/dispatcher.ts'
import type { Handlers } from '../../src-main/base/calls/handlers.ts'
import { bindServer } from '../../broker-core/kafka/env/node/network/listen.ts'
import { readDirectoryIdentity } from '../../src-main/api/control/directory-identity.ts'
import { readRunningFile, sendControlMessage } from '../../src-main/cli/connection/control-client.ts'
import { contract } from '../../src-main/contract/contract.ts'
import { runningFile, runningFileOf } from '../../src-main/settings/running-file.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

async function startServer(httpApi?: HttpApiSettings) {
  const folder = newDataFolder()
  const listFaults = vi.fn<Handlers['faults.list']>(async () => [])
  const handlers: Partial<Handlers> = { 'faults.list': listFaults }
  const server = await startControlServer({
    folder,
    dispatcher: transport => createDispatcher({ transport, loadHandlers: () => handlers as Handlers }),
    httpApi,
    brokerPorts: () => [],
    changes: async function* () {},
  })
  onTestFinished(() => {
    server.close()
    removeDataFolder(folder)
  })
  return { folder, path: runningFileOf(folder), httpApi: server.httpApi, listFaults }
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
    const directory = readDirectoryIdentity(dirname(path))
    const request = { name: 'faults.list', transport: 'cli', input: { connection: 'local' } }
    const strangers = [{ request }, { token: 'wrong', request }, { token: 'wrong', question: { name: 'ping' } }]
    const rejected = [...strangers.map(it => ({ ...it, directory })), { token, request }, null]

    for (const message of rejected) expect(await send(JSON.stringify(message))).toBe('')
    // Only a line that starts with the token may be long enough for records.
    const padding = 'x'.repeat(300_000)
    expect(await send(JSON.stringify({ padding, token, directory, request }))).toBe('')
    expect(await send(JSON.stringify({ token, directory, request, padding: 'x'.repeat(32_000_000) }))).toBe('')
    expect(listFaults).not.toHaveBeenCalled()
    expect(await send(JSON.stringify({ token, directory, request, padding }))).toContain('"answer":[]')
    expect(await send(JSON.stringify({ token, directory, request }))).toContain('"answer":[]')
    if (process.platform !== 'win32') expect(statSync(path).mode & 0o077).toBe(0)
  })

  it('adds one listener to the signal of many requests, and removes it when they end', async () => {
    const { folder } = await startServer()
    const endpoint = { folder, file: readRunningFile(folder), advice: '' }
    const controller = new AbortController()
    const { signal } = controller
    const ping = () => sendControlMessage(endpoint, { question: { name: 'ping' } }, { signal })

    const responses = Array.from({ length: 12 }, ping)
    expect(getEventListeners(signal, 'abort')).toHaveLength(1)
    await Promise.all(responses)
    await expect.poll(() => getEventListeners(signal, 'abort')).toEqual([])

    const cancelled = ping()
    controller.abort()
    await expect(cancelled).rejects.toThrow('stopped')
    await expect(ping()).rejects.toThrow('stopped')
  })

  it('is reached by any path to its directory, and not through a copy', async () => {
    const { folder, path, listFaults } = await startServer()
    const elsewhere = newDataFolder()
    onTestFinished(() => removeDataFolder(elsewhere))
    const copy = join(elsewhere, 'copy')
    const link = join(elsewhere, 'link')
    cpSync(path, runningFileOf(copy))
    symlinkSync(folder, link, 'junction')

    const { status, stderr } = await runCli(['faults', 'list', '--data', copy])
    expect(status).not.toBe(0)
    expect(stderr).toContain(`no cluster is running in ${copy}`)
    expect(stderr).toContain(folder)
    // A server of that version does not check the directory.
    writeFileSync(runningFileOf(copy), JSON.stringify({ ...readRunningFile(copy), protocolVersion: 2 }))
    expect(() => readRunningFile(copy)).toThrow('no cluster is running')
    expect(listFaults).not.toHaveBeenCalled()
    for (const data of [link, relative('.', folder)])
      expect(await runCli(['faults', 'list', '--data', data])).toMatchObject({ status: 0, stdout: 'No faults.\n' })
  })

  it('is not confused with a process that has taken over the port of a crashed cluster', async () => {
    const folder = newDataFolder()
    const other = createServer(socket => socket.resume().end('{"answer":[]}'))
    onTestFinished(() => {
      other.close()
      removeDataFolder(folder)
    })
    const port = await bindServer(other, '127.0.0.1', 0)
    writeFileSync(
      runningFileOf(folder),
      JSON.stringify({ port, token: 'a', proof: 'b', brokerPorts: [], faultsUrl: '', protocolVersion: 3 }),
    )

    expect(await runCli(['doctor', '--data', folder])).toMatchObject({
      status: 2,
      stdout: '',
      stderr: expect.stringContaining('no cluster is'),
    })
  })
})

const parseSecret = (faultsUrl = ''): string => new URL(faultsUrl).pathname.split('/')[1] ?? ''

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

  it('serves the faults only at the URL with its secret, and not to web pages', async () => {
    const { httpApi, listFaults } = await startServer()
    const { faultsUrl } = httpApi

    expect((await fetch(faultsUrl.replace(parseSecret(faultsUrl), 'guessed'))).status).toBe(404)
    expect((await fetch(faultsUrl, { headers: { Origin: 'https://example.com' } })).status).toBe(403)
    expect(listFaults).not.toHaveBeenCalled()
    expect((await fetch(faultsUrl)).status).toBe(200)
  })
})

describe('the secrets of the HTTP API', () => {
  const calls = Object.entries(contract).flatMap(([name, { transports }]) => (transports.includes('http') ? [name] : []))
  const faultsCalls = ['faults.add', 'faults.list', 'faults.watch', 'faults.remove', 'faults.clear']
  const faultsRoutes = ['GET faults', 'POST faults', 'DELETE faults', 'DELETE faults/1']

  /** Tries every route, and returns those on which the secret gets as far as the dispatcher. */
  async function findOpenRoutes(apiUrl = '', secret = ''): Promise<Set<string>> {
    const open = new Set<string>()
    for (const name of calls) {
      const response = await fetch(`${apiUrl}/${name}`, { method: 'POST', headers: { Authorization: `Bearer ${secret}` } })
      if (response.status !== 401) open.add(name)
    }
    for (const route of faultsRoutes) {
      const [method = '', path] = route.split(' ')
      const response = await fetch(new URL(`/${secret}/${path}`, apiUrl), { method })
      if (response.status !== 404) open.add(route)
    }
    return open
  }

  it('each open only their own routes on a persistent cluster', async () => {
    const { path } = await startServer()
    const { apiUrl, apiToken, faultsUrl, token } = runningFile.parse(JSON.parse(readFileSync(path, 'utf8')))

    expect(calls).toContain('snapshots.remove')
    expect(await findOpenRoutes(apiUrl, parseSecret(faultsUrl))).toEqual(new Set([...faultsCalls, ...faultsRoutes]))
    expect(await findOpenRoutes(apiUrl, apiToken)).toEqual(new Set(calls))
    expect(await findOpenRoutes(apiUrl, token)).toEqual(new Set())
  })

  it('are the same on a test cluster, as released', async () => {
    const { httpApi } = await startServer({ isTestCluster: true })

    expect(parseSecret(httpApi.faultsUrl)).toBe(httpApi.token)
    expect(await findOpenRoutes(httpApi.url, httpApi.token)).toEqual(new Set([...calls, ...faultsRoutes]))
  })
})
