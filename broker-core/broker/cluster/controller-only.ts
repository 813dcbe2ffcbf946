import { Traffic } from '../../traffic/traffic.ts'
import type { Env } from '../../kafka/env/env.ts'
import type { BrokerLayers } from '../server/config-layers.ts'
import { createDispatch, type Dispatch } from '../server/dispatch.ts'
import { brokerFailure, failureText } from './broker-failure.ts'
import { ConnectionLimits } from '../server/quotas/connection-limits.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { RunningBroker } from './broker.ts'
import { controllerListenerHandlers } from './handlers-list.ts'
import { openControllerListener } from './listener-pair.ts'
import { decideSettings } from '../controller/decisions/cluster-settings.ts'
import { emptyImage } from '../controller/image.ts'
import { accessChecks, brokerSecurity } from '../security/broker-security.ts'
import { metadataNode, type MetadataNode } from './metadata-node.ts'
import { readStoredConfigs } from '../metadata-log/stored-configs.ts'
import { watchKeyStoreConfigs } from './follow-stores.ts'
import { openStorage, blockingOnLockedFiles } from './open-storage.ts'

const readyPollMs = 10

/**
 * A node with `process.roles=controller`: it votes, and decides while it leads, but holds no partitions, does not register as a
 * broker and serves no clients. Ready when it knows a leader of the quorum.
 */
export async function startControllerOnly(config: BrokerConfig, env: Env): Promise<RunningBroker> {
  const failure = brokerFailure()
  const storage = blockingOnLockedFiles(env, () => openStorage(config, env, { configOf: () => ({}), onFailure: failure.fail }))
  const known: { node?: MetadataNode } = {}
  const nothingKnown = emptyImage('')
  const layers = { nodeId: config.nodeId, given: config.given, image: () => known.node?.metadata.image() ?? nothingKnown }
  const { listener, security } = await openSecured(config, layers, env).catch((error: unknown) => {
    for (const directory of storage.directories.all) directory.abandon()
    throw error
  })
  const listeners = { client: listener, others: [], controller: listener }
  const node = blockingOnLockedFiles(env, () => metadataNode({ config, security, env, storage, listeners, bug: failure.fail }))
  known.node = node
  const dispatch: Dispatch = createDispatch({
    handlers: controllerListenerHandlers({
      config,
      security,
      env,
      node,
      served: () => dispatch.served,
      dispatch: () => dispatch,
    }),
    ...accessChecks(security),
    listenerKind: 'controller',
    logger: env.logger,
    bug: failure.fail,
  })
  listener.serve(
    security.dispatch(listener.name, dispatch),
    new ConnectionLimits({ layers, nowMs: () => env.clock.monotonicMs(), listener: listener.name }),
  )
  onCaughtUp(node, () => void watchKeyStoreConfigs(security, node.metadata, config.nodeId))
  node.join()

  let ending: Promise<void> | undefined
  async function stop(): Promise<void> {
    await node.stop()
    await listener.close()
    for (const directory of storage.directories.online) await directory.closeAfterPendingFileChanges(-1)
    env.logger.write('info', 'controller.stopped', { node: config.nodeId })
  }
  async function kill(): Promise<void> {
    node.kill()
    await listener.close()
    for (const directory of storage.directories.all) directory.abandon()
  }
  failure.onFail(error => {
    env.logger.write('error', 'controller.failed', { node: config.nodeId, error: failureText(error) })
    ending ??= kill()
  })
  return {
    nodeId: config.nodeId,
    port: -1,
    controllerPort: listener.port,
    clusterId: storage.clusterId,
    ready: whenLed(() => node.raft.leaderAndEpoch().leaderId !== undefined || ending !== undefined, env),
    metadataOffset: () => node.metadata.image().offset,
    failed: failure.failed,
    permissions: learning => security.permissions(learning),
    settings: replacement => node.controller.perform(state => decideSettings(state, replacement)),
    ...withoutReplicas(env),
    stop: () => (ending ??= stop()),
    kill: () => (ending ??= kill()),
  }
}

/** A controller has no applications to look at. */
const noTraffic = ({ clock, compression }: Pick<Env, 'clock' | 'compression'>): Traffic =>
  new Traffic({ clock, compression, topicNames: () => undefined, isNode: () => true })

async function openSecured(config: BrokerConfig, layers: BrokerLayers, env: Env) {
  const traffic = noTraffic(env)
  const readConfigs = () => blockingOnLockedFiles(env, () => readStoredConfigs(config, env))
  const security = await brokerSecurity({ config, env, layers, traffic, readStoredConfigs: readConfigs })
  return { security, listener: await openControllerListener(config, security, env) }
}

/** Calls back once, when the node has applied all that it knows to be committed, up to the current leader's epoch. */
function onCaughtUp({ metadata, raft }: MetadataNode, callback: () => void): void {
  const unsubscribe = metadata.subscribe(({ next }) => {
    const { epoch, leaderId } = raft.leaderAndEpoch()
    if (leaderId === undefined || next.epoch < epoch || next.offset < raft.highWatermark) return
    unsubscribe()
    callback()
  })
}

async function whenLed(isLed: () => boolean, env: Env): Promise<void> {
  while (!isLed()) await new Promise<void>(resolve => env.timers.after(readyPollMs, resolve))
}

/** A controller has neither replicas nor clients. */
const withoutReplicas = ({ clock, compression }: Env) =>
  ({
    changeSecurity: () => Promise.reject(new Error('a controller takes its security from its properties when it starts')),
    maintainNow: () => Promise.resolve({ ok: false, reason: 'a controller has no replicas' }),
    traffic: noTraffic({ clock, compression }),
    recordsInFlight: () => [],
    place: () => 'NOT_LEADER_OR_FOLLOWER',
    readyForCopy: () => new Map(),
    continueOffsets: () => undefined,
    releaseLostClients: () => Promise.resolve([]),
  }) satisfies Partial<RunningBroker>
