import { beforeAll, describe, expect, it, vi } from 'vitest'
import { FailureError } from '../../../../src-main/contract/failure.ts'
import type { Port, ToWindow } from '../../../../src-main/contract/messages.ts'
import type { CallContext, Handlers } from '../../../../src-main/base/calls/handlers.ts'
import { servePort } from '../../../../src-main/base/calls/serve-port.ts'
import { createDispatcher } from '../../../../src-main/base/calls/dispatcher.ts'

/** The client's side of a port, controlled by the test. */
function clientPort() {
  const sent: ToWindow[] = []
  let onMessage: (message: unknown) => void = () => undefined
  const closed: (() => void)[] = []
  const state = { isClosed: false }
  const close = () => {
    if (state.isClosed) return
    state.isClosed = true
    for (const listener of closed) listener()
  }
  const port: Port<unknown, ToWindow> = {
    send: message => void sent.push(message),
    onMessage: listener => {
      onMessage = listener
    },
    onClose: listener => void closed.push(listener),
    close,
    bufferedBytes: () => 0,
  }
  return { port, sent, say: (message: unknown) => onMessage(message), close, state }
}

function serve(handlers: Partial<Record<keyof Handlers, unknown>>) {
  const client = clientPort()
  const reported: unknown[] = []
  servePort(client.port, {
    dispatcher: createDispatcher({ transport: 'ui', loadHandlers: () => handlers as Handlers }),
    appVersion: '1.2.3',
    toFailure: error => (error instanceof FailureError ? error.failure : { code: 'BUG', message: 'ours' }),
    report: error => reported.push(error),
  })
  return { ...client, reported }
}

const settled = () => new Promise(resolve => setImmediate(resolve))

// The first call of a process imports the contract, which takes longer than `settled` waits.
beforeAll(async () => {
  const { sent, say } = serve({})
  say({ kind: 'call', id: 1, name: 'unknown' })
  await vi.waitUntil(() => sent.length > 1, 50_000)
})

describe('a port', () => {
  it('sends hello first, then responds to each call once', async () => {
    const { sent, say } = serve({ 'app.info': () => Promise.resolve({ name: 'B' }) })
    say({ kind: 'call', id: 1, name: 'app.info' })
    await settled()
    expect(sent).toEqual([
      { kind: 'hello', contractVersion: 1, appVersion: '1.2.3' },
      { kind: 'ok', id: 1, value: { name: 'B' } },
    ])
  })

  it('reports a cancelled write only once its handler has ended', async () => {
    let finish = () => {}
    const { sent, say } = serve({ 'topics.create': () => new Promise<void>(resolve => (finish = resolve)) })
    say({ kind: 'call', id: 1, name: 'topics.create', input: { connection: 'staging', topic: 'orders', partitions: 2 } })
    await settled()
    say({ kind: 'cancel', id: 1 })
    await settled()
    expect(sent).toHaveLength(1)
    finish()
    await settled()
    expect(sent.slice(1)).toMatchObject([
      { kind: 'wrote', write: { name: 'topics.create', connection: 'staging', topic: 'orders' } },
      { kind: 'fail', id: 1 },
    ])
  })

  it('reports the target of a cancelled copy, and nothing for its preview', async () => {
    const { sent, say } = serve({
      'transfer.previewCopy': () => Promise.resolve(null),
      async *'transfer.copy'() {
        for (;;) yield await Promise.resolve(1)
      },
    })
    const input = { connection: 'staging', topic: 'orders', to: { connection: 'local', topic: 'copy' } }
    say({ kind: 'call', id: 1, name: 'transfer.previewCopy', input })
    await settled()
    say({ kind: 'open', id: 2, name: 'transfer.copy', input, credits: 1 })
    await settled()
    say({ kind: 'cancel', id: 2 })
    await settled()
    expect(sent.slice(1)).toMatchObject([
      { kind: 'ok' },
      { kind: 'item' },
      { kind: 'wrote', write: { connection: 'local', topic: null } },
      { kind: 'end' },
    ])
  })

  it('rejects invalid input, names the field, and continues', async () => {
    const { sent, say, state } = serve({})
    say({ kind: 'call', id: 1, name: 'topics.create', input: { connection: 'local', topic: 'a b', partitions: 1 } })
    say({ kind: 'call', id: 2, name: '__proto__', input: {} })
    say({ kind: 'open', id: 3, name: 'app.info', input: {}, credits: 1 })
    await settled()
    expect(sent[1]).toMatchObject({
      kind: 'fail',
      id: 1,
      failure: { code: 'BAD_INPUT', message: expect.stringMatching(/^topic: /) },
    })
    expect(sent[2]).toMatchObject({ kind: 'fail', id: 2, failure: { code: 'NOT_FOUND' } })
    expect(sent[3]).toMatchObject({ kind: 'fail', id: 3, failure: { code: 'NOT_FOUND' } })
    expect(state.isClosed).toBe(false)
  })

  it.each([
    null,
    'text',
    { kind: 'call' },
    { kind: 'call', id: -1, name: 'app.info' },
    { kind: 'open', id: 1, name: 'x', credits: 1e9 },
  ])('is closed by an invalid message: %j', message => {
    const { say, state } = serve({})
    say(message)
    expect(state.isClosed).toBe(true)
  })

  it('reports internal errors in the terminal, without details for the UI', async () => {
    const { sent, say, reported } = serve({ 'app.info': () => Promise.reject(new Error('secret path /u')) })
    say({ kind: 'call', id: 1, name: 'app.info', input: {} })
    await settled()
    expect(sent[1]).toEqual({ kind: 'fail', id: 1, failure: { code: 'BUG', message: 'ours' } })
    expect(String(reported[0])).toContain('secret path')
  })

  it('sends only as many items of a stream as there are credits, and ends it when it is cancelled', async () => {
    let made = 0
    let isEnded = false
    const { sent, say } = serve({
      'app.notices': async function* () {
        try {
          for (;;) yield (made += 1)
        } finally {
          isEnded = true
        }
      },
    })
    say({ kind: 'open', id: 7, name: 'app.notices', credits: 2 })
    await settled()
    expect(sent.slice(1).map(message => message.kind)).toEqual(['item', 'item'])
    say({ kind: 'credit', id: 7, count: 1 })
    await settled()
    expect(made).toBe(3)
    say({ kind: 'cancel', id: 7 })
    await settled()
    expect(isEnded).toBe(true)
    expect(sent.at(-1)).toEqual({ kind: 'end', id: 7 })
  })

  it('cancels running calls when it closes', async () => {
    let signal: AbortSignal | undefined
    const { say, close } = serve({
      'cluster.overview': (_input: unknown, context: CallContext) => {
        signal = context.signal
        return new Promise(() => undefined)
      },
    })
    say({ kind: 'call', id: 1, name: 'cluster.overview', input: { connection: 'local' } })
    await settled()
    close()
    expect(signal?.aborted).toBe(true)
  })

  it('rejects the 257th call at the same time', async () => {
    const { sent, say } = serve({ 'cluster.overview': () => new Promise(() => undefined) })
    for (let id = 0; id <= 256; id += 1) say({ kind: 'call', id, name: 'cluster.overview', input: { connection: 'local' } })
    await settled()
    expect(sent.slice(1)).toMatchObject([{ kind: 'fail', id: 256, failure: { code: 'REFUSED' } }])
  })
})
