import { protocolOf } from '../../../broker-core/broker/config/security-protocol.ts'
import { FailureError } from '../../contract/failure.ts'
import { type AddedBroker, type ClusterShape, membersOf } from '../cluster-shape.ts'
import type { DataDirectory } from '../data/data-directory.ts'
import { hasSecuredFormat, securedFormat } from '../data/directory-format.ts'
import { chooseAddedPorts, type IsPortFree } from '../port-choice.ts'
import { type ClusterSecurity, prepareSecurity, savedSecurity, securityFileOf, type SecurityRequest } from './cluster-security.ts'
import { defaultListenerOptions, type ListenerOptions } from './listener-options.ts'
import { listLocalListeners } from './secured-properties.ts'

export interface SecuringParts {
  readonly directory: Pick<DataDirectory, 'file' | 'remember'>
  readonly isFree: IsPortFree
  readonly warn: (problem: string) => void
  readonly nowMs: () => number
}

/**
 * Secures the data directory, or changes its security settings. The format is upgraded first, so that a crash cannot leave a secured
 * directory that an older release would open. Throws FailureError if authentication cannot be enforced on every listener.
 */
export async function secureDirectory(
  shape: ClusterShape,
  request: SecurityRequest,
  parts: SecuringParts,
): Promise<ClusterSecurity> {
  const { dataDirectory, host } = shape
  const { directory, warn } = parts
  if (!hasSecuredFormat(directory.file)) directory.remember({ ...securedFormat, isSecuring: true })
  // If the file is lost while the cluster is running, its settings are still in memory.
  const saved = savedSecurity(dataDirectory, warn) ?? shape.security
  const isLost = saved === undefined && directory.file.isSecuring !== true
  if (isLost) warn(lostSecurity(dataDirectory))
  // Fail closed: without the file, it is unknown whether the plaintext listener required authentication.
  const isPlainClosed = request.isPlainClosed ?? (isLost || saved?.isPlainClosed === true)
  const listener = shape.security?.listener ?? request.listener ?? defaultListenerOptions
  if (isPlainClosed) refuseOpenListeners(shape.overrides, listener)
  const ports = await securedPorts(shape, saved?.ports ?? {}, saved?.isReachable === true ? '0.0.0.0' : host, parts.isFree)
  const security = await prepareSecurity(
    { dataDirectory, host, ports, saved, nowMs: parts.nowMs() },
    { ...request, isPlainClosed, listener },
  )
  directory.remember({ isSecuring: undefined })
  return security
}

const lostSecurity = (dataDirectory: string): string =>
  `${securityFileOf(dataDirectory)} was missing or damaged, so the plain listener is closed. On the Access page, set new passwords for admin and app, and open the plain listener if you need it`

/** `--override` takes precedence over our properties, so it could leave a listener without authentication. */
function refuseOpenListeners(overrides: ClusterShape['overrides'], listener: ListenerOptions): void {
  const property = 'listener.security.protocol.map'
  if (overrides[property] === undefined) return
  const open = listLocalListeners(listener).find(name => !protocolOf(new Map(Object.entries(overrides)), name).startsWith('SASL'))
  if (open === undefined) return
  const message = `authentication cannot be required while --override ${property} leaves ${open} unauthenticated: start without it`
  throw new FailureError({ code: 'REFUSED', message })
}

/** Ports that are already open are kept. Other brokers get their port from the last run, or the next free one above all client ports. */
async function securedPorts(
  shape: ClusterShape,
  lastRun: ClusterSecurity['ports'],
  host: string,
  isFree: IsPortFree,
): Promise<ClusterSecurity['ports']> {
  const { controllerPorts, security } = shape
  const members = membersOf(shape)
  const missing = members.filter(({ brokerId }) => security?.ports[brokerId] === undefined)
  const taken = [...members.map(({ port }) => port), ...Object.values(security?.ports ?? {})]
  const remembered = missing.map(({ brokerId }) => lastRun[brokerId])
  const chosen = await chooseAddedPorts(host, taken, remembered, async (address, port) =>
    controllerPorts.includes(port) ? false : await isFree(address, port),
  )
  const portOf = (member: AddedBroker) => security?.ports[member.brokerId] ?? (chosen[missing.indexOf(member)] as number)
  return Object.fromEntries(members.map(member => [member.brokerId, portOf(member)]))
}
