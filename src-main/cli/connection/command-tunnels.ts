import type { ClientTunnel } from '../../connections/tunnels/client-tunnel.ts'
import type { OpenTunnel } from '../../connections/tunnels/open-tunnel.ts'
import type { CommandIo } from '../shell/io.ts'

/** The tunnels of saved connections, opened once and shared by all clients of a command. */
export interface CommandTunnels {
  /** Undefined without a name, or if the connection has no tunnel or mappings. Throws CommandFailure for an unknown name. */
  of(name: string | undefined): Promise<ClientTunnel | undefined>
  close(): Promise<void>
}

export function commandTunnels(io: CommandIo): CommandTunnels {
  const opened = new Map<string, Promise<OpenTunnel | undefined>>()
  return {
    async of(name) {
      if (name === undefined) return undefined
      const tunnel = opened.get(name) ?? openSavedTunnel(name, io)
      opened.set(name, tunnel)
      return (await tunnel)?.forClients
    },
    async close() {
      for (const tunnel of await Promise.allSettled(opened.values())) if (tunnel.status === 'fulfilled') tunnel.value?.close()
    },
  }
}

/** The CLI cannot read the app's keychain, so the secrets come from environment variables. */
async function openSavedTunnel(name: string, io: CommandIo): Promise<OpenTunnel | undefined> {
  const { route: tunnel, bootstrap } = (await import('./client-settings.ts')).savedConnection(name, io)
  if (!tunnel) return undefined
  const { openTunnel } = await import('../../connections/tunnels/open-tunnel.ts')
  const secret = (variable: string) => io.environment(`BROKERBENCH_${variable}`) || null
  const secrets = {
    sshPassword: secret('SSH_PASSWORD'),
    sshPassphrase: secret('SSH_PASSPHRASE'),
    jumpPassword: secret('JUMP_PASSWORD'),
    jumpPassphrase: secret('JUMP_PASSPHRASE'),
    socksPassword: secret('SOCKS_PASSWORD'),
  }
  return openTunnel(tunnel, secrets, { bootstrap })
}
