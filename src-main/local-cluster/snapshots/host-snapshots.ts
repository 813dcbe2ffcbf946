import type { StopFiles } from '../../../broker-core/broker/cluster/broker.ts'
import { isBusy } from '../../../broker-core/kafka/env/disk.ts'
import { refused } from '../../base/failures.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { type Watched, watched } from '../../base/scheduling/watch.ts'
import { FailureError } from '../../contract/failure.ts'
import type { RestoredSnapshot, SnapshotView } from '../../contract/views/snapshots.ts'
import type { ReplaceBrokers, ReplacementHost } from '../brokers/broker-replacement.ts'
import type { LocalBroker } from '../brokers/local-broker.ts'
import { type Latch, newLatch, openLatch } from '../brokers/broker-blocking.ts'
import type { SnapshotStore, StagedRestore, WhileBrokersBlocked } from './snapshot-store.ts'
import { diskFullFailure } from '../../base/files/file-errors.ts'
import { FileLockedError } from '../../base/files/file-operations.ts'

/** Held brokers wait for the slowest one. After about this time, they would start to take over its partitions. */
const holdTimeoutMs = 3_000

/** The snapshots of the local cluster. Only one change can run at a time. All methods throw FailureError. */
export interface HostSnapshots {
  /** Newest first. */
  list(): Promise<SnapshotView[]>
  /** Incremented whenever the list may have changed. */
  readonly changes: Watched<number>
  /** Briefly blocks all brokers, so that the snapshot is consistent. */
  save(name: string, how: { readonly replaces: boolean }): Promise<SnapshotView>
  /** Resolves when all brokers of the snapshot accept requests. */
  restore(name: string): Promise<RestoredSnapshot>
  rename(name: string, to: string): Promise<SnapshotView>
  remove(name: string): Promise<void>
  /** Resolves when no change is in progress. */
  settled(): Promise<void>
}

interface SnapshotParts {
  /** Loaded on first use. */
  readonly store: () => Promise<SnapshotStore>
  /** Throws while the brokers are being replaced. */
  readonly brokers: () => readonly LocalBroker[]
  /** Runs `work` while brokers cannot be started or changed, then starts the brokers of the shape that it returns. */
  readonly replaceBrokers: ReplaceBrokers
}

export function hostSnapshots(parts: SnapshotParts): HostSnapshots {
  const changes = watched(0)
  let running: Promise<unknown> | undefined
  let loaded: Promise<SnapshotStore> | undefined
  const store = () => (loaded ??= parts.store())
  async function change<T>(verb: string, work: (store: SnapshotStore) => T | Promise<T>): Promise<T> {
    if (running !== undefined) throw refused('another snapshot is being saved or restored: wait until this has finished')
    const done = store().then(work)
    running = done.catch(() => undefined)
    try {
      return await done
    } catch (error) {
      if (error instanceof FailureError && !(error instanceof FileLockedError)) throw error
      const context = `the snapshot could not be ${verb}`
      const reason = messageOf(isBusy(error) ? new FileLockedError(error) : error)
      throw diskFullFailure(error, context) ?? refused(`${context}: ${reason}`)
    } finally {
      running = undefined
      changes.set(changes.value + 1)
    }
  }
  return {
    changes,
    list: async () => (await store()).list(),
    save: (name, { replaces }) => change('saved', it => it.save(name, replaces, holdBrokers(parts.brokers))),
    restore: name => change('restored', it => restore(name, it, parts)),
    rename: (name, to) => change('renamed', it => it.rename(name, to)),
    remove: name => change('deleted', it => it.remove(name)),
    async settled() {
      await running
      await (await loaded)?.settled()
    },
  }
}

async function restore(name: string, store: SnapshotStore, { replaceBrokers }: SnapshotParts): Promise<RestoredSnapshot> {
  let replaced = ''
  await replaceBrokers({ cause: 'restore', summary: `the snapshot “${name.trim()}” was restored` }, async host => {
    const done = await stageAndApply(name, store, host)
    replaced = done.replaced
    return done.shape
  })
  return { replaced: store.view(replaced) }
}

async function stageAndApply(name: string, store: SnapshotStore, host: ReplacementHost): ReturnType<StagedRestore> {
  let isReplaced = false
  try {
    const apply = await store.stage(name, host.shape)
    await host.stop()
    return await apply(() => {
      isReplaced = true
      host.commit()
    })
  } catch (error) {
    // An unfinished restore cannot be completed without its staged files.
    if (!isReplaced) await store.unstage()
    throw error
  }
}

const holdBrokers =
  (brokers: SnapshotParts['brokers']): WhileBrokersBlocked =>
  async copy => {
    const latch = newLatch()
    try {
      const before = settledBrokers(brokers())
      const given = await Promise.all(before.running.map(broker => holdBroker(broker, latch)))
      if (settledBrokers(brokers()).states !== before.states) throw refused('a broker has just started or stopped: try again')
      copy(new Map(given))
    } finally {
      openLatch(latch)
    }
  }

/** Throws if a broker is starting or stopping, because it is then changing its files and cannot be held. */
function settledBrokers(brokers: readonly LocalBroker[]) {
  const busy = brokers.find(({ view }) => view.state === 'starting' || view.state === 'stopping')?.view
  if (busy !== undefined) throw refused(`broker ${busy.brokerId} is ${busy.state}: try again when it has finished`)
  return {
    running: brokers.filter(({ view }) => view.state === 'running'),
    states: brokers.map(({ view }) => `${view.brokerId} ${view.startedAtMs}`).join(),
  }
}

async function holdBroker(broker: LocalBroker, latch: Latch): Promise<[folder: string, files: StopFiles]> {
  const { brokerId } = broker.view
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(reject, holdTimeoutMs, refused(`broker ${brokerId} is too busy, or its disk is too slow: try again later`))
  })
  try {
    return [`broker-${brokerId}`, await Promise.race([broker.hold(latch), late])]
  } finally {
    clearTimeout(timer)
  }
}
