/**
 * How to connect to brokers that this computer cannot reach directly. The tunnel's passwords and passphrases are not included here, because
 * they are stored with the connection's other secrets.
 */
export interface TunnelOptions {
  /**
   * Each entry replaces the address that a broker advertises with a reachable one, as in `kafka-1:9092=localhost:19092`. With a tunnel, the
   * reachable address is resolved at the tunnel's far end.
   */
  readonly mappings: readonly string[]
  readonly tunnel: OpenSshSettings | SshSettings | SocksSettings | KubectlSettings | null
}

/** The user's own `ssh` program, with its configuration. */
export interface OpenSshSettings {
  readonly kind: 'openssh'
  /** A host alias from `~/.ssh/config`, `user@host` or `ssh://user@host:port`. */
  readonly destination: string
}

/** The built-in SSH client, which can use stored passwords and passphrases. */
export interface SshSettings {
  readonly kind: 'ssh'
  readonly server: SshHost
  /** The jump host (bastion) through which the server is reached. */
  readonly jump: SshHost | null
  /** Null means `~/.ssh/known_hosts`. The file is never written. */
  readonly knownHostsFile: string | null
}

/** One of the two hosts in `SshSettings`. */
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
  /** Used for addresses without a namespace. Null means the context's namespace. */
  readonly namespace: string | null
}

export const tunnelSecretNames = ['sshPassword', 'sshPassphrase', 'jumpPassword', 'jumpPassphrase', 'socksPassword'] as const
export type TunnelSecretName = (typeof tunnelSecretNames)[number]

/** A suggested change to the tunnel settings that would fix a failed step of the connection test. */
export type TunnelSuggestion =
  | { readonly kind: 'host-key'; readonly hop: SshHop; readonly fingerprint: string }
  | { readonly kind: 'mappings'; readonly mappings: readonly string[] }
