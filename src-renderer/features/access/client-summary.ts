// Summarizes how one client of the secured local cluster is doing, in a sentence such as "Reconnected after 3 s."
// `injected` is the security fault, such as an expired certificate, that is active (`untilMs` is null) or was active last.
// `refusal` is the client's last rejection. Its `step` says what failed: authentication (`sign-in`) or authorization (`permission`).
import type { ClientView, SecurityFaultView, InjectedFaultView } from '../../../src-main/contract/views/local-cluster.ts'
import { formatAgo, formatDuration, plural } from '../../../src-main/shared/text/numbers.ts'
import type { Tone } from '../../widgets/display/tone.ts'

/** A short summary of a client's authentication and authorization history. */
export interface ClientSummary {
  readonly text: string
  readonly tone: Tone | undefined
}

/** A client that is silent for longer has stopped retrying: librdkafka backs off for up to 10 s between attempts. */
const retryTimeoutMs = 15_000
/** A failed authentication counts as recent for this long. */
const lockedOutForMs = 4 * retryTimeoutMs

/** Whether the rejections began before an injected fault ended, and stopped within a second of its end. */
function endedWithFault(injected: InjectedFaultView | null, { firstMs, lastMs }: NonNullable<ClientView['refusal']>): boolean {
  const untilMs = injected?.untilMs ?? Number.NEGATIVE_INFINITY
  return firstMs <= untilMs && lastMs <= untilMs + 1_000
}

/** Whether the client has recently failed to authenticate, other than because of a fault that has since ended. */
export const isLockedOut = ({ lastSignInMs, refusal }: ClientView, injected: InjectedFaultView | null, nowMs: number): boolean =>
  refusal?.step === 'sign-in' &&
  refusal.lastMs > (lastSignInMs ?? 0) &&
  nowMs - refusal.lastMs < lockedOutForMs &&
  !endedWithFault(injected, refusal)

export function summarizeClient(client: ClientView, injected: InjectedFaultView | null, nowMs: number): ClientSummary {
  const { connections, lastSignInMs, refusal } = client
  if (refusal === null) return summarizeAcceptedClient(client, injected)
  const sinceRejectionMs = nowMs - refusal.lastMs
  const when = sinceRejectionMs < 2_000 ? 'just now' : formatAgo(refusal.lastMs, nowMs)
  const howOften = refusal.count === 1 ? 'once,' : `${plural(refusal.count, 'time')}, most recently`
  const rejectionText = `Rejected ${howOften} ${when}: ${refusal.reason}.`
  const hasEndedWithFault = endedWithFault(injected, refusal)
  const hasAuthenticatedSince = (lastSignInMs ?? 0) > refusal.lastMs
  const hasRecovered = connections > 0 && (refusal.step === 'permission' ? hasEndedWithFault : hasAuthenticatedSince)
  if (hasRecovered)
    return { text: `${refusal.step === 'permission' ? 'Connected' : 'Reconnected'}. ${rejectionText}`, tone: 'good' }
  // An anonymous client cannot be recognized when it reconnects.
  if (hasEndedWithFault && client.user === '') return { text: `Exited during the fault. ${rejectionText}`, tone: undefined }
  if (hasEndedWithFault) return { text: `Has not reconnected. ${rejectionText}`, tone: 'warn' }
  return { text: `${rejectionText}${describeRetries(refusal.count, sinceRejectionMs)}`, tone: 'bad' }
}

function describeRetries(rejectionCount: number, sinceRejectionMs: number): string {
  if (sinceRejectionMs >= retryTimeoutMs) return ' No longer retrying.'
  return rejectionCount > 1 ? ' Still retrying.' : ''
}

/** Summarizes a client that has not been rejected. `backAtMs` is when it first authenticated again after the fault began. */
function summarizeAcceptedClient(
  { backAtMs, connections, lastSignInMs, user }: ClientView,
  injected: InjectedFaultView | null,
): ClientSummary {
  const hasAuthenticatedSinceFault = injected !== null && (lastSignInMs ?? 0) >= injected.sinceMs
  const wasCutOff = injected !== null && !hasAuthenticatedSinceFault && disconnectsUser(injected.mishap, user)
  if (wasCutOff && injected.untilMs === null)
    return { text: 'Lost its connections and has not authenticated again.', tone: 'warn' }
  if (wasCutOff) return { text: 'Has not reconnected.', tone: 'warn' }
  const isBackAfterFault = injected !== null && backAtMs !== null && backAtMs >= (injected.untilMs ?? Number.POSITIVE_INFINITY)
  if (isBackAfterFault && disconnectsUser(injected.mishap, user))
    return { text: `Reconnected after ${formatDuration(backAtMs - injected.sinceMs)}.`, tone: 'good' }
  const skippedCheck =
    injected?.untilMs === null && hasAuthenticatedSinceFault ? skippedCheckByFault[injected.mishap.kind] : undefined
  if (skippedCheck !== undefined) return { text: `Connected anyway, because it does not verify ${skippedCheck}.`, tone: 'warn' }
  return connections > 0
    ? { text: 'Connected, with no requests denied.', tone: 'good' }
    : { text: 'Disconnected.', tone: undefined }
}

/** What a client cannot be verifying, if it manages to connect while such a fault is active. */
const skippedCheckByFault: Readonly<Partial<Record<SecurityFaultView['kind'], string>>> = {
  'expired-certificate': 'the certificate',
  'wrong-host-name': 'the host name',
}

/** Certificate faults close all connections, a changed password closes those of its user, and a removed permission closes none. */
const disconnectsUser = (fault: SecurityFaultView, user: string): boolean =>
  fault.kind === 'changed-password' ? fault.user === user : fault.kind !== 'removed-permission'
