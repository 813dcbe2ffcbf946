import { EventEmitter, on } from 'node:events'
import { WebSocket } from 'ws'
import { type ToMain, type ToWindow, webSocketProtocol } from '../../../src-main/contract/messages.ts'

export interface WorkbenchCalls {
  call(name: string, input?: unknown): Promise<unknown>
  /** The first item of a stream. */
  first(name: string, input?: unknown): Promise<unknown>
  /** At most a thousand items. Leaving the loop cancels the stream. */
  stream(name: string, input?: unknown): AsyncIterable<unknown>
  /** The last item of a stream that ends within a thousand items. */
  last(name: string, input?: unknown): Promise<unknown>
  /** The first thousand items of a stream, in an array that grows as they arrive. */
  follow<Item>(name: string, input?: unknown): readonly Item[]
  close(): void
}

/** Calls the contract through the web server of a running `serve`, so that a test can prepare or verify state outside the UI. */
export async function connectWorkbench(address: string): Promise<WorkbenchCalls> {
  const { origin, host, hash } = new URL(address)
  const protocols = [webSocketProtocol, `token.${hash.replace('#token=', '')}`]
  const socket = new WebSocket(`ws://${host}/bridge`, protocols, { headers: { origin } })
  const answers = new Map<number, (message: ToWindow) => void>()
  await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject))
  socket.on('message', bytes => {
    const message = JSON.parse(String(bytes)) as ToWindow
    if ('id' in message) answers.get(message.id)?.(message)
  })
  let id = 0
  const ask = (make: (id: number) => ToMain) =>
    new Promise<unknown>((resolve, reject) => {
      id += 1
      answers.set(id, message => {
        if (message.kind === 'ok' || message.kind === 'item') resolve(message.value)
        else if (message.kind === 'fail') reject(new Error(`${message.failure.code}: ${message.failure.message}`))
      })
      socket.send(JSON.stringify(make(id)))
    })
  async function* stream(name: string, input?: unknown): AsyncGenerator<unknown, void> {
    const opened = (id += 1)
    const inbox = new EventEmitter()
    answers.set(opened, message => inbox.emit('message', message))
    socket.send(JSON.stringify({ kind: 'open', id: opened, name, input, credits: 1000 } satisfies ToMain))
    try {
      for await (const [message] of on(inbox, 'message') as AsyncIterable<[ToWindow]>) {
        if (message.kind === 'end') return
        if (message.kind === 'fail') throw new Error(`${message.failure.code}: ${message.failure.message}`)
        if (message.kind === 'item') yield message.value
      }
    } finally {
      socket.send(JSON.stringify({ kind: 'cancel', id: opened } satisfies ToMain))
    }
  }
  return {
    stream,
    call: (name, input) => ask(number => ({ kind: 'call', id: number, name, input })),
    async first(name, input) {
      const asked = ask(number => ({ kind: 'open', id: number, name, input, credits: 1 }))
      const opened = id
      const item = await asked
      socket.send(JSON.stringify({ kind: 'cancel', id: opened } satisfies ToMain))
      return item
    },
    async last(name, input) {
      let last: unknown
      for await (const item of stream(name, input)) last = item
      return last
    },
    follow<Item>(name: string, input?: unknown) {
      const items: Item[] = []
      id += 1
      answers.set(id, message => void (message.kind === 'item' && items.push(message.value as Item)))
      socket.send(JSON.stringify({ kind: 'open', id, name, input, credits: 1000 } satisfies ToMain))
      return items
    },
    close: () => socket.close(),
  }
}
