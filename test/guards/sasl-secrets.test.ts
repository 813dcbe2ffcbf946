import { afterAll, beforeAll, expect, it } from 'vitest'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { saslHandshake } from '../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { AuthenticationFailed } from '../../broker-core/kafka/wire/connection-errors.ts'
import { openConnection } from '../../broker-core/kafka/wire/outbound-connection.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { proxyTo, rawClient } from '../helpers/clusters/scripted-proxy.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const env = steadyEnv()
const alice = { mechanism: 'PLAIN', username: 'alice', password: 'alice-secret' } as const
const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-secret";'
const at = (port: number) => [{ host: '127.0.0.1', port }]
let cluster: InProcessCluster
let saslPort: number

beforeAll(async () => {
  const [controllerPort, plainPort, port = 0] = await freePorts(3)
  saslPort = port
  cluster = await startCluster({
    brokers: 1,
    properties: {
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      listeners: `PLAINTEXT://127.0.0.1:${plainPort},SASL://127.0.0.1:${saslPort},CONTROLLER://127.0.0.1:${controllerPort}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl.plain.sasl.jaas.config': jaas,
    },
  })
})
afterAll(() => cluster.close())

it('a broker logs a failed authentication without the wrong or the right password', async () => {
  const options = { clientId: 'test', requestTimeoutMs: 60_000, sasl: { ...alice, password: 'wrong-secret' } }
  await expect(openConnection({ host: '127.0.0.1', port: saslPort }, options, env)).rejects.toThrow(AuthenticationFailed)
  await expect.poll(() => cluster.complaints.join('\n')).toContain('alice')
  expect(cluster.complaints.join('\n')).not.toMatch(/alice-secret|wrong-secret/)
})

it("the proxy forwards a client's own SASL exchange, in both handshake versions, and records no secret", async () => {
  const { proxy, portOf, notices } = await proxyTo(at(saslPort))
  expect(notices).toEqual([expect.stringContaining('each client must sign in itself')])
  const traffic = proxy.traffic(-1)
  traffic.recorded(1, null)

  const modern = await openConnection(at(portOf(-1))[0]!, { clientId: 'new', requestTimeoutMs: 60_000, sasl: alice }, env)
  expect((await modern.call(metadata, 12, metadata.request.zero)).brokers).toMatchObject([{ port: portOf(1) }])
  modern.close()

  const old = await rawClient(portOf(-1))
  old.socket.cork()
  old.send(saslHandshake, 0, { mechanism: 'PLAIN' })
  old.sendFrame(Buffer.from('\0alice\0alice-secret'))
  old.socket.uncork()
  await Promise.all([old.next(), old.next()])
  expect((await old.call(metadata, 1)).brokers).toMatchObject([{ port: portOf(1) }])

  const { requests } = traffic.recorded(1, null)
  const kept = JSON.stringify(requests, (_, value: unknown) =>
    value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value,
  )
  expect(requests.map(it => it.header?.apiKey)).toEqual([18, 17, 36, 3, 17, undefined, 3])
  for (const secret of ['alice-secret', Buffer.from('alice-secret').toString('hex')]) expect(kept).not.toContain(secret)
})

it.each([
  ['GSSAPI', false],
  ['PLAIN', true],
])(
  'the proxy rejects bare %s tokens where they cannot be distinguished from requests (read-only: %s)',
  async (mechanism, isReadOnly) => {
    const { portOf, notices } = await proxyTo(at(saslPort), { isReadOnly: () => isReadOnly })
    const answer = await (await rawClient(portOf(-1))).call(saslHandshake, 0, { mechanism })
    expect(errorName(answer.errorCode)).toBe('UNSUPPORTED_SASL_MECHANISM')
    expect(notices.at(-1)).toContain('let the client use version 1')
  },
)
