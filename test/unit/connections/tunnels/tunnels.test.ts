import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished } from 'vitest'
import { endpointText, parseAddressMapping, reachableEndpoint } from '../../../../broker-core/kafka/env/address-mapping.ts'
import { isAddressMapping, sshDestination } from '../../../../src-main/contract/tunnel-text.ts'
import { sessionSecrets } from '../../../../src-main/settings/secret-store.ts'
import { openSettings } from '../../../../src-main/settings/settings.ts'
import { openConnections } from '../../../../src-main/connections/connections.ts'
import { fingerprintOf, verifyHostKey, parseKnownHosts } from '../../../../src-main/connections/tunnels/known-hosts.ts'
import { findForwardingError } from '../../../../src-main/connections/tunnels/kubectl-tunnel.ts'
import { findKubernetesTarget } from '../../../../src-main/connections/tunnels/kubernetes-target.ts'
import { dialRelay, openRelay } from '../../../../src-main/connections/tunnels/relay.ts'
import { rejectedLogin, restartingTunnel, TunnelError } from '../../../../src-main/connections/tunnels/tunnel.ts'
import { scratchFolder } from '../../../helpers/system/scratch-folder.ts'

const anywhere = { host: 'kafka', port: 9092 }

describe('address mappings', () => {
  it.each([
    ['kafka', 9092, 'localhost:29092'],
    ['KAFKA', 9093, '10.0.0.1:9093'],
    ['::1', 9092, '[::2]:1'],
    ['other', 9092, 'other:9092'],
  ])('send %s:%i to %s', (host, port, reached) => {
    const mappings = ['kafka=10.0.0.1', 'kafka:9092=localhost:29092', '[::1]=[::2]:1', 'localhost=again'].map(parseAddressMapping)
    expect(endpointText(reachableEndpoint(mappings, { host, port }))).toBe(reached)
  })

  it('have the same syntax in the contract and in the parser', () => {
    const part = fc.constantFrom('a', 'b:1', '[::1]', '=', '=', ':', ':0', ':65535', ':65536', ',', '/', '[')
    fc.assert(
      fc.property(fc.array(part, { maxLength: 5 }), parts => {
        const parse = expect(() => parseAddressMapping(parts.join('')))
        ;(isAddressMapping(parts.join('')) ? parse.not : parse).toThrow(/is not a mapping/)
      }),
      { numRuns: 1_000 },
    )
  })
})

const hostKey = (letter: string): Buffer => Buffer.from(`\0\0\0\vssh-ed25519\0\0\0 ${letter.repeat(32)}`)
const keyA = `ssh-ed25519 ${hostKey('a').toString('base64')}`
const keyB = `ssh-ed25519 ${hostKey('b').toString('base64')}`

it.each([
  [`bastion ${keyA}`, 22, null, 'trusted'],
  [`other,BAST?ON ${keyA} comment\r`, 22, null, 'trusted'],
  [`*,!bastion ${keyA}`, 22, null, 'unknown'],
  [`[bastion]:2222 ${keyA}\nb.stion ${keyA}\n#x,bastion ${keyA}`, 22, null, 'unknown'],
  [`@cert-authority * ${keyA}`, 22, null, 'unknown'],
  [`bastion ${keyB}`, 22, 'a', 'not-the-known'],
  [`bastion ${keyA}\n@revoked * ${keyA}`, 22, 'a', 'revoked'],
  [`bastion ${keyA}`, 2222, null, 'trusted'],
  [`bastion ${keyB}`, 2222, null, 'unknown'],
  [`bastion ${keyA}\n[bastion]:2222 ${keyB}`, 2222, null, 'not-the-known'],
  [`bastion ${keyA.slice(0, 32)}\nbastion ${keyA.slice(0, 50)}`, 22, null, 'unknown'],
  ['', 22, 'a', 'trusted'],
  ['', 22, 'b', 'not-the-accepted'],
])('with the known hosts %j, the port %i and the accepted key %s, a key is %s', (text, port, accepted, kind) => {
  const known = parseKnownHosts(text, { host: 'bastion', port })
  expect(verifyHostKey(fingerprintOf(hostKey('a')), known, accepted && fingerprintOf(hostKey(accepted))).kind).toBe(kind)
})

it.each([
  ...['bastion', 'ann@bastion.example', 'ann@corp.example@host', 'ssh://ann@[::1]:2222', 'ssh://host:22'].map(
    it => [it, true] as const,
  ),
  ...['', '-oProxyCommand=x', 'ann@-x', 'ssh://-x', 'a b', 'a;b', '$(x)', '`x`@host', 'a\nb'].map(it => [it, false] as const),
])('%j is an SSH destination: %s', (text, isValid) => {
  expect(sshDestination.test(text)).toBe(isValid)
})

const unrelatedHosts = [
  '10.1.2.3',
  '::1',
  'localhost',
  'example.com',
  'kafka.example.com',
  'broker-1.example.com',
  'broker-1.acme.de',
]

it.each([
  ['shop-kafka-0.shop-kafka-brokers.prod.svc', 'pod/shop-kafka-0', 'prod'],
  ['kafka-0.headless.prod.svc.cluster.local.', 'pod/kafka-0', 'prod'],
  ['kafka-0.headless.shop', 'pod/kafka-0', 'shop'],
  ['kafka-0.headless', 'pod/kafka-0', 'shop'],
  ['kafka-0.prod.svc', 'service/kafka-0', 'prod'],
  ['kafka.internal.svc', 'service/kafka', 'internal'],
  ['kafka.prod', 'service/kafka', 'prod'],
  ['kafka', 'service/kafka', undefined],
  ...[...unrelatedHosts, '-n', 'a.--b.svc', 'a b'].map(host => [host, undefined, undefined]),
])('with a bootstrap server in shop, kubectl forwards %s to %s in %s', (host = '', resource, namespace) => {
  expect(findKubernetesTarget(host, { namespace: null, bootstrapHosts: ['kafka.shop.svc'] })).toEqual(
    resource && { resource, namespace },
  )
})

it.each([
  ['kafka-0', 'pod/kafka-0'],
  ['kafka', 'service/kafka'],
  ['kafka.internal', 'service/kafka'],
])("kubectl looks for %s in the connection's namespace", (host, resource) => {
  const scope = { namespace: 'internal', bootstrapHosts: ['kafka.shop.svc'] }
  expect(findKubernetesTarget(host, scope)).toEqual({ resource, namespace: 'internal' })
})

it.each([
  ['error creating error stream for port 40001 -> 9092: Timeout occurred\n', true],
  ['error creating forwarding stream for port 40001 -> 9092: Timeout occurred\n', true],
  ['an error occurred forwarding 40001 -> 9092: error forwarding port 9092 to pod 1f, uid : container not running\n', true],
  ['an error occurred forwarding 40001 -> 9092: read: connection reset by peer\n', false],
  ['an error occurred forwarding 40001 -> 9092: read: connection res', false],
  ['error copying from remote stream to local connection: write: broken pipe\n', false],
])('the output %j of kubectl needs a restart: %s', (message, isBroken) => {
  expect(findForwardingError(`E0101 00:00:00.000000 1 portforward.go:347] ${message}`)).toBe(
    isBroken ? message.trim() : undefined,
  )
})

it("takes kubectl's error out of a structured log line", () => {
  const line = String.raw`E0101 00:00:00.000000 1 portforward.go:424] "Unhandled Error" err="an error occurred forwarding 1 -> 2: no \"pod\"" logger="UnhandledError"`
  expect(findForwardingError(`${line}\n`)).toBe('an error occurred forwarding 1 -> 2: no "pod"')
})

it('starts one shared tunnel, restarts it after it ends, and backs off after a failure', async () => {
  let [nowMs, failure] = [0, undefined as Error | undefined]
  const lives: AbortController[] = []
  const start = (life: AbortController) => {
    lives.push(life)
    return failure ? Promise.reject(failure) : Promise.resolve(() => Promise.resolve(new PassThrough()))
  }
  const tunnel = restartingTunnel(start, () => nowMs)
  const startsAfter = async (ms: number) => {
    nowMs += ms
    await Promise.allSettled([tunnel.open(anywhere), tunnel.open(anywhere)])
    return lives.length
  }
  expect([await startsAfter(0), await startsAfter(0)]).toEqual([1, 1])
  lives[0]?.abort()
  failure = new TunnelError('away')
  expect([await startsAfter(0), await startsAfter(249), await startsAfter(1), await startsAfter(499)]).toEqual([2, 2, 3, 3])
  failure = new TunnelError('refused', { pauseMs: 300_000 })
  expect([await startsAfter(1), await startsAfter(299_999)]).toEqual([4, 4])
  failure = rejectedLogin('rejected')
  expect([await startsAfter(1), await startsAfter(1e12)]).toEqual([5, 5])
  failure = undefined
  tunnel.retry()
  expect(await startsAfter(0)).toBe(6)
  lives[5]?.abort(new TunnelError('broken', { pauseMs: 2_000 }))
  await expect(tunnel.open(anywhere)).rejects.toThrow('broken')
  expect(await startsAfter(2_000)).toBe(7)
  tunnel.close()
  expect([lives[6]?.signal.aborted, await startsAfter(0)]).toEqual([true, 7])
})

it("admits only clients that have the relay's token", async () => {
  const opened: unknown[] = []
  const relay = openRelay(
    { open: endpoint => Promise.resolve(new PassThrough()).finally(() => opened.push(endpoint)), retry() {}, close() {} },
    'it',
  )
  onTestFinished(relay.close)
  for (const token of ['', 'f'.repeat(relay.address.token.length)])
    await expect(dialRelay({ ...relay.address, token }, anywhere, 30_000)).rejects.toThrow(/the tunnel is closed/)
  ;(await dialRelay(relay.address, anywhere, 30_000)).destroy()
  expect(opened).toEqual([anywhere])
})

it('stores a tunneled connection with separate secrets', () => {
  const [folder, store] = [scratchFolder(), sessionSecrets()]
  const open = () =>
    openConnections({
      settings: openSettings(join(folder, 'settings.json'), () => {}),
      store,
      localBootstrap: undefined,
      opened: undefined,
    })
  const profile = { name: 'far', bootstrap: ['kafka:9092'], readOnly: true, colour: null, security: null, registry: null }
  const route = { mappings: ['a=b'], tunnel: { kind: 'socks', host: 'proxy', port: 1080, username: 'sam' } } as const
  const { id } = open().add({ ...profile, route }, { socksPassword: 's0cks!' })
  expect(open().get(id)).toMatchObject({ route, secretsKept: { route: ['socksPassword'] } })
  expect(store.read(id)).toBeUndefined()
  open().update(id, { route: null })
  expect(open().get(id).route).toBeNull()
})
