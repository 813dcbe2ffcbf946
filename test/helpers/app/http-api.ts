import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { type Schema, Validator } from '@cfworker/json-schema'
import { expect, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { openApiPath } from './openapi/document.ts'
import { responses } from './openapi/responses.ts'
import { projectFolder } from './serve-process.ts'

const openApi = parse(readFileSync(openApiPath, 'utf8')) as Schema

function expectValid(value: unknown, pointer: string): void {
  const validator = new Validator({ $ref: `urn:openapi#${pointer}/content/application~1json/schema` }, '2020-12')
  validator.addSchema(openApi, 'urn:openapi')
  expect(validator.validate(value).errors, pointer).toEqual([])
}

/** Returns a client of the HTTP API that checks every successful request, and every response, against the committed OpenAPI file. */
export function createApiClient(api: string, token: string) {
  const succeeded = new Set<string>()
  async function post(name: string, input: object = {}, signal: AbortSignal | null = null) {
    const headers = { Authorization: `Bearer ${token}` }
    const response = await fetch(`${api}/${name}`, { method: 'POST', headers, body: JSON.stringify(input), signal })
    const body: unknown = await response.json()
    expectValid(body, response.ok ? `/paths/~1${name}/post/responses/200` : '/components/responses/Error')
    if (response.ok) {
      expectValid(input, `/paths/~1${name}/post/requestBody`)
      // Parsing drops the fields that the file does not describe.
      expect(responses[name as keyof typeof responses]?.parse(body)).toEqual(body)
      succeeded.add(name)
    }
    return { status: response.status, body }
  }
  async function call(name: string, input?: object): Promise<unknown> {
    const { status, body } = await post(name, input)
    expect(status, JSON.stringify(body)).toBe(200)
    return body
  }
  return { post, call, succeeded }
}

/** Starts `serve --ephemeral` with one broker, as the packages for other languages do. It ends with the test. */
export async function serveEphemeral(args: readonly string[]) {
  const entry = join(projectFolder, 'out', 'main', 'serve.js')
  const child = spawn(process.execPath, [entry, '--ephemeral', '--ready-json', '--brokers', '1', ...args], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const exited = once(child, 'exit')
  onTestFinished(async () => {
    child.stdin.end()
    await exited
  })
  const { value: line } = await createInterface({ input: child.stdout })[Symbol.asyncIterator]().next()
  const ready = JSON.parse(line as string) as Record<'bootstrap' | 'api' | 'token' | 'dataDirectory', string>
  return { ...ready, ...createApiClient(ready.api, ready.token), exited }
}
