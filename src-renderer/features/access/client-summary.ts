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

/** Whether the rejections stopped when an injected fault ended. */
function endedWithFault(injected: InjectedFaultView | null, { firstMs, lastMs }: NonNullable<ClientView['refusal']>): boolean {
  const untilMs = injected?.untilMs ?? Number.NEGATIVE_INFINITY
  return firstMs <= untilMs && lastMs <= untilMs + 1_000
}

/** Whether the client has recently failed to authenticate, other than because of a fault that has since ended. */
export const isLockedOut = ({ lastSignInMs, refusal }: ClientView, injected: InjectedFaultView | null, nowMs: number): boolean =>
  refusal?.step === 'sign-in' &&
  refusal.lastMs > (lastSignInMs ?? 0) &&
  nowMs - refusal.lastMs < 4 * retryTimeoutMs &&
  !endedWithFault(injected, refusal)

export function summarizeClient(client: ClientView, injected: InjectedFaultView | null, nowMs: number): ClientSummary {
  const { connections, lastSignInMs, refusal } = client
  if (refusal === null) return summarizeAcceptedClient(client, injected)
  const when = nowMs - refusal.lastMs < 2_000 ? 'just now' : formatAgo(refusal.lastMs, nowMs)
  const refused = `Rejected ${refusal.count === 1 ? 'once,' : `${plural(refusal.count, 'time')}, most recently`} ${when}: ${refusal.reason}.`
  const isOver = endedWithFault(injected, refusal)
  const isBack = connections > 0 && (refusal.step === 'permission' ? isOver : (lastSignInMs ?? 0) > refusal.lastMs)
  if (isBack) return { text: `${refusal.step === 'permission' ? 'Connected' : 'Reconnected'}. ${refused}`, tone: 'good' }
  // An anonymous client cannot be recognized when it reconnects.
  if (isOver && client.user === '') return { text: `Exited during the fault. ${refused}`, tone: undefined }
  if (isOver) return { text: `Has not reconnected. ${refused}`, tone: 'warn' }
  const isTrying = refusal.count > 1 && nowMs - refusal.lastMs < retryTimeoutMs
  const then = isTrying ? ' Still retrying.' : nowMs - refusal.lastMs < retryTimeoutMs ? '' : ' No longer retrying.'
  return { text: `${refused}${then}`, tone: 'bad' }
}

function summarizeAcceptedClient(
  { backAtMs, connections, lastSignInMs, user }: ClientView,
  injected: InjectedFaultView | null,
): ClientSummary {
  const isNew = injected !== null && (lastSignInMs ?? 0) >= injected.sinceMs
  const wasCutOff = injected !== null && !isNew && disconnects(injected.mishap, user)
  if (wasCutOff && injected.untilMs === null)
    return { text: 'Lost its connections and has not authenticated again.', tone: 'warn' }
  if (wasCutOff) return { text: 'Has not reconnected.', tone: 'warn' }
  const isBack = injected !== null && backAtMs !== null && backAtMs >= (injected.untilMs ?? Number.POSITIVE_INFINITY)
  if (isBack && disconnects(injected.mishap, user))
    return { text: `Reconnected after ${formatDuration(backAtMs - injected.sinceMs)}.`, tone: 'good' }
  const unchecked = injected?.untilMs === null && isNew ? uncheckedBy[injected.mishap.kind] : undefined
  if (unchecked !== undefined) return { text: `Connected anyway, because it does not verify ${unchecked}.`, tone: 'warn' }
  return connections > 0
    ? { text: 'Connected, with no requests denied.', tone: 'good' }
    : { text: 'Disconnected.', tone: undefined }
}

const uncheckedBy: Readonly<Partial<Record<SecurityFaultView['kind'], string>>> = {
  'expired-certificate': 'the certificate',
  'wrong-host-name': 'the host name',
}

const disconnects = (fault: SecurityFaultView, user: string): boolean =>
  fault.kind === 'changed-password' ? fault.user === user : fault.kind !== 'removed-permission'
