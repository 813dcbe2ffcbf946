/** How a connection gets to addresses that this computer cannot reach by itself. Its secrets are with those of the connection. */
export interface RouteSettings {
  /** `ADVERTISED=REACHABLE`. With a tunnel, the reachable address is that at its other end. */
  readonly mappings: readonly string[]
  readonly tunnel: SshSettings | SocksSettings | KubectlSettings | null
}

export interface SshSettings {
  readonly kind: 'ssh'
  readonly server: SshHost
  /** The host through which the server is reached. */
  readonly jump: SshHost | null
  /** Null means `~/.ssh/known_hosts`. It is only read. */
  readonly knownHostsFile: string | null
}

export type SshHop = 'server' | 'jump'

export interface SshHost {
  readonly host: string
  readonly port: number
  readonly username: string
  readonly signIn: 'agent' | 'key' | 'password'
  readonly keyFile: string | null
  /** The host key that the user has accepted, as `ssh` prints it: `SHA256:…`. */
  readonly fingerprint: string | null
}

export interface SocksSettings {
  readonly kind: 'socks'
  readonly host: string
  readonly port: number
  readonly username: string | null
}

export interface KubectlSettings {
  readonly kind: 'kubectl'
  /** Null means the current context of kubectl. */
  readonly context: string | null
  /** For addresses that name none. Null means that of the context. */
  readonly namespace: string | null
}

export const routeSecretNames = ['sshPassword', 'sshPassphrase', 'jumpPassword', 'jumpPassphrase', 'socksPassword'] as const
export type RouteSecretName = (typeof routeSecretNames)[number]

/** A change to the route that would mend a failed step of the connection test, if the user agrees. */
export type RouteOffer =
  | { readonly kind: 'host-key'; readonly hop: SshHop; readonly fingerprint: string }
  | { readonly kind: 'mappings'; readonly mappings: readonly string[] }
