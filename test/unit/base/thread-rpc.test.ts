import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import { expect, it, onTestFinished } from 'vitest'
import { deferred } from '../../../src-main/base/scheduling/async.ts'
import { rpcClient, serveRpc } from '../../../src-main/base/process/thread-rpc.ts'
import { FailureError } from '../../../src-main/contract/failure.ts'
import { nodeTimers } from '../../../broker-core/kafka/env/node/timers.ts'
import { resultWithin } from '../../../src-main/base/scheduling/time.ts'

function connect<Methods extends object>(methods: Methods, mayFail?: (keyof Methods)[]) {
  const { port1: clientPort, port2: serverPort } = new MessageChannel()
  onTestFinished(() => clientPort.close())
  const ended = deferred<string>()
  const handle = serveRpc(serverPort, methods, mayFail && { mayFail })
  return { client: rpcClient<Methods>(clientPort, ended.promise), clientPort, serverPort, handle, end: ended.resolve }
}

it('matches responses to their calls, in any order', async () => {
  const slow = deferred<string>()
  const { client } = connect({ slow: () => slow.promise, add: (a: number, b: number) => a + b })
  const first = client.call('slow')
  expect(await client.call('add', 1, 2)).toBe(3)
  slow.resolve('done')
  expect(await first).toBe('done')
  expect(client.pendingCount()).toBe(0)
})

it('carries calls in both directions on one port', async () => {
  const { client, clientPort, serverPort } = connect({ greet: async (): Promise<string> => `hello ${await back.call('name')}` })
  const back = rpcClient<{ name(): string }>(serverPort)
  serveRpc(clientPort, { name: () => 'host' })
  expect(await client.call('greet')).toBe('hello host')
})

it('keeps the code of an error', async () => {
  const failure = { code: 'REFUSED', message: 'not now', hint: 'Try later.' } as const
  const { client } = connect({
    refuse: () => Promise.reject(new FailureError(failure)),
    listen() {
      throw Object.assign(new Error('in use'), { code: 'EADDRINUSE' })
    },
  })
  await expect(client.call('refuse')).rejects.toBeInstanceOf(FailureError)
  await expect(client.call('refuse')).rejects.toMatchObject({ failure })
  await expect(client.call('listen')).rejects.toMatchObject({ message: 'in use', code: 'EADDRINUSE' })
})

it('rejects a call whose argument or result cannot be cloned', async () => {
  const { client } = connect({ echo: (value: unknown) => value, create: () => Promise.resolve(() => 1) })
  await expect(client.call('echo', () => 1)).rejects.toThrow(/cloned/)
  await expect(client.call('create')).rejects.toThrow(/cloned/)
  expect(client.pendingCount()).toBe(0)
})

it('rejects pending and later calls when the thread has ended', async () => {
  const { client, end } = connect({ hang: () => deferred<void>().promise })
  const pending = client.call('hang')
  end('killed')
  await expect(pending).rejects.toThrow('killed')
  await expect(client.call('hang')).rejects.toThrow('killed')
})

it('limits the calls that wait for a paused thread', async () => {
  const { client } = connect({ hang: () => deferred<void>().promise })
  for (let count = 0; count < 10_000; count += 1) void client.call('hang')
  await expect(client.call('hang')).rejects.toThrow('not responding')
})

it('serves a synchronous method without the event loop, as a paused broker does', () => {
  const { client, clientPort, serverPort, handle } = connect({ ping: () => 'pong' })
  void client.call('ping')
  handle(receiveMessageOnPort(serverPort)?.message)
  expect(receiveMessageOnPort(clientPort)?.message).toMatchObject({ result: 'pong' })
})

it('leaves the error uncaught if the method is not expected to fail', () => {
  const { client, serverPort, handle } = connect({ parse: (text: string): unknown => JSON.parse(text) }, [])
  void client.call('parse', '{')
  expect(() => handle(receiveMessageOnPort(serverPort)?.message)).toThrow(SyntaxError)
})

it('delivers notifications and transfers their ports', async () => {
  const { client } = connect({ use: (port: MessagePort) => void serveRpc(port, { ping: () => 'pong' }) })
  const { port1, port2 } = new MessageChannel()
  onTestFinished(() => port1.close())
  client.notify('use', port2)
  expect(client.pendingCount()).toBe(0)
  expect(await rpcClient<{ ping(): string }>(port1).call('ping')).toBe('pong')
})

it('gives up on a call that fails or times out', async () => {
  expect(await resultWithin(nodeTimers, 60_000, Promise.resolve('pong'))).toBe('pong')
  expect(await resultWithin(nodeTimers, 60_000, Promise.reject(new Error('killed')))).toBeUndefined()
  expect(await resultWithin(nodeTimers, 0, deferred<string>().promise)).toBeUndefined()
})
