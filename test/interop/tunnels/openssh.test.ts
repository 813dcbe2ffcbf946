import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { basename, join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { noSecrets } from '../../../src-main/connections/connection-secrets.ts'
import { tunneledNetwork } from '../../../src-main/connections/tunnels/client-tunnel.ts'
import { openTunnel } from '../../../src-main/connections/tunnels/open-tunnel.ts'
import { openSshTunnel } from '../../../src-main/connections/tunnels/openssh-tunnel.ts'
import { emptyWorkbench, failedStep, hiddenCluster, roundTrip } from '../../helpers/clusters/tunnels/hidden-cluster.ts'
import { newKey, startSshd } from '../../helpers/clusters/tunnels/servers.ts'
import { scratchFolder } from '../../helpers/system/scratch-folder.ts'
import { describeHost, type Sshd, useSshConfig } from '../../helpers/clusters/tunnels/ssh-config.ts'

const tunnel = { kind: 'openssh', destination: 'bastion' } as const
const count = (text: string, part: string) => text.split(part).length - 1

async function behindBastion() {
  const cluster = await hiddenCluster({ advertises: (id, port) => `b${id}.kafka.example:${port}` })
  const route = { mappings: ['b1.kafka.example=localhost'], tunnel }
  return { input: { bootstrap: [`b1.kafka.example:${cluster.ports[0]}`], route }, workbench: emptyWorkbench() }
}

function openDirectly() {
  const route = openTunnel({ mappings: [], tunnel }, noSecrets)
  onTestFinished(route.close)
  return (port: number) => tunneledNetwork(route.forClients).connect({ host: '127.0.0.1', port }, { timeoutMs: 30_000 })
}

it('uses a host alias with Include and ProxyJump in one session, reconnects, and leaves nothing behind', async () => {
  const { input, workbench } = await behindBastion()
  const sshd = await startSshd()
  const jump = await startSshd()
  const { leftOver } = useSshConfig(describeHost('bastion', sshd, 'ProxyJump gate') + describeHost('gate', jump))
  const { id: connection } = await workbench.call('connections.add', { ...input, name: 'far', readOnly: false })
  expect(await roundTrip(workbench, connection, 'first')).toEqual(['for first'])
  expect([count(sshd.log(), 'Accepted publickey'), count(jump.log(), 'Accepted publickey')]).toEqual([1, 1])
  await sshd.stop()
  await sshd.start()
  expect(await roundTrip(workbench, connection, 'second')).toEqual(['for second'])
  await workbench.call('connections.remove', { connection })
  await expect.poll(leftOver).toEqual([])
})

it('uses a ProxyCommand, and certificates for the user and the host', async () => {
  const { input, workbench } = await behindBastion()
  const folder = scratchFolder()
  const authority = newKey(join(folder, 'authority'))
  const sign = (key: string, ...options: string[]) => {
    execFileSync('ssh-keygen', ['-q', '-s', authority.path, '-I', 'test', ...options, `${newKey(join(folder, key)).path}.pub`])
    return join(folder, key)
  }
  const hostKey = sign('host', '-h', '-n', 'signed')
  const sshd = await startSshd([
    `HostKey ${hostKey}`,
    `HostCertificate ${hostKey}-cert.pub`,
    `TrustedUserCAKeys ${authority.path}.pub`,
  ])
  const userKey = sign('user', '-n', sshd.host.username)
  const host = describeHost('bastion', sshd, `ProxyCommand nc %h %p`, `IdentityFile ${userKey}`, 'HostKeyAlias signed')
  writeFileSync(sshd.knownHostsFile, `@cert-authority signed ${authority.publicKey}\n`)
  useSshConfig(host)
  expect(await failedStep(workbench, input)).toBeUndefined()
  expect(sshd.log()).toMatch(/Accepted publickey .* ED25519-CERT/)
})

it.for([
  ['an unknown host key', (sshd: Sshd) => writeFileSync(sshd.knownHostsFile, ''), /does not know the host key yet/],
  [
    'a changed host key',
    ({ knownHostsFile, host, folder }: Sshd) =>
      writeFileSync(knownHostsFile, `[127.0.0.1]:${host.port} ${newKey(join(folder, 'other')).publicKey}\n`),
    /changed or revoked host key/,
  ],
  ['a rejected key', ({ host }: Sshd) => writeFileSync(`${host.keyFile}.pub`, ''), /was rejected: .*Permission denied/],
] as const)('explains %s, also of a jump host, and does not try again by itself', async ([, spoil, message]) => {
  const sshd = await startSshd()
  for (const hosts of [describeHost('bastion', sshd), `Host bastion\nProxyJump gate\n${describeHost('gate', sshd)}`]) {
    spoil(sshd)
    useSshConfig(hosts)
    await expect(openDirectly()(1)).rejects.toThrow(new RegExp(`${message.source}.*To try again, save the connection`))
  }
})

it('tries again after a network failure, and names an address that the server cannot reach', async () => {
  const sshd = await startSshd()
  useSshConfig(describeHost('bastion', sshd))
  const connect = openDirectly()
  await sshd.stop()
  await expect(connect(1)).rejects.toThrow(/ssh bastion has ended: .*Connection refused$/)
  await sshd.start()
  await expect.poll(() => connect(1).catch(String)).toMatch(/ssh bastion cannot reach 127.0.0.1:1: nothing is listening/)
})

it('says so if ssh is not installed', async () => {
  vi.stubEnv('PATH', scratchFolder())
  onTestFinished(() => void vi.unstubAllEnvs())
  await expect(openDirectly()(1)).rejects.toThrow(/ssh was not found. Install it/)
})

it('forwards every byte written before the close, and ends the process of each stream', async () => {
  const { leftOver } = useSshConfig(describeHost('bastion', await startSshd()))
  const received = createHash('sha256')
  const sink = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void sink.close())
  await once(sink, 'listening')
  const ended = once(sink, 'connection').then(async ([socket]) => {
    for await (const bytes of socket as AsyncIterable<Buffer>) received.update(bytes)
  })
  const socket = await openDirectly()((sink.address() as AddressInfo).port)
  const whileOpen = leftOver().length
  const bytes = Buffer.alloc(20_000_000, 'tunnels')
  socket.write([bytes])
  socket.end()
  await ended
  expect(received.digest('hex')).toBe(createHash('sha256').update(bytes).digest('hex'))
  await expect.poll(() => leftOver().length).toBe(whileOpen - 1)
})

/** A server that keeps its connections open, and a tunnel to it. */
async function openTunnelToServer() {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const route = openSshTunnel(tunnel, process.env)
  onTestFinished(() => route.close())
  return {
    close: () => route.close(),
    open: () => route.open({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }),
  }
}

it("uses the user's open master without ending it, and logs in by itself once that has ended", async () => {
  const sshd = await startSshd()
  const sharing = ['ControlMaster auto', `ControlPath "${scratchFolder()}/a, ü=100%% %p"`]
  const { leftOver } = useSshConfig(describeHost('bastion', sshd, ...sharing))
  const master = spawn('ssh', ['-N', 'bastion'], { stdio: 'ignore' })
  onTestFinished(() => void master.kill())
  const checkMaster = () => spawnSync('ssh', ['-O', 'check', 'bastion']).status
  await expect.poll(checkMaster).toBe(0)

  const first = await openTunnelToServer()
  await first.open()
  first.close()
  await expect.poll(leftOver).toEqual([master.pid])
  const second = await openTunnelToServer()
  await second.open()
  expect([checkMaster(), count(sshd.log(), 'Accepted publickey')]).toEqual([0, 1])

  master.kill()
  await once(master, 'exit')
  await expect(second.open()).rejects.toThrow('did not open a connection')
  await second.open()
  expect(count(sshd.log(), 'Accepted publickey')).toBe(2)
})

it.for(['ForkAfterAuthentication yes', 'ControlPersist 60'])(
  'ends every session with %s, also at two jump hosts',
  async setting => {
    const [sshd, near, far] = [await startSshd(), await startSshd(), await startSshd()]
    const sockets = scratchFolder()
    const hosts = [
      `Host *\n${setting}\nControlMaster auto\nControlPath ${sockets}/%p\n`,
      describeHost('bastion', sshd, `ProxyJump near,${far.host.username}@far:${far.host.port}`),
      describeHost('near', near),
      describeHost('far', far),
    ]
    const { leftOver, temporary } = useSshConfig(hosts.join(''))
    const special = join(temporary, `%h, "ü"#`)
    mkdirSync(special)
    vi.stubEnv('TMPDIR', special)
    const { open, close } = await openTunnelToServer()
    const countSessions = () => [sshd, near, far].map(server => server.countSessions())

    await open()
    expect(countSessions()).toEqual([1, 1, 1])
    close()
    await expect.poll(countSessions).toEqual([0, 0, 0])
    await expect.poll(() => [...leftOver(), ...readdirSync(special), ...readdirSync(sockets)]).toEqual([basename(special)])
  },
)
