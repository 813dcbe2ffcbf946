import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { type LedgerContext, startPositions, transactional, transactOnce } from './ledger-clients.ts'
import { pause, simClient, until } from '../helpers/simulation/sim-clients.ts'
import type { SimProcess } from '../helpers/simulation/sim-clock.ts'
import type { RunningProcess } from '../helpers/simulation/sim-env.ts'
import type { Run } from './workload.ts'

const transactionalId = 'rivals'
/**
 * Longer than any timeout of a client. A process that has not ended by then was paused or cut off, and does not matter any more.
 */
const lastWordsMs = 25_000

/** One process with the transactional id, from its start until it has ended. */
interface Rival {
  readonly process: SimProcess
  /** The cluster has given it a producer id, which fences all earlier processes (TXN-05). */
  isKnown(): boolean
  hasEnded(): boolean
  /** The next process with the transactional id. Set before that one requests its producer id. */
  successor: Rival | undefined
}

/**
 * Several processes in turn use one transactional id. The old one is usually paused in the middle of its work (SIGSTOP, a long
 * garbage collection), is believed dead, and returns as a zombie that continues to write. Once its successor has a producer id,
 * nothing that the old one begins may succeed.
 */
export async function rivalsLoop(run: Run, context: LedgerContext): Promise<void> {
  const { env, isOver, random } = context
  let present = startRival(run, context, 0)
  for (let number = 1; !isOver(); number++) {
    await until(env, () => present.isKnown() || present.hasEnded() || isOver())
    await pause(env, random.between(200, 2_500))
    if (random.chance(0.8)) present.process.pause()
    const before = present
    present = startRival(run, context, number)
    before.successor = present
    await until(env, () => present.isKnown() || present.hasEnded() || isOver())
    await pause(env, random.pick([0, random.between(1, 100), random.between(100, 2_000)]))
    await endOf(run, env, before)
  }
  await endOf(run, env, present)
}

async function endOf({ world }: Run, env: RunningProcess['env'], rival: Rival): Promise<void> {
  rival.process.resume()
  const endMs = world.time.nowMs() + lastWordsMs
  await until(env, () => rival.hasEnded() || world.time.nowMs() > endMs)
  rival.process.die()
}

function startRival(run: Run, context: LedgerContext, number: number): Rival {
  const name = `rival${number}`
  const { env, process } = run.world.start({ name, disk: noDisk })
  let hasEnded = false
  let isKnown = () => false
  const rival: Rival = { process, isKnown: () => isKnown(), hasEnded: () => hasEnded, successor: undefined }
  const isFenced = () => rival.successor?.isKnown() === true
  const live = async (): Promise<void> => {
    const own = { ...context, env }
    const client = await simClient(run.cluster.bootstrap, name, own)
    const producer = transactional(client, transactionalId)
    const reader = { client, positions: startPositions(own) }
    isKnown = () => producer.identity().producerEpoch >= 0
    try {
      for (let count = 0; !context.isOver(); count++) await transactOnce(producer, own, { name, number: count, isFenced, reader })
    } finally {
      await producer.close()
    }
  }
  live()
    .catch((error: unknown) => {
      if (!(error instanceof KafkaClientError)) context.history.violated(`${name} failed: ${String(error)}`)
    })
    .finally(() => (hasEnded = true))
  return rival
}
