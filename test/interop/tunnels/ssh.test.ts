import { execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { SshSettings } from '../../../src-main/contract/views/tunnels.ts'
import { noSecrets } from '../../../src-main/connections/connection-secrets.ts'
import { testConnection } from '../../../src-main/connections/test-connection.ts'
import { tunneledNetwork } from '../../../src-main/connections/tunnels/client-tunnel.ts'
import { openTunnel } from '../../../src-main/connections/tunnels/open-tunnel.ts'
import { mockRegistry } from '../../helpers/fakes/mock-registry.ts'
import { emptyWorkbench, failedStep, hiddenCluster, roundTrip } from '../../helpers/clusters/tunnels/hidden-cluster.ts'
import { readTlsFixture } from '../../helpers/data/tls-fixtures.ts'
import { newKey, startSshd } from '../../helpers/clusters/tunnels/servers.ts'

type Sshd = Awaited<ReturnType<typeof startSshd>>
const secrets = { sshPassphrase: 'open sesame', jumpPassphrase: 'open sesame' }
const tunnelOf = ({ host, knownHostsFile }: Sshd): SshSettings => ({ kind: 'ssh', server: host, jump: null, knownHostsFile })
const count = (text: string, part: string) => text.split(part).length - 1

async function behindSsh(protocol: 'PLAINTEXT' | 'SSL' = 'PLAINTEXT', settings: readonly string[] = []) {
  const cluster = await hiddenCluster({ advertises: (id, port) => `b${id}.kafka.example:${port}`, protocol })
  const sshd = await startSshd(settings)
  const mappings = ['b1.kafka.example=localhost', 'b2.kafka.example=localhost', 'registry.kafka.example=127.0.0.1']
  const bootstrap = [`b1.kafka.example:${cluster.ports[0]}`]
  const input = (patch: Partial<SshSettings> = {}) => ({
    bootstrap,
    secrets,
    route: { mappings, tunnel: { ...tunnelOf(sshd), ...patch } },
  })
  return { cluster, sshd, input, workbench: emptyWorkbench() }
}

it('carries TLS brokers, workers, a new broker and the registry in one session, and reconnects automatically', async () => {
  const { cluster, sshd, input, workbench } = await behindSsh('SSL')
  const registry = await mockRegistry([], undefined, {
    cert: readTlsFixture('server-certificate'),
    key: readTlsFixture('server-key'),
  })
  onTestFinished(() => registry.close())
  const { id: connection } = await workbench.call('connections.add', {
    ...input(),
    name: 'far',
    readOnly: false,
    security: { protocol: 'tls', caPem: readTlsFixture('root-certificate') },
    registry: { url: `https://registry.kafka.example:${new URL(registry.url).port}` },
  })
  expect(await roundTrip(workbench, connection, 'first')).toEqual(['for first'])
  await cluster.add()
  expect(await roundTrip(workbench, connection, 'second', 2)).toEqual(['for second'])
  expect(await workbench.call('registry.subjects', { connection })).toEqual([])
  expect(sshd.log()).toContain(`target localhost port ${cluster.ports[1]}`)
  expect(sshd.log()).toContain(`target 127.0.0.1 port ${new URL(registry.url).port}`)
  expect(count(sshd.log(), 'Accepted publickey')).toBe(1)

  await sshd.stop()
  const subjects = () => workbench.call('registry.subjects', { connection }).catch((error: Error) => error.message)
  await expect.poll(subjects).toMatch(/the SSH server 127.0.0.1:\d+ cannot be reached/)
  await sshd.start()
  await expect.poll(subjects).toEqual([])
  expect(await roundTrip(workbench, connection, 'third')).toEqual(['for third'])

  await workbench.call('connections.remove', { connection })
  await expect.poll(sshd.log).toContain('Received disconnect')
})

it('asks about an unknown host key and rejects a changed one, both before authenticating', async () => {
  const { sshd, input, workbench } = await behindSsh()
  const unknown = input({ server: { ...sshd.host, fingerprint: null } })
  const offer = { kind: 'host-key', hop: 'server', fingerprint: sshd.host.fingerprint }
  expect(await failedStep(workbench, unknown)).toMatchObject({ step: 'tunnel', offer })
  await sshd.stop()
  const { fingerprint } = sshd.changeKey()
  await sshd.start()
  const changed = await failedStep(workbench, input())
  expect(changed?.detail).toContain(`has changed to ${fingerprint}`)
  expect(changed?.offer).toBeUndefined()
  expect(sshd.log()).not.toContain('userauth-request')

  // The file has only the host's second key, under a hashed name.
  writeFileSync(sshd.knownHostsFile, `[127.0.0.1]:${sshd.host.port} ${sshd.ecdsa.publicKey}\n`)
  execFileSync('ssh-keygen', ['-q', '-H', '-f', sshd.knownHostsFile], { stdio: 'ignore' })
  expect(await failedStep(workbench, unknown)).toBeUndefined()
  writeFileSync(sshd.knownHostsFile, `\n[127.0.0.1]:${sshd.host.port} ${newKey(join(sshd.folder, 'other')).publicKey}\n`)
  expect((await failedStep(workbench, unknown))?.detail).toMatch(/has changed.*remove line 2 of/)
})

it('says what is wrong with a key, and when the server forwards nothing', async () => {
  const { sshd, input, workbench } = await behindSsh('PLAINTEXT', ['AllowTcpForwarding no'])
  const withKey = (keyFile: string) => input({ server: { ...sshd.host, keyFile } })
  const cases = [
    [{ ...input(), secrets: null }, /passphrase of the key .* is missing/],
    [{ ...input(), secrets: { sshPassphrase: 'not this' } }, /passphrase of the key .* is wrong$/],
    [withKey(`${sshd.host.keyFile}.pub`), /is a public key/],
    [withKey(join(sshd.folder, 'none')), /does not exist/],
    [withKey(newKey(join(sshd.folder, 'other')).path), /does not accept the key/],
    [input(), /does not forward to localhost/],
  ] as const
  for (const [given, detail] of cases)
    expect(await failedStep(workbench, given)).toMatchObject({ step: 'tunnel', detail: expect.stringMatching(detail) })
})

it.for(['rsa', 'ecdsa'])('reads an encrypted %s key in the PKCS#8 format', async type => {
  const { sshd, input, workbench } = await behindSsh()
  newKey(sshd.host.keyFile, type)
  execFileSync('ssh-keygen', ['-q', '-p', '-m', 'PKCS8', '-N', 'open sesame', '-f', sshd.host.keyFile], { stdio: 'ignore' })
  expect(await failedStep(workbench, input())).toBeUndefined()
  expect((await failedStep(workbench, { ...input(), secrets: null }))?.detail).toMatch(/passphrase of the key .* is missing/)
})

it('does not repeat a login that the server ended by disconnecting, until the connection is saved', async () => {
  const { sshd, input, workbench } = await behindSsh('PLAINTEXT', ['MaxAuthTries 1'])
  const saved = input({ server: { ...sshd.host, keyFile: newKey(join(sshd.folder, 'other')).path } })
  const registry = { url: 'http://registry.kafka.example:1' }
  const { id: connection } = await workbench.call('connections.add', { ...saved, registry, name: 'far', readOnly: true })
  const subjects = () => workbench.call('registry.subjects', { connection }).catch((error: Error) => error.message)
  const logins = () => count(sshd.log(), 'maximum authentication attempts')
  expect(await subjects()).toMatch(/does not accept the key .*: Too many authentication failures.*save the connection/)
  await expect.poll(logins).toBe(1)
  await workbench.call('connections.update', { connection, route: saved.route })
  await subjects()
  await expect.poll(logins).toBe(2)
})

it('goes through a jump host, whose key is checked too', async () => {
  const { sshd, input, workbench } = await behindSsh()
  const jump = await startSshd()
  const offer = { hop: 'jump', fingerprint: jump.host.fingerprint }
  expect(await failedStep(workbench, input({ jump: { ...jump.host, fingerprint: null } }))).toMatchObject({ offer })
  expect(await failedStep(workbench, input({ jump: jump.host }))).toBeUndefined()
  expect(jump.log()).toContain(`target 127.0.0.1 port ${sshd.host.port}`)
  expect(jump.log()).not.toContain('target localhost')
})

it('authenticates with a key from the agent', async () => {
  const { sshd, input } = await behindSsh()
  const socket = join(sshd.folder, 'agent')
  const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' })
  onTestFinished(() => void agent.kill())
  await expect.poll(() => existsSync(socket)).toBe(true)
  execFileSync('ssh-keygen', ['-q', '-p', '-P', 'open sesame', '-N', '', '-f', sshd.host.keyFile], { stdio: 'ignore' })
  execFileSync('ssh-add', [sshd.host.keyFile], { env: { ...process.env, SSH_AUTH_SOCK: socket }, stdio: 'ignore' })
  const { bootstrap, route: settings } = input({ server: { ...sshd.host, signIn: 'agent', keyFile: null } })
  const failure = async (environment: Record<string, string>) => {
    const route = openTunnel(settings, noSecrets, { environment })
    onTestFinished(route.close)
    return (await testConnection(bootstrap, new AbortController().signal, {}, route)).find(it => it.state === 'failed')?.detail
  }
  expect(await failure({})).toMatch(/SSH_AUTH_SOCK is not set/)
  expect(await failure({ SSH_AUTH_SOCK: socket })).toBeUndefined()
})

it('forwards every byte written before the close, also to a slow reader', async () => {
  const sshd = await startSshd()
  const received = createHash('sha256')
  const sink = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void sink.close())
  await once(sink, 'listening')
  const ended = once(sink, 'connection').then(async ([socket]) => {
    for await (const bytes of socket as AsyncIterable<Buffer>)
      await new Promise(resolve => setImmediate(resolve, received.update(bytes)))
  })
  const route = openTunnel({ mappings: [], tunnel: tunnelOf(sshd) }, { ...noSecrets, ...secrets })
  onTestFinished(route.close)
  const endpoint = { host: '127.0.0.1', port: (sink.address() as AddressInfo).port }
  const socket = await tunneledNetwork(route.forClients).connect(endpoint, { timeoutMs: 30_000 })
  const bytes = Buffer.alloc(20_000_000, 'tunnels')
  socket.write([bytes])
  socket.end()
  await ended
  expect(received.digest('hex')).toBe(createHash('sha256').update(bytes).digest('hex'))
})
