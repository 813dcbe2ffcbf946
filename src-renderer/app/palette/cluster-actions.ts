// Lists the command palette's actions for a whole cluster. `pageAction(texts, page, action, subject)` opens a page and triggers an action
// on it, such as a dialog. `callAction` opens a page and calls the main process. `onlyIf` returns its actions, or an empty list.
import type { SampleShopView } from '../../../src-main/contract/views/cluster.ts'
import type { LocalBrokerView, LocalClusterView } from '../../../src-main/contract/views/local-cluster.ts'
import type { ListedSnapshot } from '../../../src-main/contract/views/snapshots.ts'
import { bridge } from '../../bridge/bridge.ts'
import { endFaults } from '../../common/faults/fault-state.ts'
import { brokerActions, unavailableReason } from '../../features/overview/broker-actions.ts'
import { showClientCode } from '../../features/overview/use-first-steps.ts'
import { editConnection } from '../../navigation/page-actions.ts'
import { actionTexts } from './action-texts.ts'
import { callAction, onlyIf, navigateAction, pageAction, type Action, type Target } from './palette-actions.ts'

/** The state that determines which actions a cluster currently offers. */
export interface ClusterContext extends Target {
  /** Undefined for every cluster but the local one. */
  readonly local: LocalClusterView | undefined
  /** Whether the local cluster has TLS and authentication enabled. Undefined until that has loaded. */
  readonly isSecured: boolean | undefined
  readonly hasConnect: boolean
  readonly hasRegistry: boolean
  /** The sample shop is the built-in demo application. `isReading` is false while its consumers are paused. */
  readonly shop: Pick<SampleShopView, 'state' | 'isReading' | 'topics'> | undefined
  /** The snapshots of the local cluster, newest first. */
  readonly snapshots: readonly Pick<ListedSnapshot, 'name'>[]
}

/** The most common actions, which the palette lists before the user types. */
export function commonActions({ connection, isWritable, hasConnect, local, shop }: ClusterContext): Action[] {
  const startShop = () => bridge.call('sampleShop.start', { connection })
  return [
    ...onlyIf(isWritable, pageAction(actionTexts.createTopic, { kind: 'topics', connection }, 'create-topic')),
    ...onlyIf(isWritable && hasConnect, pageAction(actionTexts.addConnector, { kind: 'connect', connection }, 'add-connector')),
    ...onlyIf(
      local !== undefined && shop?.state !== 'running',
      callAction(actionTexts.startShop, { kind: 'overview', connection }, startShop),
    ),
    { ...actionTexts.clientCode, run: () => showClientCode(connection) },
    { ...actionTexts.editConnection, run: () => editConnection(connection) },
  ]
}

/** All other cluster-wide actions. Destructive ones open their page's confirmation dialog. */
export function otherActions(context: ClusterContext): Action[] {
  const { connection, isWritable, hasRegistry, local } = context
  if (!isWritable) return [...faultActions(context), ...snapshotActions(context)]
  return [
    ...faultActions(context),
    ...snapshotActions(context),
    ...(local === undefined ? [] : [...localActions(connection, local), ...securityActions(context)]),
    ...shopActions(context),
    ...accessActions(connection),
    pageAction(actionTexts.electLeaders, { kind: 'overview', connection }, 'elect-leaders'),
    pageAction(actionTexts.newGroup, { kind: 'groups', connection }, 'new-group'),
    ...onlyIf(hasRegistry, pageAction(actionTexts.addSchema, { kind: 'schemas', connection }, 'add-schema')),
    pageAction(actionTexts.abortTransaction, { kind: 'transactions', connection }, 'abort-transaction'),
  ]
}

/** Fault injection is offered for read-only connections too. There, it only affects the clients that connect through the app's proxy. */
function faultActions({ connection, local }: ClusterContext): Action[] {
  const page = { kind: 'faults', connection } as const
  return [
    pageAction(actionTexts.addFault, page, 'add-fault'),
    { ...actionTexts.endFaults, run: () => endFaults(connection) },
    ...onlyIf(local !== undefined, pageAction(actionTexts.runScenario, { kind: 'scenarios', connection }, 'choose-scenario')),
  ]
}

/** Snapshots exist only for the local cluster. A slice, which is an excerpt of a cluster's data, can be taken from any cluster. */
function snapshotActions({ connection, local, snapshots }: ClusterContext): Action[] {
  const page = { kind: 'snapshots', connection } as const
  const slices = { kind: 'slices', connection } as const
  const localOnlyActions = [
    pageAction(actionTexts.saveState, page, 'save-state'),
    pageAction(actionTexts.restoreLatest, page, 'restore-snapshot'),
    ...snapshots.map(({ name }) => pageAction(actionTexts.restore(name), page, 'restore-snapshot', name)),
    pageAction(actionTexts.openBundle, slices, 'open-bundle'),
  ]
  return [pageAction(actionTexts.takeSlice, slices, 'take-slice'), ...onlyIf(local !== undefined, ...localOnlyActions)]
}

function localActions(connection: string, local: LocalClusterView): Action[] {
  const overview = { kind: 'overview', connection } as const
  const hasStoppedBroker = local.brokers.some(({ state }) => state === 'stopped' || state === 'failed')
  return [
    ...local.brokers.flatMap(broker => singleBrokerActions(connection, broker)),
    ...onlyIf(
      hasStoppedBroker,
      callAction(actionTexts.startCluster, overview, () => bridge.call('local.start', undefined)),
    ),
    ...onlyIf(
      local.state === 'running',
      pageAction(actionTexts.addBroker, overview, 'add-broker'),
      pageAction(actionTexts.stopCluster, overview, 'stop-cluster'),
    ),
    pageAction(actionTexts.resetCluster, { kind: 'settings' }, 'reset-cluster'),
    { ...navigateAction(actionTexts.serverProperties, { kind: 'settings' }), region: 'Server properties' },
  ]
}

function singleBrokerActions(connection: string, { brokerId, state, isVoter }: LocalBrokerView): Action[] {
  const overview = { kind: 'overview', connection } as const
  return [
    ...brokerActions
      .filter(({ verb }) => unavailableReason(verb, brokerId, state) === undefined)
      .map(({ verb, hint }) =>
        pageAction({ label: actionTexts.onBroker(verb, brokerId), hint }, overview, 'control-broker', `${verb} ${brokerId}`),
      ),
    ...onlyIf(!isVoter, pageAction(actionTexts.retire(brokerId), overview, 'retire-broker', String(brokerId))),
    pageAction(actionTexts.emptyDisk(brokerId), overview, 'empty-broker', String(brokerId)),
  ]
}

function shopActions({ connection, shop }: ClusterContext): Action[] {
  if (shop === undefined) return []
  const overview = { kind: 'overview', connection } as const
  const toggleConsumers = () => bridge.call('sampleShop.read', { connection, isReading: !shop.isReading })
  return [
    ...onlyIf(
      shop.state === 'running',
      callAction(shop.isReading ? actionTexts.pauseShop : actionTexts.resumeShop, overview, toggleConsumers),
    ),
    ...onlyIf(shop.topics.length > 0, pageAction(actionTexts.deleteShop, overview, 'delete-shop')),
  ]
}

/** Until the cluster is secured, the actions that need security open the page that offers to secure it. */
function securityActions({ connection, isSecured }: ClusterContext): Action[] {
  const access = { kind: 'access', connection } as const
  if (isSecured === undefined) return []
  if (!isSecured)
    return [
      pageAction(actionTexts.secure, access, 'secure-cluster'),
      ...[actionTexts.learn, actionTexts.securityFault].map(({ label }) =>
        navigateAction({ label, hint: actionTexts.secureFirst }, access),
      ),
    ]
  return [
    pageAction(actionTexts.learn, access, 'learn'),
    pageAction(actionTexts.securityFault, { kind: 'faults', connection }, 'add-security-fault'),
    pageAction(actionTexts.secureSettings, access, 'show-client-settings'),
    pageAction(actionTexts.plainListener, access, 'toggle-plaintext'),
  ]
}

function accessActions(connection: string): Action[] {
  const access = { kind: 'access', connection } as const
  return [
    pageAction(actionTexts.addAcl, access, 'add-acl'),
    pageAction(actionTexts.addUser, access, 'add-user'),
    pageAction(actionTexts.addQuota, access, 'add-quota'),
    pageAction(actionTexts.addToken, access, 'add-token'),
  ]
}
