// Diagnoses the authentication and authorization failures of the local cluster's clients. Each result is a `Draft` of a finding. A draft
// with `harm` is reported as a problem. Without it, it is only a risk, and `harmless` tells the user when to ignore it.
import { closedDuringHandshake, manySilentConnections } from '../../../broker-core/kafka/env/network.ts'
import { internalClientIds } from '../../admin/brokers/permissions.ts'
import type { ClientView, RefusalView } from '../../contract/views/local-cluster.ts'
import type { ClusterState, SecurityFault } from './cluster-state.ts'
import { type Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { formatTimes } from '../wording.ts'
import { closeIfEnded, isOpen, notRecovered } from '../lifetime.ts'

/** Requests that were in flight when a fault ended may still be rejected for this long. */
const inFlightGraceMs = 1_000

/** The client ids of this app. `internalClientIds` are those of the cluster's own clients. */
const ownClientIds = /^brokerbench($|-)/

/** These findings are about access to the cluster as a whole, rather than about one group or topic. */
const about = { kind: 'access' } as const

/** Finds the clients that the local cluster rejects. An active fault is listed first, since it causes the rejections. */
export function checkAccess({ access, local, nowMs }: ClusterState): Draft[] {
  const fault = local?.securityFault
  const rejections = access ? listRejections(access, nowMs) : []
  return fault === undefined ? rejections : [describeFault(fault, rejections.filter(isOpen)), ...rejections]
}

type Access = NonNullable<ClusterState['access']>

function listRejections(access: Access, nowMs: number): Draft[] {
  const fromMs = findReportingStartMs(access)
  const authenticationFailures = access.clients.flatMap(client => {
    const isOwnClient = ownClientIds.test(client.clientId) || internalClientIds.test(client.clientId)
    // A client that cannot authenticate has no connection, so only its attempts show that it is still there.
    const drafts = describeAuthenticationFailure(client, fromMs).map(it => closeIfEnded(it, nowMs, it.lastMs))
    // The cluster's own clients can be rejected for a moment while its security changes, which is not worth remembering.
    return isOwnClient ? drafts.filter(isOpen) : drafts
  })
  // Ignore the app's own clients, which probe their permissions by trying.
  const deniedOperations = access.refused.filter(it => it.lastMs > fromMs && !ownClientIds.test(it.clientId))
  const denials = deniedOperations.map(denial => {
    const connected = access.clients.find(it => it.clientId === denial.clientId && it.host === denial.host && it.connections > 0)
    return closeIfEnded(describeDeniedOperation(denial, connected?.lastSignInMs ?? 0), nowMs, connected ? null : denial.lastMs)
  })
  return [...authenticationFailures, ...denials]
}

/** Returns the time after which rejections are reported. Once an injected security fault has ended, those that it caused are ignored. */
function findReportingStartMs({ rehearsal: latestFault }: Access): number {
  const faultEndMs = latestFault?.untilMs ?? null
  return faultEndMs === null ? 0 : faultEndMs + inFlightGraceMs
}

function describeFault({ fault, sentence, startedAtMs }: SecurityFault, rejections: readonly Draft[]): Draft {
  const common = { cure: 'End the fault.', sinceMs: startedAtMs, about } as const
  const faultClause = `${sentence.charAt(0).toLowerCase()}${sentence.slice(1)}`
  if (fault.certificate !== undefined)
    return {
      ...common,
      id: 'nobody-signs-in',
      harm: Harm.fromState('access-denied', [fault]),
      sentence: `No client can authenticate: ${faultClause}`,
      evidence: 'A fault is active. Only clients that do not verify the certificate can use the secure address.',
    }
  const evidence = rejections.length > 0 ? 'Applications are being rejected.' : 'No application has been rejected recently.'
  return {
    ...common,
    id: 'security-fault',
    harm: Harm.fromState('access-denied', rejections),
    harmless: 'This is expected while you test with this fault.',
    sentence: `Active fault: ${faultClause}`,
    evidence,
  }
}

/** Returns a draft if the client's latest rejection was a failed authentication after `fromMs`, and it has not authenticated since. */
function describeAuthenticationFailure({ clientId, host, lastSignInMs, refusal, user }: ClientView, fromMs: number): Draft[] {
  if (refusal?.step !== 'sign-in' || refusal.lastMs <= fromMs) return []
  const hasAuthenticatedSince = lastSignInMs !== null && lastSignInMs >= refusal.lastMs
  if (hasAuthenticatedSince) return []
  const name = clientId === '' ? user : clientId
  const isAnonymous = name === ''
  // From "the client ended the connection …: it may not trust …", this extracts "ended the connection …".
  const cause = /^the client ([^:;]+)/.exec(refusal.reason)?.[1] ?? 'cannot connect'
  const failure = isAnonymous ? `A client at ${host} ${cause}` : `${name} cannot authenticate`
  const asUser = clientId !== '' && user !== '' ? ` as ${user}` : ''
  const onListener = isAnonymous && refusal.listener ? ` on the listener ${refusal.listener}` : ''
  const mayBeHealthCheck = refusal.reason.startsWith(closedDuringHandshake) || refusal.reason === manySilentConnections
  return [
    {
      id: 'sign-in-refused',
      // `of` tells findings with the same id apart. Anonymous clients on one host differ only in the reason.
      of: JSON.stringify([host, clientId, user, isAnonymous ? refusal.reason : '']),
      harm: mayBeHealthCheck ? undefined : Harm.fromState('access-denied', [refusal]),
      harmless: 'This is harmless if it is a health check or a port scan.',
      clients: clientId === '' ? [] : [clientId],
      sentence: `${failure}${asUser}.`,
      evidence: `It failed ${formatTimes(refusal.count)}${onListener}: ${refusal.reason}.`,
      cure: 'Compare its address and security settings with those on the Access page.',
      sinceMs: refusal.firstMs,
      lastMs: refusal.lastMs,
      occurrences: refusal.count,
      recovery: notRecovered,
      about,
    },
  ]
}

/** The brokers forget a denial once an ACL allows the operation. A client that authenticates again may no longer need it. */
function describeDeniedOperation(refusal: RefusalView, lastSignInMs: number): Draft {
  const { clientId, count, firstMs, host, isDenied: hasDenyAcl, operation, principal, resource, resourceType } = refusal
  const toWords = (name: string) => name.toLowerCase().replaceAll('_', ' ')
  return {
    id: 'permission-refused',
    of: JSON.stringify([principal, operation, resourceType, resource, host]),
    harm: Harm.fromState('access-denied', [refusal]),
    clients: clientId === '' ? [] : [clientId],
    groups: resourceType === 'GROUP' ? [resource] : [],
    topics: resourceType === 'TOPIC' ? [resource] : [],
    sentence: `${principal.replace(/^User:/, '')} has no permission to ${toWords(operation)} the ${toWords(resourceType)} ${resource}.`,
    evidence: `${clientId === '' ? `A client at ${host}` : clientId} was denied ${formatTimes(count)}.`,
    cure: hasDenyAcl
      ? 'An ACL denies it. If that is a mistake, delete that ACL.'
      : 'If it needs that, add an ACL that allows it.',
    sinceMs: firstMs,
    lastMs: refusal.lastMs,
    occurrences: count,
    recovery: { kind: 'intermittent', lastSuccessMs: lastSignInMs },
    about,
  }
}
