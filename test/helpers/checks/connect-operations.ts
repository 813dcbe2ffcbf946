import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { FailureError } from '../../../src-main/contract/failure.ts'
import { signIn } from '../data/recorded-connect.ts'
import type { ConnectWorker } from '../data/recorded-connect.ts'
import type { WorkbenchInProcess } from '../app/workbench-in-process.ts'

/** The content of `orders.txt` in the folder of the worker. The third line is not JSON. */
export const orderLines = '{"id":1}\n{"id":2}\n{"id":3,\n{"id":4}\n'

const secret = 'hunter2-in-a-setting'
const source = { 'connector.class': 'FileStreamSource', file: 'orders.txt', topic: 'orders', 'db.password': secret }
const sink = {
  'connector.class': 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  file: 'copy.txt',
  topics: 'orders',
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter.schemas.enable': 'false',
}

interface Stage {
  readonly workbench: WorkbenchInProcess
  readonly worker: ConnectWorker
  /** How long a state may take. A recording has it at once. */
  readonly patienceMs: number
}

const failureOf = (call: Promise<unknown>) =>
  call.then(
    () => expect.fail('it was not refused'),
    (error: FailureError) => error.failure,
  )

/** Every operation of the Connect page, as the UI calls it. Runs against a real worker or its recording. */
export async function runConnectOperations(stage: Stage): Promise<void> {
  for (const [step, play] of Object.entries(steps)) {
    stage.worker.step = step
    await play(toolsOf(stage))
  }
}

function toolsOf({ workbench, worker, patienceMs }: Stage) {
  const { connection, call, folder } = workbench
  const on = (connector: string) => ({ connection, connector })
  const soon = <T>(ask: () => Promise<T>) => expect.poll(ask, { timeout: patienceMs, interval: 250 })
  const states = async (connector: string) => {
    const { state, tasks } = await call('connect.connector', on(connector))
    return [state, ...tasks.map(task => task.state)]
  }
  return { connection, call, folder, worker, on, soon, states }
}

const steps: Readonly<Record<string, (tools: ReturnType<typeof toolsOf>) => Promise<void> | void>> = {
  async 'sign in'({ connection, call, worker }) {
    expect(await call('connect.list', { connection })).toBeNull()
    const connect = { url: worker.url, username: signIn.username }
    await call('connections.update', { connection, connect, secrets: { connectPassword: 'wrong' } })
    expect(await failureOf(call('connect.list', { connection }))).toMatchObject({
      code: 'REFUSED',
      message: expect.stringContaining('wrong user name, password or token (401)'),
    })
    await call('connections.update', { connection, secrets: { connectPassword: signIn.password } })
    expect(await call('connect.list', { connection })).toMatchObject({ version: '4.3.1', connectors: [] })
    expect(await call('connect.plugins', { connection })).toContainEqual({
      className: sink['connector.class'],
      type: 'sink',
      version: '4.3.1',
    })
    const tested = await call('connections.test', { bootstrap: [new URL(worker.url).host], connection, connect })
    expect(tested.at(-1)).toMatchObject({ step: 'connect', state: 'ok', detail: 'version 4.3.1, 0 connectors' })
  },

  async 'read-only'({ connection, call, worker, on }) {
    const before = worker.requests.length
    const settings = { ...on('reader'), isNew: true, config: source }
    const refused = [
      call('connect.validate', settings),
      call('connect.save', settings),
      call('connect.control', { ...on('reader'), action: 'pause' }),
      call('connect.restartTask', { ...on('reader'), task: 0 }),
      call('connect.delete', on('reader')),
      call('connect.alterOffsets', { ...on('reader'), offsets: [{ partition: '{}', offset: null }] }),
      call('connect.resetOffsets', on('reader')),
    ]
    for (const failure of await Promise.all(refused.map(failureOf))) expect(failure.code).toBe('READ_ONLY')
    expect(worker.requests).toHaveLength(before)
    await call('connections.update', { connection, readOnly: false })
  },

  async 'wrong settings'({ call, on }) {
    // The worker quotes the value that it cannot use.
    const wrong = { ...on('reader'), isNew: true, config: { ...source, 'batch.size': secret } }
    const { fields } = await call('connect.validate', wrong)
    expect(fields.filter(({ errors }) => errors.length > 0)).toMatchObject([
      {
        name: 'batch.size',
        type: 'INT',
        errors: ['Invalid value [hidden] for configuration batch.size: Not a number of type INT'],
      },
    ])
    expect(fields.find(({ name }) => name === 'topic')).toMatchObject({ isRequired: true, isImportant: true })
    expect((await failureOf(call('connect.save', wrong))).hint).toMatch(/Invalid value \[hidden\] for .* type INT$/)
    const unknown = await failureOf(call('connect.validate', { ...wrong, config: { 'connector.class': 'Nope' } }))
    expect(unknown.hint).toBe('Failed to find any class that implements Connector and which name matches Nope')
  },

  async 'create a source'({ call, on, soon, states }) {
    await call('connect.save', { ...on('reader'), isNew: true, config: source })
    await soon(() => states('reader')).toEqual(['RUNNING', 'RUNNING'])
    await soon(() => call('connect.offsets', on('reader'))).toEqual([
      { partition: '{"filename":"orders.txt"}', offset: '{"position":36}' },
    ])
    await soon(() => call('connect.connector', on('reader'))).toMatchObject({
      activeTopics: ['orders'],
      config: { 'db.password': '[hidden]' },
    })
  },

  async 'create it again'({ call, on }) {
    const again = await failureOf(call('connect.save', { ...on('reader'), isNew: true, config: source }))
    expect(again).toMatchObject({ code: 'REFUSED', hint: 'Connector reader already exists' })
  },

  async 'a sink fails'({ connection, call, on, soon, states }) {
    await call('connect.save', { ...on('writer'), isNew: true, config: sink })
    await soon(() => states('writer')).toEqual(['RUNNING', 'FAILED'])
    expect((await call('connect.list', { connection }))?.connectors).toMatchObject([
      { name: 'reader', type: 'source', topics: ['orders'], group: null },
      {
        name: 'writer',
        group: 'connect-writer',
        tasks: [{ task: 0, cause: expect.stringMatching(/^JsonParseException: Unexpected end-of-input/) }],
      },
    ])
    const { traces, config } = await call('connect.connector', on('writer'))
    expect(traces).toEqual([{ task: 0, trace: expect.stringContaining('Tolerance exceeded') }])
    expect((await call('connect.validate', { ...on('writer'), isNew: false, config })).fields.flatMap(it => it.errors)).toEqual(
      [],
    )
    expect((await failureOf(call('connect.resetOffsets', on('writer')))).hint).toBe(
      'Connectors must be in the STOPPED state before their offsets can be modified.',
    )
    await call('connect.restartTask', { ...on('writer'), task: 0 })
    await call('connect.control', { ...on('writer'), action: 'restart-failed' })
  },

  async 'stop the sink'({ call, on, soon, states }) {
    await call('connect.control', { ...on('writer'), action: 'stop' })
    await soon(() => states('writer')).toEqual(['STOPPED'])
    const offsets = [{ partition: '{"kafka_partition":0,"kafka_topic":"orders"}', offset: '{"kafka_offset":3}' }]
    await call('connect.alterOffsets', { ...on('writer'), offsets })
    expect(await call('connect.offsets', on('writer'))).toEqual(offsets)
  },

  async 'resume after the record'({ call, on, soon, states }) {
    await call('connect.control', { ...on('writer'), action: 'resume' })
    await soon(() => call('connect.offsets', on('writer'))).toMatchObject([{ offset: '{"kafka_offset":4}' }])
    await soon(() => states('writer')).toEqual(['RUNNING', 'RUNNING'])
  },

  async 'edit with a hidden secret'({ call, on, soon, states, worker }) {
    const { config } = await call('connect.connector', on('reader'))
    await call('connect.save', { ...on('reader'), isNew: false, config: { ...config, 'batch.size': '10' } })
    expect(worker.requests.findLast(request => request.startsWith('PUT'))).toContain(`"db.password":"${secret}"`)
    await call('connect.control', { ...on('reader'), action: 'restart' })
    await call('connect.control', { ...on('reader'), action: 'pause' })
    await soon(() => states('reader')).toEqual(['PAUSED', 'PAUSED'])
  },

  async 'an offset of 64 bits'({ connection, call, on, soon, states }) {
    await call('connect.control', { ...on('reader'), action: 'stop' })
    await soon(() => states('reader')).toEqual(['STOPPED'])
    const offsets = [{ partition: '{"filename":"orders.txt"}', offset: '{"position":9007199254740993}' }]
    await call('connect.alterOffsets', { ...on('reader'), offsets })
    expect(await call('connect.offsets', on('reader'))).toEqual(offsets)
    const plan = await call('changes.plan', { connection, change: { kind: 'connect.resetOffsets', connector: 'reader' } })
    expect(plan).toMatchObject({ blocked: null, undo: { change: { offsets } } })
  },

  async 'reset and delete'({ connection, call, on, soon }) {
    await call('connect.resetOffsets', on('reader'))
    expect(await call('connect.offsets', on('reader'))).toEqual([])
    await call('connect.delete', on('reader'))
    await soon(async () => (await call('connect.list', { connection }))?.connectors.map(({ name }) => name)).toEqual(['writer'])
    expect((await failureOf(call('connect.save', { ...on('reader'), isNew: false, config: source }))).code).toBe('NOT_FOUND')
  },

  'what is on disk'({ folder }) {
    const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter(file => file.isFile())
    const stored = files.map(file => readFileSync(join(file.parentPath, file.name), 'utf8')).join()
    expect(stored).not.toMatch(new RegExp(`${secret}|${signIn.password}`))
    const changes = readFileSync(join(folder, 'audit.jsonl'), 'utf8').trim().split('\n')
    expect(
      changes.map(line => JSON.parse(line) as Record<string, string>).map(it => `${it['outcome']}: ${it['target']}`),
    ).toEqual([
      'failed: connector reader created',
      'done: connector reader created',
      'failed: connector reader created',
      'done: connector writer created',
      'failed: connector writer: offsets reset',
      'done: connector writer: restart task 0',
      'done: connector writer: restart-failed',
      'done: connector writer: stop',
      'done: connector writer: offsets changed',
      'done: connector writer: resume',
      'done: connector reader changed',
      'done: connector reader: restart',
      'done: connector reader: pause',
      'done: connector reader: stop',
      'done: connector reader: offsets changed',
      'done: connector reader: offsets reset',
      'done: connector reader deleted',
      'failed: connector reader changed',
    ])
  },
}
