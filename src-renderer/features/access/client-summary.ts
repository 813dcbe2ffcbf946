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

/** An attempt that is under way when a fault ends may still be rejected. Rejections within this time are attributed to the fault. */
const faultGraceMs = 1_000
/** A more recent rejection is described as "just now". */
const justNowMs = 2_000

/** A client that has never authenticated gets the time 0, which is before any rejection or fault. */
const getLastSignInMs = ({ lastSignInMs }: ClientView): number => lastSignInMs ?? 0

/** Whether the rejections began before an injected fault ended, and stopped when it did. */
function endedWithFault(injected: InjectedFaultView | null, { firstMs, lastMs }: NonNullable<ClientView['refusal']>): boolean {
  if (injected === null || injected.untilMs === null) return false
  return firstMs <= injected.untilMs && lastMs <= injected.untilMs + faultGraceMs
}

/** Whether the client has recently failed to authenticate, other than because of a fault that has since ended. */
export function isLockedOut(client: ClientView, injected: InjectedFaultView | null, nowMs: number): boolean {
  const { refusal } = client
  if (refusal?.step !== 'sign-in') return false
  const hasLastAttemptFailed = refusal.lastMs > getLastSignInMs(client)
  const isRecent = nowMs - refusal.lastMs < lockedOutForMs
  return hasLastAttemptFailed && isRecent && !endedWithFault(injected, refusal)
}

export function summarizeClient(client: ClientView, injected: InjectedFaultView | null, nowMs: number): ClientSummary {
  const { connections, refusal } = client
  if (refusal === null) return summarizeAcceptedClient(client, injected)
  const sinceRejectionMs = nowMs - refusal.lastMs
  const when = sinceRejectionMs < justNowMs ? 'just now' : formatAgo(refusal.lastMs, nowMs)
  const howOften = refusal.count === 1 ? 'once,' : `${plural(refusal.count, 'time')}, most recently`
  const rejectionText = `Rejected ${howOften} ${when}: ${refusal.reason}.`
  const hasEndedWithFault = endedWithFault(injected, refusal)
  const hasAuthenticatedSince = getLastSignInMs(client) > refusal.lastMs
  // A client that lacks a permission stays connected, so only the end of the fault shows that it has recovered.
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

/** Summarizes a client that has not been rejected. */
function summarizeAcceptedClient(client: ClientView, injected: InjectedFaultView | null): ClientSummary {
  const faultEffect = injected === null ? undefined : summarizeFaultEffect(client, injected)
  if (faultEffect !== undefined) return faultEffect
  return client.connections > 0
    ? { text: 'Connected, with no requests denied.', tone: 'good' }
    : { text: 'Disconnected.', tone: undefined }
}

/** Returns undefined if there is no effect to report. `backAtMs` is when the client first authenticated again after the fault began. */
function summarizeFaultEffect(client: ClientView, injected: InjectedFaultView): ClientSummary | undefined {
  const { mishap: fault, sinceMs, untilMs } = injected
  const { backAtMs, user } = client
  const wasDisconnected = disconnectsUser(fault, user)
  const isFaultActive = untilMs === null
  const hasAuthenticatedSinceFault = getLastSignInMs(client) >= sinceMs
  if (!hasAuthenticatedSinceFault) {
    if (!wasDisconnected) return undefined
    return {
      text: isFaultActive ? 'Lost its connections and has not authenticated again.' : 'Has not reconnected.',
      tone: 'warn',
    }
  }
  if (isFaultActive) {
    const skippedCheck = skippedCheckByFault[fault.kind]
    if (skippedCheck === undefined) return undefined
    return { text: `Connected anyway, because it does not verify ${skippedCheck}.`, tone: 'warn' }
  }
  const isBackAfterFault = wasDisconnected && backAtMs !== null && backAtMs >= untilMs
  return isBackAfterFault ? { text: `Reconnected after ${formatDuration(backAtMs - sinceMs)}.`, tone: 'good' } : undefined
}

/** What a client cannot be verifying, if it manages to connect while such a fault is active. */
const skippedCheckByFault: Readonly<Partial<Record<SecurityFaultView['kind'], string>>> = {
  'expired-certificate': 'the certificate',
  'wrong-host-name': 'the host name',
}

/** Certificate faults close all connections, a changed password closes those of its user, and a removed permission closes none. */
const disconnectsUser = (fault: SecurityFaultView, user: string): boolean =>
  fault.kind === 'changed-password' ? fault.user === user : fault.kind !== 'removed-permission'
