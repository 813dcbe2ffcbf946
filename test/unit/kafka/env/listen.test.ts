import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect, createServer, Server } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { ListenerTls, Socket } from '../../../../broker-core/kafka/env/network.ts'
import { isFreeOnIpv6, listen } from '../../../../broker-core/kafka/env/node/network/listen.ts'
import { nodeNetwork } from '../../../../broker-core/kafka/env/node/network/network.ts'
import { deferred } from '../../../../src-main/base/scheduling/async.ts'
import { describePortError, openOnFirstFreePort } from '../../../../src-main/base/process/listen-on-loopback.ts'
import { isPortFree, isPortUsable } from '../../../../src-main/local-cluster/port-choice.ts'
import { freePorts } from '../../../helpers/system/free-ports.ts'
import { occupyIpv6Port, requireIpv6 } from '../../../helpers/system/ipv6-loopback.ts'

const fixture = (name: string) => readFileSync(new URL(`../../../fixtures/tls/localhost-${name}.pem`, import.meta.url), 'utf8')
const identity = { certificatePem: fixture('certificate'), keyPem: fixture('key') }
const secured: ListenerTls = { identity, clientCertificates: 'none', versions: ['TLSv1.3'], ciphers: [], refused: () => {} }
const systemError = (code: string) => Object.assign(new Error(code), { code })

async function openListener(host: string, port: number, tls?: ListenerTls) {
  const accepted = deferred<Socket>()
  const received = deferred<string>()
  const onSocket = (socket: Socket) => {
    socket.setHandlers({ data: bytes => received.resolve(Buffer.from(bytes).toString()), drained: () => {}, closed: () => {} })
    accepted.resolve(socket)
  }
  const listener = await nodeNetwork.listen({ host, port }, onSocket, tls)
  onTestFinished(() => listener.close())
  return { listener, accepted: accepted.promise, received: received.promise }
}

async function sendHello(host: string, port: number, isSecured = false): Promise<Socket> {
  const tls = { caPem: identity.certificatePem, serverName: 'localhost' }
  const socket = await nodeNetwork.connect({ host, port }, { timeoutMs: 50_000, ...(isSecured ? { tls } : {}) })
  onTestFinished(() => socket.destroy())
  socket.setHandlers({ data: () => {}, drained: () => {}, closed: () => {} })
  socket.write([Buffer.from('hello')])
  return socket
}

function spyOnWarnings() {
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warnings.mockRestore())
  return warnings
}

/** Makes the next attempts to listen on `::1` fail with these codes. */
function failOnIpv6(...codes: string[]): void {
  const original = Reflect.get(Server.prototype, 'listen') as (...given: unknown[]) => Server
  const spy = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server, ...given) {
    const code = (given[0] as { host?: string }).host === '::1' ? codes.shift() : undefined
    if (code === undefined) return original.apply(this, given)
    process.nextTick(() => this.emit('error', systemError(code)))
    return this
  })
  onTestFinished(() => spy.mockRestore())
}

describe('a listener on 127.0.0.1', () => {
  it.for([undefined, secured])('accepts clients on ::1 under the address that its ACLs name (%#)', async (tls, context) => {
    requireIpv6(context)
    const { listener, accepted, received } = await openListener('127.0.0.1', 0, tls)
    const client = await sendHello('::1', listener.port, tls !== undefined)
    expect(await received).toBe('hello')
    // With a local port, it could be taken for an internal connection that has the same ports on IPv4.
    expect(await accepted).toMatchObject({ remoteAddress: `127.0.0.1:${client.localPort}`, localPort: undefined })
    await listener.close()
    await expect(once(connect(listener.port, '::1'), 'connect')).rejects.toThrow('ECONNREFUSED')
  })

  it('leaves ::1 to a listener that is configured for it', async context => {
    requireIpv6(context)
    const { listener } = await openListener('127.0.0.1', 0)
    const { accepted } = await openListener('::1', listener.port)
    const client = await sendHello('::1', listener.port)
    expect((await accepted).remoteAddress).toBe(`::1:${client.localPort}`)
  })

  it.each(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EACCES'])('works without a warning where ::1 fails with %s', async code => {
    const warnings = spyOnWarnings()
    failOnIpv6(code, code)
    const { listener, received } = await openListener('127.0.0.1', 0)
    await sendHello('127.0.0.1', listener.port)
    expect(await received).toBe('hello')
    expect(await isFreeOnIpv6(listener.port)).toBe(true)
    expect(warnings).not.toHaveBeenCalled()
  })
})

describe('a port that another program has on ::1', () => {
  it('is never chosen', async context => {
    const taken = await occupyIpv6Port(context)
    const [free = 0] = await freePorts(1)
    expect(await isPortFree('127.0.0.1', taken)).toBe(false)
    expect(await openOnFirstFreePort([taken, free], port => Promise.resolve(port))).toBe(free)
  })

  it('is given back if the system chose it', async context => {
    requireIpv6(context)
    failOnIpv6('EADDRINUSE')
    const { listener, received } = await openListener('127.0.0.1', 0)
    await sendHello('::1', listener.port)
    expect(await received).toBe('hello')
  })

  it('is used with a warning if the user named it', async context => {
    const taken = await occupyIpv6Port(context)
    const warnings = spyOnWarnings()
    expect(await isPortUsable('127.0.0.1', taken)).toBe(true)
    const listener = await listen(createServer(), '127.0.0.1', taken, {})
    await listener.close()
    expect(listener.port).toBe(taken)
    expect(warnings).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(`[::1]:${taken}`))
  })
})

it('reserved ports are skipped like those in use, and other errors are not hidden', async () => {
  const ports = await freePorts(3)
  const failingWith = (codes: string[]) => (port: number) => {
    const code = codes.shift()
    return code === undefined ? Promise.resolve(port) : Promise.reject(systemError(code))
  }
  expect(await openOnFirstFreePort(ports, failingWith(['EACCES', 'EADDRINUSE']))).toBe(ports[2])
  await expect(openOnFirstFreePort(ports, failingWith(['EMFILE']))).rejects.toThrow('EMFILE')
  expect(describePortError(systemError('EACCES'), 9080)).toBe('port 9080 on 127.0.0.1 is reserved by the system')
})
