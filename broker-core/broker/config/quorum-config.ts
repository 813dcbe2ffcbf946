// Parses a node's roles, and the properties that tell it where the KRaft quorum is. A static quorum lists its voters, as in
// `controller.quorum.voters=1@host-a:9093,2@host-b:9093`. A dynamic one (KIP-853) has `controller.quorum.bootstrap.servers` instead.
import { wrongValue } from './config-error.ts'
import type { NodeRoles } from './listener-config.ts'

export interface VoterConfig {
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

interface QuorumConfig {
  readonly roles: NodeRoles
  readonly staticVoters: readonly VoterConfig[]
  readonly bootstrapServers: readonly { readonly host: string; readonly port: number }[]
  /** True if neither voters nor bootstrap servers are configured. The node is then the only controller. */
  readonly isStandalone: boolean
}

/** Throws ConfigError. `readText` returns the configured or default value of a property, or null if it has neither. */
export function parseQuorumConfig(nodeId: number, readText: (name: string) => string | null): QuorumConfig {
  const bootstrapProperty = 'controller.quorum.bootstrap.servers'
  const bootstrapServers = parseEndpoints(bootstrapProperty, readText(bootstrapProperty) ?? '')
  const staticVoters = parseVoters(readText('controller.quorum.voters') ?? '')
  const roles = parseRoles(readText('process.roles') ?? 'broker,controller')
  checkVotersMatchRoles(staticVoters, roles, nodeId)
  const isStandalone = staticVoters.length === 0 && bootstrapServers.length === 0
  if (isStandalone && !roles.isController)
    throw wrongValue(
      'process.roles',
      'a node with process.roles=broker needs controller.quorum.bootstrap.servers or controller.quorum.voters',
    )
  if (!roles.isController && readText('controller.quorum.auto.join.enable') === 'true')
    throw wrongValue(
      'controller.quorum.auto.join.enable',
      'controller.quorum.auto.join.enable needs a controller among process.roles',
    )
  return { roles, staticVoters, bootstrapServers, isStandalone }
}

function parseVoters(text: string): VoterConfig[] {
  return text
    .split(',')
    .filter(part => part.trim() !== '')
    .map(part => {
      const match = /^\s*(\d+)@(.*):(\d+)\s*$/.exec(part)
      if (match === null)
        throw wrongValue('controller.quorum.voters', `controller.quorum.voters must be a list of ID@HOST:PORT: ${part.trim()}`)
      return { nodeId: Number(match[1]), host: stripIpv6Brackets(match[2] ?? ''), port: Number(match[3]) }
    })
}

function parseEndpoints(name: string, text: string): { host: string; port: number }[] {
  return text
    .split(',')
    .filter(part => part.trim() !== '')
    .map(part => {
      const match = /^\s*(.+):(\d+)\s*$/.exec(part)
      if (match === null) throw wrongValue(name, `${name} must be a list of HOST:PORT: ${part.trim()}`)
      return { host: stripIpv6Brackets(match[1] ?? ''), port: Number(match[2]) }
    })
}

const stripIpv6Brackets = (host: string): string => host.replace(/^\[|\]$/g, '')

function parseRoles(text: string): NodeRoles {
  const roleNames = text.split(',').map(role => role.trim())
  const unknown = roleNames.find(role => role !== 'broker' && role !== 'controller')
  if (unknown !== undefined) throw wrongValue('process.roles', `process.roles must be broker, controller, or both: ${unknown}`)
  return { isBroker: roleNames.includes('broker'), isController: roleNames.includes('controller') }
}

/** With static voters, a node must be listed among them if it is a controller, and must not be listed otherwise. */
function checkVotersMatchRoles(voters: readonly VoterConfig[], roles: NodeRoles, nodeId: number): void {
  const isListed = voters.some(voter => voter.nodeId === nodeId)
  if (voters.length === 0 || isListed === roles.isController) return
  throw wrongValue(
    'controller.quorum.voters',
    roles.isController
      ? `node ${nodeId} is not among controller.quorum.voters: use process.roles=broker to join as a broker, or controller.quorum.bootstrap.servers instead to become a voter later`
      : `node ${nodeId} is among controller.quorum.voters, but process.roles=broker`,
  )
}
