import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { FailureError } from '../../../src-main/contract/failure.ts'
import { signIn } from '../data/recorded-connect.ts'
import type { ConnectWorker } from '../data/recorded-connect.ts'
import type { WorkbenchInProcess } from '../app/workbench-in-process.ts'
import type { Change } from '../../../src-main/contract/calls/changes.ts'
import { applyChange } from '../app/apply-change.ts'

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

const createReader = { kind: 'connect.save', connector: 'reader', isNew: true, config: source } as const
const sinkOffsets = [{ partition: '{"kafka_partition":0,"kafka_topic":"orders"}', offset: '{"kafka_offset":3}' }]
const sourceOffsets = [{ partition: '{"filename":"orders.txt"}', offset: '{"position":9007199254740993}' }]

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
  const names = Object.keys(steps)
  for (const [step, play] of Object.entries(steps)) {
    stage.worker.step = step
    await play(toolsOf(stage, names[names.indexOf(step) + 1]))
  }
}

function toolsOf({ workbench, worker, patienceMs }: Stage, nextStep: string | undefined) {
  const { connection, call, folder } = workbench
  const on = (connector: string) => ({ connection, connector })
  const soon = <T>(ask: () => Promise<T>) => expect.poll(ask, { timeout: patienceMs, interval: 250 })
  const states = async (connector: string) => {
    const { state, tasks } = await call('connect.connector', on(connector))
    return [state, ...tasks.map(task => task.state)]
  }
  const failureOfChange = (change: Change) => failureOf(applyChange(workbench, change))
  /** Must come last in its step. */
  const apply = async (change: Change) => {
    worker.stepAfterWrite = nextStep
    await applyChange(workbench, change)
  }
  return { connection, call, folder, worker, on, soon, states, apply, failureOfChange }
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
      call('changes.apply', { connection, change: createReader, fingerprint: '' }),
      call('connect.control', { ...on('reader'), action: 'pause' }),
      call('connect.restartTask', { ...on('reader'), task: 0 }),
    ]
    for (const failure of await Promise.all(refused.map(failureOf))) expect(failure.code).toBe('READ_ONLY')
    expect(worker.requests).toHaveLength(before)
    await call('connections.update', { connection, readOnly: false })
  },

  async 'wrong settings'({ call, on, failureOfChange }) {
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
    expect((await failureOfChange({ ...createReader, config: wrong.config })).hint).toMatch(
      /Invalid value \[hidden\] for .* type INT$/,
    )
    const unknown = await failureOf(call('connect.validate', { ...wrong, config: { 'connector.class': 'Nope' } }))
    expect(unknown.hint).toBe('Failed to find any class that implements Connector and which name matches Nope')
  },

  'create a source': ({ apply }) => apply(createReader),

  async 'the source is running'({ call, on, soon, states }) {
    await soon(() => states('reader')).toEqual(['RUNNING', 'RUNNING'])
    await soon(() => call('connect.offsets', on('reader'))).toEqual([
      { partition: '{"filename":"orders.txt"}', offset: '{"position":36}' },
    ])
    await soon(() => call('connect.connector', on('reader'))).toMatchObject({
      activeTopics: ['orders'],
      config: { 'db.password': '[hidden]' },
    })
  },

  async 'create it again'({ failureOfChange }) {
    const again = await failureOfChange(createReader)
    expect(again).toMatchObject({ code: 'REFUSED', message: 'A connector named reader already exists.' })
  },

  'create a sink': ({ apply }) => apply({ kind: 'connect.save', connector: 'writer', isNew: true, config: sink }),

  async 'a sink fails'({ connection, call, on, soon, states, failureOfChange }) {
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
    expect((await failureOfChange({ kind: 'connect.resetOffsets', connector: 'writer' })).message).toBe(
      'Offsets can only be changed while the connector is stopped.',
    )
    await call('connect.restartTask', { ...on('writer'), task: 0 })
    await call('connect.control', { ...on('writer'), action: 'restart-failed' })
  },

  async 'stop the sink'({ call, on, soon, states, apply }) {
    await call('connect.control', { ...on('writer'), action: 'stop' })
    await soon(() => states('writer')).toEqual(['STOPPED'])
    await apply({ kind: 'connect.alterOffsets', connector: 'writer', offsets: sinkOffsets })
  },

  async 'the sink has a new offset'({ call, on }) {
    expect(await call('connect.offsets', on('writer'))).toEqual(sinkOffsets)
  },

  async 'resume after the record'({ call, on, soon, states }) {
    await call('connect.control', { ...on('writer'), action: 'resume' })
    await soon(() => call('connect.offsets', on('writer'))).toMatchObject([{ offset: '{"kafka_offset":4}' }])
    await soon(() => states('writer')).toEqual(['RUNNING', 'RUNNING'])
  },

  async 'edit with a hidden secret'({ call, on, apply }) {
    const { config } = await call('connect.connector', on('reader'))
    await apply({ ...createReader, isNew: false, config: { ...config, 'batch.size': '10' } })
  },

  async 'the secret is kept'({ call, on, soon, states, worker }) {
    expect(worker.requests.findLast(request => request.startsWith('PUT'))).toContain(`"db.password":"${secret}"`)
    await call('connect.control', { ...on('reader'), action: 'restart' })
    await call('connect.control', { ...on('reader'), action: 'pause' })
    await soon(() => states('reader')).toEqual(['PAUSED', 'PAUSED'])
  },

  async 'an offset of 64 bits'({ call, on, soon, states, apply }) {
    await call('connect.control', { ...on('reader'), action: 'stop' })
    await soon(() => states('reader')).toEqual(['STOPPED'])
    await apply({ kind: 'connect.alterOffsets', connector: 'reader', offsets: sourceOffsets })
  },

  async 'reset the offsets'({ connection, call, on, apply }) {
    expect(await call('connect.offsets', on('reader'))).toEqual(sourceOffsets)
    const change = { kind: 'connect.resetOffsets', connector: 'reader' } as const
    expect((await call('changes.plan', { connection, change })).undo).toMatchObject({ change: { offsets: sourceOffsets } })
    await apply(change)
  },

  async 'delete the source'({ call, on, apply }) {
    expect(await call('connect.offsets', on('reader'))).toEqual([])
    await apply({ kind: 'connect.delete', connector: 'reader' })
  },

  async 'the source is gone'({ connection, call, soon, failureOfChange }) {
    await soon(async () => (await call('connect.list', { connection }))?.connectors.map(({ name }) => name)).toEqual(['writer'])
    expect((await failureOfChange({ ...createReader, isNew: false })).code).toBe('NOT_FOUND')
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
    ])
  },
}
