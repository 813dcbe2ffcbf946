import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { join } from 'node:path'
import ssh from 'ssh2'
import { expect, it, onTestFinished } from 'vitest'
import { noSecrets } from '../../src-main/connections/connection-secrets.ts'
import { tunneledNetwork } from '../../src-main/connections/tunnels/client-tunnel.ts'
import { openTunnel } from '../../src-main/connections/tunnels/open-tunnel.ts'
import { emptyWorkbench, hiddenCluster, roundTrip } from '../helpers/clusters/tunnels/hidden-cluster.ts'
import { scratchFolder } from '../helpers/system/scratch-folder.ts'

/** OpenSSH checks passwords only against the users of the system, so this is the server of the library. */
it.each(['password', 'keyboard-interactive'])(
  'carries records after signing in by %s, and does not repeat a wrong password',
  async method => {
    const { ports } = await hiddenCluster({ advertises: (_id, port) => `127.0.0.1:${port}` })
    const key = ssh.utils.generateKeyPairSync('ecdsa', { bits: 256 })
    const digest = createHash('sha256')
      .update(Buffer.from(key.public.split(' ')[1] ?? '', 'base64'))
      .digest('base64')
    const knownHostsFile = join(scratchFolder(), 'known_hosts')
    writeFileSync(knownHostsFile, '')
    const tried: unknown[] = []
    const server = new ssh.Server({ hostKeys: [key.private] }, client => {
      client.on('error', () => {})
      client.on('authentication', attempt => {
        const judge = (password: unknown) => (tried.push(password) && password === 'right' ? attempt.accept() : attempt.reject())
        if (attempt.method !== method) attempt.reject()
        else if (attempt.method === 'password') judge(attempt.password)
        else if (attempt.method === 'keyboard-interactive') attempt.prompt('Password: ', ([answer]) => judge(answer))
      })
      client.on('tcpip', (accept, _reject, { destPort }) => {
        const [channel, broker] = [accept(), connect(destPort, '127.0.0.1')]
        channel.pipe(broker.on('error', () => {})).pipe(channel)
      })
    }).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const host = {
      host: '127.0.0.1',
      port,
      username: 'ann',
      signIn: 'password',
      keyFile: null,
      fingerprint: `SHA256:${digest.replaceAll('=', '')}`,
    } as const
    const settings = { mappings: [], tunnel: { kind: 'ssh', server: host, jump: null, knownHostsFile } } as const
    const input = { bootstrap: [`127.0.0.1:${ports[0]}`], route: settings, secrets: { sshPassword: 'right' } }
    const workbench = emptyWorkbench()
    const { id } = await workbench.call('connections.add', { ...input, name: 'far', readOnly: false })
    expect(await roundTrip(workbench, id, 'orders')).toEqual(['for orders'])
    const route = openTunnel(settings, { ...noSecrets, sshPassword: 'wrong' })
    onTestFinished(route.close)
    const attempt = () =>
      tunneledNetwork(route.forClients).connect({ host: '127.0.0.1', port: ports[0] ?? 0 }, { timeoutMs: 30_000 })
    await expect(attempt()).rejects.toThrow(/does not accept the password for ann\./)
    await expect(attempt()).rejects.toThrow(/does not accept the password for ann\./)
    expect(tried).toEqual(['right', 'wrong'])
  },
)
