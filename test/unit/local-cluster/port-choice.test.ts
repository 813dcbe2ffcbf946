import { createServer, Server } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import {
  anyFreePorts,
  chooseAddedPorts,
  chooseClientPorts,
  chooseControllerPorts,
  createPortReservations,
  findNextFreePorts,
  isPortFree,
  startSearchDeadline,
} from '../../../src-main/local-cluster/port-choice.ts'
import { freePorts } from '../../helpers/system/free-ports.ts'

const host = '127.0.0.1'
const freeExcept =
  (...taken: number[]) =>
  (_host: string, port: number) =>
    Promise.resolve(!taken.includes(port))

describe('client ports', () => {
  it('are 9092 and following', async () => {
    const choice = await chooseClientPorts({ host, count: 3, port: undefined, remembered: [] }, freeExcept())
    expect(choice).toEqual({ ok: true, ports: [9092, 9093, 9094], movedFrom: [] })
  })

  it('move to the next free ports when another Kafka uses the default ones, and report it', async () => {
    const choice = await chooseClientPorts({ host, count: 3, port: undefined, remembered: [] }, freeExcept(9093, 9096))
    expect(choice).toEqual({ ok: true, ports: [9097, 9098, 9099], movedFrom: [9093] })
  })

  it('are never moved if the user chose them', async () => {
    const choice = await chooseClientPorts({ host, count: 3, port: 9092, remembered: undefined }, freeExcept(9093))
    expect(choice).toEqual({ ok: false, taken: [9093] })
    expect(await chooseClientPorts({ host, count: 3, port: 65_534, remembered: undefined }, freeExcept())).toEqual({
      ok: false,
      taken: [65_536],
    })
  })

  it('are those of the last run if they are free', async () => {
    const choice = await chooseClientPorts({ host, count: 2, port: undefined, remembered: [7_001, 7_003] }, freeExcept(9092))
    expect(choice).toEqual({ ok: true, ports: [7_001, 7_003], movedFrom: [] })
  })
})

describe('ports of added brokers', () => {
  it('are those of the last run if they are free, else the next ones above', async () => {
    const choose = (remembered: (number | undefined)[], ...taken: number[]) =>
      chooseAddedPorts(host, [9092, 9093, 9094], remembered, freeExcept(...taken))
    expect(await choose([undefined, undefined])).toEqual([9095, 9096])
    expect(await choose([9200, undefined], 9201)).toEqual([9200, 9202])
    expect(await choose([9200], 9200, 9095)).toEqual([9096])
    expect(await choose([9093])).toEqual([9095])
  })
})

it('controller ports are always consecutive', async () => {
  expect(await chooseControllerPorts(host, 2, freeExcept(29_092), 0)).toEqual([29_093, 29_094])
  expect(await chooseControllerPorts(host, 3, freeExcept(), 1_815)).toEqual([29_095, 29_096, 29_097])
})

it('clusters that start at the same moment on different ports choose different ports for their controllers', async () => {
  const clientPorts = Array.from({ length: 800 }, (_, index) => 20_000 + index * 10)
  const chosen = (await Promise.all(clientPorts.map(port => chooseControllerPorts(host, 3, freeExcept(), port)))).flat()
  expect(new Set(chosen).size).toBe(chosen.length)
  const any = (await Promise.all(clientPorts.map(() => anyFreePorts(host, 3, freeExcept())))).flat()
  expect(Math.max(...any)).toBeLessThan(Math.min(...chosen))
})

it('a search ends at its deadline, and names the ports that it has tried', async () => {
  let elapsedMs = 0
  const isSlowAndTaken = () => Promise.resolve((elapsedMs += 500) < 0)
  await expect(
    findNextFreePorts(
      host,
      9092,
      1,
      isSlowAndTaken,
      startSearchDeadline(() => elapsedMs),
    ),
  ).rejects.toThrow('cannot find 1 free port on 127.0.0.1 between 9092 and 9101: choose others with --port')
})

it('a port that cannot be checked is not called taken', async () => {
  const [port = 0] = await freePorts(1)
  const listen = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    this.emit('error', Object.assign(new Error('too many open files'), { code: 'EMFILE' }))
    return this
  })
  onTestFinished(() => listen.mockRestore())
  await expect(isPortFree(host, port)).rejects.toThrow(
    `cannot check whether port ${port} on ${host} is free (too many open files)`,
  )
})

it('a port that another program listens on is not free', async () => {
  const server = createServer()
  const [port = 0] = await freePorts(1)
  await new Promise<void>(resolve => server.listen(port, host, resolve))
  expect(await isPortFree(host, port)).toBe(false)
  await new Promise(resolve => server.close(resolve))
  expect(await isPortFree(host, port)).toBe(true)
})

it('reports a port as free even if the process was too busy to see the refused connection in time', async () => {
  const [port] = await freePorts(1)
  const answer = isPortFree(host, port as number)
  await new Promise(resolve => process.nextTick(resolve))
  const longerThanTheTimeout = 600
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, longerThanTheTimeout)
  expect(await answer).toBe(true)
})

it('a reserved port stays with its cluster while nothing listens on it, until it is released', async () => {
  const [first, second] = [createPortReservations(), createPortReservations()]
  onTestFinished(first.release)
  onTestFinished(second.release)
  const [port = 0] = await anyFreePorts('127.0.0.1', 1, first.reserve)
  expect(await isPortFree('127.0.0.1', port)).toBe(true)
  expect(await second.reserve('127.0.0.1', port)).toBe(false)
  first.release()
  await expect.poll(() => second.reserve('127.0.0.1', port)).toBe(true)
})
