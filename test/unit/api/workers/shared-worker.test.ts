import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { CallContext } from '../../../../src-main/base/calls/handlers.ts'
import { notFound } from '../../../../src-main/base/failures.ts'
import { decodeIfEncoded } from '../../../../src-main/contract/encoded-json.ts'
import { createCrashingValues } from '../../../../src-main/api/workers/decode-guard.ts'
import { createSharedWorker } from '../../../../src-main/api/workers/shared-worker.ts'
import { workerIdleMs, createWorkerStore } from '../../../../src-main/api/workers/worker-process.ts'
import { ManualTime } from '../../../helpers/waiting/manual-time.ts'
import { type FakeWorker, fakeWorkers, source } from './fake-worker.ts'

const close = { session: 's' }

function newShared() {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const { started, start } = fakeWorkers()
  const known = new Map([['c', source]])
  const sourceOf = (connection: string) => {
    const found = known.get(connection)
    if (found === undefined) throw notFound('no connection')
    return found
  }
  const time = new ManualTime()
  const replacement = new AbortController()
  const worker = createSharedWorker({
    workers: createWorkerStore('entry.js', start, time),
    crashingValues: createCrashingValues(folder),
    sourceOf,
    untilReplaced: name => (name === 'records.produce' ? replacement.signal : undefined),
  })
  onTestFinished(() => worker.close())
  const gone = new Set<() => void>()
  const abort = new AbortController()
  const context: CallContext = { signal: abort.signal, caller: { id: 'window', onClose: listener => void gone.add(listener) } }
  return { folder, started, worker, context, abort, gone, known, time, replacement }
}

const nextTurn = () => new Promise(resolve => setImmediate(resolve))
const answer = (worker: FakeWorker | undefined, value: unknown) => {
  for (const { port, message } of worker?.messagesOf('port') ?? [])
    if (message.kind === 'call') worker?.send({ kind: 'json', port, id: message.id, text: JSON.stringify(value) })
}
const notePathOf = (worker: FakeWorker | undefined) => worker?.messagesOf('guard')[0]?.guard.notePath ?? null

describe('calls to the shared worker', () => {
  it('kill it if the cluster is replaced during a write, even a cancelled one, and retry the reads', async () => {
    const { worker, started, context, replacement } = newShared()
    const cancel = new AbortController()
    const writing = worker.callOnce('records.produce', { connection: 'c' } as never, { ...context, signal: cancel.signal })
    const reading = worker.call('records.close', close, context)
    cancel.abort()
    await expect(writing).rejects.toThrow('cancelled')
    replacement.abort()
    expect(started[0]?.isEnded).toBe(true)
    started[0]?.die('killed')
    await nextTurn()
    answer(started[1], null)
    expect(decodeIfEncoded(await reading)).toBeNull()
    expect(notePathOf(started[1])).toBeNull()
  })

  it('start the worker on first use, and keep the app alive only while one is pending', async () => {
    const { worker, started, context } = newShared()
    expect(started).toHaveLength(0)
    const both = [worker.call('records.close', close, context), worker.call('records.close', close, context)]
    expect(started).toHaveLength(1)
    expect(started[0]?.isHolding).toBe(true)
    answer(started[0], null)
    expect((await Promise.all(both)).map(decodeIfEncoded)).toEqual([null, null])
    expect(started[0]?.isHolding).toBe(false)
  })

  it('are retried after a crash, and the value that crashes the next worker too is not decoded again', async () => {
    const { worker, started, context, folder } = newShared()
    const asked = worker.call('records.close', close, context)
    expect(started[0]?.messagesOf('guard')[0]?.guard).toEqual({ known: [], notePath: null })
    started[0]?.die('out of memory')
    await nextTurn()
    writeFileSync(notePathOf(started[1]) ?? '', '3 abc\n')
    started[1]?.die('out of memory')
    await nextTurn()
    expect(started[2]?.messagesOf('guard')[0]?.guard.known).toEqual(['3 abc'])
    answer(started[2], null)
    expect(decodeIfEncoded(await asked)).toBeNull()
    expect(readdirSync(folder)).toEqual([])
  })

  it('fail if a second worker crashes and no value is the cause', async () => {
    const { worker, started, context } = newShared()
    const asked = worker.call('records.close', close, context)
    started[0]?.die('out of memory')
    await nextTurn()
    writeFileSync(notePathOf(started[1]) ?? '', '\n3 abc')
    started[1]?.die('out of memory')
    await expect(asked).rejects.toThrow(/too much time or memory: out of memory/)
    expect(started).toHaveLength(2)
  })

  it('are not retried if they write', async () => {
    const { worker, started, context } = newShared()
    const asked = worker.callOnce('records.close', close, context)
    started[0]?.die('out of memory')
    await expect(asked).rejects.toThrow(/ended early: out of memory/)
    expect(started).toHaveLength(1)
  })

  it('notify the worker of cancellations and of disconnected callers', async () => {
    const { worker, started, context, abort, gone } = newShared()
    const asked = worker.call('records.close', close, context)
    abort.abort()
    await expect(asked).rejects.toMatchObject({ failure: { code: 'CANCELLED' } })
    for (const listener of gone) listener()
    expect(started[0]?.messages).toMatchObject([
      { kind: 'guard' },
      { kind: 'port', port: 'window', message: { kind: 'call', name: 'records.close' } },
      { kind: 'port', port: 'window', message: { kind: 'cancel' } },
      { kind: 'closed', port: 'window' },
    ])
  })

  it('send their connection to the worker once, and again when it changes or is removed', async () => {
    const { worker, started, context, known } = newShared()
    const topic = { connection: 'c', topic: 't' }
    const call = async () => {
      const asked = worker.call('records.topicSchemas', topic, context)
      answer(started[0], null)
      await asked
    }
    await call()
    await call()
    known.set('c', { ...source, edition: 1 })
    await call()
    known.delete('c')
    await expect(call()).rejects.toThrow('no connection')
    const closing = worker.call('records.close', close, context)
    answer(started[0], null)
    await closing
    expect(started[0]?.messagesOf('source').map(message => message.source?.edition)).toEqual([0, 1, undefined])
  })

  it('pass the stored values and the connections of a crashed worker to its successor', async () => {
    const { worker, started, context } = newShared()
    const asked = worker.call('records.topicSchemas', { connection: 'c', topic: 't' }, context)
    started[0]?.send({ kind: 'remember', name: 's', value: { topic: 't' } })
    started[0]?.send({ kind: 'remember', name: 'other', value: 1 })
    started[0]?.send({ kind: 'remember', name: 'other', value: null })
    answer(started[0], null)
    await asked
    started[0]?.die('out of memory')
    void worker.call('records.close', close, context).catch(() => undefined)
    expect(started[1]?.messages.map(({ kind }) => kind)).toEqual(['guard', 'remembered', 'source', 'port'])
    expect(started[1]?.messagesOf('remembered')).toEqual([{ kind: 'remembered', name: 's', value: { topic: 't' } }])
  })
})

describe('an idle shared worker', () => {
  function newTimed() {
    const shared = newShared()
    const call = async () => {
      const response = shared.worker.callOnce('records.close', close, shared.context)
      answer(shared.started.at(-1), null)
      await response
    }
    return { ...shared, call, listEnded: () => shared.started.map(({ isEnded }) => isEnded) }
  }

  it('is ended, which does not count as a crash', async () => {
    const { started, call, listEnded, time } = newTimed()
    await call()
    time.advanceSync(workerIdleMs)
    expect(listEnded()).toEqual([true])
    const next = call()
    started[0]?.die('killed')
    await next
    expect(listEnded()).toEqual([true, false])
    expect(notePathOf(started[1])).toBeNull()
  })

  it('is not ended while a call is pending', async () => {
    const { worker, started, context, listEnded, time } = newTimed()
    const response = worker.callOnce('records.close', close, context)
    for (let waitedMs = 0; waitedMs < 10 * workerIdleMs; waitedMs += 1_000) {
      started[0]?.send({ kind: 'pong' })
      time.advanceSync(1_000)
    }
    expect(listEnded()).toEqual([false])
    answer(started[0], null)
    await response
    time.advanceSync(workerIdleMs)
    expect(listEnded()).toEqual([true])
  })

  it('is kept longer while a session is open, and its successor gets the session', async () => {
    const { started, call, listEnded, time } = newTimed()
    await call()
    started[0]?.send({ kind: 'remember', name: 's', value: { topic: 't' } })
    time.advanceSync(4 * workerIdleMs)
    expect(listEnded()).toEqual([false])
    time.advanceSync(workerIdleMs)
    await call()
    expect(listEnded()).toEqual([true, false])
    expect(started[1]?.messagesOf('remembered')).toEqual([{ kind: 'remembered', name: 's', value: { topic: 't' } }])
  })

  it('leaves no note file', async () => {
    const { started, call, folder, time } = newTimed()
    await call()
    started[0]?.die('out of memory')
    await call()
    writeFileSync(notePathOf(started[1]) ?? '', '\n')
    await time.advance(workerIdleMs)
    expect(readdirSync(folder)).toEqual([])
  })

  it('is started once when it is prepared, and kept for as long as that is repeated', async () => {
    const { worker, call, listEnded, time } = newTimed()
    const prepareRepeatedly = () => {
      for (let round = 0; round < 3; round++) {
        worker.prepare()
        time.advanceSync(workerIdleMs - 1)
      }
    }
    prepareRepeatedly()
    await call()
    prepareRepeatedly()
    expect(listEnded()).toEqual([false])
    time.advanceSync(1)
    expect(listEnded()).toEqual([true])
  })
})
