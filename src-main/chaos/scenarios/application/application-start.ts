// Waits until the user's application, which has just been started, is ready for a failure scenario. The application is not asked: it
// counts as working once the brokers have seen it produce or fetch.
import { matchesClient } from '../../../../broker-core/traffic/faults/fault.ts'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import { durationText } from '../../../shared/text/amounts.ts'
import type { HostTraffic } from '../../../local-cluster/host-traffic.ts'

/** Frameworks connect some time before they start working. After this long, a connected application is assumed to be working. */
const workTimeoutMs = 10_000
const workingApis = new Set(['Produce', 'Fetch', 'ShareFetch'])

interface StartOptions {
  /** Reports the clients that the brokers have seen, and the APIs that each has called. */
  readonly traffic: Pick<HostTraffic, 'activity'>
  /** How long the application may take to connect. */
  readonly startTimeoutMs: number
  /** Says how the application has exited, such as "with status 1". Returns undefined while it is running. */
  readonly getExitText: () => string | undefined
}

/** Waits until the application produces or fetches, or has been connected for `workTimeoutMs`. Throws if it exits or never connects. */
export async function waitUntilApplicationWorks(
  tools: { readonly signal: AbortSignal },
  { traffic, startTimeoutMs, getExitText }: StartOptions,
): Promise<void> {
  const startMs = Date.now()
  let connectedAtMs: number | undefined
  const poll = async (): Promise<'working' | undefined> => {
    const exitText = getExitText()
    const nowMs = Date.now()
    const clients = await listApplicationClients(traffic)
    if (exitText !== undefined) throw new Error(`the application exited ${exitText} before the timeline began`)
    if (clients.length === 0 && nowMs - startMs > startTimeoutMs) throw createNotConnectedError(startTimeoutMs)
    if (clients.length > 0) connectedAtMs ??= nowMs
    const hasProducedOrFetched = clients.some(client => client.apis.some(({ api }) => workingApis.has(api)))
    const isAssumedWorking = connectedAtMs !== undefined && nowMs - connectedAtMs > workTimeoutMs
    return hasProducedOrFetched || isAssumedWorking ? 'working' : undefined
  }
  // `waitFor` repeats the poll until its result is defined. It needs no timeout, because the poll has its own.
  const noTimeoutMs = Number.POSITIVE_INFINITY
  await waitFor(tools, 'the application', poll, noTimeoutMs)
}

/** Lists the clients that the brokers have seen, except Brokerbench's own. */
async function listApplicationClients(traffic: StartOptions['traffic']) {
  const { clients } = await traffic.activity('all')
  // `matchesClient` without a pattern for the client id accepts all clients but Brokerbench's.
  const noPattern = undefined
  return clients.filter(it => matchesClient(noPattern, it.clientId))
}

const createNotConnectedError = (startTimeoutMs: number): Error =>
  new Error(
    `the application did not connect within ${durationText(startTimeoutMs)}. It finds the brokers in KAFKA_BOOTSTRAP_SERVERS; --wait gives it more time`,
  )
