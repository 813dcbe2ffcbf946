import { once } from 'node:events'
import { describe, expect, it, vi } from 'vitest'
import type { ReplyChunks } from '../../../../broker-core/kafka/wire/reply-slots.ts'
import { env, framed, rawClient, server } from '../../../helpers/system/loopback.ts'

const echo = (frame: Uint8Array): ReplyChunks => [framed(frame)]
/** A frame whose API key is Produce; the last byte tells them apart. */
const produce = (mark: number): Buffer => framed(Uint8Array.of(0, 0, mark))
const fetch = (mark: number): Buffer => framed(Uint8Array.of(0, 1, mark))
const deferred = <T>() => {
  let resolve: (value: T) => void = () => {}
  const promise = new Promise<T>(settle => (resolve = settle))
  return { promise, resolve }
}

describe('inbound connection', () => {
  it('WIRE-07: replies are sent in request order, whichever is ready first; several Produce requests run together', async () => {
    const waits = new Map<number, ReturnType<typeof deferred<void>>>()
    const { port } = await server({
      async dispatch(frame) {
        const wait = deferred<void>()
        waits.set(frame[2] ?? 0, wait)
        await wait.promise
        return echo(frame)
      },
    })
    const client = rawClient(port)
    client.socket.write(Buffer.concat([produce(1), produce(2), produce(3)]))
    await expect.poll(() => waits.size).toBe(3)
    waits.get(3)?.resolve()
    waits.get(2)?.resolve()
    waits.get(1)?.resolve()
    await expect.poll(() => client.received()).toEqual(Buffer.concat([produce(1), produce(2), produce(3)]))
  })

  it('WIRE-07: every other request waits until those before it are answered', async () => {
    const started: number[] = []
    const first = deferred<void>()
    const { port } = await server({
      async dispatch(frame) {
        started.push(frame[2] ?? 0)
        if (frame[2] === 1) await first.promise
        return echo(frame)
      },
    })
    const client = rawClient(port)
    client.socket.write(Buffer.concat([produce(1), fetch(2), produce(3)]))
    await expect.poll(() => started).toEqual([1])
    first.resolve()
    await expect.poll(() => client.received()).toEqual(Buffer.concat([produce(1), fetch(2), produce(3)]))
    expect(started).toEqual([1, 2, 3])
  })

  it('no more Produce requests are in progress than allowed', async () => {
    let inProgress = 0
    let most = 0
    const { port } = await server({
      inFlightMax: 3,
      async dispatch(frame) {
        most = Math.max(most, ++inProgress)
        await new Promise(resolve => setImmediate(resolve))
        inProgress--
        return echo(frame)
      },
    })
    const client = rawClient(port)
    const requests = Buffer.concat(Array.from({ length: 50 }, (_, mark) => produce(mark)))
    client.socket.write(requests)
    await expect.poll(() => client.received()).toEqual(requests)
    expect(most).toBe(3)
  })

  it('WIRE-13: a request without a response takes no turn among the replies', async () => {
    const { port } = await server({ dispatch: frame => (frame[2] === 2 ? undefined : echo(frame)) })
    const client = rawClient(port)
    client.socket.write(Buffer.concat([produce(1), produce(2), fetch(3)]))
    await expect.poll(() => client.received()).toEqual(Buffer.concat([produce(1), fetch(3)]))
  })

  it('WIRE-01: garbage, a negative and a huge size close the connection, after the replies to earlier requests', async () => {
    for (const bad of [Buffer.from('GET / HTTP/1.1\r\n\r\n'), Buffer.from('ffffffff', 'hex'), Buffer.from('7fffffff', 'hex')]) {
      const wait = deferred<void>()
      const { port } = await server({
        async dispatch(frame) {
          await wait.promise
          return echo(frame)
        },
      })
      const client = rawClient(port)
      client.socket.write(Buffer.concat([fetch(1), bad]))
      await expect.poll(() => client.socket.bytesWritten).toBe(7 + bad.length)
      wait.resolve()
      await client.closed
      expect(client.received()).toEqual(fetch(1))
    }
  })

  it('WIRE-08: an error of the dispatcher closes the connection, later requests are not run, replies before it are sent', async () => {
    const started: number[] = []
    const { port } = await server({
      dispatch(frame) {
        started.push(frame[2] ?? 0)
        if (frame[2] === 2) throw new Error('unknown API')
        return echo(frame)
      },
    })
    const client = rawClient(port)
    client.socket.write(Buffer.concat([fetch(1), fetch(2), fetch(3)]))
    await client.closed
    expect(client.received()).toEqual(fetch(1))
    expect(started).toEqual([1, 2])
  })

  it('a client that never reads is no longer read: neither replies nor requests pile up', async () => {
    let started = 0
    const reply = framed(Buffer.alloc(256 * 1024))
    const { port, connections } = await server({
      dispatch() {
        started++
        return [reply]
      },
    })
    const client = rawClient(port)
    client.socket.pause()
    const request = fetch(1)
    const before = process.memoryUsage().rss
    const requests = Buffer.concat(Array.from({ length: 20_000 }, () => request))
    for (let round = 0; round < 10; round++) client.socket.write(requests)
    await expect.poll(() => started).toBeGreaterThan(0)
    let last = -1
    await vi.waitUntil(
      () => {
        const isSame = last === started
        last = started
        return isSame
      },
      { interval: 100, timeout: 50_000 },
    )
    expect(started).toBeLessThan(200)
    expect(connections[0]?.counts().bytesIn).toBeLessThan(2_000_000)
    expect(process.memoryUsage().rss - before).toBeLessThan(200e6)
    client.socket.resume()
    const startedWhilePaused = started
    await expect.poll(() => started).toBeGreaterThan(startedWhilePaused)
  })

  it('half a request does not keep a connection beyond the idle time (slow loris)', async () => {
    const { port, ended } = await server({ idleMs: 150, dispatch: echo })
    const client = rawClient(port)
    await once(client.socket, 'connect')
    client.socket.write(Buffer.from('00001000', 'hex'))
    const trickle = setInterval(() => client.socket.write(Buffer.of(1)), 20)
    await client.closed
    clearInterval(trickle)
    await expect.poll(() => ended.length).toBe(1)
  })

  it('a connection with a request in progress is not idle', async () => {
    let wasClosed: boolean | undefined
    const { port } = await server({
      idleMs: 100,
      async dispatch(frame, connection) {
        await new Promise<void>(resolve => env.timers.after(300, resolve))
        wasClosed = connection.isClosed()
        return echo(frame)
      },
    })
    const client = rawClient(port)
    client.socket.write(fetch(1))
    await client.closed
    expect(client.received()).toEqual(fetch(1))
    expect(wasClosed).toBe(false)
  })

  it('a disconnect in the middle of a request is reported, and its reply is dropped', async () => {
    const wait = deferred<void>()
    let wasClosed: boolean | undefined
    const { port, ended, connections } = await server({
      async dispatch(frame, connection) {
        await wait.promise
        wasClosed = connection.isClosed()
        return echo(frame)
      },
    })
    const client = rawClient(port)
    client.socket.write(Buffer.concat([fetch(1), fetch(2).subarray(0, 5)]))
    await expect.poll(() => connections[0]?.counts().requests).toBe(1)
    client.socket.resetAndDestroy()
    await expect.poll(() => ended.length).toBe(1)
    wait.resolve()
    await expect.poll(() => wasClosed).toBe(true)
    expect(connections[0]?.counts().requests).toBe(1)
  })

  it('a peer that disconnects while further requests wait is noticed, and these are not run', async () => {
    const wait = deferred<void>()
    let started = 0
    const { port, ended } = await server({
      async dispatch(frame) {
        started++
        await wait.promise
        return echo(frame)
      },
    })
    const client = rawClient(port)
    client.socket.write(Buffer.concat([fetch(1), fetch(2), fetch(3)]))
    await expect.poll(() => started).toBe(1)
    client.socket.resetAndDestroy()
    await expect.poll(() => ended.length).toBe(1)
    wait.resolve()
    await new Promise(resolve => setImmediate(resolve))
    expect(started).toBe(1)
  })

  it('uses the memory of a large Produce request again after its reply, and never that of another request', async () => {
    const frames: Uint8Array[] = []
    const { port } = await server({ dispatch: frame => [framed(frame.subarray(2, 2 + Math.sign(frames.push(frame))))] })
    const client = rawClient(port)
    for (const [mark, apiKey] of [0, 0, 0, 1, 0].entries()) {
      client.socket.write(framed(Buffer.concat([Uint8Array.of(0, apiKey), Buffer.alloc(20_000, mark)])))
      await expect.poll(() => client.received().at(-1)).toBe(mark)
    }
    expect(frames[2]?.buffer).toBe(frames[1]?.buffer)
    expect(frames[3]?.at(-1)).toBe(3)
  })

  it('counts requests and bytes', async () => {
    const { port, connections } = await server({ dispatch: echo })
    const client = rawClient(port)
    client.socket.write(Buffer.concat([fetch(1), fetch(2)]))
    await expect.poll(() => client.received().length).toBe(14)
    expect(connections[0]?.counts()).toEqual({ requests: 2, bytesIn: 14, bytesOut: 14 })
  })
})
