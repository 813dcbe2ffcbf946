import { isAddressMapping, kubernetesName, mappingsMax, sshDestination } from '../../../../src-main/shared/text/tunnel-text.ts'
import type {
  TunnelSuggestion,
  TunnelSecretName,
  TunnelOptions,
  SshHop,
  SshHost,
} from '../../../../src-main/contract/views/tunnels.ts'
import { noSecret, type SecretDraft } from './secret-draft.ts'
import { tunnelTexts as words } from './tunnel-texts.ts'

export interface SshHostDraft {
  readonly address: string
  readonly username: string
  readonly signIn: SshHost['signIn']
  readonly keyFile: string
  readonly fingerprint: string | null
}

/** The raw input for the tunnel and address mappings. An empty address disables the jump host. */
export interface TunnelDraft extends Readonly<Record<TunnelSecretName, SecretDraft>>, Readonly<Record<SshHop, SshHostDraft>> {
  readonly tunnel: 'none' | NonNullable<TunnelOptions['tunnel']>['kind']
  readonly mappings: string
  readonly sshDestination: string
  readonly knownHostsFile: string
  readonly socksAddress: string
  readonly socksUsername: string
  readonly kubeContext: string
  readonly kubeNamespace: string
}

export type TunnelProblems = Partial<Record<keyof TunnelDraft | `${SshHop}.${keyof SshHostDraft}`, string>>

export const secretNamesByHop = {
  server: { password: 'sshPassword', passphrase: 'sshPassphrase' },
  jump: { password: 'jumpPassword', passphrase: 'jumpPassphrase' },
} as const

const sshPort = 22
const socksPort = 1080

const formatAddress = ({ host, port }: Pick<SshHost, 'host' | 'port'>, defaultPort: number): string =>
  `${host.includes(':') ? `[${host}]` : host}${port === defaultPort ? '' : `:${port}`}`

const addressPattern = /^(?:\[(?<ipv6>[\dA-Fa-f:.]+)\]|(?<name>[^\s:,/@[\]]{1,253}))(?::(?<port>\d{1,5}))?$/

function parseAddress(text: string, defaultPort: number): Pick<SshHost, 'host' | 'port'> | undefined {
  const parts = addressPattern.exec(text.trim())?.groups
  const host = parts?.['ipv6'] ?? parts?.['name']
  const port = Number(parts?.['port'] ?? defaultPort)
  return host === undefined || port < 1 || port > 65_535 ? undefined : { host, port }
}

const createHostDraft = (host: SshHost | null | undefined): SshHostDraft => ({
  address: host ? formatAddress(host, sshPort) : '',
  username: host?.username ?? '',
  signIn: host?.signIn ?? 'agent',
  keyFile: host?.keyFile ?? '',
  fingerprint: host?.fingerprint ?? null,
})

export function createTunnelDraft(route: TunnelOptions | null | undefined): TunnelDraft {
  const tunnel = route?.tunnel
  const ssh = tunnel?.kind === 'ssh' ? tunnel : undefined
  const socks = tunnel?.kind === 'socks' ? tunnel : undefined
  const kubectl = tunnel?.kind === 'kubectl' ? tunnel : undefined
  return {
    tunnel: tunnel?.kind ?? 'none',
    mappings: route?.mappings.join('\n') ?? '',
    sshDestination: tunnel?.kind === 'openssh' ? tunnel.destination : '',
    server: createHostDraft(ssh?.server),
    jump: createHostDraft(ssh?.jump),
    knownHostsFile: ssh?.knownHostsFile ?? '',
    socksAddress: socks ? formatAddress(socks, socksPort) : '',
    socksUsername: socks?.username ?? '',
    kubeContext: kubectl?.context ?? '',
    kubeNamespace: kubectl?.namespace ?? '',
    sshPassword: noSecret,
    sshPassphrase: noSecret,
    jumpPassword: noSecret,
    jumpPassphrase: noSecret,
    socksPassword: noSecret,
  }
}

const parseMappings = (text: string): string[] =>
  text
    .split(/[\s,]*[\n,][\s,]*/)
    .map(line => line.trim().replace(/\s?=\s?/, '='))
    .filter(line => line !== '')

/** People paste the whole command. */
const parseDestination = (text: string): string => text.trim().replace(/^ssh\s+/, '')
const orNull = (text: string): string | null => text.trim() || null
export const hasJumpHost = (draft: TunnelDraft): boolean => draft.jump.address.trim() !== ''

function usedHops(draft: TunnelDraft): readonly SshHop[] {
  if (draft.tunnel !== 'ssh') return []
  return hasJumpHost(draft) ? ['server', 'jump'] : ['server']
}

const buildSshHost = ({ address, username, signIn, keyFile, fingerprint }: SshHostDraft): SshHost => ({
  ...(parseAddress(address, sshPort) ?? { host: address, port: sshPort }),
  username: username.trim(),
  signIn,
  keyFile: signIn === 'key' ? orNull(keyFile) : null,
  fingerprint,
})

function buildTunnel(draft: TunnelDraft): TunnelOptions['tunnel'] {
  const { tunnel: kind, socksAddress } = draft
  if (kind === 'none') return null
  if (kind === 'openssh') return { kind, destination: parseDestination(draft.sshDestination) }
  if (kind === 'kubectl') return { kind, context: orNull(draft.kubeContext), namespace: orNull(draft.kubeNamespace) }
  if (kind === 'socks')
    return {
      kind,
      ...(parseAddress(socksAddress, socksPort) ?? { host: socksAddress, port: socksPort }),
      username: orNull(draft.socksUsername),
    }
  const jump = hasJumpHost(draft) ? buildSshHost(draft.jump) : null
  return { kind, server: buildSshHost(draft.server), jump, knownHostsFile: orNull(draft.knownHostsFile) }
}

export function buildTunnelOptions(draft: TunnelDraft): TunnelOptions | null {
  const route = { mappings: parseMappings(draft.mappings), tunnel: buildTunnel(draft) }
  return route.mappings.length === 0 && route.tunnel === null ? null : route
}

export function listUsedTunnelSecrets(draft: TunnelDraft): readonly TunnelSecretName[] {
  if (draft.tunnel === 'socks') return ['socksPassword']
  return usedHops(draft).flatMap(hop => {
    const { signIn } = draft[hop]
    return signIn === 'agent' ? [] : [secretNamesByHop[hop][signIn === 'key' ? 'passphrase' : 'password']]
  })
}

export function validateTunnel(draft: TunnelDraft): TunnelProblems {
  const problems: TunnelProblems = {}
  const mappings = parseMappings(draft.mappings)
  const bad = mappings.find(it => !isAddressMapping(it))
  if (bad !== undefined) problems.mappings = words.mappingError(bad)
  else if (mappings.length > mappingsMax) problems.mappings = words.tooManyMappings(mappingsMax)
  if (draft.tunnel === 'openssh' && !sshDestination.test(parseDestination(draft.sshDestination)))
    problems.sshDestination = words.destinationError
  if (draft.tunnel === 'socks' && parseAddress(draft.socksAddress, socksPort) === undefined)
    problems.socksAddress = words.addressError
  const namespace = draft.tunnel === 'kubectl' ? orNull(draft.kubeNamespace) : null
  if (namespace !== null && !kubernetesName.test(namespace)) problems.kubeNamespace = words.namespaceError
  for (const hop of usedHops(draft)) {
    const { address, username, signIn, keyFile } = draft[hop]
    if (parseAddress(address, sshPort) === undefined) problems[`${hop}.address`] = words.addressError
    if (username.trim() === '') problems[`${hop}.username`] = words.userMissing
    if (signIn === 'key' && keyFile.trim() === '') problems[`${hop}.keyFile`] = words.keyFileMissing
  }
  return problems
}

/** Applies a fix suggested by the connection test. New mappings replace existing ones for the same advertised address. */
export function applyTunnelSuggestion<D extends TunnelDraft>(draft: D, offer: TunnelSuggestion): D {
  if (offer.kind === 'host-key') return { ...draft, [offer.hop]: { ...draft[offer.hop], fingerprint: offer.fingerprint } }
  const advertised = (mapping: string) => mapping.toLowerCase().split('=')[0]
  const kept = parseMappings(draft.mappings).filter(old => !offer.mappings.some(it => advertised(it) === advertised(old)))
  return { ...draft, mappings: [...kept, ...offer.mappings].join('\n') }
}
