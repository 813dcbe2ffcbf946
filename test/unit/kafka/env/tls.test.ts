import { readFileSync } from 'node:fs'
import * as net from 'node:net'
import * as tls from 'node:tls'
import { describe, expect, it, onTestFinished } from 'vitest'
import { nodeNetwork } from '../../../../broker-core/kafka/env/node/network/network.ts'
import { namesToAskFor } from '../../../../broker-core/kafka/env/node/security/tls-connect.ts'
import { tlsServer } from '../../../../broker-core/kafka/env/node/security/tls-listen.ts'
import type { TlsOptions } from '../../../../broker-core/kafka/env/network.ts'

const pem = (name: string) => readFileSync(new URL(`../../../fixtures/tls/${name}.pem`, import.meta.url), 'utf8')
const rootPem = pem('root-certificate')
const trusting = { caPem: rootPem }
const client = { certificatePem: pem('client-certificate'), keyPem: pem('client-key') }

async function listening(server: net.Server): Promise<number> {
  const sockets = new Set<net.Socket>()
  server.on('connection', socket => sockets.add(socket.on('error', () => {})))
  server.on('tlsClientError', () => {})
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  return (server.address() as net.AddressInfo).port
}

/** Greets whoever comes through the handshake. */
const greeter = (who: string, options: tls.TlsOptions = {}) =>
  listening(
    tls.createServer({ cert: pem(`${who}-certificate`), key: pem(`${who}-key`), ...options }, socket =>
      socket.on('error', () => {}).write('hello'),
    ),
  )

/** What comes after the handshake: the greeting, or why the connection ended. */
async function firstWord(port: number, options: TlsOptions, host = 'localhost'): Promise<string> {
  const socket = await nodeNetwork.connect({ host, port }, { timeoutMs: 50_000, tls: options })
  const word = await new Promise<string>(resolve =>
    socket.setHandlers({
      data: bytes => resolve(Buffer.from(bytes).toString()),
      drained: () => {},
      closed: error => resolve(error?.message ?? 'closed'),
    }),
  )
  socket.destroy()
  return word
}

describe('a refused certificate has a reason', () => {
  it('expired, untrusted, with another name, without its intermediate authority', async () => {
    const port = await greeter('server')
    await expect(firstWord(await greeter('expired'), trusting)).rejects.toThrow(/certificate expired on 2021-01-01/)
    await expect(firstWord(port, {})).rejects.toThrow(/issued by Example Root, which is not among the trusted/)
    await expect(firstWord(port, trusting, '127.0.0.1')).rejects.toThrow(
      /is for localhost, \*\.kafka\.example, not for 127\.0\.0\.1/,
    )
    await expect(firstWord(await greeter('below'), trusting)).rejects.toThrow(/issued by Example Issuing/)
    await expect(firstWord(port, { caPem: '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----' })).rejects.toThrow(
      /trusted certificates of this connection cannot be read/,
    )
  })

  it('as in Java, an intermediate authority or the certificate itself can be trusted', async () => {
    expect(await firstWord(await greeter('below'), { caPem: pem('middle-certificate') })).toBe('hello')
    expect(await firstWord(await greeter('server'), { caPem: pem('server-certificate') })).toBe('hello')
  })

  it.each(['TLSv1.2', 'TLSv1.3'] as const)('a client certificate that is missing, with %s', async maxVersion => {
    const port = await greeter('server', { requestCert: true, ca: rootPem, maxVersion })
    const outcome = await firstWord(port, trusting).catch((error: Error) => error.message)
    expect(outcome).toMatch(/asks for a client certificate/)
    expect(await firstWord(port, { ...trusting, ...client })).toBe('hello')
  })

  it('a key that does not belong to the certificate', async () => {
    const port = await greeter('server')
    await expect(firstWord(port, { ...trusting, ...client, keyPem: pem('server-key') })).rejects.toThrow(/cannot be used/)
  })

  it('a port that hangs up on TLS', async () => {
    const port = await listening(net.createServer(socket => socket.once('data', () => socket.destroy())))
    await expect(firstWord(port, trusting)).rejects.toThrow(/a port that speaks plain text does that/)
  })
})

it.each([
  ['a newline', '\n', true],
  ['a word', 'ping\n', true],
  ['the shortest Kafka request', '\0\0\0\x0a\0\x12\0\0\0\0\0\x01\0\0', false],
])('whether %s on a TLS port is a health check', async (_, sent, expected) => {
  const identity = { certificatePem: pem('server-certificate'), keyPem: pem('server-key') }
  const seen: boolean[] = []
  const refused = (_peer: string, _reason: string, isSilent: boolean) => void seen.push(isSilent)
  const { server } = tlsServer({ identity, clientCertificates: 'none', versions: [], ciphers: [], refused }, {}, () => {})
  const socket = net.connect(await listening(server), '127.0.0.1').on('error', () => {})
  await new Promise(resolve => socket.end(sent).resume().on('close', resolve))
  await expect.poll(() => seen).toEqual([expected])
})

describe('the server name for a broker (SNI)', () => {
  it("is the broker's own, whatever name its certificate has", async () => {
    const asked: string[] = []
    const port = await greeter('server', {
      SNICallback(name, done) {
        asked.push(name)
        done(null)
      },
    })
    expect(await firstWord(port, { ...trusting, serverName: 'b1.kafka.example' })).toBe('hello')
    expect(asked).toEqual(['localhost'])
  })

  it("is the one of the certificate for an IP address, and after the broker's own name failed", async () => {
    expect(namesToAskFor('10.0.0.1', undefined)).toEqual([undefined])
    expect(namesToAskFor('10.0.0.1', 'b1.kafka.example')).toEqual(['b1.kafka.example'])
    const other = tls.createSecureContext({ cert: pem('server-certificate'), key: pem('server-key') })
    const port = await greeter('expired', {
      SNICallback: (name, done) => done(null, name === 'b1.kafka.example' ? other : undefined),
    })
    expect(await firstWord(port, { ...trusting, serverName: 'b1.kafka.example' })).toBe('hello')
  })
})

it('when a connection breaks right after the handshake, only it ends', async () => {
  const port = await listening(
    tls.createServer({ cert: pem('server-certificate'), key: pem('server-key') }, socket =>
      socket.on('error', () => {}).destroy(),
    ),
  )
  for (let round = 0; round < 20; round++) {
    const outcome = await firstWord(port, trusting).catch((error: Error) => error.message)
    expect(outcome).toMatch(/closed|reset/)
  }
})
