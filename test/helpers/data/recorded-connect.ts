import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { projectFolder } from '../app/serve-process.ts'

/**
 * The responses of a Kafka Connect worker, by step of `connect-operations.ts` and then by request. For equal requests, the last response wins.
 */
export type Recording = Record<string, Record<string, { readonly status: number; readonly body: string }>>

export const recordingPath = join(projectFolder, 'test', 'fixtures', 'kafka-connect.json')
export const signIn = { username: 'anna', password: 'worker-password' }

export interface ConnectWorker {
  readonly url: string
  /** The step that the next requests belong to. */
  step: string
  /** The step that begins with the next write, so that a plan and its read-back get different responses. */
  stepAfterWrite: string | undefined
  readonly requests: string[]
  close(): Promise<void>
}

type Answer = (step: string, key: string, request: IncomingMessage, body: string) => Promise<Recording[string][string]>

async function serve(answer: Answer): Promise<ConnectWorker> {
  const server = createServer((request, response) => {
    const { step, stepAfterWrite } = worker
    if (stepAfterWrite !== undefined && request.method !== 'GET' && !request.url?.endsWith('/validate'))
      Object.assign(worker, { step: stepAfterWrite, stepAfterWrite: undefined })
    void text(request).then(async body => {
      const user = Buffer.from(request.headers.authorization?.slice('Basic '.length) ?? '', 'base64').toString()
      const sender = user === `${signIn.username}:${signIn.password}` ? '' : 'stranger: '
      const key = `${sender}${request.method} ${request.url} ${request.headers['content-type'] ?? ''} ${body}`.trim()
      worker.requests.push(key)
      const { status, body: sent } = await answer(step, key, request, body)
      response.writeHead(status, { 'content-type': 'application/json' }).end(sent)
    })
  })
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  const worker: ConnectWorker = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    step: '',
    stepAfterWrite: undefined,
    requests: [],
    close: () => new Promise(resolve => server.close(() => resolve()).closeAllConnections()),
  }
  return worker
}

/** Forwards requests to a real worker, and records its responses. */
export const recordingWorker = (url: string, recording: Recording): Promise<ConnectWorker> =>
  serve(async (step, key, { url: path, method = 'GET', headers }, body) => {
    const passed = Object.entries(headers).filter(([name]) => ['accept', 'authorization', 'content-type'].includes(name))
    const answer = await fetch(`${url}${path}`, { method, headers: passed as [string, string][], body: body || null })
    const told = { status: answer.status, body: await answer.text() }
    recording[step] = { ...recording[step], [key]: told }
    return told
  })

/** A worker returns settings in any order, and they go back to it in that order. */
const inOrder = (key: string): string =>
  key.startsWith('PUT')
    ? key.replace(/\{.*/, body =>
        JSON.stringify(Object.entries(JSON.parse(body) as object).sort(([a], [b]) => a.localeCompare(b))),
      )
    : key

/** Replays the worker's response from this step, or the latest earlier one. An unrecorded request is an error. */
export function recordedWorker(): Promise<ConnectWorker> {
  const recording = JSON.parse(readFileSync(recordingPath, 'utf8')) as Recording
  const steps = Object.keys(recording)
  return serve((step, key) => {
    const answers = steps
      .slice(0, steps.indexOf(step) + 1)
      .map(name => Object.entries(recording[name] ?? {}).find(([known]) => inOrder(known) === inOrder(key))?.[1])
    const unknown = { status: 500, body: JSON.stringify({ error_code: 500, message: `not recorded in “${step}”: ${key}` }) }
    return Promise.resolve(answers.findLast(answer => answer !== undefined) ?? unknown)
  })
}
