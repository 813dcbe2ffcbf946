// Clusters that look alike: each has the same topics and group, and the schema id 1. Its schemas have the same field types but other names,
// so a record that is read with the wrong registry decodes without an error, and only its field names give that away.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { createInterface } from 'node:readline'
import { text as readText } from 'node:stream/consumers'
import avro from 'avsc'
import { expect } from 'vitest'
import type { CallName, ItemOf, OutputOf, StreamName } from '../../../src-main/contract/contract.ts'
import type { WorkbenchCalls } from '../../helpers/app/workbench-call.ts'
import { createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'
import { program, pythonPath } from './python.ts'
import { applyChange } from '../../helpers/app/apply-change.ts'

/** The committed offset also determines the number of records, so every cluster has another lag. */
export const datasets = {
  local: { type: 'Invoice', textField: 'number', numberField: 'cents', committedOffset: 1 },
  staging: { type: 'User', textField: 'name', numberField: 'age', committedOffset: 2 },
  vault: { type: 'Payment', textField: 'payer', numberField: 'amount', committedOffset: 3 },
  shop: { type: 'Order', textField: 'sku', numberField: 'quantity', committedOffset: 4 },
  blog: { type: 'Post', textField: 'title', numberField: 'words', committedOffset: 5 },
  clone: { type: 'Parcel', textField: 'barcode', numberField: 'grams', committedOffset: 6 },
} as const
export type ClusterName = keyof typeof datasets

export const group = 'billing'
/** The client that fills and reads the clusters. */
export const testClientId = 'test'

export interface Login {
  readonly username: string
  readonly password: string
}

export interface Endpoints {
  readonly bootstrap: string
  readonly registry: string
  readonly brokerLogin?: Login
  readonly registryLogin?: Login
}

export const createValue = (name: ClusterName, text: string, number: number) => ({
  [datasets[name].textField]: text,
  [datasets[name].numberField]: number,
})

/** The values of the topic `events`, as they read with the registry of `readAs`. */
export const listEvents = (name: ClusterName, readAs = name) =>
  Array.from({ length: 2 * datasets[name].committedOffset + 1 }, (_, index) => createValue(readAs, `item-${index}`, 990 + index))

const formatLogin = ({ username, password }: Login) => `${username}:${password}`
const formatBasicAuth = (login: Login) => `Basic ${Buffer.from(formatLogin(login)).toString('base64')}`

/** The UI's calls on one connection. */
export function bindUi(workbench: WorkbenchCalls, connection: string) {
  return {
    connection,
    call: async <Name extends CallName>(name: Name, input: object) =>
      (await workbench.call(name, { connection, ...input })) as OutputOf<Name>,
    last: async <Name extends StreamName>(name: Name, input: object) =>
      (await workbench.last(name, { connection, ...input })) as ItemOf<Name>,
  }
}
export type Ui = ReturnType<typeof bindUi>

/** `mirror` lacks the first record of `events`. Commands write only to `inbox` and to new topics. */
export async function fillCluster(name: ClusterName, { bootstrap, registry, registryLogin }: Endpoints, ui: Ui): Promise<void> {
  const { type, textField, numberField, committedOffset } = datasets[name]
  const fields = [
    { name: textField, type: 'string' },
    { name: numberField, type: 'long' },
  ]
  const schema = JSON.stringify({ type: 'record', name: type, fields })
  const codec = avro.Type.forSchema(JSON.parse(schema))
  const headers = { 'content-type': 'application/json', ...(registryLogin && { authorization: formatBasicAuth(registryLogin) }) }
  const events = listEvents(name)
  const producer = createTestKafka(bootstrap, { clientId: testClientId }).producer({ createPartitioner: () => () => 0 })
  await producer.connect()
  for (const [topic, values] of Object.entries({ events, mirror: events.slice(1), inbox: events })) {
    const request = { method: 'POST', headers, body: JSON.stringify({ schema }) }
    expect(await (await fetch(`${registry}/subjects/${topic}-value/versions`, request)).json()).toMatchObject({ id: 1 })
    await ui.call('topics.create', { topic, partitions: 1 })
    const messages = values.map(value => ({ value: Buffer.concat([Buffer.from([0, 0, 0, 0, 1]), codec.toBuffer(value)]) }))
    await producer.send({ topic, messages })
  }
  await producer.disconnect()
  await applyChange(ui, {
    kind: 'groups.applyReset',
    group,
    moves: [{ topic: 'events', partition: 0, from: null, to: committedOffset }],
  })
}

/** A registry that belongs to no app. With `isDown`, it hangs up on every request. */
export async function startRegistry({ login, isDown = false }: { readonly login?: Login; readonly isDown?: boolean } = {}) {
  const { ask } = createInMemoryRegistry()
  const server = createServer(async (request, response) => {
    if (isDown) return void request.socket.destroy()
    const body = JSON.parse((await readText(request)) || '{}') as object
    const isAllowed = login === undefined || request.headers.authorization === formatBasicAuth(login)
    const result = isAllowed ? await ask(`${request.method} ${request.url}`, body) : 401
    // An error code starts with its HTTP status.
    const isError = typeof result === 'number'
    response.writeHead(isError ? Number(String(result).slice(0, 3)) : 200, { 'content-type': 'application/json' })
    response.end(JSON.stringify(isError ? { error_code: result, message: `Error ${result}` } : result))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async close() {
      server.closeAllConnections()
      await once(server.close(), 'close')
    },
  }
}

/** Reads topics with Confluent's deserializer. One process serves all reads, because its imports take most of a second. */
export function startAvroReader() {
  // Without -I, `copy.py` in this folder would hide the module of that name.
  const child = spawn(pythonPath, ['-I', program('read_avro.py')], { stdio: ['pipe', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return {
    async read({ bootstrap, registry, brokerLogin, registryLogin }: Endpoints, topic: string): Promise<unknown[]> {
      const sasl = brokerLogin && {
        'security.protocol': 'SASL_PLAINTEXT',
        'sasl.mechanism': 'PLAIN',
        'sasl.username': brokerLogin.username,
        'sasl.password': brokerLogin.password,
      }
      const request = {
        settings: { 'bootstrap.servers': bootstrap, 'client.id': testClientId, log_level: 0, ...sasl },
        registry: { url: registry, ...(registryLogin && { 'basic.auth.user.info': formatLogin(registryLogin) }) },
        topic,
      }
      child.stdin.write(`${JSON.stringify(request)}\n`)
      const line = await lines.next()
      if (line.done === true) throw new Error('read_avro.py has exited')
      return JSON.parse(line.value) as unknown[]
    },
    async close() {
      child.stdin.end()
      await exited
    },
  }
}
