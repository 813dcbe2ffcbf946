// Follows a `kafka://` link. Anyone can write one, so it never leads to an unknown host or to another cluster without asking.
import { create } from 'zustand'
import type { ConnectionTestStep } from '../../../src-main/contract/views/app.ts'
import { type ClusterLink, parseClusterLink } from '../../../src-main/shared/cluster-link.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useConnections } from '../../common/cluster/connections.ts'
import { routeFromLink } from '../../navigation/link-route.ts'
import type { Route } from '../../navigation/pages.ts'
import { pageTitle } from '../../navigation/route.ts'
import { findConnectionId } from '../../navigation/tab-history.ts'
import { findActiveRoute, openUrl } from '../../navigation/tabs.ts'
import { showToast } from '../../widgets/dialogs/toasts.ts'
import { migrateLink } from '../migration/old-urls.ts'
import { type ClusterMatch, type KnownCluster, matchCluster } from './match-cluster.ts'

export interface LinkRequest extends ClusterMatch {
  readonly link: ClusterLink
  readonly title: string
  /** The regular expression that selects the topics, if the user has to see it before it runs. */
  readonly pattern: string | undefined
  /** Aborts when the user cancels, or follows another link. */
  readonly abort: AbortController
}

export type RequiredSecurity = NonNullable<ConnectionTestStep['required']>

interface PendingLink {
  readonly request?: LinkRequest
  readonly isConnecting?: boolean
  readonly problem?: string
  /** The security that the link's address requires, so that a temporary connection cannot open it. */
  readonly required?: RequiredSecurity
}

/** The link that `LinkDialog` is asking about. */
export const usePendingLink = create<PendingLink>(() => ({}))

export function closeLink(): void {
  usePendingLink.getState().request?.abort.abort()
  usePendingLink.setState({}, true)
}

/** Returns the link and the page that it shows, in no connection yet. */
function readLink(text: string): { readonly link: ClusterLink; readonly route: Route } | { readonly problem: string } {
  const parsed = parseClusterLink(text)
  if ('problem' in parsed) return { problem: `${parsed.problem.charAt(0).toUpperCase()}${parsed.problem.slice(1)}.` }
  const link = migrateLink(parsed)
  const route = routeFromLink(link, 'linked')
  return route === undefined ? { problem: 'A link cannot open this page.' } : { link, route }
}

/** The label and the hint of a link in the palette. */
export function describeLink(text: string): { readonly label: string; readonly hint: string } {
  const read = readLink(text)
  if ('problem' in read) return { label: 'Invalid link', hint: read.problem }
  return { label: `Open ${pageTitle(read.route)}`, hint: read.link.bootstrap.join(', ') }
}

const showProblem = (detail: string) => showToast({ level: 'error', title: 'Could not open the link', detail })

/** A folder's pattern, such as `shop\..*`, is only a prefix. */
const isPrefixPattern = (pattern: string): boolean => /^(?:[\w-]|\\\.)*(?:\.\*)?$/.test(pattern)

export async function followLink(text: string): Promise<void> {
  const read = readLink(text)
  if ('problem' in read) return showProblem(read.problem)
  const { link, route } = read
  const connections = await listKnownClusters().catch((error: unknown) => showProblem(failureOf(error).message))
  if (connections === undefined) return
  const active = findActiveRoute()
  const match = matchCluster(link, connections, active && findConnectionId(active))
  const topics = route.kind === 'messages' ? route.topics : undefined
  const pattern = topics?.kind === 'pattern' && !isPrefixPattern(topics.pattern) ? topics.pattern : undefined
  const request = { ...match, link, title: pageTitle(route), pattern, abort: new AbortController() }
  closeLink()
  if (match.chosen !== undefined && pattern === undefined) await openLinkIn(request, match.chosen)
  else usePendingLink.setState({ request })
}

async function listKnownClusters(): Promise<KnownCluster[]> {
  const clusterIds = await bridge.call('connections.clusterIds', undefined)
  return useConnections
    .getState()
    .connections.filter(({ kind }) => kind === 'local' || kind === 'foreign')
    .map(view => ({ ...view, clusterId: clusterIds[view.id] }))
}

/** Without a connection, this adds a read-only one to the link's address, which lasts until the app quits. */
export async function openLinkIn(request: LinkRequest, known: Pick<KnownCluster, 'id' | 'clusterId'> | undefined): Promise<void> {
  const { link, abort } = request
  try {
    // A connection is pinned to its cluster id, so a known one needs no check.
    const isVerified = known?.clusterId !== undefined
    if (!isVerified) usePendingLink.setState({ request, isConnecting: true }, true)
    const required = known === undefined ? await findRequiredSecurity(link, abort.signal) : undefined
    if (abort.signal.aborted) return
    if (required !== undefined) return usePendingLink.setState({ request, required }, true)
    const connection = known?.id ?? (await addTemporaryConnection(link))
    const problem = isVerified ? undefined : await checkCluster(connection, link, abort.signal)
    if (problem !== undefined && known === undefined) await bridge.call('connections.remove', { connection })
    if (abort.signal.aborted) return
    if (problem !== undefined) return usePendingLink.setState({ request, problem }, true)
    closeLink()
    const route = routeFromLink(link, connection)
    if (route !== undefined) openUrl(route)
  } catch (error) {
    if (!abort.signal.aborted) usePendingLink.setState({ request, problem: failureOf(error).message }, true)
  }
}

/** A client without TLS or SASL would retry until its timeout, whereas the connection test names the cause at once. */
async function findRequiredSecurity({ bootstrap }: ClusterLink, signal: AbortSignal): Promise<RequiredSecurity | undefined> {
  const steps = await bridge.call('connections.test', { bootstrap: [...bootstrap] }, signal)
  return steps.find(step => step.required !== undefined)?.required
}

async function addTemporaryConnection({ bootstrap }: ClusterLink): Promise<string> {
  const name = bootstrap[0]?.slice(0, 100) ?? ''
  return (await bridge.call('connections.add', { name, bootstrap: [...bootstrap], readOnly: true, isKept: false })).id
}

/** Returns why the connection cannot show the link, if it cannot. */
async function checkCluster(connection: string, link: ClusterLink, signal: AbortSignal): Promise<string | undefined> {
  try {
    const clusterId = await bridge.call('connections.identify', { connection }, signal)
    if (link.clusterId === null || clusterId === link.clusterId) return undefined
    return 'That is a different cluster from the one that this link is for, so it has different records.'
  } catch (error) {
    return `Could not connect: ${failureOf(error).message}`
  }
}
