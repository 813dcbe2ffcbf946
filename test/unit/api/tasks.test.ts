import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, it, onTestFinished } from 'vitest'
import { auditHandler } from '../../../src-main/api/audit-handler.ts'
import { RunningWork } from '../../../src-main/api/tasks/running-work.ts'
import { openStoredTransfers, type StoredTransfers } from '../../../src-main/api/tasks/stored-transfers.ts'
import { taskKinds } from '../../../src-main/api/tasks/task-kinds.ts'
import { Tasks } from '../../../src-main/api/tasks/tasks.ts'
import { type CallContext, createContext, type WriteOperation } from '../../../src-main/base/calls/handlers.ts'
import { refused } from '../../../src-main/base/failures.ts'
import type { AuditEntry } from '../../../src-main/contract/views/app.ts'
import { type ResumeTarget, writeResumeFile } from '../../../src-main/transfer/write-resume-file.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'
import { ManualTime } from '../../helpers/waiting/manual-time.ts'

const position = { offsetsTotal: 7 }

function createFolder(): string {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  return folder
}

/** The test writes the reports of a task by hand, and its stream ignores the signal. */
function startApp(folder = createFolder(), transfers?: StoredTransfers) {
  const timers = new ManualTime()
  const notices: string[] = []
  const add = (_level: string, title: string, detail: string) => void notices.push(`${title}: ${detail}`)
  const audited: Omit<AuditEntry, 'id'>[] = []
  const auditLog = { add: (entry: Omit<AuditEntry, 'id'>) => void audited.push(entry) }
  const work = new RunningWork({ location: { folder, instance: 'local' }, notices: { add }, auditLog, timers })
  work.reportEarlier()
  const reports = new PassThrough({ objectMode: true })
  const auditOptions = { log: auditLog, connectionName: 'Local', nowMs: () => 7, beginOperation: () => () => undefined }
  const dispatcher = {
    call: () => Promise.resolve(null),
    stream(name: string, input: unknown, context: CallContext) {
      const { resumeFile } = input as { resumeFile?: ResumeTarget }
      if (resumeFile !== undefined) writeResumeFile(resumeFile, position as never)
      const write = { name, input, kind: 'stream', connection: 'local' } as WriteOperation
      return auditHandler(() => reports, write, auditOptions)(input, context) as AsyncIterable<unknown>
    },
  }
  const tasks = new Tasks({
    dispatcher,
    work,
    transfers,
    timers,
    createContext,
    reportBug: error => expect.unreachable(String(error)),
  })
  const id = randomUUID()
  const startRun = () =>
    tasks.start({
      id,
      name: 'records.produceMany',
      input: { connection: 'local', topic: 't', count: 9, file: null },
      title: 'Producing',
      context: null,
    })
  const waitForEnd = async () => {
    for await (const [task] of tasks.watch(new AbortController().signal))
      if (task?.report && task.report.phase !== 'running') return task.report
    return undefined
  }
  return { folder, timers, notices, audited, work, reports, tasks, id, startRun, waitForEnd }
}

it.each([
  [{ state: 'stopped', sent: 5, acked: 5 }, 'cancelled', '5 records were written.'],
  [{ state: 'stopped', sent: 9, acked: 5 }, 'cancelled', '5 records were acknowledged, and more may have been written.'],
  [
    { state: 'stopped', sent: 1, acked: 1, outcome: 'aborted' },
    'cancelled',
    '1 record was written. The transaction was aborted.',
  ],
  [{ state: 'done', sent: 9, acked: 9 }, 'done', '9 records were written.'],
])('concludes from the last report after a stop: %o', async (progress, phase, detail) => {
  const { tasks, id, reports, startRun, waitForEnd } = startApp()
  startRun()
  tasks.stop(id)
  reports.end(progress)
  expect(await waitForEnd()).toMatchObject({ phase, summary: { detail } })
})

it('says in the audit log how far a stopped task got', async () => {
  const { folder, audited, tasks, id, reports, startRun, waitForEnd } = startApp()
  startRun()
  tasks.stop(id)
  reports.end({ state: 'stopped', sent: 5, acked: 5 })
  await waitForEnd()
  expect(audited).toMatchObject([{ target: '9 records to topic t', outcome: 'cancelled', message: '5 records were written.' }])
  expect(startApp(folder).audited).toEqual([])
})

it('adds a killed task to the audit log at the next start, and only then', () => {
  const { folder, startRun } = startApp()
  startRun()
  expect(startApp(folder).audited).toMatchObject([
    { atMs: 7, target: '9 records to topic t', outcome: 'cancelled', message: expect.stringContaining('unknown how far') },
  ])
  expect(startApp(folder).audited).toEqual([])
})

it('stops a task that starts while the app is quitting, and keeps its notice although a window has seen it', async () => {
  const { folder, work, tasks, id, reports, startRun, waitForEnd } = startApp()
  await work.settle()
  startRun()
  reports.end()
  await waitForEnd()
  tasks.acknowledge(id)
  expect(startApp(folder).notices).toEqual(['Producing was stopped when the app quit: 0 records were written.'])
})

it.each(['finished', 'discarded'])('lists a killed copy at each start, until it is %s', async ending => {
  const folder = createFolder()
  const restart = async () => startApp(folder, await openStoredTransfers({ folder, instance: 'local' }, it => expect.fail(it)))
  const input = { connection: 'local', topic: 'a', to: { connection: 'local', topic: 'b' } }
  const request = { name: 'transfer.copy', input, title: 'Copying a', context: 'a' } as const
  const first = await restart()
  first.tasks.start({ id: first.id, ...request })

  expect((await openStoredTransfers({ folder, instance: 'other' }, it => expect.fail(it))).unfinished).toEqual([])
  const second = await restart()
  expect(await second.waitForEnd()).toMatchObject({ phase: 'failed', progress: { rest: position }, isDismissed: false })
  second.tasks.start({ id: second.id, ...request, input: { ...input, run: first.id } })
  second.tasks.dismiss(first.id)

  const { tasks, id, reports } = await restart()
  const updates = tasks.watch(new AbortController().signal)
  expect((await updates.next()).value).toMatchObject([{ id: second.id, request }])
  if (ending === 'discarded') tasks.dismiss(second.id)
  else {
    tasks.start({ id, ...request, input: { ...input, run: first.id } })
    reports.end({ done: true, records: 7 })
    for await (const [, resumed] of updates) if (resumed?.report?.phase === 'done') break
  }
  expect(readdirSync(folder)).toEqual(['local-tasks.json'])
})

it('says how to resume a copy that quitting has stopped', async () => {
  const folder = createFolder()
  const transfers = await openStoredTransfers({ folder, instance: 'local' }, it => expect.fail(it))
  const { work, tasks, id, reports } = startApp(folder, transfers)
  const input = { connection: 'local', topic: 'a', to: { connection: 'local', topic: 'b' } }
  tasks.start({ id, name: 'transfer.copy', input, title: 'Copying a', context: 'a' })
  const settled = work.settle()
  reports.end()
  await settled
  expect(startApp(folder).notices).toEqual([expect.stringMatching(/when the app quit: .* To copy the rest, choose/)])
})

it('resumes a transfer only from its latest checkpoint, and only once', async () => {
  const { tasks, id, reports } = startApp()
  const input = { connection: 'local', topic: 'a', path: 'a.jsonl', format: 'jsonl' }
  const start = (taskId: string, more = {}) =>
    tasks.start({ id: taskId, name: 'transfer.import', input: { ...input, ...more }, title: 'Importing', context: 'a' })
  const at = (records: number) => ({
    keyless: [0],
    partitionCount: 1,
    producerId: 1,
    partitions: [{ partition: 0, records, sum: 0, unsureAfter: null }],
  })
  const resumeAt = (records: number) => () => start(randomUUID(), { run: id, continueFrom: at(records) })
  const rejection = 'this import was resumed or discarded elsewhere'
  const updates = tasks.watch(new AbortController().signal)
  const waitForPhase = async (phase: string) => {
    while ((await updates.next()).value?.at(-1)?.report?.phase !== phase);
  }

  expect(resumeAt(5)).toThrow(rejection)
  start(id)
  tasks.stop(id)
  reports.end({ done: false, position: at(5) })
  await waitForPhase('cancelled')
  expect(resumeAt(4)).toThrow(rejection)
  resumeAt(5)()
  expect(resumeAt(5)).toThrow(rejection)
  await waitForPhase('done')
  expect(resumeAt(5)).toThrow(rejection)
})

it('gives no exact count for a transfer with unacknowledged records', () => {
  const position = { partitions: [{ records: 5, unsureAfter: 4 }] }
  expect(taskKinds['transfer.import'].describe({ position } as never, {} as never)).toContain('more may have been written')
})

it.each([
  ['transfer.export', {}, { coverage: { gaps: [{ reason: 'open-transaction' }] } }],
  [
    'transfer.export',
    { rows: { positions: Array.from({ length: 11 }, (_, offset) => ({ partition: 0, offset })), keepsOrder: false } },
    {},
  ],
  ['transfer.copy', {}, { leftOut: [{ reason: 'they are too large', records: 1 }] }],
] as const)('says at the next start that a %s which no window has reported is incomplete', async (name, options, report) => {
  const { folder, tasks, id, reports, waitForEnd } = startApp()
  const target = name === 'transfer.copy' ? { to: { connection: 'local', topic: 'b' } } : { format: 'jsonl', path: 'a.jsonl' }
  tasks.start({ id, name, input: { connection: 'local', topic: 'a', ...target, ...options }, title: 'It', context: null })
  reports.end({ done: true, path: 'a.jsonl', records: 10, ...report })
  await waitForEnd()
  expect(startApp(folder).notices).toEqual([expect.stringMatching(/^It has left out selected records: .*10 records/)])
})

it('quits although a task does not stop, and does not present its last count as final', async () => {
  const { folder, work, timers, reports, startRun } = startApp()
  startRun()
  reports.write({ state: 'sending', sent: 5, acked: 5 })
  expect(work.listTitles()).toEqual(['Producing'])
  await Promise.all([work.settle(), timers.advance(60_000)])
  expect(startApp(folder).notices).toEqual([expect.stringMatching(/^Producing was interrupted: .* unknown how far it got/)])
})

it('reports a failure that no window has seen at the next start, without its message', async () => {
  const { folder, reports, startRun, waitForEnd } = startApp()
  startRun()
  reports.destroy(refused('the value "CANARY" was rejected'))
  expect(await waitForEnd()).toMatchObject({ phase: 'failed', summary: { detail: expect.stringContaining('CANARY') } })
  expect(readFileSync(join(folder, 'local-tasks.json'), 'utf8')).not.toContain('CANARY')
  expect(startApp(folder).notices).toEqual([expect.stringMatching(/^Producing failed: /)])
})

it('dismisses the results of a replaced cluster only', async () => {
  const { tasks, reports, startRun, waitForEnd } = startApp()
  startRun()
  reports.end()
  await waitForEnd()
  tasks.dismissAllOf('staging')
  expect(await waitForEnd()).toMatchObject({ isDismissed: false })
  tasks.dismissAllOf('local')
  expect(await waitForEnd()).toMatchObject({ isDismissed: true })
})

it('runs tasks without replacing the file of a newer release', () => {
  const path = join(createFolder(), 'local-tasks.json')
  writeFileSync(path, '{"version":2}')
  const { work, notices, startRun } = startApp(join(path, '..'))
  startRun()
  expect(work.listTitles()).toEqual(['Producing'])
  expect(notices).toEqual([expect.stringContaining('newer version')])
  expect(readFileSync(path, 'utf8')).toBe('{"version":2}')
})
