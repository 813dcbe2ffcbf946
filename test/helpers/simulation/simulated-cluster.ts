import { expect } from 'vitest'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { noDisk } from '../fakes/no-disk.ts'
import { batchOf, type BrokerRequester, createBrokerRequester } from '../clients/broker-requests.ts'
import { type Eventually, createEventually } from '../waiting/eventually.ts'
import { caughtUp, portsIn } from '../waiting/caught-up.ts'
import { smallInternalTopics } from '../clusters/in-process-cluster.ts'
import { pause } from './sim-clients.ts'
import { createSimCluster, type SimCluster, type SimClusterOptions } from './sim-cluster.ts'
import { createSimWorld, type SimWorld } from './sim-env.ts'

/** A running cluster in virtual time, and the process of its clients. Waiting costs no real time. */
export interface Simulated {
  readonly world: SimWorld
  readonly cluster: SimCluster
  /** The clock, timers and network for clients. */
  readonly env: Env
  readonly client: KafkaClient
  readonly talk: BrokerRequester
  /** The client port of broker 1. */
  readonly port: number
  /** Use this instead of `expect.poll`, whose timers are real. */
  readonly eventually: Eventually
  readonly sleep: (delayMs: number) => Promise<void>
  /** A batch with timestamps of the virtual clock. */
  readonly batchOf: (values: readonly string[]) => Uint8Array
  /** Starts brokers that were stopped or killed, and resolves when they are ready. */
  readonly start: (...brokerIds: readonly number[]) => Promise<void>
  readonly kill: (...brokerIds: readonly number[]) => void
}

export interface SimulateOptions extends SimClusterOptions {
  /** Time stands still until this resolves, after every 100 virtual milliseconds. For code that waits for something real. */
  readonly holdTime?: () => Promise<void>
}

/**
 * Runs `play` against a new cluster, of three brokers by default. The seed is fixed, so every run is the same. `play` must not wait for
 * anything real, such as a file or a socket, because virtual time races ahead meanwhile. Nothing needs to be closed.
 */
export async function simulate(
  { holdTime, ...options }: SimulateOptions,
  play: (simulated: Simulated) => Promise<void>,
): Promise<void> {
  const world = createSimWorld(1, { delayMsMin: 0.05, delayMsMax: 0.5 })
  const properties = { ...defaultProperties(options.brokers ?? 3), ...options.properties }
  const cluster = createSimCluster(world, { ...options, properties })
  const simulated = connect(world, cluster)
  await runInVirtualTime(world, { limitMs: 30 * 60_000, holdTime }, async () => {
    await simulated.start(...cluster.ids)
    await caughtUp(portsIn(cluster.bootstrap), simulated.env)
    await play(simulated)
  }).finally(() => expect(cluster.failures).toEqual([]))
}

/** Advances the world's time until `run` has ended. */
export async function runInVirtualTime(
  world: SimWorld,
  { limitMs, holdTime }: { readonly limitMs: number; readonly holdTime: SimulateOptions['holdTime'] },
  run: () => Promise<void>,
): Promise<void> {
  let isOver = false
  const outcome = run().finally(() => (isOver = true))
  // A failure is thrown below, when time has stopped.
  outcome.catch(() => undefined)
  let isInTime = false
  while (!isInTime && world.time.nowMs() < limitMs) {
    isInTime = await world.time.run(holdTime === undefined ? limitMs : 100, () => isOver)
    await holdTime?.()
  }
  expect(isInTime, `the test ends within ${limitMs / 60_000} virtual minutes`).toBe(true)
  await outcome
}

function defaultProperties(brokers: number): Record<string, string> {
  const replicas = String(Math.min(3, brokers))
  return {
    'default.replication.factor': replicas,
    'min.insync.replicas': '1',
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': String(Math.min(2, brokers)),
    'group.initial.rebalance.delay.ms': '0',
    ...smallInternalTopics,
  }
}

function connect(world: SimWorld, cluster: SimCluster): Simulated {
  const { env } = world.start({ name: 'clients', disk: noDisk })
  const eventually = createEventually(env)
  return {
    world,
    cluster,
    env,
    eventually,
    client: createClient({ bootstrap: cluster.bootstrap, clientId: 'test' }, env),
    talk: createBrokerRequester(env),
    port: portsIn(cluster.bootstrap)[0] ?? 0,
    sleep: delayMs => pause(env, delayMs),
    batchOf: values => batchOf(values, {}, env.clock.nowMs()),
    async start(...brokerIds) {
      for (const id of brokerIds) cluster.start(id)
      const areReady = () => brokerIds.every(id => cluster.running(id)?.isReady === true)
      await eventually(() => areReady() || undefined, `brokers ${brokerIds.join(', ')} are ready`)
    },
    kill(...brokerIds) {
      for (const id of brokerIds) cluster.crash(id, 'everything')
    },
  }
}
